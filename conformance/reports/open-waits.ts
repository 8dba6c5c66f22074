/**
 * When the time of a run ends, a test may have waited too long already, for example for a new leader. It has
 * no failed check yet, but must not go unnoticed. So this file gives each such wait an entry.
 */

import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import type { OpenWait } from '../judging/report.ts';
import { nameOf } from '../judging/result.ts';
import type { Failure } from './failures.ts';
import { someOf } from './phrases.ts';

/** Whether the wait is a final read that has not got all acknowledged data. */
export const awaitsData = ({ requirements }: OpenWait): boolean =>
  requirements.every((id) => ofAcknowledgedData.some((each) => each === id));

/** The key of the entry for such waits. */
export const unreadKey = 'late final read';

/**
 * Adds a failure for each wait that was still open at the end of the run. It replaces the failure of its
 * test, if that only says that the time has ended.
 */
export function withOpenWaits(failures: readonly Failure[], waits: readonly OpenWait[] = []): Failure[] {
  const isOfCase = ({ test }: OpenWait, { result }: Failure): boolean =>
    result !== undefined && nameOf(result) === test;
  const isEndOf = (wait: OpenWait, failure: Failure): boolean =>
    failure.endedBy === 'time-limit' && isOfCase(wait, failure);
  const hasFailed = (wait: OpenWait): boolean =>
    wait.requirements.every((id) =>
      failures.some((failure) => failure.requirement === id && isOfCase(wait, failure)),
    );
  const undecided = waits.filter((wait) => awaitsData(wait) || !hasFailed(wait));

  const entries = undecided.map((wait): Failure => {
    const awaited = awaitsData(wait) ? 'acknowledged data could be read back' : 'a required state had come';
    return {
      ...failures.find((failure) => isEndOf(wait, failure)),
      ...(wait.facts && { facts: wait.facts }),
      key: awaitsData(wait) ? unreadKey : `late wait ${wait.requirements}`,
      title: `the time ended before ${awaited} (${someOf(wait.requirements)})`,
      verdict: 'inconclusive',
      trigger: 'fault',
      awaited: wait.requirements.length === 1 ? wait.requirements[0] : undefined,
      found: `${wait.test} ${wait.text}`,
      hint: `Decide it with --select '${wait.test}' and without --budget.`,
    };
  });

  // A wait with a result can be repeated, so it stands for the others of its entry.
  const keysWithResult = entries.filter(({ result }) => result).map(({ key }) => key);
  const shown = entries.filter(({ key, result }) => result || !keysWithResult.includes(key));
  return [...failures.filter((failure) => !waits.some((wait) => isEndOf(wait, failure))), ...shown];
}
