/** `ktck verify [entry…]`: runs one quick case for entries of a report, and says which of them are fixed. */

import { accessSync, constants, existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Command } from 'commander';
import { patternOfCell } from '../../conformance/reports/client-cells.ts';
import { isRepeatable } from '../../conformance/reports/findings.ts';
import { listed, someOf } from '../../conformance/reports/phrases.ts';
import {
  Progress,
  paint,
  paragraph,
  type Screen,
  standardScreen,
} from '../../conformance/reports/terminal.ts';
import { indentedAccount } from '../../conformance/reports/terminal-failures.ts';
import {
  caseOf,
  defaultBudgetMs,
  entriesWithin,
  newFindings,
  type Verification,
} from '../../conformance/reports/verification.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { duration } from '../duration.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { helpText } from '../help.ts';
import { withOwnCases } from '../io/cases-flag.ts';
import { addDebugFlags, type DebugFlags } from '../run/debug-flags.ts';
import { verifyFolder } from '../run/open-failures.ts';
import { verifyingRun } from '../run/repeated-run.ts';
import type { RunRequest } from '../run/run-request.ts';
import { whileInterruptible } from '../run/stop-signal.ts';
import { type Entry, entriesNamed, isEntryName, sourcesIn, sourcesOf } from '../run/verified-entries.ts';
import { addBrokerFlags, type BrokerFlags } from '../subjects/broker-facts.ts';
import { isClientAddress } from '../subjects/client-address.ts';
import { describedRequest } from '../subjects/described-request.ts';
import { addSubjectFlags, choiceOf, isFile, type SubjectFlags } from '../subjects/subject-flags.ts';
import { positiveNumber, refuseUnused } from './run.ts';

interface VerifyFlags extends BrokerFlags, SubjectFlags, DebugFlags {
  readonly report?: string;
  readonly out?: string;
  readonly budget?: number;
  readonly timeoutScale?: number;
  readonly allowCrash?: boolean;
  readonly cluster?: string;
}

const examples = `
For each failure of a report it runs the quickest case that has shown it, with the seed and the profiles of the report, and emulates the
clients that it breaks. A case that has lost records, or has failed only in some attempts, must pass several times. The report stays as it is.
ktck run --rerun-failed runs all failed cases.

Examples:
  ktck verify GUA-014                 with ktck.subject.yaml in this folder
  ktck verify produce/invalid-acks    the failures of this case
  ktck verify 1 2 tcp:127.0.0.1:9092
  ktck verify --report report         all failures

Exit codes:
  0    the failures are fixed
  1    a failure is not fixed
  2    undecided: a check was not reached under the same faults, or a failure was skipped
  others as for ktck run`;

/** Defines `ktck verify`. */
export const verifyCommand = (): Command =>
  addDebugFlags(addBrokerFlags(addSubjectFlags(withOwnCases(new Command('verify')))))
    .description('check quickly whether failures of a report are fixed')
    .argument(
      '[failures...]',
      'requirements, numbers or cases of failures (default: all), and the address of the subject',
    )
    .option(
      '--report <dir>',
      'the report whose failures to rerun (default: the reports of the subject, newest first)',
    )
    .option(
      '--out <dir>',
      `folder for its own report (default: ${verifyFolder}, or else verify in the report's folder)`,
    )
    .option(
      '--budget <time>',
      'skip failures whose cases do not fit (default: 60s, plus a first failure that takes longer; no limit if failures are named)',
      duration,
    )
    .option('--timeout-scale <x>', 'multiplier for all timeouts', positiveNumber)
    .option('--allow-crash', 'also send requests that may crash a broker that ktck started')
    .option('--cluster <address>', 'for client: the brokers behind the proxy')
    .addHelpText('after', helpText(examples))
    .action(verifyAction);

