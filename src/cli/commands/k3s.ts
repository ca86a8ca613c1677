// `clusterctl k3s`: creates kubeconfigs, and backs up, restores or recovers the Kubernetes datastore.
import { spanText } from '../../model/text.ts';
import { credentialFor } from '../credential.ts';
import { exitCode } from '../exit.ts';
import { installTimeoutMs } from '../limits.ts';
import { detailFormats } from '../output.ts';
import { hint, note } from '../shell.ts';
import { durationFrom, type Session, type Verb } from '../verb.ts';
import { addRecovery } from './k3s-recover.ts';
import { addSnapshots } from './k3s-snapshots.ts';
import { addPackages } from './package.ts';

const examples = `Examples:
  clusterctl k3s enable                                # install Kubernetes on all machines
  clusterctl k3s kubeconfig --merge                    # add the cluster to ~/.kube/config
  clusterctl k3s snapshot save --name before-upgrade   # back up the Kubernetes datastore
  clusterctl k3s snapshot list                         # list the snapshots on all servers
  clusterctl k3s recover --snapshot before-upgrade     # restore a snapshot
  clusterctl k3s recover --dry-run                     # show how to recover after losing most servers
`;

export function addK3s(program: Verb): void {
  const k3s = program
    .command('k3s')
    .description('Install Kubernetes, get a kubeconfig, and back up or recover its datastore.')
    .addHelpText('beforeAll', examples);
  k3s
    .verb('enable', 'Install Kubernetes on all present and future machines.', detailFormats, installTimeoutMs)
    .option('--dry-run', 'check and show the changes, without applying them', false)
    .run(async (session, { dryRun }) => {
      const code = await addPackages(session, { dryRun, yes: true }, ['clusteros-k3s']);
      if (code === exitCode.done && !dryRun)
        hint(session.shell, 'run "clusterctl service show k3s" to watch the machines join');
      return code;
    });
  k3s
    .verb(
      'kubeconfig',
      'Create a kubeconfig for your laptop. It has your namespaces, or administrator access if you are root.',
      ['table'],
    )
    .option('--ttl <DURATION>', 'lifetime of the credential, such as 12h (maximum: 365d)', '30d')
    .option(
      '--merge',
      'merge the kubeconfig into $KUBECONFIG or ~/.kube/config instead of printing it',
      false,
    )
    .option('--server <NAME>', 'name or ID of the server for the current context (default: any server)', '')
    .run(kubeconfig);
  addSnapshots(k3s);
  addRecovery(k3s);
}

interface Flags {
  readonly ttl: string;
  readonly merge: boolean;
  readonly server: string;
}

async function kubeconfig(session: Session, { ttl, merge, server }: Flags): Promise<void> {
  const { client, shell } = session;
  const lifeMs = durationFrom('--ttl', ttl);
  const { mergeKubeconfig, readKubeconfig } = await import('../kubeconfig-file.ts');
  // Read the file first, so that no credential is created if the file turns out to be unusable.
  const file = merge ? await readKubeconfig(shell.env) : undefined;
  const credential = await credentialFor(session, 'kubeconfig');
  const { kubeconfig, member, user } = await client.createKubeconfig({ member: server, lifeMs, credential });
  const access = `connects to ${member} and grants ${user ? `the access of ${user}` : 'administrator access'} for ${spanText(lifeMs)}`;
  if (!file) {
    shell.stdout.write(kubeconfig);
    return note(shell, `This kubeconfig ${access}. Keep it secret.`);
  }
  const { context, replacesOther } = await mergeKubeconfig(file, kubeconfig);
  note(shell, `Added context ${context} to ${file.path}. The context ${access}.`);
  if (replacesOther)
    note(
      shell,
      `Replaced an existing cluster named ${context}. Saved the previous file as ${file.path}.before.`,
    );
  hint(shell, `run "kubectl --context ${context} get nodes"`);
}
