// A queue that runs tasks one at a time, in order. It serialises access to shared resources, such as files and daemons.

export class SerialQueue {
  #last: Promise<void> = Promise.resolve();
  #waiting = 0;

  /** True if no task is running or waiting. */
  get isFree(): boolean {
    return this.#waiting === 0;
  }

  /** Runs `act` after all earlier tasks have ended, whether they succeeded or failed. */
  run<Result>(act: () => Promise<Result>): Promise<Result> {
    this.#waiting += 1;
    const done = this.#last.then(act);
    this.#last = done.then(
      () => {},
      () => {},
    );
    return done.finally(() => {
      this.#waiting -= 1;
    });
  }
}
