/**
 * `ktck verify [entry…]`: checks a fix without a whole run. It repeats only the tests that have shown the
 * named entries of a report, and says which entries are fixed. An entry is one cause of failures, with the
 * tests that show it.
 */

import { accessSync, constants, existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Command } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { isOutcome } from '../../conformance/judging/problem.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import type { Change, State } from '../../conformance/judging/verdict/comparison.ts';
import { failsAsExpected, openProblemsOf } from '../../conformance/judging/verdict/problems/problems.ts';
import { patternOfCell } from '../../conformance/reports/client-cells.ts';
import { byRequirement, countsText, titleOf } from '../../conformance/reports/diff/changes-text.ts';
import { presentFailures } from '../../conformance/reports/diff/differences.ts';
import { isRepeatable } from '../../conformance/reports/entry.ts';
import { idOfFailure } from '../../conformance/reports/listed-failures.ts';
import { listed, someOf } from '../../conformance/reports/phrases.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { paint, paragraph, type Screen, standardScreen } from '../../conformance/reports/terminal.ts';
import { indentedAccount } from '../../conformance/reports/terminal-failures.ts';
import {
  cellsWithoutTest,
  defaultBudgetMs,
  entriesWithin,
  firstTestsOf,
  type Part,
  type Verification,
} from '../../conformance/reports/verification.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { duration } from '../duration.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { withOwnCases } from '../io/cases-flag.ts';
import { addDebugFlags, type DebugFlags } from '../run/debug-flags.ts';
import { verifyFolder } from '../run/open-failures.ts';
import { verifyingRun } from '../run/repeated-run.ts';
import { refuseUnused } from '../run/run-flags.ts';
import type { RunRequest } from '../run/run-request.ts';
import { whileInterruptible } from '../run/stop-signal.ts';
import {
  entriesNamed,
  isEntryName,
  type ReportedEntry,
  sourcesIn,
  sourcesOf,
} from '../run/verified-entries.ts';
import { addBrokerFlags, type BrokerFlags } from '../subjects/broker-facts.ts';
import { isClientAddress } from '../subjects/client-address.ts';
import { describedRequest } from '../subjects/described-request.ts';
import { addSubjectFlags, choiceOf, isFile, type SubjectFlags } from '../subjects/subject-flags.ts';
import { clusterHelp, positiveNumber } from './run.ts';

interface VerifyFlags extends BrokerFlags, SubjectFlags, DebugFlags {
  readonly report?: string;
  readonly out?: string;
  readonly budget?: number;
  readonly timeoutScale?: number;
  readonly allowCrash?: boolean;
  readonly cluster?: string;
}

const examples = `
For each requirement of an entry it runs the quickest test that has shown the failure, with the seed and the profiles of the report. If
that test passes, it runs the others. Lost records, and failures that occur only in some attempts, need several passes. The report stays
as it is. \`ktck run --rerun-failed\` runs all failed cases.

Examples:
  ktck verify GUA-014                 with ktck.subject.yaml in this folder
  ktck verify produce/invalid-acks    the failures of this case
  ktck verify 1 2 tcp:127.0.0.1:9092
  ktck verify --report report         all failures

Exit codes:
  0    the failures are fixed
  1    a failure is still failing, another one is newly failing, or a test has lost or changed data
  2    a failure was not tested: its check was not reached under the same faults, or it was skipped
  others as for \`ktck run\``;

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
    .option('--cluster <address>', clusterHelp)
    .addHelpText('after', commandsAsTyped(examples))
    .action(verifyAction);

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
  for (const [at, entry] of entries.entries()) screen.write(verificationText(entry, verified[at]!, screen));
  const account = verified[0]!.parts.find((part) => part.account)?.account;
  if (verified.length === 1) screen.write(indentedAccount(account ?? []));

  const earlier = [sources.numbered, ...sources.open].flatMap(({ cases }) => cases);
  const results = report?.cases.filter((each) => !failsAsExpected(each)) ?? [];
  const others = otherFailures(entries, earlier, results);
  screen.write(othersText(others, screen));

  const states = [
    ...wanted.map((entry) => verified[entries.indexOf(entry)] ?? ({ state: 'not tested' } as const)),
    ...byRequirement(others).filter(({ state }) => state === 'newly failing'),
  ];
  screen.write(`${countsText(states)}; report: ${folder}/report.html\n`);
  const has = (state: State): boolean => states.some((each) => each.state === state);
  const problems = results.flatMap(openProblemsOf);
  const harmed = [
    ...new Set(problems.flatMap(({ kind, requirement }) => (kind === 'data' ? requirement! : []))),
  ];
  const hasFailed = has('still failing') || has('newly failing');
  if (harmed[0] && !hasFailed)
    screen.write(`The exit code is 1, because data was lost or changed: ${listed(harmed)}.\n`);

  const isOpen = has('not tested') || problems.some(({ kind }) => kind === 'unread');
  const own = hasFailed || harmed[0] ? 1 : isOpen ? 2 : 0;
  process.exitCode = exitCode === exitCodes.interrupted ? exitCode : own;
  // Cases that were running may wait for minutes.
  if (report?.footer.complete === false) process.exit();
}

