/** Says in a sentence how a record of the client differs from the one that it should be. */
import { recordsOf, type Topic, type TopicRecord } from './topic.ts';

export type Field = 'value' | 'key' | 'headers' | 'timestamp' | 'timestampType';

const shownLength = 80;

/** Formats a value as JSON, and shortens a long one. */
export function shown(content: unknown): string {
  const text = JSON.stringify(content) ?? 'nothing';
  return text.length > shownLength ? `${text.slice(0, shownLength)}… (${text.length} characters)` : text;
}

/** Names a field with its content, such as `an empty value` or `the key "k"`. */
export function described(field: Field, content: unknown): string {
  const name = field === 'timestampType' ? 'timestamp type' : field;
  if (content === '') return `an empty ${name}`;
  return content === null ? `a null ${name}` : `the ${name} ${shown(content)}`;
}

/** Why the consumer must not deliver this record. */
export async function whyForeign(topic: Topic, { partition, offset, value }: TopicRecord): Promise<string> {
  const place = topic.partitions > 1 ? `offset ${offset} of partition ${partition}` : `offset ${offset}`;
  const delivered = `it delivered ${shown(value)}`;
  const batches = partition < topic.partitions ? await topic.batches(partition) : [];
  const batch = batches.find(({ records }) => records.some((one) => Number(one.offset) === offset));
  if (batch === undefined) return `the log has no record at ${place}; ${delivered}`;
  if (batch.control) return `${place} is a transaction marker; ${delivered}`;
  const stored = recordsOf(batch, partition).find((one) => one.offset === offset)!;
  if (stored.value !== value) return `${place} has ${described('value', stored.value)}; ${delivered}`;
  if (batch.transactional) return `${shown(value)} at ${place} was aborted; it delivered this record`;
  const first = topic.records.find((one) => one.partition === partition);
  if (first === undefined || offset < first.offset)
    return `${place} is before the position of the consumer; ${delivered}`;
  return `${place} is not for this consumer; ${delivered}`;
}
