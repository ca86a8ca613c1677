// The base class of all commands. Adds the common options to commands that contact the agent.
import { Command, Option, type OptionValues, type ParseOptionsResult } from 'commander';
import { type AdminClient, AdminError, isViewerAt, openAdminClient } from '../api/admin-client.ts';
import { durationMsFrom, spanText } from '../model/text.ts';
import { swallowedArguments } from './arguments.ts';
import { endpointOf, readClusters } from './clusters.ts';
import { exitCode, usageError } from './exit.ts';
import { commonOptionsTitle } from './help.ts';
import { endpointDefault, timeoutMsDefault } from './limits.ts';
import type { Format, Output } from './output.ts';
import { note, type Shell } from './shell.ts';

/** Context passed to each command: the common options and an agent client. */
export interface Session extends Output {
  /** Connects to the agent on the first request. */
  readonly client: AdminClient;
  readonly timeoutMs: number;
  /** How long to follow an operation: `--timeout`, and without it to the end. */
  readonly followMs: number;
  /** True for an ordinary user on a member. */
  readonly isLocalUser?: boolean;
}

/** State of one clusterctl invocation. */
export interface Run {
  readonly shell: Shell;
  exitCode: number;
}

/** The common options, as the user typed them. They can appear before or after the command name. */
interface CommonFlags {
  readonly endpoint?: string;
  readonly cluster?: string;
  readonly output?: string;
  readonly headers?: boolean;
  readonly timeout?: string;
}

/** Used in the `--watch` help text. */
export const untilStopped = 'until you press Ctrl-C; --timeout applies only to the first response';

export class Verb extends Command {
  readonly #run: Run;
  #formats: readonly Format[] = [];
  #timeoutMs = timeoutMsDefault;
  #choosesCluster = true;

  constructor(name: string | undefined, run: Run) {
    super(name);
    this.#run = run;
  }

  get shell(): Shell {
    return this.#run.shell;
  }

  override createCommand(name?: string): Verb {
    return new Verb(name, this.#run);
  }

  /** Called by Commander with the words after this command's name. */
  override parseOptions(words: string[]): ParseOptionsResult {
    // A script must not have to know which commands ask.
    const namesSubcommand = this.commands.length > 0 && !words[0]?.startsWith('-');
    const knowsYes = this.options.some(({ long }) => long === '--yes');
    if (this.parent && !namesSubcommand && !knowsYes) this.addOption(new Option('--yes').hideHelp());
    return super.parseOptions(this.#withArgumentsFirst(words));
  }

  /** Moves the arguments that an option with several values would take to the front. */
  #withArgumentsFirst(words: string[]): string[] {
    const lists = this.options.filter(({ variadic }) => variadic);
    if (lists.length === 0) return words;
    // Parsing stores the values, so a copy does the trial.
    const trial = new Command().exitOverride().configureOutput({ writeErr: () => {} });
    for (const { flags } of this.options) trial.option(flags);
    let given: number;
    try {
      given = trial.parseOptions(words).operands.length;
    } catch {
      // The real run reports the mistake.
      return words;
    }
    const missing = this.registeredArguments.filter(({ required }) => required).length - given;
    if (missing <= 0 || given > 0) return words;
    const places = swallowedArguments(words, missing, word => lists.some(({ long }) => long === word));
    return [
      ...words.filter((_, at) => places.includes(at)),
      ...words.filter((_, at) => !places.includes(at)),
    ];
  }

  /** Called by Commander for an invalid command line. Adds a hint to the message. */
  override error(text: string): never {
    const names: string[] = [];
    for (let each: Command | null = this; each; each = each.parent) names.unshift(each.name());
    const [message = '', suggestion = ''] = text.replace(/^error: /, '').split('\n');
    const [, nearest] = /Did you mean (?:one of )?(.*)\?\)/.exec(suggestion) ?? [];
    // Users often omit the parent command, for example by typing "clusterctl drain" instead of "clusterctl member drain".
    const [, unknown] = /^unknown command '(.*)'/.exec(message) ?? [];
    const nested = this.commands
      .filter(({ commands }) => commands.some(each => each.name() === unknown))
      .map(noun => `${noun.name()} ${unknown}`);
    const isAfterList =
      message.startsWith('missing required argument') && this.options.some(each => each.variadic);
    if (isAfterList)
      throw usageError(
        message,
        `put it before the options: ${names.join(' ')} ${this.usage().replace('[options] ', '')} [options]`,
      );
    const guesses = nested.length > 0 ? nested : (nearest?.split(', ') ?? []);
    throw usageError(
      message,
      guesses.length === 0 ? `run "${names.join(' ')} --help"` : `did you mean "${guesses.join('" or "')}"?`,
    );
  }

  /** Adds a subcommand that contacts the agent. */
  verb(name: string, about: string, formats: readonly Format[], timeoutMs = timeoutMsDefault): Verb {
    return this.command(name).description(about).withCommonFlags(formats, timeoutMs);
  }

  withCommonFlags(formats: readonly Format[], timeoutMs: number): this {
    this.#formats = formats;
    this.#timeoutMs = timeoutMs;
    const add = (flags: string, about: string) =>
      this.addOption(new Option(flags, about).helpGroup(commonOptionsTitle));
    add('--endpoint <ENDPOINT>', `agent socket (default: $CLUSTERCTL_ENDPOINT or ${endpointDefault})`);
    add(
      '--cluster <CLUSTER>',
      'connect to this cluster over the tailnet; "clusterctl cluster list" shows the names',
    );
    if (formats.length > 1) {
      add('-o, --output <FORMAT>', `output format: ${formats.join(', ')} (default: table)`);
      add('--no-headers', 'omit the table header');
    }
    const usual = spanText(timeoutMs);
    return add('--timeout <DURATION>', `time limit, such as 500ms, 10s, 2m or 1h (default: ${usual})`);
  }

