/**
 * Goal:   administrative requests become the znodes that Apache Kafka 3.9.2 has, and are answered when the
 *         broker knows the result.
 * Method: three brokers with ZooKeeper in memory, of which the first is the controller.
 */
import { expect, test } from 'vitest';
import { THIS_NODE } from '../../core/base/principal.ts';
import { SET } from '../../core/config/change-config.ts';
import { TOPIC } from '../../core/config/resource.ts';
import { ZkCluster } from '../../testing/zk-cluster.ts';
import { readText } from '../../zookeeper/znodes/json.ts';
import { decodeTopic } from '../../zookeeper/znodes/topic.ts';
import type { CreateTopicsCommand } from '../metadata/admin.ts';
import type { ZkAdministrator } from './zk-administrator.ts';

const NEW_TOPIC = { numPartitions: -1, replicationFactor: -1, assignments: [], configs: [] };

function rig(): ZkCluster {
  const cluster = new ZkCluster();
  cluster.start(1, 2, 3);
  cluster.events();
  return cluster;
}

/** The answer, or `undefined` while the request waits. */
function asked<Answer>(
  cluster: ZkCluster,
  broker: number,
  request: (administrator: ZkAdministrator, reply: (answer: Answer) => void) => void,
): { readonly answer: Answer | undefined } {
  const outcome: { answer: Answer | undefined } = { answer: undefined };
  request(cluster.members.get(broker)!.administrator, (answer) => {
    outcome.answer = answer;
  });
  cluster.settle();
  return outcome;
}

const create = (cluster: ZkCluster, broker: number, command: Partial<CreateTopicsCommand>) =>
  asked(cluster, broker, (administrator, reply: (topics: readonly object[]) => void) =>
    administrator.createTopics({ topics: [], validateOnly: false, timeoutMs: 1_000, ...command }, reply),
  );

test('CreateTopics writes the settings and the replicas together, and waits for the leaders', () => {
  const cluster = rig();
  const assignments = [{ partitionIndex: 0, brokerIds: [2, 3] }];
  const topics = [
    { ...NEW_TOPIC, name: 'orders', assignments, configs: [{ name: 'retention.ms', value: '5' }] },
  ];
  const { answer } = create(cluster, 1, { topics });
  expect(answer).toMatchObject([{ name: 'orders', errorCode: 0, numPartitions: 1, replicationFactor: 2 }]);
  expect(cluster.events().slice(0, 2)).toEqual([
    '1 [/controller 0] creates /config/topics/orders = {"version":1,"config":{"retention.ms":"5"}} + creates /brokers/topics/orders = 0:2,3',
    '1 [epoch 1] creates /brokers/topics/orders/partitions',
  ]);
});

test('a topic whose brokers are away is created, but the answer is REQUEST_TIMED_OUT', () => {
  const cluster = rig();
  const topics = [{ ...NEW_TOPIC, name: 'later', assignments: [{ partitionIndex: 0, brokerIds: [9] }] }];
  const outcome = create(cluster, 1, { topics });
  expect(outcome.answer).toBeUndefined();
  cluster.advance(1_000);
  expect(outcome.answer).toMatchObject([{ name: 'later', errorCode: 7 }]);
  cluster.start(9);
  expect(cluster.state('later', 0)).toMatchObject({ leader: 9, isr: [9] });
});

test('topics are refused with the errors of Apache Kafka', () => {
  const cluster = rig();
  cluster.createTopic('a.b', [[1]]);
  const assigned = (...lists: number[][]) =>
    lists.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }));
  const topics = [
    { ...NEW_TOPIC, name: 'a.b' },
    { ...NEW_TOPIC, name: 'a_b' },
    { ...NEW_TOPIC, name: 'a/b' },
    { ...NEW_TOPIC, name: 'twice' },
    { ...NEW_TOPIC, name: 'twice' },
    { ...NEW_TOPIC, name: 'many', replicationFactor: 4 },
    { ...NEW_TOPIC, name: 'none', numPartitions: 0 },
    { ...NEW_TOPIC, name: 'uneven', assignments: assigned([1], [1, 2]) },
    { ...NEW_TOPIC, name: 'both', numPartitions: 1, assignments: assigned([1]) },
    { ...NEW_TOPIC, name: 'setting', configs: [{ name: 'retention.ms', value: 'x' }] },
  ];
  const { answer } = create(cluster, 1, { topics });
  const codes = answer?.map((topic) => (topic as { errorCode: number }).errorCode);
  expect(codes).toEqual([36, 17, 17, 42, 42, 38, 37, 39, 42, 40]);
  expect(create(cluster, 2, { topics: [{ ...NEW_TOPIC, name: 'new' }] }).answer).toMatchObject([
    { errorCode: 41 },
  ]);
});

