/** `ktck run <subject>`: tests a broker and writes the report. */

import { Command, InvalidArgumentError, Option } from 'commander';
import { digest } from '../../conformance/driver/chance.ts';
import { comparisonText } from '../../conformance/reports/baseline/comparison-text.ts';
import { EarlyFailures } from '../../conformance/reports/early-failures.ts';
import { failedCases } from '../../conformance/reports/failed-cases.ts';
import { Progress, standardScreen } from '../../conformance/reports/terminal.ts';
import { canonical } from '../../conformance/runner/canonical.ts';
import { durationsOf } from '../../conformance/runner/durations.ts';
import { parseShard, type Shard } from '../../conformance/runner/scheduling/shards.ts';
import type { Selection } from '../../conformance/runner/selection.ts';
import { summarise } from '../../conformance/runner/summary.ts';
import { type Profile, profiles } from '../../spec/requirements/define.ts';
import { duration } from '../duration.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { helpText } from '../help.ts';
import { readBaseline } from '../io/baseline-file.ts';
import { withOwnCases } from '../io/cases-flag.ts';
import { readReport, readReportSoFar } from '../io/read-report.ts';
import {
  type FormatTarget,
  formatHelp,
  formatOption,
  prepareTargets,
  resultScreen,
  writeTargets,
} from '../io/write-formats.ts';
import { continuedRun } from '../run/continued-run.ts';
import { addDebugFlags, type DebugFlags } from '../run/debug-flags.ts';
import { keepOpenFailures, settleOpenFailures } from '../run/open-failures.ts';
import { endingText } from '../run/run-ending.ts';
import { type RunRequest, runSubject } from '../run/run-subject.ts';
import { addSelection, oneOf, patterns, type SelectionFlags, selectionOf } from '../run/selection-flags.ts';
import { whileInterruptible } from '../run/stop-signal.ts';
import { addBrokerFlags, type BrokerFlags } from '../subjects/broker-facts.ts';
import { type Choice, chosenAdapter, type Described } from '../subjects/chosen-adapter.ts';
import { isClientAddress } from '../subjects/client-address.ts';
import { requireOwnCasesOf } from '../subjects/own-case-kinds.ts';
import { unknownRelease } from '../subjects/releases.ts';
import { addSubject, choiceOf } from '../subjects/subject-flags.ts';
import { addressHelp } from '../subjects/subjects.ts';

interface RunFlags extends BrokerFlags, DebugFlags, SelectionFlags, ClaimFlags {
  jobs?: number;
  seed?: number;
  out?: string;
  strict?: boolean;
  timeoutScale?: number;
  allowRemote: string[];
  allowCrash?: boolean;
  topic: string[];
  failFast?: boolean;
  verbose?: boolean;
  subject?: string;
  adapter?: string;
  commandConfig?: string;
  connectTo?: Choice['connectTo'];
  format: FormatTarget[];
  baseline?: string;
  shard?: Shard;
  durations?: string;
  quick?: boolean;
  budget?: number;
  evidence: 'failures' | 'all';
  rerunFailed?: string;
  continue?: string;
  cluster?: string;
  cases: string[];
}

const examples = `
Subjects:
${addressHelp}

Examples:
  ktck run                         the subject of ktck.subject.yaml in this folder
  ktck run --quick                 the same, with a fixed set of tests for each change
  ktck run builtin:reference
  ktck run tcp:127.0.0.1:9092
  ktck run tcp:127.0.0.1:9092 --select idempotence
  ktck run 'exec:./my-broker --listen $KTCK_LISTEN --data $KTCK_DATA_DIR'
  ktck run --subject ktck.subject.yaml
  ktck run 'stdio:python3 adapter.py'
  ktck run 'client:python3 client_adapter.py'
  ktck run --adapter ./my-adapter.ts
  ktck run tcp:127.0.0.1:9093 --command-config client.properties
  ktck run tcp:127.0.0.1:19092 --connect-to kafka:9092:127.0.0.1:19092
  ktck run tcp:127.0.0.1:9092 --subject ktck.subject.yaml
  ktck run tcp:127.0.0.1:9092 --skip @known-slow.txt --level must
  ktck run apache-kafka@4.3.1 --select 'produce/*' --jobs 2
  ktck run apache-kafka@3.9.2 --select 'produce/invalid-acks[version=9]' --seed 7
  ktck run builtin:reference --release 3.9 --select 'legacy/*'
  ktck run tcp:127.0.0.1:9092 --baseline ktck.baseline.yaml
  ktck run tcp:127.0.0.1:9092 --shard 1/3 --out shard-1
  ktck run tcp:127.0.0.1:9092 --cases our-cases.mjs --select 'own/*'
  ktck run tcp:127.0.0.1:9092 --budget 60s
  ktck run tcp:127.0.0.1:9092 --derived-from 3.9.1 --max-wait 5m
  ktck run tcp:127.0.0.1:9092 --rerun-failed report
  ktck run tcp:127.0.0.1:9092 --continue report --out report --budget 20m
  ktck run tcp:127.0.0.1:9092 --format junit=ktck.xml --format markdown=summary.md

Formats for --format NAME=FILE:
${formatHelp}
FILE may be - for standard output.

A pattern is a feature (see ktck list features), or a case id, in which * stands for any text, optionally with parameters in brackets. @FILE reads one pattern per line.

Exit codes:
  0    no checked MUST is violated
  1    a MUST is violated, a claimed feature is missing, or the subject crashed or stopped answering
  2    undecided: nothing was tested, data was not read back, a precondition failed, or something that the subject claims was not
       tested (see also --strict)
  3    a known failure of the baseline no longer occurs, and nothing else is wrong
  64   wrong usage
  65   unreadable input
  69   the subject cannot be reached or started
  70   a bug in ktck
  130  interrupted`;