/** The folder of a report, which may be named by its `report.json`. */
const folderOf = (report: string): string => (isFile(report) ? dirname(report) : report);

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
 * Chooses the entries that one run can repeat in the time, and prints why others are skipped. A test with
 * random steps needs the seed of its report.
 */
function entriesToRun(named: readonly ReportedEntry[], budgetMs: number, screen: Screen): ReportedEntry[] {
  const wanted = named.filter(isRepeatable);
  for (const { title, hint } of named.filter((entry) => !isRepeatable(entry)))
    screen.write(`Skipped because ${title}. ${hint}\n`);

  const { seed } = named[0]!.header.invocation;
  // An entry may only say that the budget ended while a test was waiting. It has no failed test to repeat.
  const waits = wanted.filter(({ sample, cells }) => sample === undefined && cells.length === 0);
  for (const wait of waits)
    screen.write(entryText('not tested', `${wait.name} ${wait.title}`, [wait.hint ?? wait.found], screen));

  const failures = wanted.filter((entry) => !waits.includes(entry));
  const fittingSeed = failures.filter(
    ({ members, header }) =>
      header.invocation.seed === seed || !members.some(({ result }) => result?.isDrawn),
  );
  const entries = entriesWithin(fittingSeed, budgetMs);
  const namesOf = (all: readonly ReportedEntry[], taken: readonly ReportedEntry[]): string =>
    someOf(
      all.filter((each) => !taken.includes(each)).map(({ name }) => name),
      20,
    );
  if (fittingSeed.length < failures.length)
    screen.write(
      `Skipped because they need another seed: ${namesOf(failures, fittingSeed)}. Name their cases.\n`,
    );
  if (entries.length < fittingSeed.length)
    screen.write(
      `Skipped for lack of time: ${namesOf(fittingSeed, entries)}. Name them, or raise --budget.\n`,
    );
  return entries;
}

/** Builds the run that repeats these entries, with the seed and claims of their report. */
function requestFor(
  entries: readonly ReportedEntry[],
  { header }: ReportedEntry,
): Omit<RunRequest, 'address' | 'progress' | 'argv'> {
  const select = [
    ...new Set(
      entries.flatMap((entry) => [...firstTestsOf(entry), ...cellsWithoutTest(entry).map(patternOfCell)]),
    ),
  ];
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

/** Returns the failures of the verifying run under other requirements than those of the entries. */
function otherFailures(
  entries: readonly ReportedEntry[],
  earlier: readonly CaseResult[],
  now: readonly CaseResult[],
): Change[] {
  const own = entries.flatMap(({ members }) =>
    members.flatMap((each) => [idOfFailure(each), ...(each.alsoViolates ?? [])]),
  );
  return presentFailures(earlier, now).filter(
    (each) => each.state === 'newly failing' || !own.includes(each.id),
  );
}

/** Formats the other failures: those that are newly failing in full, and the rest in one line. */
function othersText(others: readonly Change[], screen: Screen): string {
  const added = byRequirement(others.filter(({ state }) => state === 'newly failing'));
  const texts = added.map(({ id, changes }) => {
    const tests = someOf(changes.map(({ test }) => test));
    return entryText(
      'newly failing',
      `${id} ${titleOf(id)}`,
      [`It held in ${tests}, and fails now.`],
      screen,
    );
  });

  const rest = byRequirement(others.filter(({ state }) => state !== 'newly failing'))
    .filter(({ id }) => id !== 'undecided')
    .map(({ id }) => (isOutcome(id) ? titleOf(id).toLowerCase() : id));
  const also = rest[0] ? paragraph(`These tests also fail: ${someOf(rest, 10)}.`, screen, '') : '';
  return `${texts.join('')}${also}`;
}

/** Formats the state of an entry. If it has several requirements, each gets its own state. */
function verificationText(
  { name, title }: ReportedEntry,
  { state, parts }: Verification,
  screen: Screen,
): string {
  const detailOf = ({ requirement, state, detail }: Part): string =>
    requirement && parts.length > 1 ? `${requirement} is ${state}: ${detail}` : detail;
  const worstFirst = parts.toSorted((a, b) => Number(b.state === state) - Number(a.state === state));
  return entryText(state, `${name} ${title}`, worstFirst.map(detailOf), screen);
}

const colours = {
  fixed: 'green',
  'still failing': 'red',
  'newly failing': 'red',
  'not tested': 'yellow',
} as const;
const stateWidth = 13;

/** Formats a state, such as `fixed`, with its heading and the details below it. */
function entryText(state: State, heading: string, details: readonly string[], screen: Screen): string {
  const lines = details.map((detail) => paragraph(harmless(detail), screen, ' '.repeat(stateWidth + 2), 3));
  return `${paint(screen, colours[state], state.padEnd(stateWidth))}  ${harmless(heading)}\n${lines.join('')}`;
}
