// Warns when the files have fewer than three good copies. This runs on every member, and never waits for glusterd.
import { logEnd, sizeOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { homeAnswerTimeoutMs } from '../../host/limits.ts';
import {
  copyHas,
  isOfStorage,
  service,
  sharedFolder,
  storageInUse,
  storageMembers,
} from '../../model/home.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import { splitBrain } from './comparison.ts';
import { storageFacts } from './facts.ts';
import { gluster, healStatus, pathsToHeal } from './gluster.ts';
import { files, volumeName } from './names.ts';
import { healerPid } from './processes.ts';

const suspectsMax = 100;
/** Long enough for the self-heal daemon to copy whatever it can, unless that is large. */
const healWaitMs = 10_000;

/** Describes the copies that are missing; empty if there are none. A cluster that has never had three copies lacks none. Pure. */
export function copiesProblem(view: ClusterView): string {
  const members = storageMembers(view);
  const fresh = members.filter(each => copyHas(each, 'rebuilding') || !copyHas(each, 'copy'));
  if (members.length === storageFacts.copies - 1 && members.some(each => copyHas(each, 'copy')))
    return `the shared folders have only two copies, and stop if either fails: add a member that has ${storageFacts.serverPackage}`;
  if (
    fresh.length === 0 ||
    fresh.length === members.length ||
    !fresh.some(each => copyHas(each, 'rebuilding'))
  )
    return '';
  return `the copy of the shared folders on ${fresh.map(({ name }) => name).join(' and ')} is still being built`;
}

/**
 * Returns the paths on which this member's programs have got I/O errors, and still would. If the copies have different objects under one
 * name, GlusterFS tells nobody but the client that looks it up. A user can forge lines of its log, so each path is tried again.
 * @param known earlier results, which the end of the log may no longer have
 */
async function suspectsOn(host: Host, known: readonly string[]): Promise<readonly string[]> {
  const lines = (await logEnd(host, files.clientLog)).matchAll(
    /: LOOKUP\(\) (\/[^\0\n]{1,4000}) => -1 \(Input\/output error\)$/gm,
  );
  const logged = [...lines].map(([, path = '']) => path).filter(path => !`${path}/`.includes('/../'));
  const paths = [...new Set([...known, ...logged.reverse()])].slice(0, suspectsMax);
  const fails = async (path: string) => {
    const options = { timeoutMs: homeAnswerTimeoutMs, env: { LC_ALL: 'C' } };
    const { exitCode, stderr } = await host.run('stat', ['--format=', '--', sharedFolder + path], options);
    return exitCode < 0 ? undefined : stderr.endsWith('Input/output error\n');
  };
  const failing: string[] = [];
  for (const path of paths) {
    const isFailing = await fails(path);
    // The folders do not respond, which the mount reports.
    if (isFailing === undefined) return known;
    if (isFailing) failing.push(path);
  }
  return failing;
}

export function copiesGroup(): RoleGroup & { suspects(host: Host): Promise<readonly string[]> } {
  let suspects: readonly string[] = [];
  let logBytes = 0;
  return {
    name: 'copies',
    follows: isOfStorage,
    suspects: host => suspectsOn(host, suspects),
    restMs: () => (suspects.length > 0 ? 10_000 : 600_000),
    watch: async host => String(await sizeOf(host, files.clientLog)),
    async pass(host, view) {
      if (storageInUse(view) !== 'replicated') return [];
      const report = readyReport(service, 'copies');
      const problem = copiesProblem(view);
      if (problem !== '') return [{ ...report, reason: 'copy-missing', detail: problem }];
      const [before, now] = [logBytes, await sizeOf(host, files.clientLog)];
      logBytes = now;
      if (
        suspects.length > 0 ||
        (await logEnd(host, files.clientLog, before)).includes('(Input/output error)')
      )
        suspects = await suspectsOn(host, suspects);
      return suspects.length > 0 ? [{ ...report, ...splitBrain }] : [];
    },
  };
}

/** Makes GlusterFS heal what it can, and returns the paths that it does not. Needs a storage member. @throws ServiceError */
export async function unhealedPaths(host: Host): Promise<readonly string[]> {
  const before = await pathsToHeal(host);
  if (before.length === 0) return [];
  await gluster(host, `volume heal ${volumeName}`).catch(async () => {
    // The command fails if somebody has turned healing off, or if a self-heal daemon hangs. The agent starts a new one.
    await gluster(host, `volume heal ${volumeName} enable`);
    const pid = await healerPid(host);
    if (pid !== undefined) await host.signal(pid, 'SIGKILL');
  });
  await host.pause(healWaitMs);
  // A repair would treat a half-copied file as a version.
  if ((await healStatus(host)).isHealing) return [];
  return (await pathsToHeal(host)).filter(path => before.includes(path)).slice(0, suspectsMax);
}
