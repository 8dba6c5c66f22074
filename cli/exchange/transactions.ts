/**
 * Checks that transactions survive when one broker reads the files of another implementation or release. The
 * writer commits one, aborts two and leaves one open. With read_committed the reader must return the same
 * records, and it must be able to end the open transaction.
 *
 * Shape   `writeTransactions` needs no coordinator; `endTransaction` writes the marker that a coordinator
 *         would send.
 * Errors  a rejected batch or marker throws an error.
 */
import type { CaseContext } from '../../conformance/case.ts';
import type { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { Txn, writeMarkers } from '../../conformance/testkit/producers/markers.ts';
import { errorText } from './error-text.ts';
import type { Load, OpenTransaction } from './load.ts';

/** Makes a stand-in for the context of a case, with only the two fields that `Txn` and `writeMarkers` use. */
const contextOf = (client: KafkaClient): CaseContext =>
  ({
    client,
    untestable: (reason: string): never => {
      throw new Error(reason);
    },
  }) as unknown as CaseContext;

/** Whether the subject supports WriteTxnMarkers. */
export const hasMarkers = (client: KafkaClient): boolean => client.versions('WriteTxnMarkers') !== undefined;

/** Writes four transactions between batches of another producer; the last one stays open. */
export async function writeTransactions(
  client: KafkaClient,
  topic: string,
  load: Load,
): Promise<OpenTransaction> {
  const context = contextOf(client);
  const begin = async (): Promise<Txn> => await Txn.init(context, topic);
  const [committed, aborted, late, open] = [await begin(), await begin(), await begin(), await begin()];
  await load.write(client, topic, 4);
  await committed.add(2, { valueBytes: 300 });
  await aborted.add(1, { valueBytes: 300 });
  await load.write(client, topic, 3);
  await aborted.add(2, { valueBytes: 300 });
  await committed.end(true);
  await aborted.end(false);
  await load.write(client, topic, 8);
  await late.add(1, { valueBytes: 300 });
  await late.end(false);
  await open.add(2, { valueBytes: 300 });
  await load.write(client, topic, 8);
  return { producerId: open.id, producerEpoch: open.epoch() };
}

/** Commits the open transaction; returns what went wrong. */
export async function endTransaction(
  client: KafkaClient,
  topic: string,
  open: OpenTransaction,
): Promise<string[]> {
  const partitions = [[topic, 0]] as const;
  const marker = { ...open, committed: true, coordinatorEpoch: 1, partitions };
  const codes = Object.values(await writeMarkers(contextOf(client), [marker]));
  if (codes.some((code) => code !== 0))
    return [`the marker of the open transaction got ${codes.map(errorText).join(', ')}`];
  const end = (await client.listOffset(topic, 0, -1n)).offset;
  const stable = (await client.listOffset(topic, 0, -1n, { isolationLevel: 1 })).offset;
  return stable === end ? [] : [`after the marker the last stable offset is ${stable}, not the end ${end}`];
}
