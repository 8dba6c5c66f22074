/**
 * One loss of data fails several checks of a test, and a race loses data in another test each time. So
 * baselines, `diff` and `verify` count a loss once, under its requirement of acknowledged data, which all
 * tests share. This file finds the checks that only repeat it. Each keeps its verdict.
 *
 * The requirements of acknowledged data are ACK-001 for topics, ACK-002 for records and ACK-004 for committed
 * offsets.
 */

import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import { isAboutData } from '../../driver/checks/consequences.ts';
import { consequenceOfCheck } from '../diagnosis/checks.ts';
import type { Attempt, CheckResult } from '../result.ts';
import { harmsData } from './data-rule.ts';

/** Whether the test has violated this requirement by a loss. */
export const losesRecords = (requirement: string, { checks }: Attempt): boolean =>
  checks.some(
    (check) => check.req === requirement && check.verdict === 'fail' && consequenceOfCheck(check) === 'lost',
  );

/**
 * Whether the check shows a loss that another requirement of its test stands for: it misses the same kind of
 * data, has got wrong data from the damaged partition, or follows from a check that has found the loss.
 */
export function repeatsLoss(check: CheckResult, result: Attempt): boolean {
  if (ofAcknowledgedData.some((id) => id === check.req)) return false;
  if (!harmsData(check) && losesRecords(check.followUpOf ?? '', result)) return true;

  const isOfCommit = check.exchange?.api === 'OffsetFetch';
  const losses = ['ACK-001', isOfCommit ? 'ACK-004' : 'ACK-002'].filter((id) => losesRecords(id, result));
  const consequence = consequenceOfCheck(check);
  if (consequence === 'lost' || (isOfCommit && consequence === 'offset')) return losses.length > 0;

  const damaged = new Set(losses.flatMap((id) => placesOf(id, result)));
  const own = placesOf(check.req, result);
  const isOfDamaged = own.length > 0 && own.every((place) => damaged.has(place));
  return isOfDamaged && check.isAfterFault === true && isAboutData(consequence);
}

/** Returns the partitions and groups in which the test has violated a requirement. */
const placesOf = (requirement: string, { evidence }: Attempt): string[] =>
  evidence.flatMap(({ account }) => (account?.reqs.includes(requirement) ? account.about : []));
