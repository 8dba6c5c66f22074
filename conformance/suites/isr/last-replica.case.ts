import { defineCase } from '../../case.ts';
import { readProduce } from '../../driver/client/data-requests.ts';
import { chooseRoles } from '../../testkit/cluster/held-followers.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { readUpTo, recordValues, untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { oneRecordBatch, patienceMs, sendProduce } from '../../testkit/records/waiting-fetch.ts';

/** Longer than the wait for a smaller ISR. */
const timeoutMs = 300_000;

export default defineCase({
  id: 'isr/last-replica',
  why: 'Without a follower, no Fetch makes the leader compute its high watermark again.',
  checks: ['ISR-027', 'ISR-028'],
  nodes: 3,
  needs: ['kill', 'restart'],
  destructive: true,

  async run(context) {
    // Kill the only follower of two topics. With min.insync.replicas=1, a waiting Produce must succeed when
    // the ISR shrinks. With 2, the leader must still serve the committed record after a clean restart.
    const { client, cluster, expect, topicName } = context;
    const [, leader, follower] = await chooseRoles(context);
    const replicas = [leader, follower];
    const withMinimum = async (minimum: string): Promise<string> => {
      const topic = topicName(minimum);
      await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': minimum } });
      await untilInSync(client, topic, replicas);
      await client.store(topic, 0, await oneRecordBatch(client, 'a'));
      return topic;
    };
    const [needsOne, needsTwo] = [await withMinimum('1'), await withMinimum('2')];
    const connection = await client.connect(leader);

    await cluster.stop(follower, 'kill');
    await sendProduce(client, connection, {
      topic: needsOne,
      records: await oneRecordBatch(client),
      timeoutMs,
    });
    for (const topic of [needsOne, needsTwo]) await untilInSync(client, topic, [leader]);

    const expectAnswer = async (): Promise<void> => {
      const reply = await connection.receive(patienceMs);
      const what = 'a Produce whose follower has left the ISR';
      const { errorCode } = readProduce(expectResponse(expect, 'ISR-027', reply, `reply to ${what}`));
      expect('ISR-027', errorCode, `error code of ${what}`).isError('NONE');
    };
    const readAfterRestart = async (): Promise<void> => {
      await cluster.restart(leader, 'clean');
      await untilLeader(context, needsTwo, [leader], 'ELE-001');
      const read = recordValues(await readUpTo(client, needsTwo, 1n));
      expect('ISR-028', read, 'records after a clean restart of the leader', 'records').equals(['a']);
    };
    await independently(context, expectAnswer, readAfterRestart);
  },
});
