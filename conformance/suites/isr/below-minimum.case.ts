import {
  NOT_ENOUGH_REPLICAS,
  NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  REQUEST_TIMED_OUT,
} from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { eventualIsr, readUpTo, untilInSync, valuesOf } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'isr/below-minimum',
  why: 'A write that requires several replicas must not succeed with only one.',
  checks: ['ISR-020', 'ISR-021', 'ISR-005', 'PRD-031'],
  nodes: 3,
  needs: ['links'],
  config: { 'replica.lag.time.max.ms': '8000' },
  destructive: true,
  minEvidence: { unreplicated: 2 },

  async run({ client, cluster, expect, evidence, topicName, untestable }) {
    const [leader, ...followers] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes, configs: { 'min.insync.replicas': '2' } });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(2, 'a');
    const send = async (value: string, acks: number, timeoutMs: number) =>
      await client.produce(topic, 0, batch(records(1, await wallClock(client), value)), { acks, timeoutMs });
    const highWatermark = async () => (await client.fetch(topic, 0, 0n, { maxWaitMs: 0 })).highWatermark;

    for (const follower of followers) await cluster.cut(leader, follower);
    const waited = await send('b', -1, 500);
    if (waited.errorCode === NOT_ENOUGH_REPLICAS)
      untestable('the followers left the ISR before the record was sent');
    expect('ISR-020', waited.errorCode, 'error code while no follower gets the record').isOneOfErrors([
      'REQUEST_TIMED_OUT',
      'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
    ]);
    expect('PRD-031', waited.baseOffset, 'base offset of the record that was not replicated').equals(2n);
    evidence('unreplicated');

    const alone = await eventualIsr(client, topic, [leader]);
    expect('ISR-021.1', alone.isr, 'ISR without followers').equals([leader]).orStop();
    // Metadata can show the new ISR before the leader has the controller's response. Until then the leader still appends.
    const first = await send('c', -1, 15_000);
    const wasAppended =
      first.errorCode === REQUEST_TIMED_OUT || first.errorCode === NOT_ENOUGH_REPLICAS_AFTER_APPEND;
    const refused = wasAppended ? await send('retry', -1, 15_000) : first;
    const stored = ['a0', 'a1', 'b0', ...(wasAppended ? ['c0'] : [])];
    const endOffset = BigInt(stored.length);
    expect('ISR-021', refused.errorCode, 'error code of acks=all with one in-sync replica').isError(
      'NOT_ENOUGH_REPLICAS',
    );
    const accepted = await send('d', 1, 15_000);
    expect('ISR-021.2', accepted.errorCode, 'error code of acks=1 with one in-sync replica').isError('NONE');
    expect('ISR-021.1', accepted.baseOffset, 'base offset after the refused record').equals(endOffset);
    expect('ISR-005', await highWatermark(), 'high watermark below min.insync.replicas').equals(2n);
    evidence('unreplicated');

    for (const follower of followers) await cluster.mend(leader, follower);
    await untilInSync(client, topic, cluster.nodes, 'ISR-003');
    const read = valuesOf(await readUpTo(client, topic, endOffset + 1n));
    expect('PRD-031', read, 'records after the followers caught up').equals([...stored, 'd0']);
  },
});
