import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { recordValues, untilLeader } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic } from '../../testkit/cluster/replicated-topic.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

/** The newest version in which the replica id has a field of its own, and topics have names. */
const version = 12;

export default defineCase({
  id: 'replication/diverging-follower',
  why: 'A replica that returns after an election must learn where its log differs, and fetch the records from that offset on.',
  checks: ['REP-008', 'REP-010'],
  nodes: 3,
  needs: ['partition'],
  config: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { diverging: 2, uncommitted: 1 },

  async run(context) {
    // Stop the leader after two records, and let its successor write two more. A Fetch in the name of the
    // stopped broker that claims more records of the old epoch learns that it ended at offset 2. From there
    // on a replica gets all records, also those above the high watermark.
    const { client, cluster, expect, evidence, untestable } = context;
    const [away, next, last] = cluster.nodes as [number, number, number];
    const { topic, producer, before } = await createReplicatedTopic(context, { count: 2, minInSync: 2 });
    if (before.leader !== away) untestable('the first replica does not lead the new partition');
    await cluster.stop(away, 'clean');
    const { leader, leaderEpoch } = await untilLeader(context, topic, [next, last], 'REG-006');
    await producer.write(2, 'b');

    // From here on the case fetches in place of the stopped broker.
    const connection = await client.connect(leader);
    const fetchAsReplica = async (offset: bigint, lastFetchedEpoch: number) => {
      const epochs = { currentLeaderEpoch: leaderEpoch, lastFetchedEpoch };
      const asked = { topic, id: '', partition: 0, offset, maxWaitMs: 0, ...epochs };
      const body = { ...fetchBody(version, asked), replicaId: away };
      return readFetch(await connection.call('Fetch', version, body));
    };
    await context.eachExample([3n, 4n], async (offset) => {
      const { errorCode, partition, batches } = await fetchAsReplica(offset, before.leaderEpoch);
      expect('REP-010', errorCode, `error code at offset ${offset}`).isError('NONE');
      expect('REP-010', partition.divergingEpoch, `diverging epoch at offset ${offset}`).equals({
        epoch: before.leaderEpoch,
        endOffset: 2n,
      });
      expect('REP-010', batches.length, `batches at offset ${offset}`, 'records').equals(0);
      evidence('diverging');
    });
    const common = await fetchAsReplica(2n, before.leaderEpoch);
    expect('REP-010', recordValues(common.batches), 'records after the common prefix', 'records').equals([
      'b0',
      'b1',
    ]);

    const other = leader === next ? last : next;
    await cluster.cut(leader, other);
    const bytes = batch(records(1, await wallClock(client), 'c'));
    await client.store(topic, 0, bytes, { acks: 1, connection });
    const consumed = await client.fetch(topic, 0, 4n, { maxWaitMs: 0, connection });
    const replicated = await fetchAsReplica(4n, leaderEpoch);
    expect('REP-008', recordValues(replicated.batches), 'records above the high watermark', 'records').equals(
      ['c0'],
    );
    if (consumed.highWatermark === 4n) evidence('uncommitted');
    await cluster.mend(leader, other);
  },
});
