/**
 * A leader saves a producer snapshot with a batch that its follower never got, and loses that batch by
 * truncation. Its log then grows past the offset of the snapshot, and it is killed. When it leads again, it
 * must store a retry of that batch and not drop it as a duplicate.
 */
import { REQUEST_TIMED_OUT } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { changeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { backgroundTimeoutMs } from '../../testkit/cluster/background-timeout.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { cutAndProve } from '../../testkit/cluster/held-followers.ts';
import { readUpTo, recordValues, untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';

const hourMs = 3_600_000;
/** Recovery begins at the last checkpoint, which no client can observe. */
const checkpointMs = 200;
const configs = {
  'min.insync.replicas': '1',
  'cleanup.policy': 'compact',
  'min.cleanable.dirty.ratio': '0.01',
  'segment.ms': '1000',
};

export default defineCase({
  id: 'replication/kill-after-truncation',
  why: 'Producer state that was saved before a truncation must not be loaded when the log has grown past its offset again.',
  checks: ['REP-027'],
  nodes: 3,
  needs: ['partition', 'restart', 'kill'],
  apis: { InitProducerId: 0, Produce: 3, IncrementalAlterConfigs: 0 },
  waitsFor: ['compaction'],
  // The follower that gets nothing must stay in the ISR.
  optionalConfig: {
    'replica.lag.time.max.ms': '300000',
    'log.flush.offset.checkpoint.interval.ms': String(checkpointMs),
  },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName, untestable } = context;
    const controller = await controllerOf(client);
    const [old, next] = cluster.nodes.filter((node) => node !== controller) as [number, number];
    const [topic, replicas] = [topicName(), [old, next]];
    await client.createTopic(topic, { replicas, configs, optionalConfigs: { 'flush.messages': '1' } });
    await untilInSync(client, topic, replicas);
    const other = await IdempotentProducer.open(client, topic);
    const now = await wallClock(client);
    const write = async (key: string, value: string, ageMs = 0): Promise<bigint> =>
      (await client.store(topic, 0, other.nextBatch([{ key, value, timestamp: now - BigInt(ageMs) }])))
        .baseOffset;
    await write('a', 'a', 2 * hourMs);
    const { producerId, producerEpoch } = await IdempotentProducer.open(client, topic);
    const retried = batch([{ key: 'retried', value: 'retried', timestamp: now - BigInt(2 * hourMs) }], {
      producerId,
      producerEpoch,
      baseSequence: 0,
    });

    await cutAndProve(context, old, [next]);
    const { errorCode } = await client.produce(topic, 0, retried, { timeoutMs: 200 });
    if (errorCode !== REQUEST_TIMED_OUT) untestable('the batch has not waited for the follower');
    await cluster.stop(old, 'clean'); // It saves the state of its producers.
    await untilLeader(context, topic, [next], 'REG-006');
    const baseOffset = await write('b', 'replaced', 10_000);
    await cluster.mend(old, next);
    if (baseOffset !== 1n) untestable('the batch has reached the next leader');

    // A roll saves the state at the log end offset. After a gap, the next segment begins above it, at the
    // offset of the stale state.
    await write('b', 'b', 10_000);
    await write('c', 'c');
    await client.waitFor(
      preparation('the compaction of the replaced record'),
      async () => recordValues(await readUpTo(client, topic, 4n)),
      (values) => !values.includes('replaced'),
      { timeoutMs: backgroundTimeoutMs(cluster.waits.compactionMs) },
    );
    // The follower rolls only at the gap.
    await changeConfigs(client, [[TOPIC, topic, [['segment.ms', SET, String(hourMs)]]]]);
    await cluster.start(old);
    await untilInSync(client, topic, replicas, 'GUA-009');

    await client.sleep(2 * checkpointMs);
    await cluster.stop(old, 'kill');
    await untilInSync(client, topic, [next]);
    await cluster.start(old);
    await untilInSync(client, topic, replicas, 'GUA-009');
    await cluster.stop(next, 'clean');
    await untilLeader(context, topic, [old], 'REG-006');
    await client.store(topic, 0, retried);
    const last = await write('d', 'd');
    const values = recordValues(await readUpTo(client, topic, last + 1n));
    expect('REP-027', values, 'records after a retry of the removed batch', 'log').equals([
      'a',
      'b',
      'c',
      'retried',
      'd',
    ]);
  },
});