  /** Makes this command ignore the selected cluster. Used by commands that manage the list of clusters. */
  withoutCluster(): this {
    this.#choosesCluster = false;
    return this;
  }

  /** Sets the function that runs this command. If the function resolves without a value, the exit code is 0. */
  run<Flags extends OptionValues, Args extends unknown[]>(
    code: (session: Session, flags: Flags, ...args: Args) => Promise<number> | Promise<void>,
  ): this {
    return this.action(async (...given) => {
      // Commander passes the positional arguments first, followed by the options and the command object.
      const args = given.slice(0, -2) as Args;
      const { shell } = this;
      const { timeout, output = 'table', headers: header = true } = this.#commonFlags();
      const format = wordFrom('--output', output, this.#formats);
      const timeoutMs = timeout === undefined ? this.#timeoutMs : durationFrom('--timeout', timeout);
      const endpoint = this.endpoint();
      const client = openAdminClient(
        endpoint,
        timeoutMs,
        shell.env.SUDO_USER || shell.env.USER,
        () => {
          if (shell.stderr.isTTY) note(shell, `connecting to ${endpoint} ...`);
        },
        text => note(shell, `${text} ...`),
      );
      try {
        const flags = this.opts<Flags>();
        const work = code(
          {
            shell,
            format,
            header,
            timeoutMs,
            followMs: timeout === undefined ? Number.POSITIVE_INFINITY : timeoutMs,
            client,
            isLocalUser: isViewerAt(endpoint),
          },
          flags,
          ...args,
        );
        // A watch would run forever, so end it when the reader closes the pipe.
        const result = await ((flags.watch || flags.follow) && shell.stdoutClosed
          ? Promise.race([work, shell.stdoutClosed])
          : work);
        this.#run.exitCode = result ?? exitCode.done;
      } catch (error) {
        if (!(error instanceof AdminError)) throw error;
        const { agentFailure } = await import('./agent-failure.ts');
        throw agentFailure(error, endpoint, timeoutMs);
      } finally {
        client.close();
      }
    });
  }

  /** The selected endpoint. @throws CliError (usage) if it is invalid */
  endpoint(): string {
    const { endpoint, cluster } = this.#commonFlags();
    const { CLUSTERCTL_ENDPOINT: socket, CLUSTERCTL_CLUSTER: named } = this.shell.env;
    if (!this.#choosesCluster) return endpointDefault;
    if (endpoint !== undefined || (cluster === undefined && socket))
      return socketFrom(endpoint ?? socket ?? '');
    const known = readClusters(this.shell);
    const name = cluster ?? (named || known.current);
    return name === undefined ? endpointDefault : endpointOf(known, name);
  }

  /** An option after the command overrides the same option before the command. */
  #commonFlags(): CommonFlags {
    let program: Command = this;
    while (program.parent) program = program.parent;
    const before = program.opts<CommonFlags>();
    const after = this.opts<CommonFlags>();
    return { ...before, ...after, headers: before.headers !== false && after.headers !== false };
  }
}

/** Accepts only Unix sockets because clusterctl does not encrypt the connection. */
function socketFrom(text: string): string {
  if (/^unix:./.test(text)) return text;
  throw usageError(
    `invalid endpoint "${text}"`,
    `use unix:PATH (default: ${endpointDefault}). To use a cluster over the tailnet, run "clusterctl cluster add"`,
  );
}

/** Returns `text` if it is one of `allowed`. @throws CliError (usage) */
export function wordFrom<Word extends string>(flag: string, text: string, allowed: readonly Word[]): Word {
  const word = allowed.find(each => each === text);
  if (word !== undefined) return word;
  throw usageError(
    `invalid value "${text}" for ${flag}`,
    `use ${allowed.join(', ').replace(/, (\w+)$/, ' or $1')}`,
  );
}

/** Parses a duration into milliseconds. @throws CliError (usage) when `text` is invalid */
export function durationFrom(flag: string, text: string): number {
  const ms = durationMsFrom(text);
  if (ms !== undefined) return ms;
  throw usageError(
    `invalid value "${text}" for ${flag}`,
    'use a number and a unit, such as 500ms, 10s, 2m or 1h',
  );
}

/** Collects the values of a repeatable option. */
export const collected = (value: string, former: readonly string[] = []) => [...former, value];

/** Parses the values of `--tag`. @throws CliError (usage) */
export function tagsFrom(pairs: readonly string[] = []): Record<string, string> {
  return Object.fromEntries(
    pairs.map(pair => {
      const at = pair.indexOf('=');
      if (at < 1) throw usageError(`invalid value "${pair}" for --tag`, 'use KEY=VALUE, such as site=north');
      return [pair.slice(0, at), pair.slice(at + 1)];
    }),
  );
}

/** Parses a whole number. @throws CliError (usage) */
export function countFrom(flag: string, text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw usageError(`invalid value "${text}" for ${flag}`, 'use a whole number');
}

/** Parses a size into MiB. @throws CliError (usage) */
export function mibFrom(flag: string, text: string): number {
  const [, count, unit = ''] = /^(\d+(?:\.\d+)?)([MGT])I?B?$/.exec(text.toUpperCase()) ?? [];
  if (count === undefined)
    throw usageError(`invalid value "${text}" for ${flag}`, 'use a size such as 512M or 4G');
  return Math.round(Number(count) * 1024 ** 'MGT'.indexOf(unit));
}
