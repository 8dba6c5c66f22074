/**
 * Goal:   the controller writes and sends the same as Apache Kafka 3.9.2, in the same order.
 * Method: whole scenarios with ZooKeeper in memory. The expected events are those that Apache Kafka 3.9.2 was
 *         seen to do, without reads.
 */
import { expect, test } from 'vitest';
import { ZkCluster } from '../../testing/zk-cluster.ts';
import { brokerPath } from '../../zookeeper/znodes/paths.ts';
import { handOver } from './controlled-shutdown.ts';

const THREE_BY_THREE = [
  [1, 2, 3],
  [2, 3, 1],
  [3, 1, 2],
];

const expectEvents = (cluster: ZkCluster, expected: string): void =>
  expect(cluster.events()).toEqual(
    expected
      .trim()
      .split('\n')
      .map((line) => line.trim()),
  );

/** Three brokers, of which the first is the controller, and the topic `orders`. */
function withOrders(): ZkCluster {
  const cluster = new ZkCluster();
  cluster.start(1, 2, 3);
  cluster.createTopic('orders', THREE_BY_THREE);
  cluster.events();
  return cluster;
}

test('the first broker becomes the controller, and tells the others who is live', () => {
  const cluster = new ZkCluster();
  cluster.start(1);
  expectEvents(
    cluster,
    `1 creates /controller_epoch = 0
     1 creates /controller = … + sets /controller_epoch = 1
     1 creates /feature = {"features":{},"version":2,"status":1}
     1 -> 1 UpdateMetadata live 1`,
  );
  cluster.start(2, 3);
  expectEvents(
    cluster,
    `1 -> 1,2 UpdateMetadata live 1,2
     1 -> 1,2,3 UpdateMetadata live 1,2,3`,
  );
});

test('a topic that appears in ZooKeeper gets an id, states and leaders', () => {
  const cluster = new ZkCluster();
  cluster.start(1, 2, 3);
  cluster.events();
  cluster.createTopic('orders', [
    [1, 2, 3],
    [2, 3, 1],
  ]);
  expectEvents(
    cluster,
    `1 [epoch 1] sets /brokers/topics/orders = 0:1,2,3 1:2,3,1
     1 [epoch 1] creates /brokers/topics/orders/partitions
     1 [epoch 1] creates /brokers/topics/orders/partitions/0
     1 [epoch 1] creates /brokers/topics/orders/partitions/1
     1 [epoch 1] creates /brokers/topics/orders/partitions/0/state = leader 1 epoch 0 isr 1,2,3
     1 [epoch 1] creates /brokers/topics/orders/partitions/1/state = leader 2 epoch 0 isr 2,3,1
     1 -> 1,2,3 LeaderAndIsr orders-0{leader 1 epoch 0 isr 1,2,3 replicas 1,2,3 new} orders-1{leader 2 epoch 0 isr 2,3,1 replicas 2,3,1 new}
     1 -> 1,2,3 UpdateMetadata live 1,2,3 orders-0{leader 1 epoch 0 isr 1,2,3 replicas 1,2,3} orders-1{leader 2 epoch 0 isr 2,3,1 replicas 2,3,1}`,
  );
  cluster.createTopic('orders', [
    [1, 2, 3],
    [2, 3, 1],
    [3, 4],
  ]);
  expectEvents(
    cluster,
    `1 [epoch 1] creates /brokers/topics/orders/partitions ==> node-exists
     1 [epoch 1] creates /brokers/topics/orders/partitions/2
     1 [epoch 1] creates /brokers/topics/orders/partitions/2/state = leader 3 epoch 0 isr 3
     1 -> 1,2 UpdateMetadata live 1,2,3 orders-2{leader 3 epoch 0 isr 3 replicas 3,4 offline 4}
     1 -> 3 LeaderAndIsr orders-2{leader 3 epoch 0 isr 3 replicas 3,4 new}
     1 -> 3 UpdateMetadata live 1,2,3 orders-2{leader 3 epoch 0 isr 3 replicas 3,4 offline 4}`,
  );
});

