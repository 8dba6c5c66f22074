/**
 * Checks the answers that follow from a leader's batches, such as the offset for a timestamp or the end of a
 * leader epoch. A broker takes them from indexes and caches, which a fault can leave wrong although all
 * records are right. A *derivation* is one kind of such request, with its expected answer.
 *
 * A difference is only noted here, because it counts only if the partition has not changed meanwhile. Each
 * call takes other samples of the log. A request without an answer is repeated for as long as a failover
 * takes, and is a difference then.
 */

import { isDeepStrictEqual } from 'node:util';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { splitClause } from '../../../spec/requirements/clauses.ts';
import type { Meaning } from '../../driver/checks/meaning.ts';
import { meaningOf } from '../../driver/checks/meaning.ts';
import { isRetriable } from '../../driver/client/retriable-errors.ts';
import type { Check } from '../workload/context.ts';
import type { KnownLog } from '../workload/known-log.ts';
import type { Snapshot } from '../workload/snapshot.ts';
import type { Workload } from '../workload/workload.ts';
import { nameOf, noResponse } from '../workload/writers.ts';

/** The arguments of one check: requirement, description, actual value, expected value and meaning. */
export type Comparison = Parameters<Check>;

/** The partition as its leader has just served it, and the means to compare further answers with that. */
export interface Asked extends Snapshot {
  readonly log: KnownLog;
  /** A broker was killed, so records that DeleteRecords had removed may have returned (DRC-002). */
  readonly isAfterKill: boolean;
  /** Selects a few of the items, spread over the list. */
  sample<Item>(items: readonly Item[], count: number): Item[];
  /** Notes a comparison. An error or a missing response in `row` takes the place of the actual value. */
  compare(row: { readonly errorCode: number } | undefined, ...comparison: Comparison): void;
}

export type Derivation = (asked: Asked) => Promise<void>;

export const requirementOf = ([named]: Comparison): string => splitClause(named).requirement;

/**
 * Runs a derivation, and again while the same leader leaves a request unanswered. Returns its comparisons,
 * without those of requirements that are already violated.
 */
export async function derivedAnswers(
  workload: Workload,
  log: KnownLog,
  snapshot: Snapshot,
  derivation: Derivation,
): Promise<Comparison[]> {
  const { brokers, violated } = workload;
  let comparisons: Comparison[] = [];
  await brokers.within(brokers.failoverMs, async () => {
    const all = await askOnce(workload, log, snapshot, derivation);
    comparisons = all.filter((each) => !violated.has(requirementOf(each)));
    if (!comparisons.some(([, , , , meaning]) => meaningOf(meaning).consequence === 'stall')) return true;
    const view = await log.partition.led(snapshot.leader);
    return view?.leader !== snapshot.leader || view.leaderEpoch !== snapshot.leaderEpoch || undefined;
  });
  return comparisons;
}

/** Runs a derivation once, and collects its comparisons without reporting them. */
async function askOnce(
  workload: Workload,
  log: KnownLog,
  snapshot: Snapshot,
  derivation: Derivation,
): Promise<Comparison[]> {
  const turn = workload.audits + workload.logs.indexOf(log);
  const comparisons: Comparison[] = [];
  const asked: Asked = {
    ...snapshot,
    log,
    isAfterKill: workload.isAfterKill,
    sample(items, count) {
      const stride = Math.ceil(items.length / count);
      return items.filter((_, at) => (at + turn) % stride === 0);
    },
    compare(row, requirement, what, actual, expected, stated) {
      const isUnanswered = row === undefined || isRetriable(row.errorCode);
      if (isUnanswered && log.isStalled) return; // `awaitStalled` reports that.
      const error = row ? nameOf(row.errorCode) : noResponse;
      const found = error === 'NONE' ? actual : error;
      const meaning: Meaning = isDeepStrictEqual(found, expected)
        ? {}
        : { after: workload.context.recentExchanges(), ...(isUnanswered && { consequence: 'stall' }) };
      const ofValue = error === 'NONE' && meaningOf(stated);
      comparisons.push([requirement, `${what} in ${log.name}`, found, expected, { ...ofValue, ...meaning }]);
    },
  };

  await derivation(asked);
  return comparisons;
}

/** A successful row, to pass to `compare` where the error code of the response is not to be looked at. */
export const served = { errorCode: errorCodes.NONE };

export const larger = (one: bigint, other: bigint): bigint => (one > other ? one : other);
