/** A broker with two log directories, of which one fails. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { describeLogDirs, directoryNumber, moveToLogDir } from '../admin/log-dirs.ts';
import { IdempotentProducer } from '../producers/idempotent-producer.ts';
import { wallClock } from '../records/appends.ts';
import { batch, records } from '../records/batches.ts';
import { untilInSync } from './replicas.ts';

/** Entries of log.dirs. The first one has the metadata log. */
export const [workingLogDir, failingLogDir] = [0, 1];

export const twoDirectories = {
  'log.dirs': 'data,data-2',
  // The broker notices a lost disk at the next write, which comes soon in this case.
  'replica.high.watermark.checkpoint.interval.ms': '500',
  'log.flush.offset.checkpoint.interval.ms': '500',
};

/** Creates a topic with one partition, whose replica on the broker is in this directory, and writes to it. */
export async function createTopicInLogDir(
  { client, topicName }: CaseContext,
  name: string,
  replicas: readonly number[],
  {
    broker,
    directory,
    minIsr = 1,
  }: { readonly broker: number; readonly directory: number; readonly minIsr?: number },
): Promise<{ readonly topic: string; readonly producer: IdempotentProducer }> {
  const topic = topicName(name);
  await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': String(minIsr) } });
  await untilInSync(client, topic, replicas);
  const producer = await IdempotentProducer.open(client, topic);
  await producer.write(3, 'before-');
  const atBroker = { call: (await client.connect(broker)).call, version: client.version.bind(client) };
  const moveUnlessThere = async (): Promise<boolean> => {
    const described = await describeLogDirs(atBroker, [{ topic, partitions: [0] }]);
    const target = described.find(({ path }) => directoryNumber(path) === directory);
    if (target?.replicas.length === 0) await moveToLogDir(atBroker, target.path, topic, [0]);
    return target?.replicas[0]?.isFuture === false;
  };
  await client.waitFor(preparation(`${topic}-0 in log directory ${directory}`), moveUnlessThere, Boolean);
  return { topic, producer };
}

/** Writes until the broker notices the failure; writes to open files can still succeed. */
export async function untilOffline({ client }: CaseContext, broker: number, topic: string): Promise<void> {
  const connection = await client.connect(broker);
  const bytes = batch(records(1, await wallClock(client)));
  await client.waitFor(
    preparation('an error for a write to the failed directory'),
    async () => await client.produce(topic, 0, bytes, { acks: 1, connection }),
    ({ errorCode }) => errorCode !== NONE,
  );
}
