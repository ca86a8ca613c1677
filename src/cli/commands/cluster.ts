// `clusterctl cluster`: manages the list of clusters that this computer can administer over the tailnet.
import { openAdminClient } from '../../api/admin-client.ts';
import { countText } from '../../model/text.ts';
import { type Clusters, readClusters, writeClusters } from '../clusters.ts';
import { CliError, exitCode } from '../exit.ts';
import { formats, type Noun, printList } from '../output.ts';
import { note, type Shell } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { addLeader } from './leader.ts';
import { addNotify } from './notify.ts';
import { addVoters } from './voters.ts';

const examples = `Examples:
  clusterctl cluster add lab node-1a2b3c    # on your own computer, with the Tailscale name of a machine
  clusterctl status                         # show the status of lab
  clusterctl --cluster other status         # show the status of another cluster
`;

interface Row {
  readonly name: string;
  readonly members: readonly string[];
  readonly isCurrent: boolean;
}

const clusterNoun: Noun<Row> = {
  columns: [
    { title: 'NAME', widthMin: 12, cell: ({ name }) => name },
    { title: 'CURRENT', widthMin: 7, cell: ({ isCurrent }) => (isCurrent ? 'yes' : '') },
    { title: 'MACHINES', cell: ({ members }) => members.join(', ') },
  ],
};

export function addCluster(program: Verb): void {
  const { shell } = program;
  const cluster = program
    .command('cluster')
    .description(
      'Show the leader and the voters, set up notifications, and choose a cluster to reach over the tailnet.',
    )
    .addHelpText('before', examples);
  addLeader(cluster);
  addVoters(cluster);
  addNotify(cluster);
  cluster
    .verb('list', 'List the clusters that are configured on this computer.', formats)
    .withoutCluster()
    .run(async session => {
      const { clusters, current } = readClusters(shell);
      const rows = Object.entries(clusters).map(([name, members]) => ({
        name,
        members,
        isCurrent: name === current,
      }));
      await printList(session, clusterNoun, rows);
    });
  cluster
    .verb('add', 'Add a cluster and switch to it.', ['table'])
    .withoutCluster()
    .argument('<CLUSTER>', 'local name for the cluster')
    .argument('<MACHINE>', 'Tailscale name or address of any machine')
    .run(add);
  cluster
    .command('use')
    .description('Switch to another cluster.')
    .argument('<CLUSTER>', 'name of the cluster')
    .action((name: string) => {
      writeClusters(shell, { ...listWith(shell, name), current: name });
      note(shell, `Switched to cluster ${name}.`);
    });
  cluster
    .command('remove')
    .description('Remove a cluster from the list on this computer.')
    .argument('<CLUSTER>', 'name of the cluster')
    .action((name: string) => {
      const { current, clusters } = listWith(shell, name);
      const { [name]: _members, ...others } = clusters;
      writeClusters(shell, { current: current === name ? undefined : current, clusters: others });
      note(shell, `Removed ${name} from the list on this computer. The cluster itself has not changed.`);
    });
}

/** Adds a cluster. Saves the addresses of all its members, so that clusterctl can still connect when `member` is offline. */
async function add(
  { shell, timeoutMs }: Session,
  _flags: object,
  name: string,
  member: string,
): Promise<void> {
  // Also accept the URL of the cluster's web page, because users are likely to paste it.
  const host = /^(?:https?:\/\/)?([^/:]+)(?::\d+)?\/?$/.exec(member)?.[1] ?? member;
  const client = openAdminClient(`tcp:${host}`, timeoutMs);
  const { members } = await client.listMembers().finally(client.close);
  const addresses = members.map(({ address }) => address.replace(/:\d+$/, '').replace(/^\[|\]$/g, ''));
  const { clusters } = readClusters(shell);
  writeClusters(shell, {
    current: name,
    clusters: { ...clusters, [name]: [...new Set([host, ...addresses])] },
  });
  note(shell, `Switched to cluster ${name} (${countText(members.length, 'machine')}).`);
}

/** Returns the list of clusters. @throws CliError if `name` is not in the list */
function listWith(shell: Shell, name: string): Clusters {
  const known = readClusters(shell);
  if (Object.hasOwn(known.clusters, name)) return known;
  throw new CliError(exitCode.notFound, `unknown cluster "${name}"`, 'run "clusterctl cluster list"');
}
