import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { CompactedTopic } from '../../testkit/records/compacted-topic.ts';

/**
 * Expects a lookup by time to find the first remaining record of a cleaned log that has this timestamp or a
 * later one.
 */
export async function expectFoundByTime(
  { client, expect }: CaseContext,
  table: CompactedTopic,
  timestamp: bigint,
  what: string,
): Promise<void> {
  const wanted = table.survivors.find((record) => record.timestamp >= timestamp)!;
  const { errorCode, offset } = await client.listOffset(table.topic, 0, timestamp);
  expect('LOF-003', [errorCode, offset], `error code and offset for ${what}`, {
    compares: ['error'],
    key: 'offset',
  }).equals([NONE, wanted.offset]);
}
