import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';
import { expectNoEffect } from '../../testkit/cluster/no-effect.ts';
import { createTopicByZnode, errorOfCreation } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';

const silent = 901;

export default defineCase({
  id: 'state-machines/busy-topic',
  why: 'A deletion or a reassignment can last for hours, and other changes of the topic arrive meanwhile.',
  checks: ['STM-020', 'RAS-014'],
  needs: ['zookeeper', 'listen'],
  apis: {
    CreatePartitions: 0,
    DeleteTopics: 1,
    ElectLeaders: 1,
    AlterPartitionReassignments: 0,
    ListPartitionReassignments: 0,
  },
  destructive: true,

  async run(context) {
    // A fake broker keeps one topic in a reassignment and another in its deletion. Requests that would change
    // them meanwhile must be refused, and leave their znodes alone.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const [moved, deleted] = [topicName('moved'), topicName('deleted')];
    // This broker neither copies nor deletes a replica.
    const fake = await FakeZkBroker.register(context, silent);
    const { zookeeper } = fake;
    await fake.untilReceived('UpdateMetadata', 'MEM-008');
    await createTopicByZnode({ client, zookeeper }, moved, [[node], [node]]);
    await createTopicByZnode({ client, zookeeper }, deleted, [[node, silent]]);
    const znodeOf = async (topic: string): Promise<unknown> =>
      (await zookeeper.get(`/brokers/topics/${topic}`))?.data;
    const grow = async (name: string): Promise<unknown> => {
      const body = { topics: [{ name, count: 3, assignments: null }], timeoutMs: 3_000, validateOnly: false };
      return asList((await client.call('CreatePartitions', body)).results)[0]?.errorCode;
    };
    const list = async (...partitionIndexes: readonly number[]): Promise<unknown> => {
      const { topics } = await client.call('ListPartitionReassignments', 0, {
        timeoutMs: 30_000,
        topics: [{ name: moved, partitionIndexes }],
      });
      return asList(asList(topics)[0]?.partitions).map((row) => [
        row.partitionIndex,
        row.addingReplicas,
        row.removingReplicas,
      ]);
    };

    await errorOfReassignment(client, moved, [silent]);
    expect('RAS-014.1', await list(0, 1), 'partition, adding and removing replicas').equals([
      [0, [silent], [node]],
    ]);
    expect('RAS-014.2', await list(1), 'rows for the other partition').equals([]);
    const id = 'STM-020';
    await expectNoEffect(context, async () => await znodeOf(moved), [
      {
        id,
        what: 'CreatePartitions during a reassignment',
        error: 'REASSIGNMENT_IN_PROGRESS',
        send: async () => await grow(moved),
      },
    ]);

    await client.call('DeleteTopics', client.version('DeleteTopics', 5), {
      topicNames: [deleted],
      timeoutMs: 1_000,
    });
    await waitForDeletion(client, deleted);
    await expectNoEffect(context, async () => await znodeOf(deleted), [
      {
        id,
        what: 'CreateTopics during a deletion',
        error: 'TOPIC_ALREADY_EXISTS',
        send: async () => await errorOfCreation(client, deleted, [[node]]),
      },
      {
        id,
        what: 'CreatePartitions during a deletion',
        error: 'INVALID_TOPIC_EXCEPTION',
        send: async () => await grow(deleted),
      },
      {
        id,
        what: 'ElectLeaders during a deletion',
        error: 'INVALID_TOPIC_EXCEPTION',
        send: async () => await errorOfElection(client, deleted, 'preferred'),
      },
      {
        id,
        what: 'a reassignment during a deletion',
        error: 'UNKNOWN_TOPIC_OR_PARTITION',
        send: async () => await errorOfReassignment(client, deleted, [node]),
      },
    ]);
  },
});
