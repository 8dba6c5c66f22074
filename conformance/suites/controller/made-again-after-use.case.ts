import { type CaseContext, defineCase } from '../../case.ts';
import { electingApis, moveLeader } from '../../testkit/admin/move-leader.ts';
import { existingTopics, waitForDeletion } from '../../testkit/admin/topics.ts';
import { deleteAtLeader, readUpTo, recordValues, untilAllInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

/** A use of a topic for which brokers keep state beside its records. */
interface Use {
  readonly what: string;
  readonly apis: Readonly<Record<string, number>>;
  readonly needsFollower?: boolean;
  apply(context: CaseContext, topic: string): Promise<unknown>;
}

const uses: readonly Use[] = [
  {
    what: 'a write of a producer', // It is idempotent if the subject has InitProducerId.
    apis: {},
    apply: async ({ client }, topic) => await (await IdempotentProducer.open(client, topic)).write(1, 'old'),
  },
  {
    what: 'DeleteRecords',
    apis: { DeleteRecords: 0 },
    apply: async ({ client }, topic) => await deleteAtLeader(client, topic, 1n),
  },
  {
    what: 'a change of its leader',
    apis: electingApis,
    needsFollower: true,
    apply: async (context, topic) => {
      const { leader, replicas } = await untilAllInSync(context.client, topic);
      await moveLeader(context, topic, replicas.find((id) => id !== leader)!);
    },
  },
];

/** Uses and deletes a topic, and expects that a new one of that name, with another leader, is empty. */
async function expectFreshAfter(context: CaseContext, { what, apply }: Use, topic: string): Promise<void> {
  const { client, cluster, expect } = context;
  const nodes = cluster.nodes.slice(0, 3);
  const on = (replicas: readonly number[]) => (replicas.length > 1 ? { replicas } : {});

  await client.createTopic(topic, on(nodes));
  await client.store(topic, 0, await oneRecordBatch(client, 'old'));
  await apply(context, topic);
  await client.deleteTopic(topic);
  await waitForDeletion(client, topic);

  try {
    await client.createTopic(topic, on(nodes.toReversed()));
  } catch (error) {
    // A topic without a leader makes other cases inconclusive, but here it is a violation.
    if ((await existingTopics(client, [topic], 1)).length > 0) await untilServed(client, topic);
    throw error;
  }
  const { baseOffset } = await client.store(topic, 0, await oneRecordBatch(client, 'new'));
  expect('TOP-007', baseOffset, `first offset of a topic that was deleted after ${what}`, 'offset').equals(
    0n,
  );
  const values = recordValues(await readUpTo(client, topic, baseOffset + 1n));
  expect('TOP-023.1', values, `records of a topic that was deleted after ${what}`, 'records').equals(['new']);
}

const apis = { CreateTopics: 0, DeleteTopics: 0 };

export default defineCase({
  id: 'controller/made-again-after-use',
  why: 'State that any broker keeps of a deleted topic must neither prevent the deletion nor affect a new topic of that name.',
  checks: ['TOP-023', 'TOP-007'],
  nodes: 3,
  apis,

  async run(context) {
    const { cluster, topicName, canCheck, eachExample } = context;
    const possible = uses.filter(
      (use) => (cluster.nodes.length > 1 || !use.needsFollower) && canCheck(use.apis),
    );
    await eachExample(possible, (use) => expectFreshAfter(context, use, topicName(`t${uses.indexOf(use)}`)));
  },

  fallback: { apis },
});
