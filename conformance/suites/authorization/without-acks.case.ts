import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { aclApis } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/without-acks',
  why: 'A producer with acks=0 learns of a refusal only when its connection closes.',
  checks: ['ACL-030'],
  needs: ['acls'],
  apis: aclApis,

  async run(context) {
    const { client, security, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);

    const connection = await security.as(await security.user()).connect(await client.leaderOf(topic));
    const topicData = [
      { name: topic, partitionData: [{ index: 0, records: batch(records(1, await wallClock(client))) }] },
    ];
    await connection.send('Produce', client.version('Produce', 11), {
      acks: 0,
      timeoutMs: 30_000,
      topicData,
    });
    expect('ACL-030', await connection.receive(), 'reply to a refused Produce with acks=0').isClosed();
  },
});
