/** What READ_COMMITTED consumers get from a partition, for comparisons before and after a restart. */
import type { CaseContext } from '../../case.ts';
import { readCommitted } from '../../testkit/producers/markers.ts';

/** What a Fetch returns: the offsets of its records, and its aborted transactions as `producer@offset`. */
interface View {
  readonly offsets: readonly bigint[];
  readonly aborted: readonly string[];
}

/** Fetches from each offset below `end`. */
export async function readViews(context: CaseContext, topic: string, end: bigint): Promise<View[]> {
  const seen: View[] = [];
  for (let from = 0n; from < end; from++) seen.push(await readCommitted(context, topic, from));
  return seen;
}

/** Formats one line for each view. */
export const linesOf = (seen: readonly View[]): string[] =>
  seen.map(({ offsets, aborted }, from) => `${from}: ${offsets.join(' ')} without ${aborted.join(' ')}`);

/**
 * Drops the offsets and transactions beyond the last fetch offset, which a Fetch returns only once the last
 * stable offset has risen.
 */
export const withinRange = (seen: readonly View[]): View[] =>
  seen.map(({ offsets, aborted }) => ({
    offsets: offsets.filter((offset) => offset < seen.length),
    aborted: aborted.filter((each) => Number(each.split('@')[1]) < seen.length),
  }));

/**
 * One line for each offset below `end`: the offsets that a Fetch from there returns, and the aborted
 * transactions that it lists.
 */
export const expectedViews = async (context: CaseContext, topic: string, end: bigint): Promise<string[]> =>
  linesOf(await readViews(context, topic, end));

/** The number of different aborted transactions in these lines. */
export const abortedIn = (seen: readonly string[]): number => new Set(seen.join(' ').match(/\d+@\d+/g)).size;
