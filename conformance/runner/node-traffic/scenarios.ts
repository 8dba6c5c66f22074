/**
 * The scenarios of `ktck record` for a cluster with a KRaft controller, such as the kill of a leader. The
 * requests between the nodes are recorded while `run` runs. zk-scenarios.ts has the scenarios of ZooKeeper
 * mode.
 */
import type { Client } from '../../driver/client/client.ts';
import type { Cluster } from '../../driver/subject/cluster.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { deleteAtLeader, untilInSync, untilListed, untilPartition } from '../../testkit/cluster/replicas.ts';
import type { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export interface ScenarioContext {
  readonly client: Client;
  readonly cluster: Cluster;
  readonly topic: string;
  /** Waits until the step before has no more effects, and names the next one. */
  readonly step: (text: string) => Promise<void>;
  /** Adds a line about what the scenario sees. */
  readonly note: (text: string) => void;
}

export interface Scenario {
  readonly title: string;
  readonly config?: Readonly<Record<string, string>>;
  /** How many of the brokers have the topic, by default all. */
  readonly replicas?: number;
  readonly run: (context: ScenarioContext, producer: IdempotentProducer) => Promise<void>;
}

/** The first replica becomes the leader again only when a client asks for it. */
export const noRebalance = { 'auto.leader.rebalance.enable': 'false' };
const shortLag = { 'replica.lag.time.max.ms': '3000' };
/** Followers that get nothing stay in the ISR. */
export const longLag = { 'replica.lag.time.max.ms': '300000' };
/** A Fetch that waits at the leader has ended after this time. No client can observe that. */
const lastFetchMs = 2_000;

/** Orders the brokers so that the last one is not the controller, which is broker 3 in ZooKeeper mode. */
function controllerSecond({ nodes, zookeeper }: Cluster): [number, number, number] {
  const [first, second, third] = nodes as [number, number, number];
  return zookeeper === undefined ? [first, second, third] : [first, third, second];
}

export const scenarios: Readonly<Record<string, Scenario>> = {
  'acks-all': {
    title: 'Records are written with acks=all',
    run: async ({ step, note }, producer) => {
      await step('a producer writes two records with acks=all');
      const { baseOffset } = await producer.write(2, 'b');
      note(`they are acknowledged at offset ${baseOffset}`);
    },
  },
  'slow-follower': {
    title: 'A follower cannot reach its leader, leaves the ISR and rejoins it',
    config: shortLag,
    run: async ({ client, cluster, topic, step, note }, producer) => {
      const [leader, other, slow] = controllerSecond(cluster);
      await step(`the link from broker ${leader} to broker ${slow} is cut, and a producer writes a record`);
      await cluster.cut(leader, slow);
      await producer.write(1, 'b');
      await untilInSync(client, topic, [leader, other]);
      note('the record is acknowledged');
      await step('the link is restored');
      await cluster.mend(leader, slow);
      await untilInSync(client, topic, cluster.nodes);
    },
  },
  'killed-leader': {
    title: 'A leader is killed and returns',
    run: async ({ client, cluster, topic, step }, producer) => {
      const [killed] = cluster.nodes as [number];
      await step(`broker ${killed} is killed`);
      await cluster.stop(killed, 'kill');
      await untilPartition(client, topic, (state) => state.leader !== killed);
      await step('a producer writes a record');
      await producer.write(1, 'b');
      await step(`broker ${killed} is restarted`);
      await cluster.start(killed);
      await untilInSync(client, topic, cluster.nodes);
    },
  },
  'lost-records': {
    title: 'A leader is killed with records that no follower has',
    config: longLag,
    run: async ({ client, cluster, topic, step }, producer) => {
      const [old, ...others] = cluster.nodes as [number, number, number];
      await step(
        `broker ${old} is cut off from its followers, and a producer writes two records with acks=1`,
      );
      // A held response could still reach a follower after the restart, so the requests are held instead.
      for (const other of others) await cluster.cut(other, old);
      await client.sleep(lastFetchMs);
      const bytes = batch(records(2, await wallClock(client), 'lost'));
      await client.produce(topic, 0, bytes, { acks: 1 });
      await step(`broker ${old} is killed`);
      await cluster.stop(old, 'kill');
      await untilPartition(client, topic, ({ leader }) => others.includes(leader));
      await step('a producer writes a record');
      await producer.write(1, 'new');
      await step(`broker ${old} is restarted`);
      for (const other of others) await cluster.mend(other, old);
      await cluster.start(old);
      await untilInSync(client, topic, cluster.nodes);
    },
  },
  'controlled-stop': {
    title: 'A leader shuts down cleanly',
    run: async ({ client, cluster, topic, step, note }) => {
      const [stopping] = cluster.nodes as [number];
      await step(`broker ${stopping} is asked to stop`);
      await cluster.stop(stopping, 'clean');
      await untilPartition(client, topic, (state) => state.leader !== stopping);
      note('the process has exited');
    },
  },
  'below-minimum': {
    title: 'Both followers leave the ISR, which is then too small for acks=all',
    config: shortLag,
    run: async ({ client, cluster, topic, step }) => {
      const [leader, first, second] = cluster.nodes as [number, number, number];
      for (const [follower, isr] of [
        [second, [leader, first]],
        [first, [leader]],
      ] as const) {
        await step(
          `the link from broker ${leader} to broker ${follower} is cut, and a record is written with acks=1`,
        );
        await cluster.cut(leader, follower);
        await client.produce(topic, 0, batch(records(1, await wallClock(client), 'b')), { acks: 1 });
        await untilInSync(client, topic, isr);
      }
      for (const [follower, isr] of [
        [first, [leader, first]],
        [second, cluster.nodes],
      ] as const) {
        await step(`the link to broker ${follower} is restored`);
        await cluster.mend(leader, follower);
        await untilInSync(client, topic, isr);
      }
    },
  },
  'deleted-records': {
    title: 'Records are deleted on all replicas',
    run: async ({ client, topic, step, note }) => {
      await step('a client deletes the first record');
      const { lowWatermark } = await client.eventually(
        async () => await deleteAtLeader(client, topic, 1n),
        ({ errorCode }) => errorCode === 0,
      );
      note(`the low watermark is ${lowWatermark}`);
    },
  },
  'killed-controller': {
    title: 'The controller is killed and returns',
    run: async ({ client, cluster, topic, step }, producer) => {
      const controller = cluster.controller!;
      await step('the controller is killed, and a producer writes a record');
      await cluster.stop(controller, 'kill');
      await producer.write(1, 'b');
      await step('the controller is restarted');
      await cluster.start(controller);
      await untilInSync(client, topic, cluster.nodes);
    },
  },
  reassignment: {
    title: 'A replica moves to another broker',
    run: async ({ client, cluster, topic, step }) => {
      const [kept, removed, added] = controllerSecond(cluster);
      for (const replicas of [
        [kept, removed],
        [kept, added],
      ]) {
        await step(`the partition is assigned to brokers ${replicas.join(' and ')}`);
        await errorOfReassignment(client, topic, replicas);
        await untilPartition(client, topic, (state) => state.replicas.join() === replicas.join());
      }
    },
  },
  'cancelled-reassignment': {
    title: 'A reassignment is cancelled',
    config: longLag,
    run: async ({ client, cluster, topic, step }) => {
      const [kept, replaced, added] = cluster.nodes as [number, number, number];
      const both = [kept, replaced];
      await step(`the partition is assigned to brokers ${both.join(' and ')}`);
      await errorOfReassignment(client, topic, both);
      await untilPartition(client, topic, ({ replicas }) => replicas.join() === both.join());
      await step(`broker ${added} is isolated, and a reassignment replaces broker ${replaced} with it`);
      for (const source of both) await cluster.cut(source, added);
      await errorOfReassignment(client, topic, [kept, added]);
      await untilPartition(client, topic, ({ replicas }) => replicas.length === 3);
      await step('the reassignment is cancelled');
      await errorOfReassignment(client, topic, null);
      await untilPartition(client, topic, ({ replicas }) => replicas.join() === both.join());
    },
  },
  'preferred-leader': {
    title: 'A restarted broker leads again after a preferred election',
    config: noRebalance,
    run: async ({ client, cluster, topic, step }) => {
      const [preferred] = cluster.nodes as [number];
      await step(`broker ${preferred} stops and is restarted`);
      await cluster.restart(preferred, 'clean');
      await untilInSync(client, topic, cluster.nodes);
      await step('a client requests a preferred election');
      await errorOfElection(client, topic, 'preferred');
      await untilPartition(client, topic, ({ leader }) => leader === preferred);
    },
  },
  'last-replica': {
    title: 'The last in-sync replica is killed and returns',
    config: noRebalance,
    run: async (context, producer) => {
      const { client, cluster, topic, step } = context;
      const [last, eligible, outdated] = cluster.nodes as [number, number, number];
      await loseInSyncReplicas(context, producer);
      await step(`broker ${last} is restarted`);
      await cluster.start(last);
      await untilListed(client, last);
      await step(`broker ${eligible} is restarted, but broker ${outdated} cannot fetch from it`);
      await cluster.cut(eligible, outdated);
      await cluster.start(eligible);
      await untilInSync(client, topic, [last, eligible]);
      await step(`the link to broker ${outdated} is restored`);
      await cluster.mend(eligible, outdated);
      await untilInSync(client, topic, cluster.nodes);
    },
  },
  'unclean-election': {
    title: 'A client requests an unclean election',
    config: noRebalance,
    run: async (context, producer) => {
      const { client, cluster, topic, step } = context;
      const [last, , outdated] = cluster.nodes as [number, number, number];
      await loseInSyncReplicas(context, producer);
      await step('a client requests an unclean election');
      await errorOfElection(client, topic, 'unclean');
      await untilPartition(client, topic, ({ leader }) => leader === outdated);
      await step(`broker ${last} is restarted`);
      await cluster.start(last);
      await untilInSync(client, topic, [last, outdated]);
    },
  },
  'paused-leader': {
    title: 'A leader is paused for longer than its session timeout',
    run: async ({ client, cluster, topic, step }, producer) => {
      const [paused] = cluster.nodes as [number];
      await step(`the process of broker ${paused} is paused`);
      await cluster.pause(paused);
      await untilPartition(client, topic, ({ leader }) => leader !== paused);
      await producer.write(1, 'b');
      await step(`broker ${paused} resumes`);
      await cluster.resume(paused);
      // Its own stale metadata also has a complete ISR.
      await untilPartition(client, topic, ({ leader, isr }) => leader !== paused && isr.includes(paused));
    },
  },
  'lost-replica': {
    title: 'A follower returns without its files',
    run: async ({ client, cluster, topic, step }) => {
      const follower = cluster.nodes[2]!;
      await step(`broker ${follower} stops, its files of the partition are removed, and it is restarted`);
      await cluster.restart(follower, 'clean', async (disk) => await disk.remove(`${topic}-0`));
      await untilInSync(client, topic, cluster.nodes);
    },
  },
};

/** Leaves a partition without a leader, because its only running replica lacks the last record. */
async function loseInSyncReplicas(
  { client, cluster, topic, step }: ScenarioContext,
  producer: IdempotentProducer,
): Promise<void> {
  const [last, eligible, outdated] = cluster.nodes as [number, number, number];
  const stop = async (broker: number): Promise<void> => {
    await cluster.stop(broker, 'clean');
    await untilPartition(client, topic, ({ isr }) => !isr.includes(broker));
  };
  await step(`broker ${outdated} stops, and a producer writes a record`);
  await stop(outdated);
  await producer.write(1, 'b');
  await step(`broker ${eligible} stops`);
  await stop(eligible);
  await step(`broker ${outdated} is restarted, but cannot fetch from broker ${last}`);
  await cluster.cut(last, outdated);
  await cluster.start(outdated);
  await step(`broker ${last} is killed`);
  await cluster.stop(last, 'kill');
  await untilPartition(client, topic, ({ leader }) => leader === -1);
  await cluster.mend(last, outdated);
}
