/** What a report says about cases that did not run: how many, why, and how to run them. */

import { newestRelease } from '../../spec/protocol/releases.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import type { CaseResult, Header, Report, Summary } from '../judging/result.ts';
import { selectingFlags } from '../judging/verdict/assessment.ts';
import { isSkipped } from '../judging/verdict/first-tests.ts';
import { asTyped, quoted } from '../runner/command-line.ts';
import { counted, listed, someOf } from './phrases.ts';

/** A sentence, and the command that helps where there is one. */
export interface NotRunNotice {
  readonly text: string;
  readonly command?: string;
}

/** Says how many cases did not run and why; nothing if every selected case ran. */
export function notRunNotice({ notRun }: Summary, subject: Header['subject']): NotRunNotice | undefined {
  if (notRun === undefined) return undefined;
  const cases = notRun.cases === 1 ? '1 case was' : `${notRun.cases} cases were`;
  const text = `${cases} not run: ${notRun.reason}.`;
  // A subject that the runner started is started again; one that it only talks to is not.
  if (subject.kind !== 'attached' || notRun.cause !== 'subject-gone') return { text };
  return {
    text: `${text} With the command that starts the subject under "launch" in a subject file, the run goes on after a crash:`,
    command: asTyped(`ktck run ${quoted(subject.address)} --subject FILE`),
  };
}

/** If all tests were skipped: why, and with which address or flag they run. */
export function nothingTestedText(results: readonly CaseResult[]): string | undefined {
  const [first] = results;
  if (first === undefined || !results.every(isSkipped)) return undefined;
  const untestable = results.find(({ verdict }) => verdict === 'untestable');
  if (untestable) return `Nothing was tested: ${untestable.reason}.`;
  const checked = first.reqs.flatMap((id) => requirements[id as RequirementId] ?? []);
  const isZk = checked.every(({ applies }) => !applies.modes.includes('kraft'));
  const isOld = checked.some(({ applies }) => applies.until !== undefined);
  const apache = isZk ? "'apache-kafka@3.9.2?mode=zk'" : `apache-kafka@${isOld ? '3.9.2' : newestRelease}`;
  const why =
    first.reason ?? `its requirements have the profile ${checked[0]?.profile}, or belong to another release`;
  return `Nothing was tested, because no selected case applies: ${why}. Try builtin:reference without --release and --profile, or ${apache}.`;
}

/** Names the flags that have limited the run to some cases, if there are any. */
export function selectionText(report: Report): string | undefined {
  const flags = selectingFlags(report);
  return flags.length > 0 ? `This run was limited by ${listed(flags)}.` : undefined;
}

/** What a run with a time limit left out, and what that means. */
export function leftOutText({ leftOut }: Pick<Summary, 'leftOut'>): string | undefined {
  if (leftOut === undefined) return undefined;
  const { reason, cases, partly, requirements, unfinished = [] } = leftOut;
  const some = partly.length === 0 ? [] : [`parts of ${counted(partly.length, 'case')}`];
  const parts = [...(cases.length === 0 ? [] : [counted(cases.length, 'case')]), ...some];
  const effect =
    requirements.length === 0
      ? 'other tests have checked their requirements'
      : `${counted(requirements.length, 'requirement')} not checked: ${someOf(requirements)}`;
  return [
    `Skipped for lack of time (${reason}): ${parts.join(' and ')}; ${effect}.`,
    ...(unfinished.length === 0 ? [] : [`Started but not finished: ${someOf(unfinished)}.`]),
  ].join(' ');
}

/** Returns a remark such as `; 12 cases did not finish`. It is empty if all selected cases did. */
export function unfinishedText({ leftOut, notRun }: Summary): string {
  const count = leftOut ? leftOut.cases.length + leftOut.partly.length : notRun?.cases;
  return count ? `; ${counted(count, 'case')} did not finish` : '';
}
