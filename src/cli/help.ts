// Formats the help output.
import { Help, type HelpConfiguration } from 'commander';

export const commonOptionsTitle = 'Common options:';

/** Sections to print last, so that options follow subcommands. By default, Commander prints sections in definition order. */
const last = ['Options:', commonOptionsTitle];

export const helpLayout: HelpConfiguration = {
  subcommandTerm: command => command.name(),
  // In a list of commands, show only the first sentence of each description.
  subcommandDescription: command => command.description().split(/\.(?: |$)/)[0] ?? '',
  optionDescription: ({ description, defaultValue }) =>
    typeof defaultValue === 'string' && defaultValue !== ''
      ? `${description} (default: ${defaultValue})`
      : description,
  formatHelp(command, helper) {
    const sections = new Help().formatHelp(command, helper).trimEnd().split('\n\n');
    const place = (section: string) => last.findIndex(title => section.startsWith(title));
    return `${sections.toSorted((a, b) => place(a) - place(b)).join('\n\n')}\n`;
  },
};
