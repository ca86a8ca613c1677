// The result of one doctor check.

export interface Finding {
  /** The part of the machine that was checked, such as `clock`. */
  readonly stage: string;
  /** `note`: the check passed, with a warning. `skipped`: the check does not apply to this machine. */
  readonly state: 'ok' | 'note' | 'skipped' | 'broken';
  /** One-line description of the result. */
  readonly text: string;
  /** One-line description of the fix; may be empty. */
  readonly fix: string;
}

const finding =
  (state: Finding['state']) =>
  (stage: string, text: string, fix = ''): Finding => ({ stage, state, text, fix });

export const ok = finding('ok');
export const note = finding('note');
export const skipped = finding('skipped');
export const broken = finding('broken');
