// The browsers that are signed in to this member's page (docs/decisions/0033-notebooks-and-sign-in.md). A user gets a code in her login, and
// her browser trades it for a session. Only hashes of both are kept.
import { hash, randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { z } from 'zod';
import { SerialQueue } from '../../host/serial.ts';
import { settingsIn as accessIn } from '../../model/access.ts';
import { ifReadable } from '../../model/section.ts';
import { hasExpired, settingsIn, type User } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import { readIfThere, writeDurably } from '../storage/durable-file.ts';

/** A link stays in a terminal's history, so it must soon be worthless. */
export const codeLifeMs = 10 * 60_000;
const dayMs = 86_400_000;
const sessionLifeMs = 30 * dayMs;
/** Of codes, and of sessions. A further one replaces the user's oldest. */
const perUserMax = 10;

/** `owner` is from {@link ownerOf}. A code's `untilMs` is on the monotonic clock, and a session's on the wall clock. */
export const secretShape = z.object({ digest: z.string(), owner: z.string(), untilMs: z.number() });
type Secret = z.infer<typeof secretShape>;

const digestOf = (text: string) => hash('sha256', text);

/** Changes with the user's SSH keys, so replacing the key of a lost laptop also signs its browser out. */
const ownerOf = ({ name, uid, sshKeys }: User) => digestOf(JSON.stringify([name, uid, sshKeys]));

/** Returns a new secret, and the list with it. */
function issue(secrets: readonly Secret[], owner: string, untilMs: number): [string, Secret[]] {
  const text = randomBytes(24).toString('base64url');
  const own = [...secrets.filter(each => each.owner === owner), { digest: digestOf(text), owner, untilMs }];
  return [text, [...secrets.filter(each => each.owner !== owner), ...own.slice(-perUserMax)]];
}

/** What this needs of the agent. */
export interface Cluster {
  readonly state: Pick<ClusterView, 'settings'>;
  readonly nowMs: number;
  readonly wallMs: number;
  /** Calls `onChange` after each change of the state. */
  listen(onChange: () => void): unknown;
  readonly events: {
    report(event: 'access.failed', text: string, options: { readonly level: 'warn' }): void;
  };
}

export class SignIns {
  readonly #agent: Cluster;
  readonly #file: string;
  readonly #writes = new SerialQueue();
  #codes: readonly Secret[] = [];
  #sessions: readonly Secret[];

  private constructor(agent: Cluster, file: string, sessions: readonly Secret[]) {
    this.#agent = agent;
    this.#file = file;
    this.#sessions = sessions;
    let seen = this.#versions();
    agent.listen(() => {
      if (seen === this.#versions()) return;
      seen = this.#versions();
      ifReadable(() => this.#forgetEnded());
    });
  }

  /** A damaged or unreadable file only signs everybody out. */
  static async open(agent: Cluster, dataDir: string): Promise<SignIns> {
    const file = join(dataDir, 'sessions.json');
    const read = async () => z.array(secretShape).parse(JSON.parse((await readIfThere(file)) ?? '[]'));
    const sessions = await read().catch(() => []);
    return new SignIns(agent, file, sessions);
  }

  /** Returns a code that works once, within {@link codeLifeMs}. */
  createCode(user: User): string {
    const [code, codes] = issue(this.#codes, ownerOf(user), this.#agent.nowMs + codeLifeMs);
    this.#codes = codes;
    return code;
  }

  /** Spends a code of the user `name`. Resolves with the secret of a new session; undefined if the code is not valid. */
  async signIn(name: string, code: string): Promise<string | undefined> {
    const user = this.#userIn(this.#codes, code, this.#agent.nowMs);
    if (user?.name !== name) return undefined;
    this.#codes = this.#codes.filter(({ digest }) => digest !== digestOf(code));
    const [session, sessions] = issue(this.#sessions, ownerOf(user), this.#agent.wallMs + sessionLifeMs);
    await this.#keep(sessions);
    return session;
  }

  async signOut(session: string): Promise<void> {
    const others = this.#sessions.filter(({ digest }) => digest !== digestOf(session));
    if (others.length < this.#sessions.length) await this.#keep(others);
  }

  /** The user whose browser has this secret; undefined if the session has ended. */
  userOf(session: string): User | undefined {
    const { wallMs } = this.#agent;
    // A session from a time when the clock was years ahead would otherwise last for years.
    const plausible = this.#sessions.filter(({ untilMs }) => untilMs - wallMs <= sessionLifeMs + dayMs);
    return this.#userIn(plausible, session, wallMs);
  }

  #userIn(secrets: readonly Secret[], text: string, nowMs: number): User | undefined {
    const wanted = digestOf(text);
    const found = secrets.find(({ digest, untilMs }) => digest === wanted && nowMs < untilMs);
    const user = found && ifReadable(() => this.#users())?.find(each => ownerOf(each) === found.owner);
    return user && !hasExpired(user, this.#agent.wallMs) ? user : undefined;
  }

  /** Those who may be signed in. */
  #users(): readonly User[] {
    const { state } = this.#agent;
    return accessIn(state).networks.length > 0 ? settingsIn(state).users : [];
  }

  #versions(): string {
    const { users, access } = this.#agent.state.settings;
    return `${users?.version} ${access?.version}`;
  }

  /** What has ended must not come back when the user, her key or the network is added again. */
  #forgetEnded(): void {
    const owners = new Set(this.#users().map(ownerOf));
    this.#codes = this.#codes.filter(({ owner }) => owners.has(owner));
    const left = this.#sessions.filter(({ owner }) => owners.has(owner));
    if (left.length < this.#sessions.length) void this.#keep(left);
  }

  /** With a full disk, people can still sign in until the agent restarts. */
  async #keep(sessions: readonly Secret[]): Promise<void> {
    this.#sessions = sessions;
    await this.#writes
      .run(() => writeDurably(this.#file, JSON.stringify(this.#sessions)))
      .catch(({ message }: Error) =>
        this.#agent.events.report('access.failed', `cannot save who is signed in to the page: ${message}`, {
          level: 'warn',
        }),
      );
  }
}
