/**
 * Imitates brokers that place replicas, or number their nodes, in their own way, by changing the messages of
 * a correct broker.
 */
import { asList } from '../../driver/client/destinations.ts';
import type { Tree } from '../../wire/tree.ts';
import { type Limitation, withNumbers, withRows } from './limitation.ts';

const unknownBroker = 999;
/** The resource types BROKER and BROKER_LOGGER, whose names are node ids. */
const brokerResources: readonly unknown[] = [4, 8];

const forNewTopics = (change: (topic: Tree, brokers: number) => Tree): Limitation => ({
  apis: ['CreateTopics'],
  request: (sent, brokers) => ({
    ...sent,
    body: withRows(sent.body, 'topics', (topic) => change(topic, brokers)),
  }),
});

/** Every manual assignment names an unknown broker, so that the real broker refuses it. */
export const refusedAssignments: Limitation = forNewTopics((topic) =>
  withRows(topic, 'assignments', (row) => ({ ...row, brokerIds: [unknownBroker] })),
);

/** The topic gets the default numbers of partitions and replicas. */
export const ignoredAssignments: Limitation = forNewTopics((topic) => ({ ...topic, assignments: [] }));

/** Every topic gets three replicas, or one on each broker of a smaller cluster. */
export const forcedFactor: Limitation = forNewTopics((topic, brokers) => ({
  ...topic,
  numPartitions: asList(topic.assignments).length || topic.numPartitions!,
  replicationFactor: Math.min(3, brokers),
  assignments: [],
}));

/** Metadata lists only the leader of a partition, as brokers on shared storage do. */
export const hiddenReplicas: Limitation = {
  apis: ['Metadata', 'DescribeTopicPartitions'],
  response: (body) =>
    withRows(body, 'topics.partitions', (row) =>
      row.leaderId === -1
        ? row
        : { ...row, replicaNodes: [row.leaderId!], isrNodes: [row.leaderId!], offlineReplicas: [] },
    ),
};

/** The ids of nodes 1 to 5: large, out of order, and with 0. */
const otherIds = [1_804_289_383, 0, 846_930_886, 1_681_692_777, 424_238_335];
const nodeFields =
  /^((node|broker|leader|controller|replica)Id|brokerIds|(replica|isr)Nodes|replicas|.*Replicas?|lastKnownElr)$/;

/** Translates in both directions: 1 to 5 become `otherIds`, and `otherIds` become 1 to 5. */
const nodeId = (id: number): number => otherIds[id - 1] ?? (otherIds.indexOf(id) + 1 || id);

function withOtherIds(body: Tree): Tree {
  const renamed = (row: Tree): Tree =>
    brokerResources.includes(row.resourceType) && /^\d+$/.test(String(row.resourceName))
      ? { ...row, resourceName: String(nodeId(Number(row.resourceName))) }
      : row;
  return ['resources', 'results', 'responses', 'configResources'].reduce(
    (tree, list) => withRows(tree, list, renamed),
    withNumbers(body, nodeFields, nodeId),
  );
}

/** Throttled replicas are listed as `partition:broker`. */
const withOtherThrottled = (config: Tree): Tree =>
  String(config.name).endsWith('.throttled.replicas') && typeof config.value === 'string'
    ? { ...config, value: config.value.replace(/(?<=:)\d+/g, (id) => String(nodeId(Number(id)))) }
    : config;

const translated = (body: Tree): Tree =>
  ['topics', 'resources', 'results'].reduce(
    (tree, list) => withRows(tree, `${list}.configs`, withOtherThrottled),
    withOtherIds(body),
  );

export const otherNodeIds: Limitation = {
  nodeId,
  request: (sent) => ({ ...sent, body: translated(sent.body) }),
  response: translated,
};
