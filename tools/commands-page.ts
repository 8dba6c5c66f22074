/**
 * Renders `docs/commands.md` from the complete help of each command of `ktck`, and states shared parts once.
 */
import type { Command, Option } from 'commander';
import { program } from '../cli/ktck.ts';
import { asTyped } from '../conformance/driver/as-typed.ts';

export const commandsPath = 'docs/commands.md';

const WIDTH = 110;

const introduction = `# Commands

<!-- Generated from the help of ktck by npm run update. -->

\`ktck COMMAND --help --all\` prints the whole help of a command. This page has its flags and one example, and describes the [flags that several commands share](#shared-flags) once. The help of \`record\`, \`model\` and \`sim\` explains much more. With [the archive](tutorial.md#1-install-the-kit) you type \`ktck\` as it stands here. Type it as \`npx ktck\` in a project that has installed the npm package, and as \`npm run ktck --\` in a clone.

If you repeat a flag that selects or lists things, such as \`--select\`, all its values count. If you repeat any other flag, its last value counts. The [exit codes from 64 on](verdicts.md#exit-codes) mean the same in all commands.`;

/** Undoes `asTyped`, because the page is the same for all installations. */
const withPlainName = (text: string): string => text.replaceAll(asTyped('ktck '), 'ktck ');

/** Renders a flag as a row of the table of shared flags. Two commands share a flag if its rows are equal. */
const rowOf = (command: Command, option: Option): string =>
  `| \`${option.flags}\` | ${withPlainName(command.createHelp().optionDescription(option))} |`;

/** Returns the rows of the flags that three or more commands have. */
function sharedRows(commands: readonly Command[]): Set<string> {
  const rows = commands.flatMap((command) => command.options.map((option) => rowOf(command, option)));
  return new Set(rows.filter((row) => rows.filter((other) => other === row).length >= 3).sort());
}

/** The page leaves the long explanations of these commands to their help. */
const studyCommand = /^ktck (record|model|sim)$/;

/** Matches the exit codes that need no explanation beyond that of the introduction. */
const usualExitCode = /\n {2}(64 +wrong usage|65 +unreadable input|70 +a bug in ktck|130 +interrupted)$/gm;

/**
 * The paragraphs that the page has so far. `ktck merge`, for example, has the same list of formats as
 * `ktck run`.
 */
type Shown = Set<string>;

/**
 * Shortens the help of a command to one example, and removes each paragraph that an earlier command has too.
 */
function abridged(help: string, name: string, shown: Shown): string {
  const firstExample = (examples: string): string =>
    `Example:\n${examples.split('\n').find((line) => line.startsWith(`  ${name}`))}`;
  const paragraphs = help
    .replace(usualExitCode, '')
    .replace(/^Examples:(\n {2}.*)+/m, firstExample)
    .split(/\n{2,}/);

  const isWanted = (paragraph: string): boolean =>
    /^(Usage:|Example:|Exit codes:|Arguments:|[\w ]+:\n {2}--)/.test(paragraph) ||
    !(shown.has(paragraph) || studyCommand.test(name));
  const fresh = paragraphs.filter(isWanted);
  for (const each of fresh) shown.add(each);
  return fresh.join('\n\n');
}

/** Returns the help of a command without its shared flags, and without the description that the table has. */
function helpOf(command: Command, shared: readonly Option[]): string {
  for (const option of shared) option.hideHelp();
  if (command.parent?.parent === null) command.description('');
  command.helpOption(false).helpCommand(false);

  let help = '';
  command.configureOutput({
    writeOut: (text) => {
      help += text;
    },
    getOutHelpWidth: () => WIDTH,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return withPlainName(help).trim();
}

/** Renders the section of a command, followed by those of its subcommands. */
function sectionsOf(command: Command, rows: ReadonlySet<string>, shown: Shown, parent = 'ktck'): string[] {
  const name = `${parent} ${command.name()}`;
  const shared = command.options.filter((option) => rows.has(rowOf(command, option)));
  const flags = shared.map(({ long }) => `\`${long}\``).join(', ');
  return [
    `### ${name}`,
    `\`\`\`text\n${abridged(helpOf(command, shared), name, shown)}\n\`\`\``,
    ...(shared.length > 0 ? [`[Shared flags](#shared-flags): ${flags}.`] : []),
    ...command.commands.flatMap((each) => sectionsOf(each, rows, shown, name)),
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
 * Renders the page: a table of all commands, their help under the headings of `ktck --help --all`, and the
 * shared flags.
 */
export async function commandsPage(): Promise<string> {
  const { commands } = await program(['node', 'ktck', '--help', '--all']);
  const table = tableOf(commands);
  const rows = sharedRows(commands);
  const shown: Shown = new Set();

  const sections = [...Map.groupBy(commands, (command) => command.helpGroup())].flatMap(
    ([heading, group]) => [
      `## ${heading.replace(/:$/, '')}`,
      ...group.flatMap((command) => sectionsOf(command, rows, shown)),
    ],
  );
  const sharedFlags = ['## Shared flags', '', '| flag | meaning |', '|---|---|', ...rows].join('\n');
  return `${[introduction, table, ...sections, sharedFlags].join('\n\n')}\n`;
}
