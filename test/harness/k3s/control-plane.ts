// Runs the control plane of the newest Kubernetes that a release ships, on the loopback interface. Go's module proxy lacks that k3s, but has
// the sources of its API server, so at least our policies meet the real thing. There is no kubelet.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import { files } from '../../../src/integrations/k3s/names.ts';
import { accountsNamespace } from '../../../src/integrations/k3s/tenants/names.ts';
import { shipped } from '../../../src/model/shipped.ts';
import { must } from '../command.ts';
import { cacheFolder, go } from './build.ts';
import { type Outcome, Session } from './people.ts';

export const kubernetesVersion = `v${shipped.k3s[0].version.replace(/\+.*/, '')}`;

const home = join(cacheFolder, `kubernetes-${kubernetesVersion}`);
const bin = join(home, 'bin');

export const isControlPlaneBuilt = () => existsSync(bin);

/** Compiles the programs once, which takes about ten minutes on two cores. Resolves with their folder. */
export async function buildControlPlane(report: (line: string) => void): Promise<string> {
  if (isControlPlaneBuilt()) return bin;
  mkdirSync(home, { recursive: true });
  const module = `k8s.io/kubernetes@${kubernetesVersion}`;
  const { GoMod } = JSON.parse(await go(cacheFolder, ['mod', 'download', '-json', module], report));
  // Go ignores the replacements of a dependency. Kubernetes publishes its parts as v0.MINOR.PATCH.
  const parts = readFileSync(GoMod, 'utf8').matchAll(/^\t(\S+) => \.\/staging\//gm);
  const replacements = [...parts].map(
    ([, name]) => `replace ${name} => ${name} ${kubernetesVersion.replace('v1', 'v0')}\n`,
  );
  writeFileSync(
    join(home, 'go.mod'),
    `module control-plane\nrequire ${module.replace('@', ' ')}\n${replacements.join('')}`,
  );
  const programs = ['kube-apiserver', 'kube-controller-manager', 'kubectl'].map(
    name => `k8s.io/kubernetes/cmd/${name}`,
  );
  const linking = `-ldflags=-s -w -X k8s.io/component-base/version.gitVersion=${kubernetesVersion}`;
  const build = [
    'build',
    '-v',
    '-mod=mod',
    linking,
    '-o',
    'bin.new/',
    ...programs,
    'go.etcd.io/etcd/server/v3',
  ];
  await go(home, build, report, { CGO_ENABLED: '0' });
  renameSync(join(home, 'bin.new/server'), join(home, 'bin.new/etcd'));
  renameSync(join(home, 'bin.new'), bin);
  return bin;
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

class LocalSession extends Session {
  readonly #options;

  constructor(cwd: string, env: NodeJS.ProcessEnv) {
    super();
    this.#options = { cwd, env, encoding: 'utf8' } as const;
  }

  async attempt(script: string): Promise<Outcome> {
    const { status, stdout } = spawnSync('bash', ['-c', `exec 2>&1; set -e; ${script}`], this.#options);
    return { exitCode: status ?? 1, text: stdout };
  }
}

export class ControlPlane {
  /** Has the administrator's kubeconfig where k3s would put it, below this folder. */
  readonly root = mkdtempSync(join(tmpdir(), 'clusteros-kubernetes-'));
  readonly #programs: ChildProcess[] = [];
  #bin = '';
  #server = '';

  /** @param flags more arguments of the API server */
  async start(flags: readonly string[]): Promise<void> {
    this.#bin = await buildControlPlane(console.error);
    // One certificate is the authority, the server and the administrator.
    const subject = ['-subj', '/O=system:masters/CN=administrator', '-addext', 'subjectAltName=IP:127.0.0.1'];
    must(
      'openssl',
      ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', 'key', '-out', 'cert', ...subject],
      { cwd: this.root },
    );
    const [etcd, peer, port] = [
      `http://127.0.0.1:${await freePort()}`,
      `http://127.0.0.1:${await freePort()}`,
      await freePort(),
    ];
    this.#server = `https://127.0.0.1:${port}`;
    this.#run('etcd', [
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=${peer}`,
    ]);
    this.#run('kube-apiserver', [
      ...[`--etcd-servers=${etcd}`, '--bind-address=127.0.0.1', `--secure-port=${port}`],
      ...[
        '--advertise-address=192.0.2.1',
        '--endpoint-reconciler-type=none',
        '--service-cluster-ip-range=10.43.0.0/16',
      ],
      ...['--tls-cert-file=cert', '--tls-private-key-file=key', '--client-ca-file=cert'],
      ...[
        '--service-account-issuer=test',
        '--service-account-key-file=cert',
        '--service-account-signing-key-file=key',
      ],
      ...['--authorization-mode=Node,RBAC', '--allow-privileged', ...flags],
    ]);
    await this.session().until('kubectl get --raw /readyz', /^ok/);
    this.#run('kube-controller-manager', [
      `--kubeconfig=${this.root}${files.kubeconfig}`,
      ...[
        '--secure-port=0',
        '--leader-elect=false',
        '--use-service-account-credentials',
        '--service-account-private-key-file=key',
      ],
    ]);
  }

  /** @param user whom kubectl impersonates, in the namespace of that name; by default nobody */
  session(user?: string): Session {
    const [cert, key] = ['cert', 'key'].map(name => readFileSync(join(this.root, name), 'base64'));
    const as = user && `system:serviceaccount:${accountsNamespace}:${user}`;
    const config = {
      clusters: [{ name: 'test', cluster: { server: this.#server, 'certificate-authority-data': cert } }],
      users: [{ name: 'test', user: { 'client-certificate-data': cert, 'client-key-data': key, as } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace: user } }],
      'current-context': 'test',
    };
    const file = join(this.root, user ?? files.kubeconfig);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, stringify(config));
    return new LocalSession(this.root, {
      PATH: `${this.#bin}:/usr/bin:/bin`,
      HOME: this.root,
      KUBECONFIG: file,
    });
  }

  async stop(): Promise<void> {
    for (const each of this.#programs) if (each.kill('SIGKILL')) await once(each, 'close');
    rmSync(this.root, { recursive: true });
  }

  #run(name: string, args: readonly string[]): void {
    const log = openSync(join(this.root, `${name}.log`), 'w');
    const command = ['--pdeathsig=KILL', join(this.#bin, name), ...args];
    this.#programs.push(spawn('setpriv', command, { cwd: this.root, stdio: ['ignore', log, log] }));
  }
}
