import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { jsonOf } from '../../driver/client/zookeeper.ts';
import { promised } from '../../driver/waits.ts';
import { errorOfReassignment, listedReassignment } from '../../testkit/admin/reassignments.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { createTopicByZnode, readStateZnode, untilStateZnode } from '../../testkit/cluster/zk-topics.ts';
import {
  errorOfProposal,
  getsStopReplica,
  isTopicZnodeDeleted,
  joinFakeBroker,
} from '../../testkit/peers/fake-zk-brokers.ts';
import type { Tree } from '../../wire/tree.ts';

const [a, b, c] = [901, 902, 903];
const orders = '/admin/reassign_partitions';

export default defineCase({
  id: 'state-machines/reassignment-steps',
  why: 'Deleting a replica too early, or electing one that lacks the records, loses acknowledged records.',
  checks: ['STM-027', 'STM-028', 'STM-029', 'STM-030'],
  needs: ['zookeeper', 'listen'],
  apis: { AlterPartition: 3, AlterPartitionReassignments: 0, ListPartitionReassignments: 0, DeleteTopics: 1 },
  destructive: true,

  async run(context) {
    // The case acts as the brokers a, b and c in ZooKeeper mode. Each topic begins on a alone, and the case
    // moves its reassignment on by proposing ISRs with AlterPartition (`errorOfProposal`).
    const { client, expect, topicName } = context;
    const [leader, second, third] = [
      await joinFakeBroker(context, a),
      await joinFakeBroker(context, b),
      await joinFakeBroker(context, c),
    ];
    const { zookeeper } = second;
    const both = { client, zookeeper };
    const created = async (name: string): Promise<string> => {
      const topic = topicName(name);
      await createTopicByZnode(both, topic, [[a]]);
      return topic;
    };
    /** Returns [replicas, adding replicas, removing replicas, leader, ISR] as ZooKeeper has them. */
    const stored = async (topic: string): Promise<unknown> => {
      // The controller answers this when it has done its earlier work.
      await listedReassignment(client, topic);
      const znode = jsonOf(await zookeeper.get(`/brokers/topics/${topic}`));
      const lists = [znode.partitions, znode.adding_replicas, znode.removing_replicas];
      const state = await readStateZnode(zookeeper, topic);
      return [
        ...lists.map((list) => (list as Tree | undefined)?.['0'] ?? []),
        state?.leader,
        sortedIds(state?.isr ?? []),
      ];
    };

    const moved = await created('moved');
    await errorOfReassignment(client, moved, [c, b]);
    await errorOfProposal(client, leader, moved, [a, b]);
    expect(
      'STM-027',
      await stored(moved),
      'partition with one of two new replicas in sync',
      'cluster-state',
    ).equals([[c, b, a], [c, b], [a], a, [a, b]]);
    await errorOfProposal(client, leader, moved, [a, b, c]);
    expect('STM-027', await stored(moved), 'partition with both in sync', 'cluster-state')
      .equals([[c, b], [], [], c, [b, c]])
      .orStop();
    expect('STM-027', await getsStopReplica(leader, moved, true), 'the removed replica is deleted').equals(
      true,
    );

    const kept = await created('kept');
    await errorOfReassignment(client, kept, [b, a]);
    const during = await readStateZnode(zookeeper, kept);
    await errorOfProposal(client, leader, kept, [a, b]);
    expect('STM-027', await stored(kept), 'partition whose leader stays', 'cluster-state').equals([
      [b, a],
      [],
      [],
      a,
      [a, b],
    ]);
    const after = await readStateZnode(zookeeper, kept);
    expect('STM-027', after?.leaderEpoch, 'its leader epoch', 'cluster-state').atLeast(
      (during?.leaderEpoch ?? 0) + 1,
    );

    const lagging = await created('lagging');
    await errorOfReassignment(client, lagging, [a, b]);
    await errorOfProposal(client, leader, lagging, [a, b]);
    await listedReassignment(client, lagging);
    await errorOfProposal(client, leader, lagging, [a]);
    await errorOfReassignment(client, lagging, [b, c]);
    await errorOfProposal(client, leader, lagging, [a, c]);
    expect(
      'STM-027',
      await stored(lagging),
      'partition whose new replica is in sync, while one that stays is not',
      'cluster-state',
    ).equals([[b, c, a], [c], [a], a, [a, c]]);

    const replaced = await created('replaced');
    await errorOfReassignment(client, replaced, [b]);
    await errorOfReassignment(client, replaced, [c]);
    expect('STM-028', await stored(replaced), 'partition with another target').equals([
      [c, a],
      [c],
      [a],
      a,
      [a],
    ]);
    expect('STM-028', await getsStopReplica(second, replaced, true), 'the first target is deleted').equals(
      true,
    );
    await errorOfReassignment(client, replaced, null);
    expect('STM-028', await stored(replaced), 'partition after the cancellation').equals([
      [a],
      [],
      [],
      a,
      [a],
    ]);
    expect('STM-028', await getsStopReplica(third, replaced, true), 'the second target is deleted').equals(
      true,
    );

    // The admin znode lists three reassignments and an unknown topic. Each entry must go when it ends.
    const listed = [await created('ended'), await created('changed'), await created('cancelled')];
    const [ended, changed, cancelled] = listed as [string, string, string];
    const partitions = [...listed, topicName('unknown')].map((topic) => ({
      topic,
      partition: 0,
      replicas: [a, b],
    }));
    const steps: readonly (readonly [what: string, step: () => Promise<unknown>])[] = [
      [
        'its creation',
        async () =>
          await zookeeper.change({ create: orders, data: JSON.stringify({ version: 1, partitions }) }),
      ],
      ['the end of one reassignment', async () => await errorOfProposal(client, leader, ended, [a, b])],
      ['a request with another target', async () => await errorOfReassignment(client, changed, [a, c])],
      ['the cancellation of the last', async () => await errorOfReassignment(client, cancelled, null)],
    ];
    for (const [at, [what, step]] of steps.entries()) {
      await step();
      const wanted = listed.slice(at).sort();
      const left = await client.eventually(
        async () =>
          asList(jsonOf(await zookeeper.get(orders)).partitions)
            .map(({ topic }) => String(topic))
            .sort(),
        ({ length }) => length <= wanted.length,
      );
      expect('STM-029', left, `topics in ${orders} after ${what}`).equals(wanted).orStop();
    }

    // A topic that is deleted during its reassignment must be gone when that has ended.
    const body = { topicNames: [changed], timeoutMs: 500 };
    await client.call('DeleteTopics', client.version('DeleteTopics', 5), body);
    await listedReassignment(client, changed);
    // A controller that has begun the deletion at once has taken the leader away.
    if ((await readStateZnode(zookeeper, changed))?.leader === a)
      await errorOfProposal(client, leader, changed, [a, c]);
    expect(
      'STM-030',
      await isTopicZnodeDeleted(client, [leader, third], changed),
      'deleted after the reassignment',
    ).equals(true);

    const leaderless = await created('leaderless');
    await errorOfReassignment(client, leaderless, [a, b]);
    await errorOfProposal(client, leader, leaderless, [a, b]);
    await listedReassignment(client, leaderless);
    await errorOfProposal(client, leader, leaderless, [a]);
    await leader.leave();
    await untilStateZnode(
      both,
      leaderless,
      0,
      (state) => state.leader === -1,
      promised('FAI-003', 'the leader −1'),
    );
    for (const replicas of [
      [b, a],
      [a, b],
    ]) {
      await errorOfReassignment(client, leaderless, replicas);
      expect(
        'STM-027',
        await stored(leaderless),
        'reordered partition whose ISR is lost',
        'cluster-state',
      ).equals([replicas, [], [], -1, [a]]);
    }
  },
});
