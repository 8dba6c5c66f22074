import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  deleteAtLeader,
  partitionState,
  readUpTo,
  untilInSync,
  valuesOf,
} from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'isr/deleted-records',
  why: 'Deleted records must not return when another replica is elected.',
  checks: ['DRC-007', 'DRC-008'],
  nodes: 3,
  needs: ['links'],
  apis: { DeleteRecords: 0 },
  config: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { waited: 1, deleted: 1 },

  async run({ client, cluster, expect, evidence, topicName, untestable }) {
    const [leader, , slow] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });
    const producer = await IdempotentProducer.open(client, topic);
    for (const prefix of ['a', 'b', 'c']) await producer.write(1, prefix);
    await untilInSync(client, topic, cluster.nodes);

    await cluster.cut(leader, slow);
    const waited = await deleteAtLeader(client, topic, 2n, 1_500);
    const { isr } = await partitionState(client, topic);
    if (!isr.includes(slow)) untestable('the slow broker was fenced before the request ended');
    expect('DRC-008', waited.errorCode, 'error code while a follower has not deleted them', {
      api: 'DeleteRecords',
    }).isError('REQUEST_TIMED_OUT');
    evidence('waited');

    await cluster.mend(leader, slow);
    const deleted = await client.eventually(
      async () => await deleteAtLeader(client, topic, 2n),
      ({ errorCode }) => errorCode === NONE,
    );
    expect('DRC-007.1', deleted.errorCode, 'error code when all followers have deleted them').isError('NONE');
    expect('DRC-007.1', deleted.lowWatermark, 'low watermark').equals(2n);
    for (const node of cluster.nodes) {
      const connection = await client.connect(node);
      const { logStartOffset } = await client.fetch(topic, 0, 2n, { connection });
      expect('DRC-007.1', logStartOffset, `log start offset at broker ${node}`).equals(2n);
    }
    const read = valuesOf(await readUpTo(client, topic, 3n, { from: 2n }));
    expect('DRC-007.1', read, 'remaining records', 'log').equals(['c0']);
    evidence('deleted');
  },
});
