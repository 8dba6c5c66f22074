import { defineCase } from '../../case.ts';
import { rolesBesideController } from '../../testkit/cluster/lagging-follower.ts';
import { hasIsr, partitionState, untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'replication/empty-epoch',
  why: 'A leader epoch without records reaches no follower. Its leader must drop it when it follows, although it has no record to truncate.',
  checks: ['GUA-064'],
  nodes: 3,
  needs: ['restart', 'pause'],
  destructive: true,

  async run(context) {
    // `idle` leads for one epoch in which nothing is written, and is then paused while the other broker leads
    // and appends. When it resumes, it must rejoin the ISR.
    const { client, cluster, expect, topicName } = context;
    const { leader: first, follower: idle } = await rolesBesideController(context);
    const [topic, replicas] = [topicName(), [first, idle]];
    await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': '1' } });
    await untilInSync(client, topic, replicas);
    await client.store(topic, 0, await oneRecordBatch(client));
    await cluster.stop(first, 'clean');
    await untilLeader(context, topic, [idle], 'ELE-033');
    await cluster.start(first);
    await untilInSync(client, topic, replicas, 'GUA-009');

    // A restart could remove the epoch, because a recovery finds no batch of it.
    await cluster.pause(idle);
    await untilLeader(context, topic, [first], 'ELE-033');
    await untilInSync(client, topic, [first]);
    await client.store(topic, 0, await oneRecordBatch(client));
    await cluster.resume(idle);
    const connection = await client.connect(first);
    const { isr } = await client.eventually(
      async () => await partitionState(client, topic, { connection }),
      hasIsr(replicas),
    );
    expect(
      'GUA-064',
      isr.includes(idle),
      'the leader of an epoch without records is in the ISR again',
    ).equals(true);
  },
});
