/**
 * The scenarios of `ktck record` in ZooKeeper mode. Broker 3 is the controller when they begin. Those that
 * need nothing from the controller are the same as in scenarios.ts.
 *
 * Where a new controller is elected, answers of ZooKeeper reach broker 2 late, so that broker 1 wins and
 * recordings can be compared.
 */
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import { preparation } from '../../driver/waits.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import { refusesToStart } from '../../testkit/admin/log-dirs.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { untilInSync, untilPartition } from '../../testkit/cluster/replicas.ts';
import { eventualController, storedController } from '../../testkit/cluster/zk-controller.ts';
import { errorOfCreation } from '../../testkit/cluster/zk-topics.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import type { Tree } from '../../wire/tree.ts';
import { longLag, noRebalance, type Scenario, type ScenarioContext, scenarios } from './scenarios.ts';

/** How much later broker 2 learns that the controller is gone. */
const behindMs = 1_000;
const resourceTypes = { topic: 2, broker: 4 } as const;

type Nodes = [number, number, number];

export const zkScenarios: Readonly<Record<string, Scenario>> = {
  'first-start': {
    title: 'The first broker starts with an empty ZooKeeper, and two others join it',
    run: async ({ client, cluster, step }) => {
      const zookeeper = await ZooKeeper.open({ client, cluster });
      for (const node of cluster.nodes) await cluster.stop(node, 'kill');
      await removeAll(zookeeper, '');
      for (const node of cluster.nodes) {
        const disk = cluster.disk(node);
        for (const { name } of await disk.list('.')) await disk.remove(name);
      }
      for (const node of cluster.nodes) {
        await step(`broker ${node} is started`);
        await cluster.start(node);
      }
    },
  },
  'created-topic': {
    title: 'A topic is created',
    run: async ({ client, cluster, step }) => {
      const [first, second, third] = cluster.nodes as Nodes;
      await step('a client creates a topic with two partitions');
      const replicas = [
        [first, second],
        [second, third],
      ];
      await errorOfCreation(client, 'payments', replicas);
      await untilPartition(client, 'payments', ({ leader }) => leader === first);
    },
  },
  'added-partitions': {
    title: 'A partition is added to a topic',
    run: async ({ client, cluster, topic, step }) => {
      await step('a client adds a partition');
      const assignments = [{ brokerIds: [...cluster.nodes].reverse() }];
      const body = {
        topics: [{ name: topic, count: 2, assignments }],
        timeoutMs: 30_000,
        validateOnly: false,
      };
      await client.call('CreatePartitions', body);
    },
  },
  'deleted-topic': {
    title: 'A topic is deleted, and another one while a replica is offline',
    run: async ({ client, cluster, topic, step }) => {
      const [absent, other] = cluster.nodes as Nodes;
      await step('a client deletes the topic');
      await client.deleteTopic(topic);
      await step('another topic is created');
      await errorOfCreation(client, 'payments', [[other, absent]]);
      await untilPartition(client, 'payments', ({ leader }) => leader === other);
      await step(`broker ${absent} is killed`);
      await cluster.stop(absent, 'kill');
      await untilInSync(client, 'payments', [other]);
      await step('a client deletes this topic');
      await client.deleteTopic('payments');
      await step(`broker ${absent} is restarted`);
      await cluster.start(absent);
    },
  },
  'changed-settings': {
    title: 'A configuration of a topic is changed, and then the default of all brokers',
    run: async ({ client, topic, step }) => {
      const set = async (resourceType: number, resourceName: string, name: string): Promise<Tree> => {
        const configs = [{ name, configOperation: 0, value: '2000000' }];
        const resources = [{ resourceType, resourceName, configs }];
        const version = client.version('IncrementalAlterConfigs');
        return await client.call('IncrementalAlterConfigs', version, { resources, validateOnly: false });
      };
      await step('a client changes retention.ms of the topic');
      await set(resourceTypes.topic, topic, 'retention.ms');
      await step('a client changes message.max.bytes of all brokers');
      await set(resourceTypes.broker, '', 'message.max.bytes');
    },
  },
  'producer-ids': {
    title: 'A broker gets producer ids',
    run: async ({ client, cluster, step }) => {
      const asked = cluster.nodes[1]!;
      await step(`a client asks broker ${asked} for a producer id`);
      const connection = await client.connect(asked);
      const body = { transactionalId: null, transactionTimeoutMs: 60_000 };
      await client.waitFor(
        preparation('a producer id'),
        async () => await connection.call('InitProducerId', client.version('InitProducerId', 5), body),
        ({ errorCode }) => errorCode === 0,
      );
    },
  },
  'slow-follower': scenarios['slow-follower']!,
  'killed-leader': scenarios['killed-leader']!,
  'lost-records': scenarios['lost-records']!,
  'controlled-stop': scenarios['controlled-stop']!,
  'preferred-leader': scenarios['preferred-leader']!,
  'paused-leader': scenarios['paused-leader']!,
  'unclean-election': {
    title: 'A client requests an unclean election',
    config: noRebalance,
    replicas: 2,
    run: async ({ client, cluster, topic, step }) => {
      const [last, outdated] = cluster.nodes as Nodes;
      await step(`broker ${outdated} stops, and a record is written with acks=1`);
      await cluster.stop(outdated, 'clean');
      await untilInSync(client, topic, [last]);
      await client.produce(topic, 0, batch(records(1, await wallClock(client), 'b')), { acks: 1 });
      await step(`broker ${outdated} is restarted, but cannot fetch from broker ${last}`);
      await cluster.cut(last, outdated);
      await cluster.start(outdated);
      await step(`broker ${last} is killed`);
      await cluster.stop(last, 'kill');
      await untilPartition(client, topic, ({ leader }) => leader === -1);
      await cluster.mend(last, outdated);
      await step('a client requests an unclean election');
      await errorOfElection(client, topic, 'unclean');
      await untilPartition(client, topic, ({ leader }) => leader === outdated);
      await step(`broker ${last} is restarted`);
      await cluster.start(last);
      await untilInSync(client, topic, [last, outdated]);
    },
  },
  'killed-controller': {
    title: 'The controller is killed and returns',
    run: async (context, producer) => {
      const { client, cluster, topic, step } = context;
      const controller = cluster.nodes[2]!;
      await step('the controller is killed, and a producer writes a record');
      await replaceController(context, async () => {
        await cluster.stop(controller, 'kill');
      });
      await producer.write(1, 'b');
      await step('the controller is restarted');
      await cluster.start(controller);
      await untilInSync(client, topic, cluster.nodes);
    },
  },
  'stopped-controller': {
    title: 'The controller shuts down cleanly',
    run: async (context) => {
      const { cluster, step } = context;
      await step('the controller is asked to stop');
      await replaceController(context, async () => {
        await cluster.stop(cluster.nodes[2]!, 'clean');
      });
    },
  },
  'paused-controller': {
    title: 'The controller is paused for longer than its session timeout',
    run: async (context) => {
      const { client, cluster, topic, step } = context;
      const controller = cluster.nodes[2]!;
      await step('the process of the controller is paused');
      await replaceController(context, async () => await cluster.pause(controller));
      await untilPartition(client, topic, ({ isr }) => !isr.includes(controller));
      await step('the process resumes');
      await cluster.resume(controller);
      await untilInSync(client, topic, cluster.nodes);
    },
  },
  reassignment: scenarios.reassignment!,
  'cancelled-reassignment': {
    title: 'A reassignment is cancelled',
    config: longLag,
    run: async ({ client, cluster, topic, step }) => {
      const [leader, added, controller] = cluster.nodes as Nodes;
      const both = [leader, controller];
      await step(`the partition is assigned to brokers ${both.join(' and ')}`);
      await errorOfReassignment(client, topic, both);
      await untilPartition(client, topic, ({ replicas }) => replicas.join() === both.join());
      await step(
        `broker ${added} cannot fetch from broker ${leader}, and a reassignment replaces broker ${controller} with it`,
      );
      await cluster.cut(leader, added);
      await errorOfReassignment(client, topic, [leader, added]);
      await untilPartition(client, topic, ({ replicas }) => replicas.length === 3);
      await step('the reassignment is cancelled');
      await errorOfReassignment(client, topic, null);
      await untilPartition(client, topic, ({ replicas }) => replicas.join() === both.join());
    },
  },
  'duplicate-id': {
    title: 'A broker starts with an id that another process has registered',
    run: async ({ client, cluster, step, note }) => {
      const node = cluster.nodes[1]!;
      const path = `/brokers/ids/${node}`;
      const zookeeper = await ZooKeeper.open({ client, cluster });
      const registration = jsonOf(await zookeeper.get(path));
      await cluster.stop(node, 'clean');
      await zookeeper.change({ create: path, data: JSON.stringify(registration), isEphemeral: true });
      await step(`broker ${node} is started while ${path} exists`);
      if (await refusesToStart(cluster, node)) note('the process exits');
    },
  },
};

/** Lets `replace` take the controller away, and waits until broker 1 has taken its place. */
async function replaceController(
  { client, cluster }: ScenarioContext,
  replace: () => Promise<void>,
): Promise<void> {
  const zookeeper = await ZooKeeper.open({ client, cluster });
  const before = (await storedController(zookeeper))!;
  const late = cluster.nodes[1]!;
  await cluster.slow(cluster.zookeeper!, late, behindMs);
  await replace();
  await eventualController({ client, zookeeper }, before);
  await cluster.mend(cluster.zookeeper!, late);
}

/** Deletes all znodes below this path, apart from those of ZooKeeper itself. */
async function removeAll(zookeeper: ZooKeeper, parent: string): Promise<void> {
  for (const name of await zookeeper.children(parent === '' ? '/' : parent)) {
    const path = `${parent}/${name}`;
    if (path === '/zookeeper') continue;
    await removeAll(zookeeper, path);
    await zookeeper.change({ delete: path });
  }
}
