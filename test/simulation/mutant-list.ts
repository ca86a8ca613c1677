// Deliberate bugs (mutants), which `mutants.ts` applies one at a time. Each mutant contains the code to replace, and names the scenario or
// script that must detect the bug.

export interface Mutant {
  readonly name: string;
  readonly file: string;
  /** Code to replace, written as if it were on one line: without trailing commas or comments. */
  readonly from: string;
  readonly to: string;
  /** Name of a scenario, or file name of an interaction script. */
  readonly caughtBy: string;
  /** Invariant that the failure must name. Without it, any failure counts as detection. */
  readonly saying?: string;
}

const mutantsIn: Readonly<Record<string, readonly Omit<Mutant, 'file'>[]>> = {
  'src/model/placement.ts': [
    {
      name: 'storage: the volume grows while the room of a copy is unknown',
      caughtBy: 'S133',
      saying: 'I26',
      from: 'memberOfUnknownRoom(view) ? (view.storage.volume?.sizeGib ?? 0) : capacityGib(view)',
      to: 'capacityGib(view)',
    },
    {
      name: 'status counts on a standby that cannot serve',
      caughtBy: 'S130',
      saying: 'I29',
      from: 'if (!server || !isHere(server)) return canFailOver(after);',
      to: 'if (!server || !isHere(server)) return volume.isStandbyCurrent && hasQuorum(after);',
    },
  ],
  'src/integrations/slurm/plan/availability.ts': [
    {
      name: 'status counts on any member for the SLURM controller',
      caughtBy: 'S130',
      saying: 'I29',
      from: "decideSlurm(after).some(({ kind }) => kind === 'move')",
      to: 'after.nodes.some(isHere)',
    },
  ],
  'src/agent/health/observe.ts': [
    {
      name: 'a reboot does not explain the absence of its member',
      caughtBy: 'S131',
      saying: 'I30',
      from: "['reboot', 'check'].includes(stepOf(reboot))",
      to: "['check'].includes(stepOf(reboot))",
    },
  ],
  'src/election/replica.ts': [
    {
      name: 'a vote is sent before it is saved',
      caughtBy: 'vote-in-known-term.txt',
      from: `return \`\${this.clusterId} \${this.term} \${this.#votedFor}\`;`,
      to: `return \`\${this.clusterId} \${this.term}\`;`,
    },
    {
      name: 'a candidate requests votes before its own vote is saved',
      caughtBy: 'S3',
      from: 'this.#votedFor = votedFor; } vote(',
      to: "this.#votedFor = votedFor; if (votedFor !== '') this.#savedVote = this.#vote; } vote(",
    },
    {
      name: 'a node votes twice in a term',
      caughtBy: 'one-vote.txt',
      from: "if (this.#votedFor === '') this.#votedFor = candidate;",
      to: 'this.#votedFor = candidate;',
    },
    {
      name: 'a follower commits entries that it has not received',
      caughtBy: 'S46',
      from: 'this.commit(Math.min(commitIndex, matchIndex));',
      to: 'this.commit(commitIndex);',
    },
    {
      name: 'a follower appends entries without checking the entry before them',
      caughtBy: 'figure-8.txt',
      from: 'if (termThere !== prevLogTerm) return conflicts(this.log.firstIndexOfTermAt(prevLogIndex));',
      to: '',
    },
    {
      name: 'a follower acknowledges more than it has received',
      caughtBy: 'S4',
      from: 'const matchIndex = prevLogIndex + entries.length;\n    const termThere',
      to: 'const matchIndex = prevLogIndex + entries.length + 1;\n    const termThere',
    },
    {
      name: 'a snapshot is installed without its configuration',
      caughtBy: 'S46',
      from: 'else this.log.restart({ index, term, configuration });',
      to: 'else this.log.restart({ index, term, configuration: { voters: [], outgoing: [], learners: [] } });',
    },
    {
      name: 'a node votes after it has lost its log',
      caughtBy: 'S29',
      from: 'this.lostFrom = 1;',
      to: 'this.lostFrom = undefined;',
    },
  ],
  'src/election/election.ts': [
    {
      name: 'messages are sent before the state they depend on is saved',
      caughtBy: 'S1',
      from: 'for (const { to, message } of early)',
      to: 'for (const { to, message } of [...early, ...sends])',
    },
    {
      name: 'a snapshot is installed without its state',
      caughtBy: 'S46',
      from: '    this.state = content.state;\n',
      to: '',
    },
  ],
  'src/election/raft.ts': [
    {
      name: 'a node votes for a candidate whose log is not up to date',
      caughtBy: 'figure-8.txt',
      from: 'lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= this.lastIndex);',
      to: 'lastLogTerm >= 0;',
    },
    {
      name: 'a pre-vote counts as a vote',
      caughtBy: 'late-pre-vote.txt',
      from: 'this.role !== expected || message.term !== term) return;',
      to: "!['pre-candidate', 'candidate'].includes(this.role)) return;",
    },
    {
      name: 'a voter answers vote requests while it still hears from the leader',
      caughtBy: 'lost-leader.txt',
      from: 'if (isLed && !message.transfer) return;',
      to: '',
    },
    {
      name: 'a voter with a broken connection deposes the leader',
      caughtBy: 'S3b',
      from: "if (this.clusterId !== '' && this.#isVoter) this.#campaign(true, nowMs);",
      to: "if (this.clusterId !== '' && this.#isVoter) this.#campaign(false, nowMs, true);",
    },
    {
      name: 'a leader with a full disk continues to lead',
      caughtBy: 'S25',
      from: "if (!fit) this.leading?.transfer(0, '', nowMs);",
      to: '',
    },
  ],
  'src/election/leader.ts': [
    {
      name: 'an entry from an earlier term is committed by counting replicas',
      caughtBy: 'figure-8.txt',
      from: ' || log.termAt(index) !== term) return;',
      to: ') return;',
    },
    {
      name: 'a leader without a quorum continues to lead',
      caughtBy: 'S8',
      from: 'if (!isQuorum(this.#replica.configuration, answering)) return false;',
      to: '',
    },
    {
      name: 'a read is answered without a quorum',
      caughtBy: 'S8',
      from: 'if (round <= answered) this.#outbox',
      to: 'if (round > 0) this.#outbox',
    },
    {
      name: 'a leader accepts writes during a leadership transfer and loses them',
      caughtBy: 'transfer.txt',
      from: 'if (isTooLarge || this.#transfer ||',
      to: 'if (isTooLarge ||',
    },
    {
      name: 'a node becomes a voter before it has acknowledged an entry',
      caughtBy: 'S1',
      from: 'return matchIndex === 0 ? Number.POSITIVE_INFINITY : this.#replica.log.lastIndex() - matchIndex;',
      to: 'return this.#replica.log.lastIndex() - matchIndex;',
    },
    {
      name: 'a write is acknowledged before it is committed',
      caughtBy: 'I10',
      saying: 'I10',
      from: 'if (request !== 0) this.#proposals.set(index, request);',
      to: 'this.#outbox.answer(request, index);',
    },
    {
      name: 'a leader answers a read without asking the others',
      caughtBy: 'I10',
      saying: 'I10',
      from: 'if (round <= answered) this.#outbox',
      to: 'if (round > 0) this.#outbox',
    },
    {
      name: 'a new leader answers a read before it knows every committed entry',
      caughtBy: 'I10',
      saying: 'I10',
      from: 'this.#termStartIndex = replica.append(',
      to: 'this.#termStartIndex = 0 * replica.append(',
    },
    {
      name: 'voters change without a joint configuration',
      caughtBy: 'S1',
      saying: 'I11',
      from: 'sameMembers(voters, present) ? [] : present;',
      to: 'sameMembers(voters, present) ? [] : [];',
    },
  ],
  'src/election/quorum.ts': [
    {
      name: 'learners count as voters',
      caughtBy: 'S4',
      from: 'return voters.length > 0 && majority(voters) && (outgoing.length === 0 || majority(outgoing));',
      to: 'return voters.length > 0 && ids.size >= 1 && (outgoing.length === 0 || majority(outgoing) || majority(voters));',
    },
    {
      name: 'a quorum is one vote too small',
      caughtBy: 'S8',
      from: 'return Math.floor(voters / 2) + 1;',
      to: 'return Math.max(1, Math.floor(voters / 2));',
    },
  ],
  'src/election/voters.ts': [
    {
      name: 'a configuration may have two voters',
      caughtBy: 'S1',
      from: 'if (lacking > 0 && ready.length >= 2) return',
      to: 'if (lacking > 0 && ready.length > 0) return',
    },
    {
      name: 'a voter that reboots is replaced at once',
      caughtBy: 'S37',
      from: '(node?.forMs ?? 0) >= replaceVoterAfterMs',
      to: '(node?.forMs ?? 0) >= 0',
    },
  ],
  'src/election/outbox.ts': [
    {
      name: 'a new leader sends appends before its own vote is saved',
      caughtBy: 'S1',
      from: "message.kind === 'append-request' && isVoteSaved && message.commitIndex <= durableIndex;",
      to: 'true;',
    },
    {
      name: 'a leader announces a commit index before the entries are on its disk',
      caughtBy: 'S1',
      from: ' && message.commitIndex <= durableIndex;',
      to: ';',
    },
  ],
  'src/election/progress.ts': [
    {
      name: 'a leader never resends entries after a conflict',
      caughtBy: 'S4',
      from: '    this.nextIndex = nextIndex;\n    this.#inFlight = [];',
      to: '',
    },
    {
      name: 'a leader does not notice that a follower has lost entries',
      caughtBy: 'S30',
      from: 'return conflictIndex <= this.matchIndex && round > this.#matchedRound;',
      to: 'return false;',
    },
    {
      name: 'more bytes are in flight than a slow path carries between two heartbeats',
      caughtBy: 'S47b',
      from: ' || bytes >= bytesInFlightMax',
      to: '',
    },
  ],
  'src/model/state/sessions.ts': [
    {
      name: 'a repeated request is applied again',
      caughtBy: 'S49',
      from: 'if (!last || seq > last.seq) return undefined;',
      to: 'if (last || !last) return undefined;',
    },
    {
      name: 'a request that is repeated on the next leader is applied again',
      caughtBy: 'I10',
      saying: 'I10',
      from: 'if (!last || seq > last.seq) return undefined;',
      to: 'if (last || !last) return undefined;',
    },
  ],
  'src/election/bootstrap.ts': [
    {
      name: 'nodes leave a working cluster for one that was recovered from one of its nodes',
      caughtBy: 'S35b',
      from: 'if (yieldAtMs <= nowMs)',
      to: 'if (nowMs >= 0)',
    },
    {
      name: 'every new node founds a cluster',
      caughtBy: 'S53',
      from: 'const founder = [this.#id, ...fresh].sort()[0] ?? this.#id;',
      to: 'const founder = this.#id;',
    },
  ],
  'src/election/leader-tasks.ts': [
    {
      name: 'the cluster version rises before every node supports it',
      caughtBy: 'S48',
      from: 'return Math.min(...Object.keys(nodes)',
      to: 'return Math.max(...Object.keys(nodes)',
    },
  ],
  'src/model/state/apply-command.ts': [
    {
      name: 'a removed node is admitted again',
      caughtBy: 'S33',
      from: 'removed: { ...state.removed, [id]: index },',
      to: 'removed: state.removed,',
    },
  ],
  'src/election/backoff.ts': [
    {
      name: 'election timeouts never grow',
      caughtBy: 'S69',
      from: 'return 2 ** Math.max(0, this.#stepsAt(nowMs) - 1);',
      to: 'return 1;',
    },
  ],
  'src/agent/effects/election-effects.ts': [
    {
      name: 'a failed write counts as successful',
      caughtBy: 'S26',
      from: 'await this.#diskWatch.timed(environment.logStore.save(effect.save));',
      to: 'await this.#diskWatch.timed(environment.logStore.save(effect.save)).catch(() => {});',
    },
  ],
  'src/membership/failure-detection.ts': [
    {
      name: 'a stuck stream is never replaced',
      caughtBy: 'S17c',
      from: 'stalls === 0 || !record',
      to: 'stalls >= 0 || !record',
    },
    {
      name: 'a link that was down is probed again only seconds later',
      caughtBy: 'S17d',
      from: 'if (node.prober.isDown(id))',
      to: 'if (false)',
    },
  ],
  'src/membership/updates.ts': [
    {
      name: 'two processes with the same identity both continue',
      caughtBy: 'S31c',
      from: "node.effects.push({ kind: 'duplicate-identity', id, epoch, address, yields: id === node.id });",
      to: "node.effects.push({ kind: 'duplicate-identity', id, epoch, address, yields: false });",
    },
  ],
  'src/reconcile/exclusive-role.ts': [
    {
      name: 'the new holder of an exclusive role does not wait for the previous one',
      caughtBy: 'S50',
      from: 'return Math.max(0, roleLeaseMs + roleLeaseMarginMs - roleLease.knownForMs(assignment.token));',
      to: 'return 0;',
    },
  ],
  'src/election/lease.ts': [
    {
      name: 'a lease starts when it is confirmed, not when the confirmed answer was sent',
      caughtBy: 'S50',
      from: 'if (echoes.includes(round)) this.extendTo(atMs);',
      to: 'if (echoes.includes(round)) this.extendTo((this.#rounds.at(-1)?.atMs ?? atMs) + 3000);',
    },
  ],
  'src/integrations/k3s/server/server.ts': [
    {
      name: 'k3s: the marker file is written after k3s has started',
      caughtBy: 'S60e',
      from: "await writeInstallation(host, markFile, { clusterId: view.clusterId, kind: 'server', token: assignment.token, startedWith, recovered: installation?.recovered }); await restarts.launch(life, () => startK3s(host, 'server'));",
      to: "await restarts.launch(life, () => startK3s(host, 'server')); await writeInstallation(host, markFile, { clusterId: view.clusterId, kind: 'server', token: assignment.token, startedWith, recovered: installation?.recovered });",
    },
  ],
  'src/integrations/k3s/datastore/release-role.ts': [
    {
      name: 'k3s: a role that never started is not reported as released',
      caughtBy: 'S60',
      from: 'if (!assignment) return undefined;',
      to: 'if (!mark) return undefined;',
    },
  ],
  'src/integrations/k3s/leader/leave.ts': [
    {
      name: 'k3s: a role is revoked before Kubernetes has removed the node',
      caughtBy: 'S65',
      from: 'const isDeleted = isRevoked || leave?.isGone === true;',
      to: 'const isDeleted = isRevoked || leave?.isDrained === true;',
    },
  ],
  'src/integrations/k3s/leader/decide.ts': [
    {
      name: 'k3s: the hash of the CA is stored before the CA exists',
      caughtBy: 'S60c',
      from: "return /^[0-9a-f]{64}$/.test(hash) ? [{ kind: 'keep', name: caSecret, text: hash }] : [];",
      to: "return [{ kind: 'keep', name: caSecret, text: hash || '0'.repeat(64) }];",
    },
  ],
  'src/integrations/k3s/coordinator/coordinator.ts': [
    {
      name: 'k3s: pods are evicted in spite of their disruption budget',
      caughtBy: 'S63',
      from: 'const force = draining.forceAtMs > 0 &&',
      to: 'const force = draining.forceAtMs >= 0 &&',
    },
    {
      name: 'k3s: a removed member remains in etcd and in Kubernetes',
      caughtBy: 'S64',
      from: 'if (isGone(node)) await removeNode(',
      to: 'if (node.leaseAgeMs === Infinity) await removeNode(',
    },
  ],
  'src/integrations/k3s/node/local-k3s.ts': [
    {
      name: 'k3s: other users can read a token',
      caughtBy: 'S60c',
      from: '{ mode: 0o600 });\n}\n\nexport async function writeConfig',
      to: '{ mode: 0o644 });\n}\n\nexport async function writeConfig',
    },
  ],
  'src/integrations/k3s/leader/failed-joins.ts': [
    {
      name: 'k3s: the leader waits for a server that failed before it joined',
      caughtBy: 'S68',
      from: 'return (hasFailed && !saysBetter) ||',
      to: 'return',
    },
    {
      name: 'k3s: a machine that failed as a server is chosen again at once',
      caughtBy: 'S68',
      from: "return ended?.outcome === 'failed' &&",
      to: "return ended?.outcome === 'running' &&",
    },
  ],
  'src/integrations/k3s/coordinator/etcd-members.ts': [
    {
      name: 'k3s: an etcd member without a node is not removed',
      caughtBy: 'S68b',
      from: 'return !server || isWaiting || isLeaving ?',
      to: 'return !server || isWaiting ?',
    },
  ],
  'src/model/time.ts': [
    {
      name: 'the age of a timestamp follows a jump of the wall clock',
      caughtBy: 'S110',
      from: 'wallMs - clockJumpMs(timestampMs) - timestampMs',
      to: 'wallMs - timestampMs',
    },
  ],
  'src/operations/upgrade/rollout.ts': [
    {
      name: 'an upgrade waits for a member that stays off',
      caughtBy: 'S90',
      saying: 'I22',
      from: "each.step === 'done' || isPutOff(each)",
      to: "each.step === 'done'",
    },
  ],
  'src/controllers/homes/copy-keeper.ts': [
    {
      name: 'storage: the server goes on alone without asking the log',
      caughtBy: 'S92',
      saying: 'I24',
      from: 'if (!isRecorded) await this.#confirm(replica, false);',
      to: '',
    },
    {
      name: 'storage: the server suspends its device in order to leave the standby',
      caughtBy: 'S98',
      from: 'await replica.resource.unfence();',
      to: '',
    },
    {
      name: 'storage: a standby becomes current on a connection without fencing',
      caughtBy: 'S98',
      saying: 'I25',
      from: ' && !note?.isUnfenced',
      to: '',
    },
    {
      name: 'storage: a disk with the wrong stamp counts as the copy',
      caughtBy: 'S95',
      saying: 'I25',
      from: 'if (stamps.includes(copy.stamp)) return rightStamp;',
      to: 'return rightStamp;',
    },
  ],
  'src/controllers/homes/copy-offer.ts': [
    {
      name: 'storage: the room of a replaced copy counts as taken',
      caughtBy: 'S134',
      saying: 'I26',
      from: 'await reusableImage(host, view, disk)',
      to: 'undefined',
    },
  ],
  'src/controllers/homes/copy-plan.ts': [
    {
      name: 'storage: the standby counts as current during its resync',
      caughtBy: 'S94',
      from: "if (!isInSync(device) && volume.isStandbyCurrent) return 'record-stale';",
      to: "if (device.connection === 'SyncSource') return volume.isStandbyCurrent ? undefined : 'record-current';",
    },
    {
      name: 'storage: a server trusts its disk after a reboot',
      caughtBy: 'S95',
      saying: 'I25',
      from: "return facts.isStandbyProven ? 'resign' : 'stamp';",
      to: "return 'stamp';",
    },
  ],
  'src/controllers/homes/resource.ts': [
    {
      name: 'storage: a deposed server answers its clients with errors',
      caughtBy: 'S92',
      saying: 'I27',
      from: 'if (state?.isPrimary) await muteServer(this.#host);',
      to: '',
    },
  ],
  'src/controllers/homes/watches.ts': [
    {
      name: 'storage: the standby takes over during a short gap',
      caughtBy: 'S93',
      from: '{ offline: 30_000, online: 60_000 }',
      to: '{ offline: 5000, online: 60_000 }',
    },
  ],
  'src/model/state/storage.ts': [
    {
      name: 'storage: the log takes a change from an outdated view',
      caughtBy: 'S91b',
      from: "if (from !== version) return 'storage-changed-meanwhile';",
      to: '',
    },
  ],
  'src/operations/roll-call.ts': [
    {
      name: 'operations: a step ends without the answer of a suspect',
      caughtBy: 'S101',
      saying: 'I28',
      from: "'it does not respond'",
      to: 'undefined',
    },
  ],
  'src/model/fence.ts': [
    {
      name: 'fence: a job is requeued before the file servers refuse its machine',
      caughtBy: 'S140',
      saying: 'I31',
      from: 'hasHeldBack && isRefused(view, fence)',
      to: 'hasHeldBack',
    },
  ],
  'src/controllers/firewall/firewall.ts': [
    {
      name: 'fence: the file servers admit a fenced machine',
      caughtBy: 'S140',
      saying: 'I31',
      from: ' && !fenceOf(view, each.id)',
      to: '',
    },
  ],
  'src/controllers/fence/fence.ts': [
    {
      name: 'fence: the runs are killed, but what they have cached stays',
      caughtBy: 'S140',
      saying: 'I31',
      from: 'await dropCache(host, mounts);',
      to: '',
    },
    {
      name: "fence: a silent machine does not hold itself back from the lab's own server",
      caughtBy: 'S140',
      saying: 'I31',
      from: 'keptMs - silentMs - holdMarginMs',
      to: 'keptMs - holdMarginMs',
    },
  ],
  'src/model/drains.ts': [
    {
      name: 'a member stops although its quorum has nobody to spare',
      caughtBy: 'S90',
      saying: 'I23',
      from: 'others.length - missing.length >= needed',
      to: 'others.length >= needed',
    },
  ],
};

export const mutants: readonly Mutant[] = Object.entries(mutantsIn).flatMap(([file, mutants]) =>
  mutants.map(mutant => ({ file, ...mutant })),
);
