/** Compares the records of a partition before and after its files were changed or the broker restarted. */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { independently } from '../cluster/independent-steps.ts';
import { expectAppended, readEndOffset, wallClock } from './appends.ts';
import { batch, type Content, contents, records } from './batches.ts';
import { fillPartition } from './fetches.ts';
import { untilServed } from './list-offsets.ts';

/** Creates a topic with four records in partition 0, and returns them as a consumer gets them. */
export async function createWithFourRecords(
  context: CaseContext,
  partitions = 1,
): Promise<{ topic: string; before: Content[] }> {
  const topic = context.topicName();
  await context.client.createTopic(topic, { partitions });
  await fillPartition(context.client, topic, { batches: 2, recordsEach: 2 });
  return { topic, before: await readAllRecords(context, topic) };
}

/** All records of a partition as a consumer gets them. */
export const readAllRecords = async (
  { client }: CaseContext,
  topic: string,
  partition = 0,
): Promise<Content[]> => contents(await client.fetchAll(topic, partition));

/**
 * Reads all records of partition 0 while its copy in another log directory is completed, and reads again if
 * the connection is closed. Apache Kafka closes it when it puts the copy in the place of the log.
 */
export async function servedDuringMove(context: CaseContext, topic: string): Promise<Content[]> {
  try {
    return await readAllRecords(context, topic);
  } catch (error) {
    const ending = error instanceof CaseEnded ? error.ending : undefined;
    if (ending?.kind !== 'unexpected' || ending.diagnosis !== 'closed') throw error;
    return await readAllRecords(context, topic);
  }
}

/**
 * Expects the same records at the same offsets, the log end offset after them, and the next batch at that
 * offset.
 */
export async function expectLogUnchanged(
  context: CaseContext,
  id: RequirementId,
  topic: string,
  before: readonly Content[],
  partition = 0,
): Promise<void> {
  const { client, expect } = context;
  const where = `${topic}-${partition}`;
  await untilServed(client, topic, partition);
  await independently(context, async () => {
    expect(id, await readAllRecords(context, topic, partition), `records of ${where}`, 'log').equals(before);
  });
  await expectEndOffset(context, id, topic, BigInt(before.length), partition);
}

/** Expects this log end offset, and the next batch at that offset. */
export async function expectEndOffset(
  context: CaseContext,
  id: RequirementId,
  topic: string,
  end: bigint,
  partition = 0,
): Promise<void> {
  const { client, expect } = context;
  await untilServed(client, topic, partition);
  const where = `${topic}-${partition}`;
  await independently(context, async () => {
    expect(id, await readEndOffset(client, topic, partition), `log end offset of ${where}`).equals(end);
  });
  const next = batch(records(1, await wallClock(client), 'next-'));
  await expectAppended(context, id, topic, next, { what: `the next batch of ${where}`, partition });
}
