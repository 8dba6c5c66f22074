import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { CompactedTopic, keyedRows } from '../../testkit/records/compacted-topic.ts';

/**
 * An idempotent producer whose two batches of three records were replaced by newer records in a closed
 * segment.
 */
interface ReplacedProducer {
  readonly table: CompactedTopic;
  readonly producerId: bigint;
  readonly producerEpoch: number;
  readonly timestamp: bigint;
  /** The base offset of its second batch, whose base sequence is 3. */
  readonly baseOffset: bigint;
  /** Sends its three records again, with this base sequence. */
  produce(baseSequence: number): ReturnType<Client['produce']>;
}

export async function writeReplacedProducer(context: CaseContext): Promise<ReplacedProducer> {
  const { client, topicName } = context;
  const table = await CompactedTopic.create(context, topicName());
  const { producerId, producerEpoch } = await client.initProducerId();
  const timestamp = await wallClock(client);
  const header = (baseSequence: number) => ({ producerId, producerEpoch, baseSequence });
  const records = ['k0', 'k1', 'k2'].map((key) => ({ key, value: `of-${key}`, timestamp }));
  await table.sendRecords(records, header(0));
  const baseOffset = await table.sendRecords(records, header(3));
  await table.send(keyedRows(30, 3, 'other'));
  await table.closeSegment();
  const produce = (baseSequence: number) =>
    client.produce(table.topic, 0, batch(records, header(baseSequence)));
  return { table, producerId, producerEpoch, timestamp, baseOffset, produce };
}
