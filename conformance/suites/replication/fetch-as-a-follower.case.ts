import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'replication/fetch-as-a-follower',
  why: 'The leader derives the high watermark from fetch offsets. A wrong one loses acknowledged records.',
  checks: ['REP-008', 'REP-009', 'FEN-001'],
  nodes: 3,
  needs: ['partition'],
  // The follower in whose name the client fetches must stay in the ISR.
  config: { 'replica.lag.time.max.ms': '300000' },
  apis: { Fetch: 15 },
  axes: { named: ['replica id', 'replica state'] },
  destructive: true,

  async run({ client, cluster, expect, axis, topicName }) {
    // Cut off the follower, and fetch in its name. The high watermark must not rise when the leader has sent
    // two records, but only when the next Fetch asks for the offset after them.
    const [leader, follower] = cluster.nodes as [number, number, number];
    const topic = topicName();
    const { topicId } = await client.createTopic(topic, { replicas: [leader, follower] });
    await untilInSync(client, topic, [leader, follower]);
    await cluster.cut(leader, follower);
    const connection = await client.connect(leader);
    const version = axis.named === 'replica id' ? 14 : client.version('Fetch', 17);
    const fetchAs = async (offset: bigint, replicaEpoch = -1n) => {
      const body = fetchBody(version, { topic, id: topicId, partition: 0, offset, maxWaitMs: 0 });
      const replica =
        version <= 14 ? { replicaId: follower } : { replicaState: { replicaId: follower, replicaEpoch } };
      return readFetch(await connection.call('Fetch', version, { ...body, ...replica }));
    };

    const bytes = batch(records(2, await wallClock(client)));
    const { errorCode } = await client.produce(topic, 0, bytes, { acks: 1 });
    expect('REP-008', errorCode, 'error code of Produce with acks=1').isError('NONE').orStop();
    const before = await client.fetch(topic, 0, 0n, { maxWaitMs: 0 });
    expect('REP-009', before.highWatermark, 'high watermark before the follower has the records').equals(0n);
    if (version > 14) {
      const earlier = await fetchAs(0n, 0n);
      expect('FEN-001', earlier.errorCode, 'error code with the epoch of an earlier registration').isError(
        'NOT_LEADER_OR_FOLLOWER',
      );
      expect('FEN-001', earlier.records.length, 'bytes of records').equals(0);
    } else expect('FEN-001', (await fetchAs(0n)).errorCode, 'error code without an epoch').isError('NONE');

    const first = await fetchAs(0n);
    expect('REP-008', first.batches.length, 'batches above the high watermark', 'records').equals(1);
    const received = await client.fetch(topic, 0, 0n, { maxWaitMs: 0 });
    expect('REP-009', received.highWatermark, 'high watermark after the follower received them').equals(0n);
    const second = await fetchAs(2n);
    expect(
      'REP-009',
      second.highWatermark,
      'high watermark in the response to the Fetch that confirms them',
    ).equals(0n);
    const after = await client.fetch(topic, 0, 0n, { maxWaitMs: 0 });
    expect('REP-009', after.highWatermark, 'high watermark after the follower requested more').equals(2n);
    await cluster.mend(leader, follower);
  },
});
