// Runs kubectl as a user of the cluster.
import assert from 'node:assert/strict';
import type { Host } from '../lab/host.ts';
import { waitFor } from '../wait-for.ts';

export interface Outcome {
  readonly exitCode: number;
  readonly text: string;
}

/** Runs scripts in which kubectl acts as one person. */
export abstract class Session {
  /** Resolves with the exit code and all output. */
  abstract attempt(script: string): Promise<Outcome>;

  async run(script: string): Promise<string> {
    const { exitCode, text } = await this.attempt(script);
    assert.equal(exitCode, 0, `${script}\n${text}`);
    return text;
  }

  async refused(script: string, why: RegExp): Promise<void> {
    const { exitCode, text } = await this.attempt(script);
    assert.notEqual(exitCode, 0, `${script} has succeeded: ${text}`);
    assert.match(text, why, `${script}\n${text}`);
  }

  async until(script: string, pattern: RegExp): Promise<string> {
    let text = '';
    const matches = async () => {
      ({ text } = await this.attempt(script));
      return pattern.test(text);
    };
    await waitFor(matches, {
      what: `"${script}" to print ${pattern}`,
      timeoutMs: 600_000,
      explain: () => text,
    });
    return text;
  }
}

/** A user's login on a member. */
export class Login extends Session {
  readonly #host: Host;
  readonly #user: string;

  constructor(host: Host, user: string) {
    super();
    this.#host = host;
    this.#user = user;
  }

  async attempt(script: string): Promise<Outcome> {
    const argv = ['runuser', '-l', this.#user, '-c', `exec 2>&1; set -e; ${script}`];
    const { exitCode, stdout } = await this.#host.run(argv, { timeoutMs: 600_000 });
    return { exitCode, text: stdout };
  }
}

/** What kubectl prints for a token that has been revoked. */
export const unauthorized = /Unauthorized|must be logged in/;

/** The command that creates an object. */
export const creating = (object: object, options = '') =>
  `kubectl create ${options} -f - <<'END'\n${JSON.stringify(object)}\nEND\n`;

export const object = (apiVersion: string, kind: string, name: string, fields: object) => ({
  apiVersion,
  kind,
  metadata: { name },
  ...fields,
});

export const podSpec = (spec: object = {}, container: object = {}) => ({
  terminationGracePeriodSeconds: 1,
  containers: [{ name: 'main', image: 'busybox:stable', command: ['sleep', '1d'], ...container }],
  ...spec,
});

export const pod = (name: string, spec?: object, container?: object) =>
  object('v1', 'Pod', name, { spec: podSpec(spec, container) });

/** Mounts each claim at /CLAIM. */
export function podWith(name: string, claims: readonly string[], spec: object = {}, container: object = {}) {
  const volumes = claims.map(claimName => ({ name: claimName, persistentVolumeClaim: { claimName } }));
  const volumeMounts = claims.map(each => ({ name: each, mountPath: `/${each}` }));
  return pod(name, { volumes, ...spec }, { volumeMounts, ...container });
}

export const claimSpec = (spec: object = {}) => ({
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage: '1Gi' } },
  ...spec,
});

export const claim = (name: string, spec?: object) =>
  object('v1', 'PersistentVolumeClaim', name, { spec: claimSpec(spec) });