/** Performs `ktck verify`. */
async function verifyAction(words: readonly string[], flags: VerifyFlags): Promise<void> {
  const screen = standardScreen('stdout');
  const names = words.filter(isEntryName);
  const [address, surplus] = words.filter((word) => !isEntryName(word));
  if (surplus !== undefined)
    throw new CommandError(
      exitCodes.usage,
      `Name one subject, not ${address} and ${surplus}. A failure is named by its requirement, number or case.`,
    );
  refuseUnused(flags, isClientAddress(address));
  const subject = await describedRequest(address, flags);
  const { report: path, adapter: _, budget, ...rest } = flags;
  const file = isClientAddress(address) ? undefined : choiceOf(address, flags).described;
  const sources = path === undefined ? sourcesOf({ address: subject.address, file }) : sourcesIn(path);
  const { folders } = sources;
  const out = flags.out ?? (canWrite(verifyFolder) ? verifyFolder : join(folderOf(folders[0]!), 'verify'));
  if (flags.out !== undefined && folders.some((each) => resolve(folderOf(each)) === resolve(out)))
    throw new CommandError(
      exitCodes.usage,
      `--out ${out} has the report with the failures: choose another folder.`,
    );
  const wanted = entriesNamed(names, sources);
  const have = `${listed(folders)} ${folders.length === 1 ? 'has' : 'have'}`;
  if (wanted.length === 0) return screen.write(`${have} no failures: nothing has to be verified.\n`);
  const entries = entriesToRun(
    wanted,
    budget ?? (names.length > 0 ? Infinity : defaultBudgetMs(wanted)),
    screen,
  );
  if (entries.length < wanted.length) process.exitCode = 2;
  if (entries.length === 0) return;
  const argv = process.argv.slice(2);
  const progress = new Progress(standardScreen());
  const request = {
    ...rest,
    ...subject,
    ...requestFor(entries, wanted[0]!),
    out,
    progress,
    argv,
  };
  const { report, folder, exitCode, verified } = await whileInterruptible(
    async (signal) => await verifyingRun({ ...request, signal }, entries, budget ?? Infinity),
  );
  const count = (state: Verification['state']): number =>
    verified.filter((each) => each.state === state).length;
  const [fixed, open] = [count('fixed'), count('not fixed')];
  const undecided = wanted.length - fixed - open;
  for (const [at, entry] of entries.entries()) screen.write(entryText(entry, verified[at]!, screen));
  if (verified.length === 1) screen.write(indentedAccount(verified[0]!.account ?? []));

  const earlier = sources.open.flatMap(({ cases }) => cases);
  for (const { requirement, title, found } of report ? newFindings(earlier, report) : [])
    screen.write(
      entryText({ name: requirement ?? 'failure:', title }, { state: 'new', detail: found }, screen),
    );
  screen.write(`${fixed} fixed, ${open} not fixed, ${undecided} undecided; report: ${folder}/report.html\n`);
  process.exitCode = exitCode === exitCodes.interrupted ? exitCode : open > 0 ? 1 : undecided > 0 ? 2 : 0;
  // Cases that were running may wait for minutes.
  if (report?.footer.complete === false) process.exit();
}

/** The folder of a report, which may be named by its `report.json`. */
const folderOf = (report: string): string => (isFile(report) ? dirname(report) : report);

/** Whether this folder can be written or created. */
function canWrite(folder: string): boolean {
  if (!existsSync(folder)) return canWrite(dirname(folder));
  try {
    accessSync(folder, constants.W_OK);
    return !isFile(folder);
  } catch {
    return false;
  }
}

/**
 * Chooses the entries that one run can repeat in the time, and prints why others are skipped. A random
 * history needs the seed of its report.
 */
function entriesToRun(named: readonly Entry[], budgetMs: number, screen: Screen): Entry[] {
  const wanted = named.filter(isRepeatable);
  for (const { title, hint } of named.filter((entry) => !isRepeatable(entry)))
    screen.write(`Skipped because ${title}. ${hint}\n`);

  const { seed } = named[0]!.header.invocation;
  // A wait that a budget has cut off has no failed test to repeat.
  const waits = wanted.filter(({ sample, cells }) => sample === undefined && cells.length === 0);
  for (const wait of waits)
    screen.write(entryText(wait, { state: 'undecided', detail: wait.hint ?? wait.found }, screen));

  const failures = wanted.filter((entry) => !waits.includes(entry));
  const ofSeed = failures.filter(
    ({ sample, header }) => !sample?.result.isDrawn || header.invocation.seed === seed,
  );
  const entries = entriesWithin(ofSeed, budgetMs);
  const namesOf = (all: readonly Entry[], taken: readonly Entry[]): string =>
    someOf(
      all.filter((each) => !taken.includes(each)).map(({ name }) => name),
      20,
    );
  if (ofSeed.length < failures.length)
    screen.write(`Skipped because they need another seed: ${namesOf(failures, ofSeed)}. Name their cases.\n`);
  if (entries.length < ofSeed.length)
    screen.write(`Skipped for lack of time: ${namesOf(ofSeed, entries)}. Name them, or raise --budget.\n`);
  return entries;
}

/** Builds the run that repeats these entries, with the seed and claims of their report. */
function requestFor(
  entries: readonly Entry[],
  { header }: Entry,
): Omit<RunRequest, 'address' | 'progress' | 'argv'> {
  const samples = entries.flatMap(({ sample }) => (sample ? [caseOf(sample)] : []));
  const select = [...new Set([...samples, ...entries.flatMap(({ cells }) => cells.map(patternOfCell))])];
  const { release } = header.subject.claims;
  const profiles = [...new Set(entries.flatMap((entry) => entry.header.subject.claims.profiles))];
  return {
    selection: { select, skip: [], reqs: [], levels: [] },
    seed: header.invocation.seed,
    profiles,
    release,
    debugged: entries.flatMap(({ sample }) => sample?.requirement ?? []),
  };
}

const colours = { fixed: 'green', 'not fixed': 'red', undecided: 'yellow', new: 'red' } as const;

/** Formats an entry with its state, such as `fixed`, and the reason. */
function entryText(
  { name, title }: Pick<Entry, 'name' | 'title'>,
  { state, detail }: { readonly state: keyof typeof colours; readonly detail: string },
  screen: Screen,
): string {
  const head = `${paint(screen, colours[state], state.padEnd(9))}  ${harmless(`${name} ${title}`)}\n`;
  return `${head}${paragraph(harmless(detail), screen, ' '.repeat(11), 3)}`;
}
