import { defineCase } from '../../case.ts';
import { isRetriable } from '../../driver/retriable-errors.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import {
  eventualIsr,
  eventualPartition,
  readUpTo,
  untilInSync,
  untilPartition,
  valuesOf,
} from '../../testkit/cluster/replicas.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'replication/producers-after-truncation',
  why: 'A replica that remembers batches that it has removed answers their retries as duplicates, and the records are lost.',
  checks: ['REP-018'],
  nodes: 3,
  apis: { InitProducerId: 0, ElectLeaders: 1 },
  needs: ['crash', 'links'],
  // Followers that get nothing must stay in the ISR until the leader is killed.
  optionalConfig: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,

  async run({ client, cluster, expect, topicName, untestable }) {
    const [old, ...others] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes, configs: { 'min.insync.replicas': '2' } });
    const producer = await client.initProducerId();
    const now = await wallClock(client);
    const [kept, removed] = ['kept', 'removed'].map((value, baseSequence) =>
      batch(records(1, now, value), { ...producer, baseSequence }),
    );
    await client.store(topic, 0, kept!);
    if ((await eventualIsr(client, topic, cluster.nodes)).leader !== old)
      untestable('the first replica does not lead the new partition');

    for (const other of others) await cluster.cut(old, other);
    const unreplicated = await client.produce(topic, 0, removed!, { timeoutMs: 1_000 });
    if (unreplicated.errorCode === 0) untestable('the leader has stored the batch without its followers');
    await cluster.stop(old, 'kill');
    await untilPartition(client, topic, ({ leader }) => others.includes(leader));
    const { baseOffset } = await client.store(topic, 0, batch(records(1, now, 'other')));
    if (baseOffset !== 1n)
      untestable('the next leader has the batch that was not replicated, or a record of its own');
    for (const other of others) await cluster.mend(old, other);
    await cluster.start(old);
    await untilInSync(client, topic, cluster.nodes);
    await client.eventually(
      async () => await errorOfElection(client, topic, 'preferred'),
      (code) => code === 0 || code === 84,
    );
    if ((await eventualPartition(client, topic, ({ leader }) => leader === old)).leader !== old)
      untestable('the first replica does not lead again');

    for (const [what, bytes, offset] of [
      ['that it has kept', kept!, 0n],
      ['that it has removed', removed!, 2n],
    ] as const) {
      const answer = await client.eventually(
        async () => await client.produce(topic, 0, bytes),
        ({ errorCode }) => !isRetriable(errorCode),
      );
      expect(
        'REP-018',
        [answer.errorCode, answer.baseOffset],
        `error code and offset for a retry of the batch ${what}`,
      )
        .equals([0, offset])
        .orStop();
    }
    expect('REP-018', valuesOf(await readUpTo(client, topic, 3n)), 'records').equals([
      'kept0',
      'other0',
      'removed0',
    ]);
  },
});
