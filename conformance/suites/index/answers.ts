/** The responses of a partition that depend on its indexes. */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { continuesAt } from '../../testkit/records/fetches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';

/** The results of Fetch by offset and of ListOffsets by time. */
export interface Answers {
  /** Where a consumer continues after a Fetch at each of the offsets. */
  readonly byOffset: readonly (bigint | undefined)[];
  /** Offset and timestamp of each lookup: one before the first time, each time, the largest. */
  readonly byTime: readonly (readonly [bigint, bigint])[];
}

/**
 * Fetches at every `step`th offset, and looks up the timestamp of each of these records and the millisecond
 * after it.
 */
export async function fetchAndLookUpEach(
  client: Client,
  topic: string,
  { partition = 0, step = 1 } = {},
): Promise<Answers> {
  const all = (await client.fetchAll(topic, partition)).flatMap((one) => one.records);
  const records = all.filter((_, at) => at % step === 0);
  const byOffset: (bigint | undefined)[] = [];
  for (const { offset } of records) {
    const result = await client.fetch(topic, partition, offset, { maxWaitMs: 0, partitionMaxBytes: 1 });
    byOffset.push(continuesAt(result.batches[0], offset));
  }
  const times = [0n, ...new Set(records.map(({ timestamp }) => timestamp))].flatMap((time) => [
    time,
    time + 1n,
  ]);
  const range = client.versions('ListOffsets');
  if (range && range.max >= 7) times.push(offsetSpec.largest);
  const byTime: [bigint, bigint][] = [];
  for (const time of times) {
    const { offset, timestamp } = await client.listOffset(topic, partition, time);
    byTime.push([offset, timestamp]);
  }
  return { byOffset, byTime };
}

/** Expects the same answers as before, and returns their number. */
export function expectSameAnswers(
  { expect }: CaseContext,
  id: RequirementId,
  after: Answers,
  before: Answers,
  partition = 0,
): number {
  expect(id, after.byOffset, `first offset of a Fetch at each offset of partition ${partition}`).equals(
    before.byOffset,
  );
  expect(id, after.byTime, `offset and timestamp for each time in partition ${partition}`, 'offset').equals(
    before.byTime,
  );
  return after.byOffset.length + after.byTime.length;
}
