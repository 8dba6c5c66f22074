/** `ktck run <subject>`: tests a broker and writes the report. */

import { Command, InvalidArgumentError, Option } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { parseShard, type Shard } from '../../conformance/runner/scheduling/shards.ts';
import { type Profile, profiles } from '../../spec/requirements/define.ts';
import { duration } from '../duration.ts';
import { withOwnCases } from '../io/cases-flag.ts';
import { formatHelp, formatOption } from '../io/write-formats.ts';
import { addDebugFlags } from '../run/debug-flags.ts';
import type { ClaimFlags, RunFlags } from '../run/run-flags.ts';
import type { RunRequest } from '../run/run-request.ts';
import { addSelection, oneOf, patterns } from '../run/selection-flags.ts';
import { addBrokerFlags } from '../subjects/broker-facts.ts';
import { unknownRelease } from '../subjects/releases.ts';
import { addSubject } from '../subjects/subject-flags.ts';
import { addressHelp } from '../subjects/subjects.ts';

export type { ClaimFlags };

const examples = `
Subjects:
${addressHelp}

Examples:
  ktck run                         the subject of ktck.subject.yaml in this folder
  ktck run --quick                 the same, with a fixed set of tests for each change
  ktck run builtin:reference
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

A pattern is a feature (see \`ktck list features\`), or a case id, in which * stands for any text, optionally with parameters in brackets. @FILE reads one pattern per line.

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

/** Describes the flag `--cluster`, which several commands have. */
export const clusterHelp =
  'for client:COMMAND: the brokers behind the proxy, for example apache-kafka@4.3.1 (default: the reference)';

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
    .option('--shard <i/n>', 'run shard i of n (see `ktck merge`)', shard)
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
        'only the cases that failed in this report (`ktck verify` is quicker)',
      ).conflicts('select'),
    )
    .addOption(
      new Option(
        '--continue <report>',
        'only the cases that are missing from this report, changed or did not pass; merges both reports',
      ).conflicts(['select', 'skip', 'shard', 'rerunFailed']),
    )
    .addOption(
      new Option('--evidence <cases>', 'cases whose evidence is kept, for `ktck recheck`')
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
    .option('--cluster <address>', clusterHelp)
    .option('--baseline <file>', 'list of known failures, which do not count (see `ktck baseline`)')
    .addOption(formatOption())
    .addHelpText('after', commandsAsTyped(examples))
    .action(async (named: string | undefined, flags: RunFlags) =>
      (await import('../run/run-action.ts')).runAction(named, flags),
    );
  return addDebugFlags(addBrokerFlags(command));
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

const profileList = oneOf<Profile>(profiles, (text) => text.toLowerCase());

function release(value: string): string {
  const error = unknownRelease(value);
  if (error !== undefined) throw new InvalidArgumentError(error);
  return value;
}

/** Parses a shard such as `2/3`. */
export function shard(value: string): Shard {
  const parsed = parseShard(value);
  if (!parsed) throw new InvalidArgumentError('Write it like 2/3, for the second of three shards.');
  return parsed;
}

export function integer(value: string): number {
  const number = Number(value);
  if (!Number.isSafeInteger(number)) throw new InvalidArgumentError('It must be a whole number.');
  return number;
}

export function positiveInteger(value: string): number {
  const number = integer(value);
  if (number < 1) throw new InvalidArgumentError('At least 1 is needed.');
  return number;
}

export function positiveNumber(value: string): number {
  const number = Number(value);
  if (!(number > 0) || !Number.isFinite(number))
    throw new InvalidArgumentError('It must be a number above 0.');
  return number;
}
