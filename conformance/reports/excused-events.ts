/** Lists the events that did not count against the subject, such as an exit whose cause ktck has seen. */
import { attemptsOf } from '../judging/attempts.ts';
import type { CaseResult, ExcusedEvent } from '../judging/result.ts';
import { counted } from './phrases.ts';

export interface ExcusedInTest extends ExcusedEvent {
  readonly result: CaseResult;
}

/** Lists the excused events of all attempts, each with the result of its test. */
export const excusedEventsIn = (cases: readonly CaseResult[]): ExcusedInTest[] =>
  cases.flatMap((result) =>
    attemptsOf(result).flatMap(({ excusedEvents = [] }) =>
      excusedEvents.map((each) => ({ ...each, result })),
    ),
  );

/** Says how many events were excused; `undefined` if none was. */
export function excusedCountText(cases: readonly CaseResult[]): string | undefined {
  const { length } = excusedEventsIn(cases);
  return length > 0 ? `${counted(length, 'event')} with a known cause, listed in the HTML report` : undefined;
}
