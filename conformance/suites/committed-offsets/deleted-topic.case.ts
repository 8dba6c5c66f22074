import { defineCase } from '../../case.ts';
import { findGroup, watchCoordinator } from '../../testkit/groups/classic-group.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';

export default defineCase({
  id: 'committed-offsets/deleted-topic',
  why: 'An offset that outlives its topic would let a consumer skip the records of the next one.',
  checks: ['GOF-009'],
  apis: { ...offsetApis, DeleteTopics: 0 },

  async run(context) {
    const { client, expect, topicName } = context;
    const [deleted, kept] = [topicName('deleted'), topicName('kept')];
    for (const topic of [deleted, kept]) await client.createTopic(topic);
    const { id } = await findGroup(context);
    await storeOffsets(
      client,
      id,
      [deleted, kept].map((topic) => ({ topic, offset: 4n })),
    );
    const offsetOf = async (topic: string): Promise<bigint | undefined> =>
      (await fetchOffset(client, id, topic)).committedOffset;
    expect
      .undeclared('GOF-004', await offsetOf(deleted), 'offset after its commit')
      .equals(4n)
      .orStop();

    const requireSameCoordinator = await watchCoordinator(client, id);
    await client.deleteTopic(deleted);
    await client.createTopic(deleted);
    const offset = await client.eventually(
      async () => await offsetOf(deleted),
      (found) => found === -1n,
      { timeoutMs: 10_000 },
    );
    expect('GOF-009.1', offset, 'offset of the topic that was created again').equals(-1n);
    expect('GOF-009.2', await offsetOf(kept), 'offset of another topic').equals(4n);
    // A new coordinator may drop the offset while it loads, which says nothing about a running one.
    await requireSameCoordinator();
  },
});
