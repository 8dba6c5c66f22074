/** What READ_COMMITTED consumers get from a partition, for comparisons before and after a restart. */
import type { CaseContext } from '../../case.ts';
import { readCommitted } from '../../testkit/producers/markers.ts';

/**
 * One line for each offset below `end`: the offsets that a Fetch from there returns, and the aborted
 * transactions that it lists.
 */
export async function views(context: CaseContext, topic: string, end: bigint): Promise<string[]> {
  const seen: string[] = [];
  for (let from = 0n; from < end; from++) {
    const { offsets, aborted } = await readCommitted(context, topic, from);
    seen.push(`${from}: ${offsets.join(' ')} without ${aborted.join(' ')}`);
  }
  return seen;
}

/** The number of different aborted transactions in these lines. */
export const abortedIn = (seen: readonly string[]): number => new Set(seen.join(' ').match(/\d+@\d+/g)).size;