/** Defines `ktck run`. */
export function runCommand(): Command {
  const command = addClaims(addSelection(addSubject(withOwnCases(new Command('run')))))
    .description('test a broker or a client against the specification and write a report')
    .option(
      '--jobs <n>',
      'number of cases that run at the same time; with 1, waits do not overlap either (default: by CPU and memory)',
      positiveInteger,
    )
    .option('--seed <n>', 'random seed', integer)
    .option('--out <dir>', 'folder for the report (default: .ktck/<subject>)')
    .option('--strict', 'exit with 2 if a case of a MUST cannot run on the subject')
    .option('--timeout-scale <x>', 'multiplier for all timeouts', positiveNumber)
    .option('--allow-crash', 'also send requests that may crash a broker that ktck started')
    .addOption(
      new Option(
        '--quick',
        'run a fixed set of tests with every kind of fault, which takes a few minutes and is the same on every machine',
      ).conflicts('rerunFailed'),
    )
    .option('--shard <i/n>', 'run shard i of n (see ktck merge)', shard)
    .addOption(
      new Option(
        '--budget <time>',
        'end within this time, for example 10m, and leave out the tests that have not run by then',
      ).argParser(duration),
    )
    .option('--durations <report>', 'plan --shard and --budget by the durations of this report')
    .addOption(
      new Option(
        '--rerun-failed <report>',
        'only the cases that failed in this report (ktck verify is quicker)',
      ).conflicts('select'),
    )
    .addOption(
      new Option(
        '--continue <report>',
        'only the cases that are missing from this report, changed or did not pass; merges both reports',
      ).conflicts(['select', 'skip', 'shard', 'rerunFailed']),
    )
    .addOption(
      new Option('--evidence <cases>', 'cases whose evidence is kept, for ktck recheck')
        .choices(['failures', 'all'])
        .default('failures'),
    )
    .option(
      '--topic <name>',
      'an empty topic with one partition, for one case whose topic the broker does not create; the case writes to it and may delete it (repeatable; @FILE reads names)',
      patterns,
      [],
    )
    .option('--verbose', 'print each test and each failure when it occurs, and all entries in full')
    .option('--fail-fast', 'stop after the first failure')
    .option(
      '--cluster <address>',
      'for client: the brokers behind the proxy, for example apache-kafka@4.3.1 (default: the reference)',
    )
    .option('--baseline <file>', 'list of known failures, which do not count (see ktck baseline)')
    .addOption(formatOption())
    .addHelpText('after', helpText(examples))
    .action(runAction);
  return addDebugFlags(addBrokerFlags(command));
}

export interface ClaimFlags {
  readonly profile?: Profile[];
  readonly release?: string;
}

/** Adds the flags that choose the requirements which count. */
export const addClaims = (command: Command): Command =>
  command
    .option('--profile <list>', `requirement profiles to enforce: ${profiles.join(', ')}`, profileList)
    .option('--release <version>', 'Kafka release whose requirements apply, for example 3.9', release);

/**
 * Returns the profiles and the release of the flags. They take precedence over the claims of a subject file.
 */
export const claimsIn = ({ profile, release }: ClaimFlags): Pick<RunRequest, 'profiles' | 'release'> => ({
  ...(profile && { profiles: profile }),
  ...(release && { release }),
});

/** The patterns with which this report was made. */
function selectionIn(report: string): Pick<Selection, 'select' | 'skip'> {
  const { select, skip } = readReportSoFar(report).header.invocation;
  return { select, skip };
}

/** Refuses the flags that are only for brokers if the subject is a client, and the other way round. */
export function refuseUnused(
  flags: Partial<
    Pick<RunFlags, 'subject' | 'adapter' | 'commandConfig' | 'connectTo' | 'topic' | 'allowCrash' | 'cluster'>
  >,
  isClient: boolean,
): void {
  const { subject, adapter, commandConfig, connectTo, topic, allowCrash, cluster } = flags;
  const given = isClient
    ? {
        subject,
        adapter,
        topic: topic?.[0],
        'allow-crash': allowCrash,
        'command-config': commandConfig,
        'connect-to': connectTo,
      }
    : { cluster };
  const [name] = Object.entries(given).find(([, value]) => value !== undefined) ?? [];
  if (name !== undefined)
    throw new CommandError(
      exitCodes.usage,
      `--${name} is ${isClient ? 'not' : 'only'} for a subject client:COMMAND: leave it out.`,
    );
}

