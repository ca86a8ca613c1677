// Starts and lists the notebooks of the person who uses the page. Every command runs as her.
import type { Notebook } from '../../api/gen/clusteros/v1/Notebook.ts';
import { stateText } from '../../api/job-text.ts';
import { linkOf } from '../../api/route-text.ts';
import { entriesOf } from '../../host/getent.ts';
import { runAsUser } from '../../host/systemd.ts';
import { reasonOf } from '../../integrations/slurm/reports/reasons.ts';
import {
  failureOf,
  isActive,
  isOpen,
  type RunAsOwner,
  secretPathOf,
  submitWorkspace,
  type Workspace,
  workspacesOf,
} from '../../jobs/workspaces/workspaces.ts';
import { isShared, projectsFolder } from '../../model/folders.ts';
import { hasExpired, settingsIn, type User } from '../../model/users.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { denied, invalid, rejected, unavailable } from '../request/refusal.ts';
import { type Client, clientOf, routeTo } from './job-routes.ts';

/** Each costs a command whenever her page asks. */
const notebooksMax = 8;
/** The page's request must be answered before its own time limit. */
const commandTimeoutMs = 10_000;
const errorLengthMax = 500;

/** Only a user of the cluster qualifies: an entry of the access list could also name root. @throws Refusal */
function ownerOf({ agent, caller }: AdminContext): User {
  const { name, grantee, account } = caller;
  const user = settingsIn(agent.state).users.find(each => each.name === account);
  if (user && !hasExpired(user, agent.wallMs)) return user;
  if (user) throw denied(`the account ${account} has expired: ask an administrator`);
  throw denied(
    grantee === ''
      ? 'this page does not know who you are: in your login, run "clusterctl user sign-in"'
      : `${name} is not linked to a user of the cluster: ask an administrator to run "clusterctl user access grant ${grantee} ${caller.role} --account USER"`,
  );
}

function runnerFor({ host }: AdminContext, { uid }: User): RunAsOwner {
  return async (command, { input, env = {} } = {}) => {
    const [[, , , gid] = []] = await entriesOf(host, 'passwd', [String(uid)]);
    if (gid === undefined) throw rejected('member-failed', 'this machine has not created your account yet');
    const owner = [`--reuid=${uid}`, `--regid=${gid}`, '--init-groups', '--reset-env'];
    // These are no secrets.
    const variables = Object.entries({ LANG: 'C.UTF-8', ...env }).map(pair => pair.join('='));
    const options = { timeoutMs: commandTimeoutMs, ...(input !== undefined && { input }) };
    const { exitCode, stdout, stderr } = await runAsUser(
      host,
      [...owner, 'env', ...variables, ...command],
      options,
    );
    if (exitCode === 0) return stdout;
    const said = stderr.replaceAll(`${command[0]}: error: `, '').trim().slice(0, errorLengthMax);
    throw rejected('member-failed', said || `${command[0]} has failed, or has not answered in time`);
  };
}

/** Undefined if the node is no member, or has no address yet. */
function notebookRoute(
  { agent }: AdminContext,
  { job, node, port }: { readonly job: string; readonly node: string; readonly port: number },
  client: Client,
) {
  const ip = agent.view().nodes.find(({ name }) => name === node)?.ip;
  return ip ? routeTo({ job, nodeIp: ip, address: ip, port }, client) : undefined;
}

export const getNotebookRoute: Handler<'GetNotebookRoute'> = async (admin, request) => {
  const route = notebookRoute(admin, request, clientOf(admin, request.user, request.clientIp));
  if (route) return route;
  throw unavailable('nobody-answers', `the address of ${request.node} is unknown: run "clusterctl status"`);
};

async function describe(
  admin: AdminContext,
  run: RunAsOwner,
  workspace: Workspace,
  client: Client,
): Promise<Notebook> {
  const { job, name, node, folder, limitAtMs, state, reason, comment } = workspace;
  const facts = { job, name, node, folder, limitAtMs };
  if (!isActive(workspace))
    return { ...facts, state: 'failed', note: failureOf(workspace) ?? stateText(state.toUpperCase()) };
  if (state === 'pending') return { ...facts, state: 'waiting', note: reasonOf(reason).why };
  const route = isOpen(workspace) && notebookRoute(admin, { job, node, port: Number(comment) }, client);
  const path = route && (await secretPathOf(run, workspace));
  if (path) return { ...facts, state: 'ready', link: linkOf(route) + path, tunnel: route.tunnel };
  return { ...facts, state: 'starting', note: state === 'running' ? comment : state };
}

const notebooksOf = async (run: RunAsOwner) =>
  (await workspacesOf(run)).filter(({ kind }) => kind === 'notebook');

export const listNotebooks: Handler<'ListNotebooks'> = async (admin, { clientIp }) => {
  const user = ownerOf(admin);
  const run = runnerFor(admin, user);
  const all = await notebooksOf(run);
  const hasFailed = ({ state }: Workspace) => !['completed', 'completing', 'cancelled'].includes(state);
  const shown = all.filter(each => isActive(each) || (each === all.at(-1) && hasFailed(each)));
  const client = clientOf(admin, user.name, clientIp);
  const notebooks: Notebook[] = [];
  for (const each of shown.slice(-notebooksMax)) notebooks.push(await describe(admin, run, each, client));
  const projects = settingsIn(admin.agent.state).projects.filter(({ members }) =>
    members.includes(user.name),
  );
  return { notebooks, folders: [user.home, ...projects.map(({ name }) => `${projectsFolder}/${name}`)] };
};

/** A job could wait for hours, only to find that its folder has a typing error. @throws Refusal */
async function folderFrom(run: RunAsOwner, { home }: User, text: string): Promise<string> {
  if (/\p{Cc}/u.test(text)) throw invalid('bad-request', 'invalid folder: it has a control character');
  const folder = text.startsWith('/') ? text : `${home}/${text.replace(/^~(\/|$)/, '')}`.replace(/\/$/, '');
  // Any other folder may be only on the job's machine.
  if (isShared(folder))
    await run(['test', '-d', folder, '-a', '-x', folder]).catch(() => {
      throw invalid('bad-request', `the folder ${folder} does not exist, or you cannot enter it`);
    });
  return folder;
}

export const startNotebook: Handler<'StartNotebook'> = async (admin, { gpus, minutes, folder: text }) => {
  const user = ownerOf(admin);
  if (!/^((\w[\w.-]{0,63}:)?\d{1,3})?$/.test(gpus))
    throw invalid('bad-request', 'invalid GPUs: use a number, or TYPE:N');
  if (!(minutes > 0)) throw invalid('bad-request', 'a notebook needs a time limit');
  const run = runnerFor(admin, user);
  const folder = await folderFrom(run, user, text);
  const taken = (await notebooksOf(run)).filter(isActive).map(({ name }) => name);
  if (taken.length >= notebooksMax)
    throw rejected('too-many-notebooks', `you already have ${taken.length} notebooks: stop one first`);
  const names = Array.from({ length: notebooksMax }, (_, at) =>
    at === 0 ? 'notebook' : `notebook-${at + 1}`,
  );
  const name = names.find(each => !taken.includes(each)) ?? '';
  return {
    job: await submitWorkspace(run, { kind: 'notebook', name, gpus, minutes, folder, readsProfile: true }),
  };
};
