import { isDeepStrictEqual } from 'node:util';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { powerLosses } from '../../driver/subject/operations.ts';
import { preparation } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { createDurableTopic, readTopicView, topicApis } from '../../testkit/cluster/durable-topics.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

/** Only whole blocks of 4 KiB are lost. The names alone fill more than one. */
const [topicsPerLoss, nameLength] = [24, 180];
const syncedRecords = { batches: 4, recordsEach: 1, valueBytes: 3_000 };
const facts = { needs: ['kill', 'powerLoss'], apis: topicApis, destructive: true } as const;

async function described(brokers: Brokers, topic: string, node?: number): Promise<object | undefined> {
  const view = await readTopicView(brokers, topic, node);
  return view?.errorCode === NONE ? { id: view.topicId, partitions: view.partitions.length } : undefined;
}

/**
 * Returns the active controller if the other voters are a majority. It starts last, to show that they have
 * synced the metadata too.
 */
async function lastToReturn({ client, cluster }: CaseContext): Promise<number[]> {
  const voters = cluster.linksCarryMetadata ? cluster.nodes : cluster.controllers;
  const active = voters.length >= 3 ? await controllerOf(client) : undefined;
  return voters.filter((node) => node === active);
}

/**
 * Writes records that must survive the power loss of all nodes, if the subject claims to sync every write.
 * The final read judges them (ACK-002).
 */
async function writeIfSynced(
  { client, cluster }: CaseContext,
  brokers: Brokers,
  topic: string,
): Promise<void> {
  if (!cluster.design.syncsEveryWrite) return;
  if (cluster.nodes.length >= 3) await createDurableTopic(brokers, topic);
  else await client.createTopic(topic);
  await fillPartition(client, topic, syncedRecords);
}

export default defineCase({
  id: 'guarantees/lost-power',
  why: 'A kill keeps the page cache, so only a power loss shows whether metadata is synced before it is acknowledged.',
  checks: ['GUA-086'],
  ...facts,
  nodes: 3,
  fallback: facts,

  async run(context) {
    // Create topics, cut the power of all nodes, and start them again. Every broker must know each topic with
    // its id. Unsynced data is cut off in one round, and replaced with zeros in the other.
    const { client, cluster, expect, topicName } = context;
    const brokers = new Brokers(context);
    const topics = new Map<string, object>();
    for (const how of powerLosses) {
      const last = await lastToReturn(context);
      for (let count = 0; count < topicsPerLoss; count++) {
        const topic = topicName(`${topics.size}-`).padEnd(nameLength, 'x');
        await client.createTopic(topic);
        topics.set(
          topic,
          await brokers.waitFor(preparation('a new topic in Metadata'), () => described(brokers, topic)),
        );
      }
      await writeIfSynced(context, brokers, topicName(how));
      await brokers.cutPower(how, ...cluster.controllers, ...cluster.nodes);
      for (const nodes of [cluster.controllers, cluster.nodes])
        await brokers.start(...nodes.filter((node) => !last.includes(node)));
      await brokers.start(...last);

      for (const node of cluster.nodes) {
        for (const [topic, wanted] of topics) {
          const found = await brokers.eventually(
            () => described(brokers, topic, node),
            (value) => isDeepStrictEqual(value, wanted),
          );
          const what = `${topic.replace(/x+$/, '…')} at broker ${node} after the power loss`;
          expect('GUA-086', found ?? 'missing', what, { consequence: 'lost' })
            .equals(wanted)
            .orStop();
        }
      }
    }
  },
});
