import { defineCase } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';
import { batch, records } from '../support/batches.ts';
import { fetchAsFollower } from '../support/follower-fetch.ts';
import { createOn, PuppetBroker, puppetConfig, unusedId } from '../support/puppet-broker.ts';
import { wallClock } from '../support/refusal.ts';
import { deleteAtLeader, eventually } from '../support/replicas.ts';

export default defineCase({
  id: 'isr/waiting-deletion',
  why: 'DeleteRecords waits for the slowest follower, and no longer.',
  checks: ['DRC-007', 'DRC-008'],
  controllers: 1,
  apis: { Fetch: 15, DeleteRecords: 0 },
  config: puppetConfig,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node, topic] = [cluster.nodes[0]!, topicName()];
    const quick = await PuppetBroker.join(context, unusedId(context));
    const slow = await PuppetBroker.join(context, unusedId(context));
    await createOn(context, topic, [node, quick.id, slow.id]);
    await client.store(topic, 0, batch(records(5, await wallClock(client))), { acks: 1 });
    const begins = async (follower: PuppetBroker, logStartOffset: bigint) =>
      await fetchAsFollower(context, follower, { node, topic, offset: 5n, logStartOffset });
    for (const follower of [quick, slow]) await begins(follower, 0n);

    const connection = await client.connect(node);
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset: 3n }] }];
    await connection.send('DeleteRecords', client.version('DeleteRecords'), { topics, timeoutMs: 600_000 });
    await eventually(
      client,
      async () => await begins(quick, 0n),
      ({ logStartOffset }) => logStartOffset === 3n,
    );
    await begins(quick, 3n);
    await begins(slow, 2n);
    const early = await deleteAtLeader(client, topic, 3n, 100);
    expect('DRC-008', early.errorCode, 'error code while one follower begins at 2').isError(
      'REQUEST_TIMED_OUT',
    );
    const lower = await deleteAtLeader(client, topic, 2n);
    expect('DRC-007', lower, 'answer for offset 2').equals({ errorCode: 0, lowWatermark: 2n });

    await begins(slow, 3n);
    const reply = await connection.receive();
    expect('DRC-007', reply, 'reply to the waiting request when all followers begin at 3')
      .isAnswer()
      .orStop();
    const [answered] = reply.kind === 'answer' ? (reply.body.topics as readonly Tree[]) : [];
    const [row] = (answered?.partitions ?? []) as readonly Tree[];
    expect('DRC-007', [row?.errorCode, row?.lowWatermark], 'error code and low watermark').equals([0, 3n]);
  },
});
