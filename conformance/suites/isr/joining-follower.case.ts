import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { promised } from '../../driver/waits.ts';
import { chooseRoles, holdBack, requireEffectiveCuts } from '../../testkit/cluster/held-followers.ts';
import { hasIsr, partitionState, untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { untilBatchesOnDisk } from '../../testkit/files/partition-directory.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

/** The newest version in which the replica id has a field of its own, and topics have names. */
const version = 12;
/** Enough for a leader to ask, and for the controller to answer. */
const fetches = 10;
const pauseMs = 100;
/** A follower needs many fetches for these. */
const backlog = { batches: 12, valueBytes: 600_000 };

export default defineCase({
  id: 'isr/joining-follower',
  why: 'A new leader does not know which records its predecessor had committed. A follower without them could be elected.',
  checks: ['ISR-003'],
  nodes: 3,
  // In ZooKeeper mode a broker is the controller, and would be cut off too.
  needs: ['kill', 'partition', 'dataDir', 'controllers'],
  // The replica that gets nothing must stay in the ISR, so that the high watermark stalls.
  config: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { belowEpochStart: 1 },

  async run(context) {
    // The first leader is killed with a record that its successor has, but cannot commit. The case then
    // fetches in the name of the first broker. At offset 0 it has reached the high watermark but not the
    // start of the leader epoch, and must stay out of the ISR. At offset 1 it must join.
    const { client, cluster, expect, evidence, topicName } = context;
    await requireEffectiveCuts(context);
    const [first, next, stuck] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes, configs: { 'min.insync.replicas': '1' } });
    await untilInSync(client, topic, cluster.nodes);
    await cluster.cut(first, stuck);
    await cluster.cut(next, stuck);
    await storeAtLeader(client, topic, 1);
    await untilBatchesOnDisk(context, next, topic);

    await cluster.stop(first, 'kill');
    const { leaderEpoch } = await untilLeader(context, topic, [next], 'ELE-003');
    await cluster.cut(first, next); // Its own Fetch would show that it has the record.
    await cluster.cut(next, first);
    await cluster.start(first);
    // From here on the case fetches in place of the first broker.
    const connection = await client.connect(next);
    const stateAfterFetch = async (offset: bigint) => {
      const asked = { topic, id: '', partition: 0, offset, maxWaitMs: 0, currentLeaderEpoch: leaderEpoch };
      const body = { ...fetchBody(version, asked), replicaId: first };
      const { errorCode, highWatermark } = readFetch(await connection.call('Fetch', version, body));
      if (offset === 0n && errorCode === NONE && highWatermark === 0n) evidence('belowEpochStart');
      return await partitionState(client, topic);
    };
    for (let sent = 0; sent < fetches; sent++) {
      const { isr } = await stateAfterFetch(0n);
      expect(
        'ISR-003',
        isr.includes(first),
        'follower without a record of an earlier epoch is in the ISR',
        'cluster-state',
      )
        .equals(false)
        .orStop();
      await client.sleep(pauseMs);
    }
    const { isr } = await client.eventually(
      async () => await stateAfterFetch(1n),
      (state) => state.isr.includes(first),
    );
    expect('ISR-003', isr.includes(first), 'follower with the record is in the ISR', 'cluster-state').equals(
      true,
    );
  },

  // The leader is killed as soon as a follower with a backlog has joined the ISR.
  fallback: {
    cannotMeet: ['ISR-003'],
    nodes: 3,
    needs: ['kill'],
    optionalConfig: { 'replica.lag.time.max.ms': '2000' },
    destructive: true,

    async run(context) {
      const { client, cluster, expect, topicName } = context;
      const [, leader, joining] = await chooseRoles(context);
      const topic = topicName();
      await client.createTopic(topic, {
        replicas: [leader, joining],
        optionalConfigs: { 'min.insync.replicas': '1' },
      });
      await untilInSync(client, topic, [leader, joining]);
      const hold = await holdBack(context, topic, [joining]);
      await storeAtLeader(client, topic, 1);
      await untilInSync(client, topic, [leader], 'ISR-001');
      const bytes = await oneRecordBatch(client, new Uint8Array(backlog.valueBytes));
      for (let count = 0; count < backlog.batches; count++) await client.store(topic, 0, bytes);

      await hold.release();
      await client.waitFor(
        promised('ISR-003', 'the follower in the ISR'),
        async () => await partitionState(client, topic),
        hasIsr([leader, joining]),
        { intervalMs: (pauses) => Math.min(1 + (pauses >> 6), pauseMs) },
      );
      await cluster.stop(leader, 'kill');
      await untilLeader(context, topic, [joining], 'ELE-001');
      const { baseOffset } = await client.store(topic, 0, await oneRecordBatch(client));
      expect('ISR-003', baseOffset, 'log end offset of the follower that has joined', 'records').atLeast(
        BigInt(1 + backlog.batches),
      );
    },
  },
});
