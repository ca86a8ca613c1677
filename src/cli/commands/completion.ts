// `clusterctl completion`: prints a shell completion script. The script calls a hidden command, which derives completions from the command
// and option definitions.
import type { Command, Option } from 'commander';
import { openAdminClient } from '../../api/admin-client.ts';
import { completionTimeoutMs } from '../limits.ts';
import { formats } from '../output.ts';
import { type Verb, wordFrom } from '../verb.ts';
import { memberRoles, memberStates } from './members.ts';

// `complete-words` prints "//files" to make the shell complete file names.
const scripts = {
  bash: `# bash completion for clusterctl
_clusterctl() {
  local IFS=$'\\n' words
  words=($(clusterctl complete-words -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null))
  if [[ \${words[0]} == //files ]]; then compopt -o default; COMPREPLY=(); return; fi
  COMPREPLY=("\${words[@]}")
  if [[ \${#words[@]} == 1 && \${words[0]} == *= ]]; then compopt -o nospace; fi
}
complete -F _clusterctl clusterctl
`,
  zsh: `#compdef clusterctl
_clusterctl() {
  local -a found
  found=("\${(@f)$(clusterctl complete-words -- "\${(@)words[2,CURRENT]}" 2>/dev/null)}")
  if [[ $found[1] == //files ]]; then _files; else compadd -- $found; fi
}
if [[ $funcstack[1] == _clusterctl ]]; then _clusterctl "$@"; else compdef _clusterctl clusterctl; fi
`,
  fish: `# fish completion for clusterctl
function __clusterctl_words
    set -l words (clusterctl complete-words -- (commandline -opc)[2..] (commandline -ct) 2>/dev/null)
    if test "$words[1]" = //files
        __fish_complete_path (commandline -ct)
    else
        printf '%s\\n' $words
    end
end
complete -c clusterctl -f -a '(__clusterctl_words)'
`,
} as const;

const files = '//files';
/** Placeholder for the member names, which come from the agent. */
const members = '//members';

/** Completions for each placeholder in the help, such as `<STATE>`. A key like `grant ROLE` applies only to the named command. */
const byPlaceholder: Readonly<Record<string, readonly string[]>> = {
  FORMAT: formats,
  STATE: memberStates,
  ROLE: memberRoles,
  'grant ROLE': ['viewer', 'operator', 'administrator'],
  CONDITION: ['leader', 'healthy', 'operations', 'members='],
  SERVICE: ['slurm', 'k3s', 'home', 'users'],
  STORAGE: ['replicated', 'none'],
  SHELL: Object.keys(scripts),
  N: ['1', '3', '5'],
  NAME: [members],
  FILE: [files],
};

export function addCompletion(program: Verb): void {
  const { shell } = program;
  program
    .command('completion')
    .description(
      'Print a completion script for bash, zsh or fish. To load it in bash, run "source <(clusterctl completion bash)".',
    )
    .argument('<SHELL>', 'bash, zsh or fish')
    .action((name: string) => {
      shell.stdout.write(scripts[wordFrom('SHELL', name, ['bash', 'zsh', 'fish'])]);
    });
  program
    .command('complete-words', { hidden: true })
    .argument('[WORD...]')
    .action(async (typed: string[]) => {
      const last = typed.pop() ?? '';
      const found = candidatesFor(program, typed, last);
      const words = found.includes(members) ? await memberNames(program.endpoint()) : found;
      for (const word of words) if (word === files || word.startsWith(last)) shell.stdout.write(`${word}\n`);
    });
}

/** @param typed the words after `clusterctl`, excluding the word being completed (`last`) */
function candidatesFor(program: Command, typed: readonly string[], last: string): readonly string[] {
  let command = program;
  let places = 0;
  /** The option that expects the next word as its value, if any. */
  let option: Option | undefined;
  for (const word of typed) {
    const verb = places === 0 ? command.commands.find(each => each.name() === word) : undefined;
    if (option) option = undefined;
    else if (word.startsWith('-'))
      option = optionsOf(command).find(each => each.required && [each.short, each.long].includes(word));
    else if (verb) command = verb;
    else places += 1;
  }
  if (option) return byPlaceholder[/<([A-Z]+)>/.exec(option.flags)?.[1] ?? ''] ?? [];
  if (last.startsWith('-')) return [...new Set(optionsOf(command).map(({ long }) => long ?? ''))].sort();
  const verbs = places > 0 ? [] : command.createHelp().visibleCommands(command);
  const known = command.registeredArguments;
  const place = known[places] ?? known.findLast(({ variadic }) => variadic);
  const name = place?.name() ?? '';
  const words = place?.argChoices ?? byPlaceholder[`${command.name()} ${name}`] ?? byPlaceholder[name] ?? [];
  return [...verbs.map(each => each.name()), ...words];
}

const optionsOf = (command: Command) => command.createHelp().visibleOptions(command);

/** Returns an empty list if the agent does not respond quickly, because completion must not hang. */
async function memberNames(endpoint: string): Promise<readonly string[]> {
  const client = openAdminClient(endpoint, completionTimeoutMs);
  try {
    return (await client.listMembers()).members.map(({ name }) => name).sort();
  } catch {
    return [];
  } finally {
    client.close();
  }
}
