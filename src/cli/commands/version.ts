// `clusterctl version`: shows the versions of clusterctl and the agent, and warns if they differ.
import { version as clientVersion } from '../../api/version.ts';
import { detailFormats, type Noun, printList } from '../output.ts';
import { note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

interface Build {
  readonly program: string;
  readonly version: string;
  readonly node: string;
  readonly protocol: number;
}

const buildNoun: Noun<Build> = {
  columns: [
    { title: 'PROGRAM', cell: ({ program }) => program },
    { title: 'VERSION', widthMin: 7, cell: ({ version }) => version },
    { title: 'MACHINE', widthMin: 8, cell: ({ node }) => node },
    { title: 'PROTOCOL', cell: ({ protocol }) => String(protocol) },
  ],
};

export function addVersion(program: Verb): void {
  program
    .verb('version', 'Show the versions of clusterctl and the agent.', detailFormats)
    .option('--client', 'show only the version of clusterctl; works without a running agent', false)
    .run(showVersion);
}

async function showVersion(session: Session, flags: { readonly client: boolean }): Promise<void> {
  const { protocolVersion: protocol } = await import('../../api/proto.ts');
  const client = { program: 'clusterctl', version: clientVersion, node: process.version, protocol };
  const print = (agent: Build | null) =>
    printList(session, buildNoun, agent ? [client, agent] : [client], { client, agent });
  if (flags.client) return await print(null);
  const reply = await session.client.getVersion().catch(async error => {
    await print(null);
    throw error;
  });
  await print({ program: 'node-agent', ...reply });
  if (protocol !== reply.protocol)
    note(
      session.shell,
      `warning: the agent uses protocol ${reply.protocol} and clusterctl uses protocol ${protocol}, so some output may be missing. Install matching versions of both programs`,
    );
  else if (clientVersion !== reply.version)
    note(
      session.shell,
      `warning: the agent is version ${reply.version}, but clusterctl is version ${clientVersion}. After an upgrade, run "systemctl restart node-agent"`,
    );
}
