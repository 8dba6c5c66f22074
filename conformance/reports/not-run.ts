/** Tells the user which cases did not run, why, and how to run them. */

import { newestRelease } from '../../spec/protocol/releases.ts';
import { quoted } from '../../spec/protocol/shell-word.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { asTyped } from '../driver/as-typed.ts';
import type { Header, LeftOut, Summary } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import { isSkipped } from '../judging/verdict/first-tests.ts';
import { counted, someOf } from './phrases.ts';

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

/** What a run with a time limit left out, and what that means, for the formats that programs read. */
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

/** Counts the cases that the time limit has left out, as in `12 test cases, and parts of 3 more`. */
export function leftOutCases({ cases, partly }: LeftOut): string {
  if (cases.length === 0) return `parts of ${counted(partly.length, 'test case')}`;
  const rest = partly.length > 0 ? `, and parts of ${partly.length.toLocaleString('en')} more` : '';
  return `${counted(cases.length, 'test case')}${rest}`;
}

const shownReasons = 3;

/** Returns a line for each of the most frequent reasons for which tests were skipped. */
export function skipLines(results: readonly CaseResult[]): string[] {
  const skipped = results.filter(({ verdict }) => verdict === 'untestable');
  if (results.every(isSkipped)) return []; // The headline has the reason.
  return [...Map.groupBy(skipped, ({ reason }) => reason)]
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, shownReasons)
    .map(([reason, own]) => `${counted(own.length, 'test')}: ${reason}`);
}
