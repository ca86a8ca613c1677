// Takes all of the cluster's services off a machine.
import type { Host } from '../host/host.ts';
import { messageOf } from '../model/service-error.ts';
import type { Controller } from './controller.ts';

export interface Withdrawal {
  /** The controller's name. */
  readonly name: string;
  readonly isDone: boolean;
  /** The failure, or the controller's remark; undefined if there is neither. */
  readonly text: string | undefined;
}

/** Withdraws the controllers in their order. A failure of one does not keep the others running. */
export async function* withdrawAll(
  controllers: readonly Pick<Controller, 'name' | 'withdraw'>[],
  host: Host,
): AsyncGenerator<Withdrawal> {
  for (const controller of controllers) {
    if (!controller.withdraw) continue;
    const { name } = controller;
    try {
      const remark = await controller.withdraw(host);
      yield { name, isDone: true, text: remark };
    } catch (error) {
      yield { name, isDone: false, text: messageOf(error) };
    }
  }
}
