// The errors of the programs in this folder.

/** A failure that the user can fix. It is printed with its hint, and without a stack trace. */
export class JobError extends Error {
  readonly hint: string;

  constructor(message: string, hint: string) {
    super(message);
    this.hint = hint;
  }
}

/** Whether an error, or the output of a program, says that the disk or the user's share of it is full. */
export const isFull = (text: string) =>
  /no space left|quota exceeded|ENOSPC|EDQUOT|system error -122/i.test(text);
