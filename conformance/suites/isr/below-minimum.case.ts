import {
  NONE,
  NOT_ENOUGH_REPLICAS,
  NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  REQUEST_TIMED_OUT,
} from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { chooseRoles, holdBack } from '../../testkit/cluster/held-followers.ts';
import { partitionState, readUpTo, recordValues, untilInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'isr/below-minimum',
  why: 'A write that requires several replicas must not succeed with fewer.',
  checks: ['ISR-020', 'ISR-021', 'ISR-005', 'PRD-031', 'LOF-016'],
  nodes: 3,
  needs: ['kill'],
  optionalConfig: { 'replica.lag.time.max.ms': '8000' },
  destructive: true,
  minEvidence: { unreplicated: 2 },

  async run(context) {
    // With min.insync.replicas=3, one follower stops fetching. A write with acks=all first fails after its
    // append, and is refused outright once the ISR has shrunk. A write with acks=1 succeeds, but the high
    // watermark stays until the follower is back.
    const { client, expect, evidence, topicName, untestable } = context;
    const replicas = await chooseRoles(context);
    const [leader, other, slow] = replicas;
    const topic = topicName();
    await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': '3' } });
    const { leaderEpoch } = await untilInSync(client, topic, replicas);
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(2, 'a');
    const send = async (value: string, acks: number, timeoutMs: number) =>
      await client.produce(topic, 0, batch(records(1, await wallClock(client), value)), { acks, timeoutMs });
    const highWatermark = async () => (await client.fetch(topic, 0, 0n, { maxWaitMs: 0 })).highWatermark;

    const hold = await holdBack(context, topic, [slow]);
    const waited = await send('b', -1, 500);
    if (waited.errorCode === NOT_ENOUGH_REPLICAS)
      untestable('the follower left the ISR before the record was sent');
    if (waited.errorCode === NONE) await hold.requireInSync();
    expect('ISR-020', waited.errorCode, 'error code while a follower lacks the record').isOneOfErrors([
      'REQUEST_TIMED_OUT',
      'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
    ]);
    expect('PRD-031', waited.baseOffset, 'base offset of the record that was not replicated').equals(2n);
    evidence('unreplicated');

    await untilInSync(client, topic, [leader, other], 'ISR-001');
    // Metadata can show the new ISR before the leader has the controller's response. Until then the leader
    // still appends.
    const first = await send('c', -1, 15_000);
    const wasAppended =
      first.errorCode === REQUEST_TIMED_OUT || first.errorCode === NOT_ENOUGH_REPLICAS_AFTER_APPEND;
    const refused = wasAppended ? await send('retry', -1, 15_000) : first;
    const stored = ['a0', 'a1', 'b0', ...(wasAppended ? ['c0'] : [])];
    const endOffset = BigInt(stored.length);
    expect('ISR-021', refused.errorCode, 'error code of acks=all with two of three replicas in sync').isError(
      'NOT_ENOUGH_REPLICAS',
    );
    const accepted = await send('d', 1, 15_000);
    expect(
      'ISR-021.2',
      accepted.errorCode,
      'error code of acks=1 with two of three replicas in sync',
    ).isError('NONE');
    expect('ISR-021.1', accepted.baseOffset, 'base offset after the refused record').equals(endOffset);
    expect('ISR-005', await highWatermark(), 'high watermark below min.insync.replicas').equals(2n);
    const latest = await client.listOffset(topic, 0, offsetSpec.latest);
    const isSameEpoch = leaderEpoch >= 0 && (await partitionState(client, topic)).leaderEpoch === leaderEpoch;
    expect('LOF-016', latest.errorCode, 'error code of ListOffsets after the ISR has shrunk').isOneOfErrors(
      isSameEpoch ? ['NONE'] : ['NONE', 'OFFSET_NOT_AVAILABLE', 'LEADER_NOT_AVAILABLE'],
    );
    evidence('unreplicated');

    await hold.release();
    await untilInSync(client, topic, replicas, 'ISR-003');
    const read = recordValues(await readUpTo(client, topic, endOffset + 1n));
    expect('PRD-031', read, 'records after the follower caught up').equals([...stored, 'd0']);
  },
});
