/**
 * Translates what the adapter and the proxy have seen of a consumer into the steps of `model.ts`, which finds
 * skipped and repeated records.
 */

import { asList } from '../../../driver/client/destinations.ts';
import type { ClientArgs } from '../../../driver/subject/client-adapter.ts';
import { lastOffset } from '../../../wire/batch.ts';
import type { Tree } from '../../../wire/tree.ts';
import type { Violation } from '../expect-none.ts';
import { batchesOf } from '../invariants/told.ts';
import { errorsIn, partitionsIn } from '../proxy/answers.ts';
import { whyForeign } from '../record-texts.ts';
import type { Focus, RunningClient } from '../running-client.ts';
import type { Topic, TopicRecord } from '../topic.ts';
import { type Committed, Position, type PositionStep } from './model.ts';

/** Replays a consumer's events on the model of its position, and returns the position in each partition. */
export function positionsOf(consumer: RunningClient, topic: Topic, isShared = false): Position[] {
  return Array.from({ length: topic.partitions }, (_, partition) => {
    const offsetsOf = (records: readonly TopicRecord[]): number[] =>
      records.filter((record) => record.partition === partition).map(({ offset }) => offset);
    const position = new Position({
      partition,
      offsets: offsetsOf([...topic.records, ...topic.truncated]).sort((a, b) => a - b),
      truncated: offsetsOf(topic.truncated),
      committed: committedOffsets(consumer, topic, partition),
      steps: stepsOf(consumer, partition),
      isShared,
    });
    const { violation, offset, seenMs } = position;
    position.violation = violation && {
      ...violation,
      focus: focusOnRecord(consumer, { partition, offset: offset - 1 }, seenMs),
    };
    return position;
  });
}

/** Returns the violation for a record that the consumer must not deliver at all. */
export async function foreignRecord(
  client: RunningClient,
  topic: Topic,
  record: TopicRecord,
): Promise<Violation> {
  const message = await whyForeign(topic, record);
  return { consequence: 'records', message, focus: focusOnRecord(client, record) };
}

/**
 * Points the evidence at the delivery of a record, by default its first, and at the Fetch that had returned
 * it.
 */
export function focusOnRecord(
  client: RunningClient,
  { partition, offset }: Pick<TopicRecord, 'partition' | 'offset'>,
  atMs = client.seenMs[
    client.events.findIndex(
      (each) => each.event === 'record' && each.partition === partition && each.offset === offset,
    )
  ]!,
): Focus {
  const hasRecord = ({ index, row }: { index: number; row: Tree }): boolean =>
    index === partition &&
    batchesOf(row).some((batch) => batch.baseOffset <= offset && offset <= lastOffset(batch));
  const fetch = client.proxy
    .sent('Fetch')
    .findLast(
      ({ outcome, answeredMs }) =>
        typeof outcome === 'object' && answeredMs! <= atMs && partitionsIn(outcome).some(hasRecord),
    );
  return { client, partition, atMs, exchanges: fetch ? [fetch] : [] };
}

/** Converts a consumer's deliveries and seeks in a partition into steps of the model. */
function stepsOf({ calls, events, seenMs }: RunningClient, partition: number): PositionStep[] {
  const open = calls.filter(({ operation }) => operation !== 'consumer.open');
  return events.flatMap((each, at): PositionStep[] => {
    if (each.event === 'record' && each.partition === partition)
      return [{ kind: 'record', offset: each.offset, seenMs: seenMs[at]! }];
    const call = each.event === 'done' || each.event === 'refused' ? open.shift() : undefined;
    if (call?.operation !== 'consumer.seek') return [];
    const kind = each.event === 'done' ? 'seek' : 'refused seek';
    return (call.args as ClientArgs<'consumer.seek'>).offsets
      .filter((target) => target.partition === partition)
      .map(({ offset }) => ({ kind, offset, calledMs: call.atMs }));
  });
}

/**
 * Lists the committed offsets that a consumer may know: from OffsetFetch, or still from an earlier one or its
 * last commit.
 */
function committedOffsets({ proxy }: RunningClient, topic: Topic, partition: number): Committed[] {
  const offsetIn = (body: Tree): number | undefined => {
    const row = asList((asList(body.groups)[0] ?? body).topics)
      .filter(({ name, topicId }) => (name ? name === topic.name : topicId === topic.id))
      .flatMap(({ partitions }) => asList(partitions))
      .find(({ partitionIndex, errorCode }) => partitionIndex === partition && !errorCode);
    return row && Number(row.committedOffset);
  };
  const found: Committed[] = [];
  let rebalance = 0;
  let known: number | undefined;
  for (const { api, request, outcome, arrivedMs, answeredMs } of proxy.exchanges) {
    if (api === 'JoinGroup') rebalance += 1;
    if (typeof outcome !== 'object') continue;
    if (api === 'OffsetCommit' && errorsIn(outcome).length === 0) known = offsetIn(request) ?? known;
    if (api === 'SyncGroup' && known !== undefined)
      found.push({ offset: known, rebalance, sinceMs: answeredMs! });
    const offset = api === 'OffsetFetch' ? offsetIn(outcome) : undefined;
    if (offset !== undefined) found.push({ offset, rebalance, sinceMs: arrivedMs });
    known = offset ?? known;
  }
  return found;
}