test('partitions of a lost broker get new leaders, and ISRs without it; it gets everything when it returns', () => {
  const cluster = withOrders();
  cluster.kill(2);
  expectEvents(
    cluster,
    `1 [epoch 1] sets /brokers/topics/orders/partitions/1/state = leader 3 epoch 1 isr 3,1
     1 -> 1,3 LeaderAndIsr orders-1{leader 3 epoch 1 isr 3,1 replicas 2,3,1}
     1 -> 1,3 UpdateMetadata live 1,3 orders-1{leader 3 epoch 1 isr 3,1 replicas 2,3,1 offline 2}
     1 [epoch 1] sets /brokers/topics/orders/partitions/0/state = leader 1 epoch 1 isr 1,3
     1 [epoch 1] sets /brokers/topics/orders/partitions/2/state = leader 3 epoch 1 isr 3,1
     1 -> 1,3 LeaderAndIsr orders-1{leader 3 epoch 1 isr 3,1 replicas 2,3,1} orders-0{leader 1 epoch 1 isr 1,3 replicas 1,2,3} orders-2{leader 3 epoch 1 isr 3,1 replicas 3,1,2}
     1 -> 1,3 UpdateMetadata live 1,3 orders-1{leader 3 epoch 1 isr 3,1 replicas 2,3,1 offline 2} orders-0{leader 1 epoch 1 isr 1,3 replicas 1,2,3 offline 2} orders-2{leader 3 epoch 1 isr 3,1 replicas 3,1,2 offline 2}`,
  );
  cluster.start(2);
  const all =
    'orders-0{leader 1 epoch 1 isr 1,3 replicas 1,2,3} orders-1{leader 3 epoch 1 isr 3,1 replicas 2,3,1} orders-2{leader 3 epoch 1 isr 3,1 replicas 3,1,2}';
  expectEvents(
    cluster,
    `1 -> 1,3 UpdateMetadata live 1,3,2
     1 -> 1,2,3 UpdateMetadata live 1,3,2 ${all}
     1 -> 2 LeaderAndIsr ${all}
     1 -> 2 UpdateMetadata live 1,3,2 ${all}`,
  );
});

test('a broker that stops hands over its partitions first, and hears of every change', () => {
  const cluster = withOrders();
  const brokerEpoch = cluster.zookeeper.database.znodes.get(brokerPath(3))!.czxid;
  const answer = cluster.ask(
    1,
    function* (control, respond) {
      respond(yield* handOver(control, { brokerId: 3, brokerEpoch }));
    },
    { errorCode: 11 },
  );
  expect(answer).toEqual({ errorCode: 0, remainingPartitions: [] });
  expectEvents(
    cluster,
    `1 [epoch 1] sets /brokers/topics/orders/partitions/2/state = leader 1 epoch 1 isr 1,2
     1 -> 1,2,3 LeaderAndIsr orders-2{leader 1 epoch 1 isr 1,2 replicas 3,1,2}
     1 -> 1,2,3 UpdateMetadata live 1,2,3 orders-2{leader 1 epoch 1 isr 1,2 replicas 3,1,2 offline 3}
     1 -> 3 StopReplica orders-0{epoch 0} orders-1{epoch 0}
     1 [epoch 1] sets /brokers/topics/orders/partitions/0/state = leader 1 epoch 1 isr 1,2
     1 [epoch 1] sets /brokers/topics/orders/partitions/1/state = leader 2 epoch 1 isr 2,1
     1 -> 1,2 LeaderAndIsr orders-0{leader 1 epoch 1 isr 1,2 replicas 1,2,3} orders-1{leader 2 epoch 1 isr 2,1 replicas 2,3,1}
     1 -> 1,2,3 UpdateMetadata live 1,2,3 orders-0{leader 1 epoch 1 isr 1,2 replicas 1,2,3 offline 3} orders-1{leader 2 epoch 1 isr 2,1 replicas 2,3,1 offline 3}
     1 -> 3 StopReplica orders-0{epoch 0} orders-1{epoch 0}`,
  );
  cluster.kill(3);
  const writes = cluster.events().filter((event) => event.includes('sets'));
  expect(writes).toEqual([]);
});

