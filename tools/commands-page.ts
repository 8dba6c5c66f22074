/** Renders `docs/commands.md` from the complete help of each command of `ktck`. */
import type { Command } from 'commander';
import { program } from '../cli/ktck.ts';
import { asTyped } from '../conformance/driver/as-typed.ts';

export const commandsPath = 'docs/commands.md';

const WIDTH = 110;

const introduction = `# Commands

<!-- Generated from the help of ktck by npm run update. -->

This page has the help of each command, as \`ktck COMMAND --help --all\` prints it. With [the archive](tutorial.md#1-install-the-kit) you type \`ktck\` as it stands here. Type it as \`npx ktck\` in a project that has installed the npm package, and as \`npm run ktck --\` in a clone.

If you repeat a flag that selects or lists things, such as \`--select\`, all its values count. If you repeat any other flag, its last value counts. The [exit codes from 64 on](verdicts.md#exit-codes) mean the same in all commands.`;

/** Returns the help of a command with the text after its options, as if it had been started as `ktck`. */
function helpOf(command: Command): string {
  let help = '';
  command.configureOutput({
    writeOut: (text) => {
      help += text;
    },
    getOutHelpWidth: () => WIDTH,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return help.replaceAll(asTyped('ktck '), 'ktck ').trim();
}

/** Renders the section of a command, followed by those of its subcommands. */
function sectionsOf(command: Command, parent = 'ktck'): string[] {
  const name = `${parent} ${command.name()}`;
  return [
    `### ${name}`,
    `\`\`\`text\n${helpOf(command)}\n\`\`\``,
    ...command.commands.flatMap((each) => sectionsOf(each, name)),
  ];
}

/** Renders a table that links to the section of each command. */
function tableOf(commands: readonly Command[]): string {
  const rows = commands.map(
    (each) => `| [\`${each.name()}\`](#ktck-${each.name()}) | ${each.description()} |`,
  );
  return ['| command | use it to |', '|---|---|', ...rows].join('\n');
}

/**
 * Renders the page: a table of all commands, and then their help under the headings of `ktck --help --all`.
 */
export async function commandsPage(): Promise<string> {
  const { commands } = await program(['node', 'ktck', '--help', '--all']);
  const headings = new Set(commands.map((command) => command.helpGroup()));
  const sections = [...headings].flatMap((heading) => [
    `## ${heading.replace(/:$/, '')}`,
    ...commands
      .filter((command) => command.helpGroup() === heading)
      .flatMap((command) => sectionsOf(command)),
  ]);
  return `${[introduction, tableOf(commands), ...sections].join('\n\n')}\n`;
}
