/**
 * `ktck repro <case>`: runs one case, and shows what it has sent, received and checked.
 *
 * Shape   a terminal gets the requests and responses that decide the checks. A pipe gets every frame,
 *         decoded, beside its bytes.
 */

import { Command } from 'commander';
import { asTyped, commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { traceFrame } from '../../conformance/judging/diagnosis/checked-field.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { accountLines, frameTitle } from '../../conformance/reports/account-text.ts';
import type { BugEntry } from '../../conformance/reports/bug-entries.ts';
import { frameOf } from '../../conformance/reports/evidence-frames.ts';
import { bugTitle } from '../../conformance/reports/known-bugs.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { totalsText, verdictWords } from '../../conformance/reports/verdict-words.ts';
import { caseIndex } from '../../conformance/runner/case-index.ts';
import { repeatFolder } from '../../conformance/runner/command-line.ts';
import { probingCase } from '../../conformance/runner/execution/version-probe.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { renderFrame } from '../../conformance/wire/hexdump.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { bugNamed } from '../explain/known-bug.ts';
import { withOwnCases } from '../io/cases-flag.ts';
import { CheckedAttempts } from '../repro/checked-exchanges.ts';
import { adoptFlags, entryChoice } from '../repro/entry-choice.ts';
import { shortStory } from '../repro/short-story.ts';
import { addDebugFlags, type DebugFlags } from '../run/debug-flags.ts';
import { type ReproChoice, reproChoice } from '../run/repro-choice.ts';
import { totalLines } from '../run/run-ending.ts';
import { refuseUnused } from '../run/run-flags.ts';
import { runSubject } from '../run/run-subject.ts';
import { addBrokerFlags, type BrokerFlags } from '../subjects/broker-facts.ts';
import { isClientAddress } from '../subjects/client-address.ts';
import { describedRequest } from '../subjects/described-request.ts';
import { addSubjectFlags, isFile, type SubjectFlags, usualName } from '../subjects/subject-flags.ts';
import { addClaims, type ClaimFlags, claimsIn, clusterHelp, integer, positiveNumber } from './run.ts';

const examples = `
In a terminal it shows the requests and responses that decide the checks; in a pipe or a file every frame.
For the number of an entry it repeats that failure of the last report, on the subject of the report unless you name another.
For a requirement or an API it repeats a failure of the subject's last report, or else runs the simplest cases and shows one.
For a known bug it starts Apache Kafka, and leaves a ticket, steps, settings, logs and data in one folder.

Examples:
  ktck repro 7
  ktck repro 7 builtin:reference
  ktck repro GUA-014 --subject ktck.subject.yaml
  ktck repro InitProducerId
  ktck repro FAULT-9
  ktck repro produce/invalid-acks
  ktck repro produce/invalid-acks --frames
  ktck repro 'produce/invalid-acks[version=9]' apache-kafka@4.3.1 --seed 7`;

interface ReproFlags extends BrokerFlags, SubjectFlags, DebugFlags, ClaimFlags {
  timeoutScale?: number;
  seed?: number;
  allowCrash?: boolean;
  frames?: boolean;
  cases: string[];
  report?: string;
  cluster?: string;
}

export function reproCommand(): Command {
  return addDebugFlags(addClaims(addBrokerFlags(addSubjectFlags(withOwnCases(new Command('repro'))))))
    .description('run one case and show what it sent, received and checked')
    .argument(
      '<case>',
      'id of the case, optionally with parameters in brackets; or the number of an entry, a requirement, an API or a known bug',
    )
    .argument(
      '[subject]',
      'what to test (default: for an entry the subject of its report, else builtin:reference in the mode and release that the case needs)',
    )
    .option('--report <dir>', 'the report with the entry (default: the one that was written last)')
    .option('--seed <n>', 'random seed (default: 1, or that of the repeated failure)', integer)
    .option('--timeout-scale <x>', 'multiplier for all timeouts', positiveNumber)
    .option('--allow-crash', 'also send requests that may crash a broker that ktck started')
    .option('--cluster <address>', clusterHelp)
    .option('--frames', 'show every frame, field by field (default unless the output is a terminal)')
    .option('--no-frames', 'show only the requests and responses that decide the checks')
    .addHelpText('after', commandsAsTyped(examples))
    .action(reproAction);
}

/** Returns the subject that the argument or the flags name, or else the usual one. */
function subjectOf(
  address: string | undefined,
  flags: ReproFlags,
  usual = 'builtin:reference',
): ReturnType<typeof describedRequest> {
  const isNamed = (flags.subject ?? flags.adapter) !== undefined;
  return describedRequest(address ?? (isNamed ? undefined : usual), flags);
}

async function reproAction(
  word: string,
  address: string | undefined,
  flags: ReproFlags,
  command: Command,
): Promise<void> {
  if (/^\d+$/.test(word)) return await reproEntry(Number(word), address, command);
  if (flags.report !== undefined)
    throw new CommandError(
      exitCodes.usage,
      `--report needs the number of an entry, as in ${asTyped('ktck repro 7')}.`,
    );
  if (flags.cluster !== undefined) refuseUnused(flags, isClientAddress(address));
  const bug = bugNamed(word);
  if (bug) return await reproBug(bug, address, flags);

  if ((address ?? flags.subject ?? flags.adapter) === undefined && isFile(usualName))
    standardScreen().write(`This runs on the reference. For your broker, add --subject ${usualName}.\n`);
  const subject = await subjectOf(address, flags);
  await runAndShow(subject, await reproChoice(word, subject.address), flags);
}

/** Repeats an entry of a report. It runs on the subject of that report, unless the command names one. */
async function reproEntry(number: number, named: string | undefined, command: Command): Promise<void> {
  const typed = command.opts<ReproFlags>();
  const { address, argv, note, ...choice } = entryChoice(number, typed);
  const isNamed = (named ?? typed.subject ?? typed.adapter) !== undefined;
  if (!isNamed) adoptFlags(command, argv);

  const flags = command.opts<ReproFlags>();
  const subject = await subjectOf(isNamed ? named : address, flags);
  if (flags.cluster !== undefined) refuseUnused(flags, isClientAddress(subject.address));
  await runAndShow(subject, { ...choice, note: harmless(`${note} on ${subject.address}.`) }, flags);
}

/** Runs the chosen tests, and prints their requests, responses and checks. */
async function runAndShow(
  subject: Awaited<ReturnType<typeof describedRequest>>,
  { select, note, ...chosen }: ReproChoice,
  flags: ReproFlags,
): Promise<void> {
  const screen = standardScreen();
  const { subject: _file, adapter: _adapter, report: _report, frames, ...rest } = flags;
  const showsFrames = frames ?? !process.stdout.isTTY;
  if (note) screen.write(`${note}\n`);
  const attempts = new CheckedAttempts();
  const outcome = await runSubject({
    ...subject,
    ...chosen,
    ...rest,
    ...claimsIn(flags),
    selection: { select, skip: [], reqs: [], levels: [] },
    failFast: note !== undefined,
    out: repeatFolder,
    jobs: 1,
    keepEveryFrame: true,
    ...(!showsFrames && { moreEvidence: attempts.keep }),
    progress: new Progress(screen),
    argv: process.argv.slice(2),
  });
  const results = outcome.report?.cases ?? [];
  // A run adds the test of the advertised versions if one of them does not work.
  const wanted = results.filter(
    ({ caseId }) => caseId !== probingCase || select.some((each) => each.startsWith(caseId)),
  );
  const shown = note ? mostTelling(wanted) : results;
  if (showsFrames) for (const result of shown) process.stdout.write(story(result, outcome.frames));
  else process.stdout.write(shortStories(shown, attempts, outcome.frames));
  process.stdout.write(totalLines(outcome, standardScreen('stdout')));
  process.exitCode = outcome.exitCode;
}

/** Reproduces a known bug, by default on a release of Apache Kafka that has it. */
async function reproBug(bug: BugEntry, address: string | undefined, flags: ReproFlags): Promise<void> {
  const { bugEnding, runBug } = await import('../repro/known-bug.ts');
  const { subject: _file, adapter: _adapter, report: _report, frames: showsFrames, ...rest } = flags;
  const screen = standardScreen();
  screen.write(`${bugTitle(bug)}\n`);

  const needsZooKeeper = caseIndex.brokers.some(
    ({ id, needs }) => id === bug.case && needs?.includes('zookeeper'),
  );
  const usual = `apache-kafka@${bug.reproduction.release}${needsZooKeeper ? '?mode=zk' : ''}`;
  const outcome = await runBug(bug, {
    ...(await subjectOf(address, flags, usual)),
    ...rest,
    ...claimsIn(flags),
    jobs: 1,
    keepEveryFrame: true,
    progress: new Progress(screen),
    argv: process.argv.slice(2),
  });

  if (showsFrames)
    for (const result of outcome.report?.cases ?? []) process.stdout.write(story(result, outcome.frames));
  process.stdout.write(bugEnding(bug, outcome, standardScreen('stdout')));
  process.exitCode = outcome.exitCode;
}

/**
 * Chooses the result to show: the last that went wrong, or else the last pass, which has the newest version.
 */
function mostTelling(results: readonly CaseResult[]): readonly CaseResult[] {
  const ran = results.filter(({ verdict }) => verdict !== 'inapplicable' && verdict !== 'untestable');
  const shown = ran.findLast(({ verdict }) => verdict !== 'pass') ?? ran.at(-1);
  return shown ? [shown] : results;
}

/** Formats the short output of `ktck repro`. One result of each case stands for its other parameters. */
function shortStories(
  results: readonly CaseResult[],
  attempts: CheckedAttempts,
  frames: ReadonlyMap<string, Uint8Array>,
): string {
  const screen = standardScreen('stdout');
  const stories = [...Map.groupBy(results, ({ caseId }) => caseId).values()].map((own) => {
    const result = mostTelling(firstValuesLast(own))[0]!;
    const told = shortStory({ result, attempt: attempts.of(result), frames }, screen);
    return own.length > 1
      ? `${told}This is one of ${own.length} tests with different parameters: ${totalsText(own)}.\n`
      : told;
  });
  const checks = results.flatMap((result) => result.checks);
  const id = checks.find(isViolation)?.req ?? results[0]?.reqs[0];
  if (id === undefined) return stories.join('\n');
  return `${stories.join('\n')}Add --frames for every frame. To read a requirement: ${asTyped(`ktck explain ${id}`)}\n`;
}

/** Orders results so that the last one has the first value of each parameter, but the newest version. */
function firstValuesLast(results: readonly CaseResult[]): CaseResult[] {
  const valuesOf = ({ axes: { version: _, ...others } }: CaseResult): string => JSON.stringify(others);
  return [...Map.groupBy(results, valuesOf).values()].reverse().flat();
}

/** Formats one run of a case in full: its accounts, requirements, frames, checks and the verdict. */
function story(result: CaseResult, frames: ReadonlyMap<string, Uint8Array>): string {
  const lines = [`# ${caseName(result.caseId, result.axes)}: ${verdictWords[result.verdict]}`, ''];
  for (const evidence of result.evidence.filter(({ account }) => account))
    lines.push(...accountLines({ evidence: [evidence] }), '');
  for (const id of result.reqs) lines.push(`${id}  ${requirements[id as RequirementId].text}`, '');
  for (const evidence of result.evidence.filter(({ kind }) => kind !== 'history' && kind !== 'plot')) {
    if (evidence.kind === 'log' || evidence.kind === 'stderr') {
      const text = new TextDecoder().decode(frames.get(evidence.path));
      lines.push(`${evidence.label ?? evidence.kind}:${evidence.of ? '\n' : ' '}${text}`, '');
      continue;
    }
    const frame = frameOf(evidence, frames);
    lines.push(`${frameTitle(evidence)} (${evidence.bytes} bytes)`);
    const trace = traceFrame(frame);
    const marks = evidence.range ? [evidence.range] : [];
    if (evidence.bytes > 0)
      lines.push(renderFrame(trace ?? { nodes: [], end: frame.bytes.length }, frame.bytes, marks));
    lines.push('');
  }
  for (const check of result.checks)
    lines.push(`${verdictWords[check.verdict].padEnd(12)} ${check.req}  ${check.message}`);
  if (result.reason) lines.push(result.reason);
  return `${lines.join('\n')}\n\n`;
}