test('a new controller sends everything, takes the lost leaders away, and elects others', () => {
  const cluster = withOrders();
  cluster.kill(1);
  expectEvents(
    cluster,
    `2 creates /controller = … + sets /controller_epoch = 2
     3 creates /controller = … + sets /controller_epoch = 2 ==> node-exists
     2 -> 2,3 UpdateMetadata live 2,3
     2 -> 2,3 LeaderAndIsr orders-0{leader 1 epoch 0 isr 1,2,3 replicas 1,2,3} orders-1{leader 2 epoch 0 isr 2,3,1 replicas 2,3,1} orders-2{leader 3 epoch 0 isr 3,1,2 replicas 3,1,2}
     2 -> 2,3 UpdateMetadata live 2,3 orders-0{leader 1 epoch 0 isr 1,2,3 replicas 1,2,3 offline 1} orders-1{leader 2 epoch 0 isr 2,3,1 replicas 2,3,1 offline 1} orders-2{leader 3 epoch 0 isr 3,1,2 replicas 3,1,2 offline 1}
     2 [epoch 2] sets /brokers/topics/orders/partitions/0/state = leader -1 epoch 1 isr 2,3
     2 [epoch 2] sets /brokers/topics/orders/partitions/1/state = leader 2 epoch 1 isr 2,3
     2 [epoch 2] sets /brokers/topics/orders/partitions/2/state = leader 3 epoch 1 isr 3,2
     2 -> 2,3 LeaderAndIsr orders-0{leader -1 epoch 1 isr 2,3 replicas 1,2,3} orders-1{leader 2 epoch 1 isr 2,3 replicas 2,3,1} orders-2{leader 3 epoch 1 isr 3,2 replicas 3,1,2}
     2 -> 2,3 UpdateMetadata live 2,3 orders-0{leader -1 epoch 1 isr 2,3 replicas 1,2,3 offline 1} orders-1{leader 2 epoch 1 isr 2,3 replicas 2,3,1 offline 1} orders-2{leader 3 epoch 1 isr 3,2 replicas 3,1,2 offline 1}
     2 [epoch 2] sets /brokers/topics/orders/partitions/0/state = leader 2 epoch 2 isr 2,3
     2 -> 2,3 LeaderAndIsr orders-0{leader 2 epoch 2 isr 2,3 replicas 1,2,3}
     2 -> 2,3 UpdateMetadata live 2,3 orders-0{leader 2 epoch 2 isr 2,3 replicas 1,2,3 offline 1}`,
  );
});

test('a deleted topic disappears from the metadata first, then from the disks, and at last from ZooKeeper', () => {
  const cluster = new ZkCluster();
  cluster.start(1, 2, 3);
  cluster.createTopic('old', [[2, 3]]);
  cluster.write('/config/topics/old', null);
  cluster.kill(3);
  cluster.events();
  cluster.deleteTopic('old');
  expectEvents(
    cluster,
    `1 -> 1,2 UpdateMetadata live 1,2 old-0{leader -2 epoch 0 isr 2 replicas 2,3 offline 3}
     1 [epoch 1] sets /brokers/topics/old/partitions/0/state = leader -1 epoch 2 isr 2
     1 -> 2 StopReplica old-0{epoch -2}
     1 -> 2 StopReplica old-0{epoch -2 delete}`,
  );
  cluster.start(3);
  expectEvents(
    cluster,
    `1 -> 1,2,3 UpdateMetadata live 1,2,3
     1 -> 1,2 UpdateMetadata live 1,2,3 old-0{leader -2 epoch 0 isr 2 replicas 2,3}
     1 -> 3 LeaderAndIsr old-0{leader -1 epoch 2 isr 2 replicas 2,3}
     1 -> 1,2,3 UpdateMetadata live 1,2,3 old-0{leader -2 epoch 0 isr 2 replicas 2,3}
     1 -> 3 UpdateMetadata live 1,2,3 old-0{leader -2 epoch 0 isr 2 replicas 2,3}
     1 -> 3 StopReplica old-0{epoch -2}
     1 -> 3 StopReplica old-0{epoch -2 delete}
     1 [epoch 1] deletes /brokers/topics/old/partitions/0/state
     1 [epoch 1] deletes /brokers/topics/old/partitions/0
     1 [epoch 1] deletes /brokers/topics/old/partitions
     1 [epoch 1] deletes /brokers/topics/old
     1 [epoch 1] deletes /config/topics/old
     1 [epoch 1] deletes /admin/delete_topics/old`,
  );
});

test('the requests for a lost broker grow with the brokers, not with the partitions', () => {
  const requestsFor = (brokers: number, partitions: number): number => {
    const cluster = new ZkCluster();
    const ids = Array.from({ length: brokers }, (_, at) => at + 1);
    cluster.start(...ids);
    cluster.createTopic(
      'orders',
      Array.from({ length: partitions }, (_, at) => THREE_BY_THREE[at % 3]!),
    );
    cluster.events();
    cluster.kill(2);
    const receivers = cluster.events().flatMap((event) => / -> ([\d,]+) /.exec(event)?.[1]?.split(',') ?? []);
    return receivers.length;
  };
  expect(requestsFor(3, 300)).toBe(requestsFor(3, 3));
  expect(requestsFor(6, 300)).toBeLessThanOrEqual(2 * requestsFor(3, 300));
});
