/** `ktck repro <case>`: runs one case and prints every frame, decoded, beside its bytes. */

import { Command } from 'commander';
import { accountLines, frameTitle } from '../../conformance/reports/account-text.ts';
import { frameOf } from '../../conformance/reports/evidence-frames.ts';
import { nothingAppliesText } from '../../conformance/reports/not-run.ts';
import { Progress, standardScreen, summaryLine } from '../../conformance/reports/terminal.ts';
import { repeatFolder } from '../../conformance/runner/command-line.ts';
import { caseName } from '../../conformance/runner/judging/case-result.ts';
import { traceFrame } from '../../conformance/runner/judging/checked-field.ts';
import type { CaseResult } from '../../conformance/runner/result.ts';
import { renderFrame } from '../../conformance/wire/hexdump.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { helpText } from '../help.ts';
import { withOwnCases } from '../io/cases-file.ts';
import { addDebugFlags, type DebugFlags } from '../run/debug-flags.ts';
import { reproChoice } from '../run/repro-choice.ts';
import { runSubject } from '../run/run-subject.ts';
import { describedRequest } from '../subjects/described-request.ts';
import { addSubjectFlags, isFile, type SubjectFlags, usualName } from '../subjects/subject-flags.ts';
import { addClaims, type ClaimFlags, claimsIn, integer, positiveNumber } from './run.ts';

const examples = `
For a requirement or an API it repeats a failure of the subject's last report, or else runs the simplest cases and shows one.

Examples:
  ktck repro GUA-014 --subject ktck.subject.yaml
  ktck repro InitProducerId
  ktck repro produce/invalid-acks
  ktck repro 'produce/invalid-acks[version=9]' apache-kafka@4.3.1 --seed 7`;

interface ReproFlags extends SubjectFlags, DebugFlags, ClaimFlags {
  timeoutScale?: number;
  seed?: number;
  allowCrash?: boolean;
}

/** The command. */
export function reproCommand(): Command {
  return addDebugFlags(addClaims(addSubjectFlags(withOwnCases(new Command('repro')))))
    .description('run one case and show every frame that it sends and receives')
    .argument(
      '<case>',
      'id of the case, optionally with axis values in brackets; or a requirement, or an API',
    )
    .argument(
      '[subject]',
      'what to test (default: builtin:reference, in the mode and release that the case needs)',
    )
    .option('--seed <n>', 'random seed (default: 1, or that of the repeated failure)', integer)
    .option('--timeout-scale <x>', 'multiplier for all timeouts', positiveNumber)
    .option('--allow-crash', 'also send requests that may crash a broker that ktck started')
    .addHelpText('after', helpText(examples))
    .action(reproAction);
}

/** Earlier releases took the address only in `--subject`, so that form works too. */
async function subjectOf(
  address: string | undefined,
  flags: ReproFlags,
): ReturnType<typeof describedRequest> {
  const { subject, ...others } = flags;
  if (address !== undefined) return await describedRequest(address, flags);
  if (subject === undefined)
    return await describedRequest(flags.adapter ? undefined : 'builtin:reference', flags);
  const isPath = isFile(subject) || /^[^:]*\.ya?ml$/.test(subject);
  return await (isPath ? describedRequest(undefined, flags) : describedRequest(subject, others));
}

async function reproAction(pattern: string, address: string | undefined, flags: ReproFlags): Promise<void> {
  const screen = standardScreen();
  const { subject: file, adapter, ...rest } = flags;
  if ((address ?? file ?? adapter) === undefined && isFile(usualName))
    screen.write(`This runs on the reference. For your broker, add --subject ${usualName}.\n`);
  const subject = await subjectOf(address, flags);
  const { select, note, ...chosen } = await reproChoice(pattern, subject.address);
  if (note) screen.write(`${note}\n`);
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
    progress: new Progress(screen, [], { showsFailures: flags.hold ?? false }),
    argv: process.argv.slice(2),
  });
  const results = outcome.report?.cases ?? [];
  for (const result of note ? mostTelling(results) : results)
    process.stdout.write(story(result, outcome.frames));
  const notice = nothingAppliesText(outcome.report?.cases ?? []);
  if (notice) screen.write(`${notice}\n`);
  screen.write(`${summaryLine(outcome.summary, `${outcome.folder}/report.html`)}\n`);
  process.exitCode = outcome.exitCode;
}

/** The last result that went wrong, or else the last pass, which has the newest version. */
function mostTelling(results: readonly CaseResult[]): readonly CaseResult[] {
  const ran = results.filter(({ verdict }) => verdict !== 'inapplicable' && verdict !== 'untestable');
  const shown = ran.findLast(({ verdict }) => verdict !== 'pass') ?? ran.at(-1);
  return shown ? [shown] : results;
}

/** One run of a case as text: its accounts, requirements, frames, checks and the verdict. */
function story(result: CaseResult, frames: ReadonlyMap<string, Uint8Array>): string {
  const lines = [`# ${caseName(result.caseId, result.axes)}: ${result.verdict}`, ''];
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
  for (const check of result.checks) lines.push(`${check.verdict.padEnd(12)} ${check.req}  ${check.message}`);
  if (result.reason) lines.push(result.reason);
  return `${lines.join('\n')}\n\n`;
}
