import { defineCase } from '../../case.ts';
import { jsonOf } from '../../driver/client/zookeeper.ts';
import { promised } from '../../driver/waits.ts';
import { listedReassignment } from '../../testkit/admin/reassignments.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { withoutController } from '../../testkit/cluster/zk-controller.ts';
import { createTopicByZnode, eventualStateZnode, readStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { acceptingAnswer, noAnswer, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';
import { isTopicZnodeDeleted, joinFakeBroker } from '../../testkit/peers/fake-zk-brokers.ts';

/** The ids of three fake brokers. */
const [live, other, lost] = [901, 902, 903];
const elections = '/admin/preferred_replica_election';
const notifications = ['/isr_change_notification', '/log_dir_event_notification'] as const;

export default defineCase({
  id: 'controller-election/changes-between-controllers',
  why: 'No watch reports changes made while the cluster had no controller.',
  checks: ['FOV-004', 'FOV-005', 'FOV-006', 'FOV-007', 'CEL-010', 'FAI-001'],
  needs: ['zookeeper', 'listen'],
  apis: { ListPartitionReassignments: 0 },
  destructive: true,

  async run(context) {
    // While the cluster has no controller, a broker is lost, and znodes ask for a preferred election, a
    // reassignment and a deletion. The next controller must find and handle all of it.
    const { client, cluster, expect, topicName } = context;
    const [fake, leaving] = [await joinFakeBroker(context, live), await joinFakeBroker(context, lost)];
    await joinFakeBroker(context, other);
    const { zookeeper } = fake;
    const clients = { client, zookeeper };
    const [led, preferred, moved, deleted] = [
      topicName('led'),
      topicName('preferred'),
      topicName('moved'),
      topicName('deleted'),
    ];
    // The broker that will be lost leads partition 0, follows 1, is the only replica of 2, and lacks 3.
    await createTopicByZnode(clients, led, [[lost, live], [live, lost], [lost], [live, other]]);
    await createTopicByZnode(clients, preferred, [[live, other]]);
    await createTopicByZnode(clients, moved, [[live]]);
    await createTopicByZnode(clients, deleted, [[live, lost]]);
    const untouched = await readStateZnode(zookeeper, led, 3);
    const features = await zookeeper.get('/feature');

    await withoutController(clients, cluster.nodes);
    await leaving.leave();
    const listing = (topic: string, more = {}): string =>
      JSON.stringify({ version: 1, partitions: [{ topic, partition: 0, ...more }] });
    const path = `/brokers/topics/${preferred}`;
    await zookeeper.change(
      {
        set: path,
        data: JSON.stringify({ ...jsonOf(await zookeeper.get(path)), partitions: { 0: [other, live] } }),
      },
      { create: elections, data: listing(preferred) },
      { create: '/admin/reassign_partitions', data: listing(moved, { replicas: [other] }) },
      { create: `/admin/delete_topics/${deleted}` },
      { create: `${notifications[0]}/isr_change_`, data: listing(led), isSequential: true },
      {
        create: `${notifications[1]}/log_dir_event_`,
        data: JSON.stringify({ version: 1, broker: live, event: 1 }),
        isSequential: true,
      },
    );
    await zookeeper.change({ delete: '/controller' });

    const request = await client.eventually(
      async () => await zookeeper.get(elections),
      (znode) => znode === undefined,
    );
    expect('FOV-005', request, elections).isAbsent().orStop();
    expect(
      'FOV-005',
      (await readStateZnode(zookeeper, preferred))?.leader,
      'leader after the requested election',
      'cluster-state',
    ).equals(other);
    expect('FOV-005', await listedReassignment(client, moved), 'replicas of the reassigned partition').equals(
      [live, other],
    );
    for (const parent of notifications) {
      const left = await client.eventually(
        async () => await zookeeper.children(parent),
        ({ length }) => length === 0,
      );
      expect('FOV-005', left, `children of ${parent}`).equals([]);
    }
    const wanted = [
      ['leader', live, [live]],
      ['follower', live, [live]],
      ['only replica', -1, [lost]],
    ] as const;
    for (const [partition, [role, leader, isr]] of wanted.entries()) {
      const state = await eventualStateZnode(
        clients,
        led,
        partition,
        (found) => found.leader === leader && found.isr.length === 1,
      );
      expect(
        'FOV-004',
        [state?.leader, sortedIds(state?.isr ?? [])],
        `leader and ISR after the loss of the ${role}`,
        'cluster-state',
      ).equals([leader, isr]);
    }
    expect(
      'FAI-001',
      (await readStateZnode(zookeeper, led, 0))?.leaderEpoch,
      'leader epoch after the loss of the leader',
      'cluster-state',
    ).atLeast(1);
    expect(
      'FOV-004',
      await readStateZnode(zookeeper, led, 3),
      'state of a partition on live brokers',
      'cluster-state',
    ).equals(untouched);
    expect('FOV-007', (await zookeeper.get('/feature'))?.version, 'version of /feature').equals(
      features?.version,
    );

    // The deletion must wait for the lost broker. The controller sends its requests in order, so the one for
    // a later topic shows that it has had time for the deletion.
    const later = topicName('later');
    await createTopicByZnode(clients, later, [[live]]);
    await fake.waitFor(promised('CTL-002', 'a request for a new topic'), (requests) =>
      requests.flatMap(requestedPartitions).some(({ topic }) => topic === later),
    );
    const isThere = (await zookeeper.get(`/brokers/topics/${deleted}`)) !== undefined;
    expect('FOV-006', isThere, 'the deleted topic has its znode while a broker is lost').equals(true);
    const returned = await joinFakeBroker(context, lost);
    expect(
      'FOV-006',
      await isTopicZnodeDeleted(client, [fake, returned], deleted),
      'it is deleted after the broker returns',
    ).equals(true);
    const state = await eventualStateZnode(clients, led, 2, ({ leader }) => leader === lost);
    expect('FOV-004', state?.leader, 'leader after the return of the only replica', 'cluster-state').equals(
      lost,
    );

    // Leave one request unanswered, so that the next is queued. A controller that resigns must drop it.
    fake.answerTo = () => noAnswer;
    await createTopicByZnode(clients, topicName('unanswered'), [[live]]);
    await fake.waitFor(promised('CTL-002', 'a request for a new topic'), () => fake.waiting !== undefined);
    const queued = topicName('queued');
    await createTopicByZnode(clients, queued, [[live]]);
    await withoutController(clients, cluster.nodes);
    // This is answered when the controller has resigned.
    await listedReassignment(client, queued);
    fake.answerTo = (request) => acceptingAnswer(request);
    if (fake.waiting !== undefined) await fake.answer(fake.waiting);
    await fake.serveFor(1_000);
    const isSent = fake.requests.flatMap(requestedPartitions).some(({ topic }) => topic === queued);
    expect('CEL-010', isSent, 'a request that was waiting is sent after the resignation').equals(false);

    // A new controller writes /feature only if it is disabled (status 0).
    await zookeeper.change({ set: '/feature', data: JSON.stringify({ ...jsonOf(features), status: 0 }) });
    await zookeeper.change({ delete: '/controller' });
    const enabled = await client.eventually(
      async () => jsonOf(await zookeeper.get('/feature')),
      ({ status }) => status === 1,
    );
    expect('FOV-007', enabled.status, 'status in /feature that was disabled').equals(1);
  },
});