/** Performs `ktck run`. */
async function runAction(named: string | undefined, flags: RunFlags): Promise<void> {
  const screen = resultScreen(flags.format);
  const {
    cases: _cases,
    level: _level,
    req: _req,
    select: _select,
    skip: _skip,
    profile,
    subject,
    format,
    baseline,
    durations,
    rerunFailed,
    continue: continued,
    adapter: file,
    commandConfig,
    connectTo,
    verbose,
    ...rest
  } = flags;
  const isClient = isClientAddress(named);
  refuseUnused(flags, isClient);
  if (isClient) requireOwnCasesOf('clients');
  else requireOwnCasesOf('brokers', 'libraries');
  const choice: Choice = isClient
    ? { address: named }
    : choiceOf(named, {
        ...(file && { adapter: file }),
        ...(subject && { subject }),
        ...(commandConfig !== undefined && { commandConfig }),
        connectTo,
      });
  const described = choice.described?.file;
  const claims = described?.claims;
  const known = baseline === undefined ? undefined : { path: baseline, baseline: readBaseline(baseline) };
  const chosen = isClient || named?.startsWith('dir:') ? { address: named! } : await chosenAdapter(choice);
  prepareTargets(format);
  const earlier = rerunFailed === undefined ? undefined : readReport(rerunFailed);
  const select = earlier ? failedCases(earlier) : flags.select;
  const selection = selectionOf({ ...flags, select });
  if (earlier && select.length === 0) {
    screen.write(`No case failed in ${rerunFailed}: nothing has to run again.\n`);
    // Unlike a selection that tests nothing, this is a pass.
    const { exitReason: _, ...empty } = summarise([], [], false);
    writeTargets(format, { ...earlier, cases: [], summary: { ...empty, exitCode: 0 } });
    return;
  }
  const progress = new Progress(standardScreen(), { verbose });
  const early = new EarlyFailures(screen, progress);
  const request: RunRequest = {
    ...chosen,
    selection,
    ...(earlier ? { seed: earlier.header.invocation.seed } : {}),
    ...(claims?.profiles ? { profiles: claims.profiles } : {}),
    ...(claims?.features ? { features: claims.features } : {}),
    ...(claims?.release ? { release: claims.release } : {}),
    ...(described ? { name: described.name, version: described.version } : {}),
    ...(choice.described && { subjectFile: fileFacts(choice.described) }),
    ...(profile ? { profiles: profile } : {}),
    ...(known ? { known } : {}),
    ...(durations ? { durations: durationsOf(readReport(durations)) } : {}),
    ...rest,
    progress,
    early,
    argv: process.argv.slice(2),
  };
  keepOpenFailures(request);
  const outcome = await whileInterruptible(
    async (signal) =>
      await (continued === undefined
        ? runSubject({ ...request, signal })
        : continuedRun(
            { ...request, signal, selection: { ...selection, ...selectionIn(continued) } },
            continued,
          )),
  );
  if (outcome.report) writeTargets(format, outcome.report);
  screen.write(
    endingText(outcome, screen, {
      comparison: outcome.report && comparisonText(outcome.report),
      earlier: settleOpenFailures(outcome),
      verbose,
    }),
  );
  process.exitCode = outcome.exitCode;
  // Cases that were running may wait for minutes.
  if (outcome.report?.footer.complete === false) process.exit();
}

/** Identifies a subject file by its path and a digest. Comments and layout do not count. */
const fileFacts = ({ path, file }: Described): NonNullable<RunRequest['subjectFile']> => ({
  path,
  sha256: digest(canonical(file)),
});

const profileList = oneOf<Profile>(profiles, (text) => text.toLowerCase());

/** Parses the value of `--release`. */
function release(value: string): string {
  const fault = unknownRelease(value);
  if (fault !== undefined) throw new InvalidArgumentError(fault);
  return value;
}

/** Parses a shard such as `2/3`. */
export function shard(value: string): Shard {
  const parsed = parseShard(value);
  if (!parsed) throw new InvalidArgumentError('Write it like 2/3, for the second of three shards.');
  return parsed;
}

/** Parses a flag's value as a whole number. */
export function integer(value: string): number {
  const number = Number(value);
  if (!Number.isSafeInteger(number)) throw new InvalidArgumentError('It must be a whole number.');
  return number;
}

/** Parses a flag's value as a whole number of at least 1. */
export function positiveInteger(value: string): number {
  const number = integer(value);
  if (number < 1) throw new InvalidArgumentError('At least 1 is needed.');
  return number;
}

/** Parses a flag's value as a number above 0. */
export function positiveNumber(value: string): number {
  const number = Number(value);
  if (!(number > 0) || !Number.isFinite(number))
    throw new InvalidArgumentError('It must be a number above 0.');
  return number;
}
