/** Compares what a producer has told its application with the log. */
import type { NewRecord } from '../../driver/subject/client-adapter.ts';
import type { Violation } from './expect-none.ts';
import { batchesIn, textOf } from './proxy/answers.ts';
import { shown } from './record-texts.ts';
import type { Focus, RunningClient } from './running-client.ts';
import type { TopicRecord } from './topic.ts';

/** Whether two records have the same partition, offset and value. */
export const isSame = (one: TopicRecord, other: TopicRecord): boolean =>
  one.partition === other.partition && one.offset === other.offset && one.value === other.value;

/** Points the evidence at the Produce requests that had one of these records. */
function focusOn(client: RunningClient, ...records: readonly NewRecord[]): Focus {
  const exchanges = client.proxy
    .sent('Produce')
    .filter((exchange) =>
      batchesIn(exchange).some((batch) =>
        batch.records.some((each) => records.some(({ value }) => value === textOf(each.value))),
      ),
    );
  return { client, partition: records[0]!.partition, exchanges };
}

/** The first record that is not at its reported offset. */
export function misplacedRecords(client: RunningClient, stored: readonly TopicRecord[]): Violation[] {
  const isThere = (sent: NewRecord & { offset: number }): boolean =>
    stored.some(({ value, offset }) => value === sent.value && offset === sent.offset);
  const wrong = client.named('sent').find((sent) => sent.offset >= 0 && !isThere(sent));
  if (wrong === undefined) return [];
  const message = `${shown(wrong.value)} is not at the reported offset ${wrong.offset}`;
  return [{ consequence: 'offset', message, focus: focusOn(client, wrong) }];
}

/**
 * Finds the first violation of each consequence, such as a lost, repeated or reordered record, in a
 * producer's writes. A record whose send failed may be in the log: its answer may have been lost. Order and
 * single copies hold for an idempotent producer.
 */
export function checkWrites(
  client: RunningClient,
  sent: readonly NewRecord[],
  stored: readonly TopicRecord[],
  idempotent: boolean,
): Violation[] {
  const found = new Map<Violation['consequence'], Violation>();
  const add = (consequence: Violation['consequence'], message: string, ...records: NewRecord[]): void => {
    if (!found.has(consequence))
      found.set(consequence, { consequence, message, focus: focusOn(client, ...records) });
  };
  const reported = new Set(client.named('sent').map(({ value }) => value));
  /** By partition: the last record that was reported as sent. */
  const latest = new Map<number, TopicRecord>();
  for (const record of sent) {
    const name = shown(record.value);
    const copies = stored.filter(({ value }) => value === record.value);
    const [copy, second] = copies;
    if (copies.some(({ partition }) => partition !== (record.partition ?? partition)))
      add('records', `${name} is in another partition than ${record.partition}`, record);
    if (idempotent && second)
      add('records', `${name} is stored twice, at offsets ${copy!.offset} and ${second.offset}`, record);
    if (!reported.has(record.value)) continue;
    if (copy === undefined) {
      add('lost', `it reported ${name} as sent, and the log does not have it`, record);
      continue;
    }
    const earlier = latest.get(copy.partition);
    if (idempotent && earlier && earlier.offset > copy.offset) {
      const offsets = `they are at offsets ${earlier.offset} and ${copy.offset} of partition ${copy.partition}`;
      add('records', `${shown(earlier.value)} and ${name} have changed places: ${offsets}`, earlier, copy);
    }
    latest.set(copy.partition, copy);
  }
  return [...found.values()];
}
