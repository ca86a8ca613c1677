// Turns a plain poweroff or reboot into a drain: the member hands its roles over before it stops, and resumes when it is back.

import { workLeft } from '../model/availability.ts';
import { isHere, isShuttingDown, type Work } from '../model/drains.ts';
import { messageOf } from '../model/service-error.ts';
import type { OperatorCommand } from '../model/state/command.ts';
import { reasonsOf, shutdownOwner } from '../model/state/drains.ts';
import type { ClusterView, ViewNode } from '../model/view.ts';
import { shutdownJobsMs, shutdownRolesMs } from './limits.ts';
import { decide } from './request/decide.ts';
import type { AdminContext } from './request/handler.ts';

type Admin = Pick<AdminContext, 'agent' | 'peers' | 'caller'>;

const resumeRetryMs = 5000;

export class Shutdown {
  readonly #admin: Admin;
  #hasBegun = false;
  #isResuming = false;

  /** Lifts the reason of the last shutdown as soon as there is a leader. */
  constructor(admin: Admin) {
    this.#admin = admin;
    admin.agent.listen(() => void this.#resume());
    void this.#resume();
  }

  /** Resolves when the others can do without this member, or after a time limit. Without a leader, nothing can move. */
  async handOver(): Promise<void> {
    const { agent } = this.#admin;
    const node = agent.options.id;
    this.#hasBegun = true;
    if (othersThatStay(agent.view()).length === 0) return;
    const failure = await this.#decide({
      kind: 'drain',
      node,
      owner: shutdownOwner,
      reason: 'shutdown',
      requeueAtMs: 0,
    });
    if (failure !== undefined) return this.#warn(failure);
    const roles = () => this.#workLeft().filter(({ isRole }) => isRole);
    await agent.until(() => roles().length === 0, shutdownRolesMs);
    const [late] = roles();
    if (late) return this.#warn(late.text);
    // SLURM requeues the batch jobs now. The others end with the machine.
    await agent.until(() => this.#workLeft().length === 0, shutdownJobsMs);
  }

  #workLeft(): readonly Work[] {
    const { agent } = this.#admin;
    const view = agent.view();
    const own = view.nodes.find(({ id }) => id === view.self.id);
    if (!own || othersThatStay(view).length === 0) return [];
    return [...voteLeft(view, own), ...workLeft(view, agent.options.controllers, own)];
  }

  async #resume(): Promise<void> {
    const { agent } = this.#admin;
    const node = agent.options.id;
    const isDue = shutdownOwner in reasonsOf(agent.state.drains[node]) && agent.leadership.leader !== '';
    if (!isDue || this.#hasBegun || this.#isResuming) return;
    this.#isResuming = true;
    const failure = await this.#decide({ kind: 'resume', node, owner: shutdownOwner });
    // `status` shows the reason meanwhile, and the next change brings another attempt.
    if (failure !== undefined) await agent.until(() => false, resumeRetryMs);
    this.#isResuming = false;
  }

  /** Resolves with the reason if that fails. */
  #decide(command: OperatorCommand): Promise<string | undefined> {
    return decide(this.#admin, command).then(() => undefined, messageOf);
  }

  #warn(why: string): void {
    this.#admin.agent.events.report('agent.stopping', `shutting down without a complete handover: ${why}`, {
      level: 'warn',
    });
  }
}

const othersThatStay = ({ nodes, self }: ClusterView) =>
  nodes.filter(node => node.id !== self.id && isHere(node) && !isShuttingDown(node));

/** Waits for `heirOfOnlyVoter` in src/election/voters.ts. While the vote moves, both count as voters. */
function voteLeft(view: ClusterView, own: ViewNode): readonly Work[] {
  const voters = view.nodes.filter(({ standing }) => standing === 'voter');
  const hasHeir = othersThatStay(view).some(({ standing }) => standing !== 'observer');
  const isNeeded = voters.length < 3 && voters.includes(own);
  return isNeeded && hasHeir
    ? [{ text: 'this machine still has the only vote', isKnown: false, isRole: true }]
    : [];
}
