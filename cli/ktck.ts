#!/usr/bin/env node
/**
 * `ktck`: tests an implementation of Kafka's protocol against the numbered specification.
 *
 * Shape   each command has a file in commands/. This file loads them, and turns errors into messages and exit
 *         codes.
 * Errors  see exit.ts.
 */
import { realpathSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Command, CommanderError } from 'commander';
import { resolveSourcesQuickly } from '../adapters/common/resolve-sources.ts';
import { argumentsWithoutPasswords } from '../conformance/driver/security/passwords.ts';
import { cacheFolder, cacheModulesIn } from './bundle/cache-folder.ts';
import { exitAfterUncaught, exitCodeOfError, exitCodes, requireSupportedNode, sentenceOf } from './exit.ts';
import { guardStandardStreams } from './io/standard-streams.ts';
import { commandUsage, completeOptions, withCasesFlags } from './options.ts';
import { shortenHelp } from './short-help.ts';
import { withPublicAddresses } from './subjects/public-arguments.ts';
import { guidesFolder, toolVersion, tutorialFile } from './tool.ts';

type Loader = () => Promise<Command>;

/**
 * The commands under their headings. Each is loaded when it is needed, so that `ktck reference` does not wait
 * for the runner.
 */
const commandGroups: Readonly<Record<string, Readonly<Record<string, Loader>>>> = {
  'Start here': {
    init: async () => (await import('./commands/init.ts')).initCommand(),
    doctor: async () => (await import('./commands/doctor.ts')).doctorCommand(),
    run: async () => (await import('./commands/run.ts')).runCommand(),
    verify: async () => (await import('./commands/verify.ts')).verifyCommand(),
    explain: async () => (await import('./commands/explain.ts')).explainCommand(),
    list: async () => (await import('./commands/list.ts')).listCommand(),
  },
  'More tests': {
    smoke: async () => (await import('./commands/smoke.ts')).smokeCommand(),
    soak: async () => (await import('./commands/soak.ts')).soakCommand(),
    fuzz: async () => (await import('./commands/fuzz.ts')).fuzzCommand(),
    compare: async () => (await import('./commands/compare.ts')).compareCommand(),
    repro: async () => (await import('./commands/repro.ts')).reproCommand(),
    history: async () => (await import('./commands/history.ts')).historyCommand(),
  },
  Reports: {
    baseline: async () => (await import('./commands/baseline.ts')).baselineCommand(),
    diff: async () => (await import('./commands/diff.ts')).diffCommand(),
    merge: async () => (await import('./commands/merge.ts')).mergeCommand(),
    recheck: async () => (await import('./commands/recheck.ts')).recheckCommand(),
  },
  'Bytes and files': {
    decode: async () => (await import('./commands/decode.ts')).decodeCommand(),
    encode: async () => (await import('./commands/decode.ts')).encodeCommand(),
    check: async () => (await import('./commands/check.ts')).checkCommand(),
    dump: async () => (await import('./commands/dump.ts')).dumpCommand(),
    shell: async () => (await import('./commands/shell.ts')).shellCommand(),
  },
  'Study Kafka and the reference': {
    reference: async () => (await import('./commands/reference.ts')).referenceCommand(),
    record: async () => (await import('./commands/record.ts')).recordCommand(),
    model: async () => (await import('./commands/model.ts')).modelCommand(),
    sim: async () => (await import('./commands/sim.ts')).simCommand(),
    exchange: async () => (await import('./commands/exchange.ts')).exchangeCommand(),
  },
};

/** Whether the arguments only ask for the version or the short help, which are fixed texts. */
const needsNoCommand = ([, , flag = '', ...rest]: readonly string[]): boolean =>
  rest.length === 0 && ['--version', '-V', '--help', '-h'].includes(flag);

/**
 * Builds the program with the command that is asked for, or with all, for the full help and for misspelt
 * names.
 */
export async function program(argv: readonly string[]): Promise<Command> {
  const root = new Command('ktck')
    .description(
      "A conformance kit for Apache Kafka's protocol, storage, clusters, groups and transactions. Not affiliated with the Apache Software Foundation.",
    )
    .version(toolVersion())
    .configureHelp({ commandUsage })
    .addHelpText('after', `\nThe guides are in ${guidesFolder()}\nBegin with ${tutorialFile()}`)
    .showHelpAfterError('(use --help for usage)');
  const all = Object.entries(commandGroups).flatMap(([heading, loaders]) =>
    Object.entries(loaders).map(([name, load]) => ({ heading, name, load })),
  );
  const asked = all.filter(({ name }) => name === argv[2]);
  const commands = await Promise.all(
    (asked.length > 0 || needsNoCommand(argv) ? asked : all).map(async ({ heading, load }) =>
      (await load()).helpGroup(`${heading}:`),
    ),
  );
  for (const command of commands) root.addCommand(command);
  const withSubcommands = commands.flatMap((command) => [command, ...command.commands]);
  for (const command of withSubcommands) completeOptions(command);
  for (const command of [root, ...withSubcommands]) command.exitOverride();
  if (!argv.includes('--all')) shortenHelp(root);
  return root;
}

/**
 * Runs one command line and sets the exit code. Reports and printed commands repeat `process.argv`, so it
 * gets the public form of each address.
 */
export async function main(argv: readonly string[]): Promise<void> {
  try {
    const root = await program(argv);
    const words = withPublicAddresses(root, argv);
    process.argv = argumentsWithoutPasswords(words);
    await root.parseAsync(words);
  } catch (error) {
    if (error instanceof CommanderError) {
      process.exitCode = error.exitCode === 0 ? 0 : exitCodes.usage;
      return;
    }
    process.stderr.write(`${sentenceOf(error)}\n`);
    process.exitCode = exitCodeOfError(error);
  }
}

/** Whether the command has no result but its output, as in `ktck list | head`. */
const onlyPrints = ([, , command = 'help', ...rest]: readonly string[]): boolean =>
  ['list', 'explain', 'decode', 'encode', 'dump', 'shell', 'help'].includes(command) ||
  [command, ...rest].includes('--help');

/**
 * Exits after a second, once the output is written. A user's adapter or case may leave a timer or a socket
 * open.
 */
function exitDespiteOpenHandles(): void {
  const exit = (): void =>
    void process.stdout.write('', () => process.stderr.write('', () => process.exit()));
  setTimeout(exit, 1_000).unref();
}

/** Runs the command line of this process. In the package, cli/bundle/launcher.ts calls it. */
export async function start(): Promise<void> {
  guardStandardStreams(onlyPrints(process.argv));
  process.on('uncaughtException', exitAfterUncaught);
  requireSupportedNode(process.versions.node);
  process.argv = withCasesFlags(process.argv);
  await main(process.argv);
  exitDespiteOpenHandles();
}

/** Whether the command line names this module. It stands in for `import.meta.main` before Node 24.2. */
const isEntry = (): boolean =>
  process.argv[1] !== undefined && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url);

if (import.meta.main ?? isEntry()) {
  cacheModulesIn(cacheFolder());
  resolveSourcesQuickly();
  await start();
}
