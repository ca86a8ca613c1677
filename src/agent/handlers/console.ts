// Runs an administrator's commands on members, and reads their logs. src/controllers/console does the work.

import { isHere } from '../../model/drains.ts';
import { runScriptLengthMax } from '../../model/limits.ts';
import type { ViewNode } from '../../model/view.ts';
import { askMember, onlineMember } from '../request/ask.ts';
import { checked, decide, memberNamed } from '../request/decide.ts';
import type { Handler } from '../request/handler.ts';
import { invalid, notFound } from '../request/refusal.ts';

const timeoutSMax = 24 * 3600;

export const runCommand: Handler<'StartRun'> = async (admin, { script, members, tags, timeoutS, dryRun }) => {
  const { agent } = admin;
  if (timeoutS < 1 || timeoutS > timeoutSMax)
    throw invalid('bad-request', 'the time limit must be between 1s and 24h');
  const named = members.map(name => memberNamed(admin, name).id);
  const chosen = agent
    .view()
    .nodes.filter(
      node =>
        (named.length === 0 || named.includes(node.id)) &&
        Object.entries(tags).every(([key, value]) => node.tags[key] === value),
    );
  if (chosen.length === 0) throw notFound('no-such-member', 'no machine matches');
  const id = Buffer.from(agent.secretBytes(16)).toString('hex');
  const run = {
    id,
    script,
    nodes: chosen.filter(isHere).map(each => each.id),
    timeoutS,
    atMs: Math.round(agent.wallMs),
  };
  const command = checked(
    { kind: 'run', run },
    `the command must have at most ${runScriptLengthMax} characters`,
  );
  if (!dryRun && run.nodes.length > 0) await decide(admin, command);
  const namesOf = (nodes: readonly ViewNode[]) => nodes.map(({ name }) => name).sort();
  return {
    id,
    members: namesOf(chosen.filter(isHere)),
    offline: namesOf(chosen.filter(each => !isHere(each))),
  };
};

export const getRunResult: Handler<'GetRunResult'> = async (admin, { id, member }) =>
  (await askMember(admin, onlineMember(admin, member), 'console.run', { id })) ?? {};

export const readLog: Handler<'ReadLog'> = async (admin, { member, ...request }) =>
  askMember(admin, onlineMember(admin, member), 'console.log', request);

export const getSupportFiles: Handler<'GetSupportFiles'> = async (admin, { member }) => ({
  files: await askMember(admin, onlineMember(admin, member), 'console.bundle', null),
});
