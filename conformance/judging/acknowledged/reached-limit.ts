/**
 * The *journal*, which records the requests and responses of a test, has limited memory. If it had to forget
 * data, a loss may be unseen, so the test cannot pass.
 */
import { type LimitName, limits, reached } from '../../driver/limits.ts';
import type { AcknowledgedData } from './acknowledged-data.ts';
import type { Journal } from './state/journal.ts';
import type { Scope } from './state/scope.ts';

/**
 * Describes the first limit that the data of a case has reached. Data that the case may lose reaches none.
 * `hasFailed` says that a check has found a violation, which further wrong answers could only repeat.
 */
export function reachedLimitIn(
  { topics, partitions, answers }: AcknowledgedData,
  journal: Journal,
  hasFailed: boolean,
): string | undefined {
  if (topics.length + partitions.length === 0) return undefined;
  if (journal.calls.length >= limits.faults.most) return reached('faults').text;

  const groups = journal.scopes().coordinated.filter(({ mustKeepOffsets }) => mustKeepOffsets);
  const asked =
    answers && !hasFailed ? [...partitions.filter((each) => !each.mayElectUncleanly), ...groups] : [];
  const found: readonly [LimitName, Scope | undefined][] = [
    ['offsets', partitions.find(({ log }) => !log.isWhole || log.sent.isFull)],
    ['unacknowledgedCommits', groups.find(({ offsets }) => offsets.some(({ isFull }) => isFull))],
    ['explainedAnswers', asked.find(({ hasDroppedAnswers }) => hasDroppedAnswers)],
  ];
  const [limit, scope] = found.find(([, each]) => each !== undefined) ?? [];
  return limit && `in the ${scope!.name}, ${reached(limit).text}`;
}
