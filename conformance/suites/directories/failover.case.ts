import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { describe, directoryNumber, move } from '../../testkit/admin/log-dirs.ts';
import {
  eventualPartition,
  partitionState,
  readUpTo,
  sorted,
  untilInSync,
  untilPartition,
  valuesOf,
} from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

/** Entries of log.dirs. The first one has the metadata log. */
const [working, failing] = [0, 1];

/** Creates a topic with one partition, whose replica on the broker is in this directory, and writes to it. */
async function topicIn(
  { client, topicName }: CaseContext,
  name: string,
  replicas: readonly number[],
  { broker, directory }: { readonly broker: number; readonly directory: number },
): Promise<{ readonly topic: string; readonly producer: IdempotentProducer }> {
  const topic = topicName(name);
  await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': '1' } });
  await untilInSync(client, topic, replicas);
  const producer = await IdempotentProducer.open(client, topic);
  await producer.write(3, 'before-');
  const atBroker = { call: (await client.connect(broker)).call, version: client.version.bind(client) };
  const moveUnlessThere = async (): Promise<boolean> => {
    const described = await describe(atBroker, [{ topic, partitions: [0] }]);
    const target = described.find(({ path }) => directoryNumber(path) === directory);
    if (target?.replicas.length === 0) await move(atBroker, target.path, topic, [0]);
    return target?.replicas[0]?.isFuture === false;
  };
  await client.waitFor(preparation(`${topic}-0 in log directory ${directory}`), moveUnlessThere, Boolean);
  return { topic, producer };
}

/** Writes until the broker notices the failure; writes to open files can still succeed. */
async function untilOffline({ client }: CaseContext, broker: number, topic: string): Promise<void> {
  const connection = await client.connect(broker);
  const bytes = batch(records(1, await wallClock(client)));
  await client.waitFor(
    preparation('an error for a write to the failed directory'),
    async () => await client.produce(topic, 0, bytes, { acks: 1, connection }),
    ({ errorCode }) => errorCode !== NONE,
  );
}

export default defineCase({
  id: 'directories/failover',
  why: 'A broker with one failed disk keeps its session, so fencing does not give its partitions new leaders.',
  checks: ['DIR-027', 'DIR-028'],
  nodes: 2,
  needs: ['disk', 'lifecycle'],
  apis: { Metadata: 7, DescribeLogDirs: 0, AlterReplicaLogDirs: 0 },
  config: {
    'log.dirs': 'data,data-2',
    // The broker notices a lost disk at the next write, which comes soon in this case.
    'replica.high.watermark.checkpoint.interval.ms': '500',
    'log.flush.offset.checkpoint.interval.ms': '500',
    // No follower leaves the ISR because it lags.
    'replica.lag.time.max.ms': '300000',
  },
  destructive: true,

  async run(context) {
    const { client, cluster, expect } = context;
    const [other, broker] = cluster.nodes as [number, number];
    const lost = { broker, directory: failing };
    const spared = await topicIn(context, 'spared', [broker, other], { broker, directory: working });
    const led = await topicIn(context, 'led', [broker, other], lost);
    const followed = await topicIn(context, 'followed', [other, broker], lost);
    const alone = await topicIn(context, 'alone', [broker], lost);
    await untilPartition(client, led.topic, ({ leader, isr }) => leader === broker && isr.length === 2);

    await cluster.failDirectory(broker, failing);
    await untilOffline(context, broker, alone.topic);
    for (const { topic } of [led, followed]) {
      const { leader, isr } = await eventualPartition(client, topic, (state) => state.isr.length === 1);
      expect('DIR-027', { leader, isr }, `leader and ISR of ${topic}`)
        .equals({ leader: other, isr: [other] })
        .orStop();
    }
    const { baseOffset } = await led.producer.write(2, 'after-');
    const read = valuesOf(await readUpTo(client, led.topic, baseOffset + 2n));
    expect('DIR-027', read, 'records at the new leader', 'log').equals(led.producer.acknowledged);
    const { isr } = await eventualPartition(client, spared.topic, (state) => state.isr.length === 2);
    expect('DIR-027', isr, 'ISR of a partition in the other directory').equals(sorted([other, broker]));
    const { leader, offline } = await eventualPartition(
      client,
      alone.topic,
      (state) => state.leader === -1 && state.offline.length > 0,
    );
    expect('DIR-028', leader, 'leader of a partition without another replica').equals(-1);
    expect('DIR-028', offline, 'its offline replicas').equals([broker]);

    const { leaderEpoch } = await partitionState(client, alone.topic);
    await cluster.stop(broker, 'clean');
    await cluster.start(broker);
    await untilInSync(client, spared.topic, [other, broker]);
    const restarted = await partitionState(client, alone.topic);
    expect(
      'DIR-028',
      [restarted.leader, restarted.leaderEpoch],
      'leader and its epoch after a start without the directory',
    ).equals([-1, leaderEpoch]);

    await cluster.stop(broker, 'clean');
    await cluster.mendDirectory(broker, failing);
    await cluster.start(broker);
    const repaired = await eventualPartition(client, led.topic, (state) => state.isr.length === 2);
    expect('DIR-028', [repaired.isr, repaired.offline], 'ISR and offline replicas after the repair').equals([
      sorted([other, broker]),
      [],
    ]);
  },
});