test('CreatePartitions places new partitions behind the old ones', () => {
  const cluster = rig();
  cluster.createTopic('orders', [
    [1, 2, 3],
    [2, 3, 1],
    [3, 1, 2],
  ]);
  cluster.events();
  const command = { timeoutMs: 1_000, validateOnly: false };
  const grow = (count: number, assignments: { brokerIds: number[] }[] | null = null) =>
    asked(cluster, 1, (administrator, reply: (results: readonly object[]) => void) =>
      administrator.createPartitions({ ...command, topics: [{ name: 'orders', count, assignments }] }, reply),
    ).answer;
  expect(grow(5)).toEqual([{ name: 'orders', errorCode: 0, errorMessage: null }]);
  expect(cluster.events()[0]).toBe('1 sets /brokers/topics/orders = 0:1,2,3 1:2,3,1 2:3,1,2 3:1,3,2 4:2,1,3');
  expect(grow(5)).toMatchObject([{ errorCode: 37 }]);
  expect(grow(6, [{ brokerIds: [1, 2, 9] }])).toMatchObject([{ errorCode: 39 }]);
});

test('DeleteTopics answers when clients cannot see the topic any more', () => {
  const cluster = rig();
  cluster.createTopic('old', [[2]]);
  cluster.kill(2);
  const remove = (name: string) =>
    asked(cluster, 1, (administrator, reply: (deleted: readonly object[]) => void) =>
      administrator.deleteTopics({ topics: [{ name, topicId: undefined }], timeoutMs: 1_000 }, reply),
    ).answer;
  expect(remove('old')).toMatchObject([{ name: 'old', errorCode: 0 }]);
  expect(cluster.read('/brokers/topics/old')).toBeDefined();
  expect(remove('old')).toMatchObject([{ errorCode: 3 }]);
});

test('settings of a topic are written by any broker, which notifies the others', () => {
  const cluster = rig();
  cluster.createTopic('orders', [[1]]);
  cluster.events();
  const changes = [{ name: 'retention.ms', operation: SET, value: '86400000' }];
  const resources = [{ type: TOPIC, name: 'orders', replace: false, changes }];
  const { answer } = asked(cluster, 2, (administrator, reply: (altered: readonly object[]) => void) =>
    administrator.alterConfigs({ resources, validateOnly: false }, reply),
  );
  expect(answer).toEqual([{ errorCode: 0, errorMessage: null }]);
  expect(cluster.events()).toEqual([
    '2 [/controller 0] creates /config/topics/orders = {"version":1,"config":{"retention.ms":"86400000"}}' +
      ' + creates /config/changes/config_change_ = {"version":2,"entity_path":"topics/orders"}',
  ]);
});

test('of two brokers that create a topic at once, the one that fails leaves the settings alone', () => {
  const cluster = rig();
  const codes: number[] = [];
  for (const broker of [1, 2]) {
    const topics = [
      { ...NEW_TOPIC, name: 'orders', configs: [{ name: 'retention.ms', value: `${broker}` }] },
    ];
    const client = { correlationId: 0, clientId: '', principal: THIS_NODE };
    cluster.members
      .get(broker)!
      .administrator.createTopics({ topics, validateOnly: false, client }, ([topic]) => {
        codes[broker] = topic!.errorCode;
      });
  }
  cluster.settle();
  expect(codes.slice(1).sort()).toEqual([0, 36]);
  expect(readText(cluster.read('/config/topics/orders')!)).toContain(`"retention.ms":"${codes.indexOf(0)}"`);
});

test('of two requests that add partitions at once, none takes those of the other away', () => {
  const cluster = rig();
  cluster.createTopic('orders', [[1]]);
  const codes: number[] = [];
  for (const count of [4, 2]) {
    const command = {
      topics: [{ name: 'orders', count, assignments: null }],
      timeoutMs: 1_000,
      validateOnly: false,
    };
    cluster.members.get(1)!.administrator.createPartitions(command, ([topic]) => {
      codes[count] = topic!.errorCode;
    });
  }
  cluster.advance(1_000);
  expect([codes[4], codes[2]]).toEqual([0, 37]);
  expect(decodeTopic(cluster.read('/brokers/topics/orders')!)?.partitions.size).toBe(4);
});

test('an APPEND that makes a value too long for a response is refused', () => {
  const cluster = rig();
  cluster.createTopic('orders', [[1]]);
  const append = (partition: number) => {
    const value = Array.from({ length: 2_900 }, (_, at) => `${partition}:${1_000_000 + at}`).join();
    const changes = [{ name: 'leader.replication.throttled.replicas', operation: 2, value }];
    const resources = [{ type: TOPIC, name: 'orders', replace: false, changes }];
    return asked(cluster, 2, (administrator, reply: (altered: readonly object[]) => void) =>
      administrator.alterConfigs({ resources, validateOnly: false }, reply),
    ).answer;
  };
  expect([append(1), append(2)]).toMatchObject([[{ errorCode: 0 }], [{ errorCode: 40 }]]);
});
