/**
 * Imitates brokers that lack whole features, by changing the messages of a correct one. They either have only
 * the first stages of the guide to building a broker, or accept the requests of a feature and ignore their
 * meaning.
 */
import { type FeatureId, features } from '../../../spec/features/index.ts';
import { stages } from '../../../spec/features/stages.ts';
import { apis } from '../../../spec/protocol/api-keys.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Capability } from '../../driver/subject/capabilities.ts';
import { buildBatch, type ParsedBatch, parseBatches, specOf } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import { smallBugs } from './bugs.ts';
import { type Limitation, unlessInvalid, withNumbers, withRows } from './limitation.ts';

const changing = (names: readonly string[], change: (body: Tree) => Tree): Limitation => ({
  apis: names,
  request: (sent) => ({ ...sent, body: change(sent.body) }),
});

/** Defines a broker that gives these responses to these APIs, and does nothing else for them. */
const answering = (answers: Readonly<Record<string, (body: Tree) => Tree>>): Limitation => ({
  apis: Object.keys(answers),
  answer: ({ api, body }) => answers[api]!(body),
});

/** Changes the header of each valid batch that a producer sends. */
const withBatches = (
  change: (batch: ParsedBatch) => Partial<ReturnType<typeof specOf>> | false,
): Limitation =>
  changing(['Produce'], (body) =>
    withRows(body, 'topicData.partitionData', (row) => {
      const [batch, second] =
        unlessInvalid(() => parseBatches((row.records as Uint8Array) ?? new Uint8Array())) ?? [];
      const fields = batch?.magic === 2 && batch.crcValid && second === undefined && change(batch);
      return fields ? { ...row, records: buildBatch({ ...specOf(batch), ...fields }) } : row;
    }),
  );

const transactionalBit = 0x10;

const partitionsOf = ({ topics }: Tree): Tree[] =>
  asList(topics).map(({ partitions, ...topic }) => ({
    ...topic,
    partitions: asList(partitions).map(({ partitionIndex }) => ({ partitionIndex: partitionIndex! })),
  }));

/** Every member leads a group of its own. */
const lonelyMembers = answering({
  JoinGroup: ({ memberId, protocols }) => {
    const [{ name = '', metadata = new Uint8Array() } = {}] = asList(protocols);
    const id = memberId || 'member';
    return {
      generationId: 1,
      protocolName: name,
      leader: id,
      memberId: id,
      members: [{ memberId: id, metadata }],
    };
  },
  SyncGroup: ({ assignments }) => ({ assignment: asList(assignments)[0]?.assignment ?? new Uint8Array() }),
  Heartbeat: () => ({}),
});

/** By feature, a broker that accepts its requests without doing what they mean. */
export const ignoredFeatures: Partial<Record<FeatureId, Limitation>> = {
  requests: smallBugs['ignores-max-wait']!,
  indexing: changing(['ListOffsets'], (body) =>
    withRows(body, 'topics.partitions', (row) =>
      Number(row.timestamp) >= 0 ? { ...row, timestamp: -2n } : row,
    ),
  ),
  topics: answering({
    DeleteTopics: ({ topics, topicNames }) => ({
      responses: Array.isArray(topicNames) ? topicNames.map((name) => ({ name })) : asList(topics),
    }),
  }),
  configuration: changing(['AlterConfigs', 'IncrementalAlterConfigs'], (body) => ({
    ...body,
    validateOnly: true,
  })),
  durability: { apis: [], losesDisk: true },
  'committed-offsets': answering({ OffsetCommit: (body) => ({ topics: partitionsOf(body) }) }),
  groups: lonelyMembers,
  idempotence: withBatches(
    ({ producerId, transactional }) =>
      producerId >= 0n && !transactional && { producerId: -1n, producerEpoch: -1, baseSequence: -1 },
  ),
  retention: smallBugs['no-retention']!,
  compaction: smallBugs['no-cleaner']!,
  transactions: withBatches(
    ({ transactional, attributes }) =>
      transactional && {
        attributes: attributes & ~transactionalBit,
        producerId: -1n,
        producerEpoch: -1,
        baseSequence: -1,
      },
  ),
  'consumer-protocol': answering({
    ConsumerGroupHeartbeat: ({ memberId }) => ({
      memberId: memberId || 'member',
      memberEpoch: 1,
      heartbeatIntervalMs: 1000,
    }),
  }),
  replication: changing(['CreateTopics'], (body) =>
    withRows(body, 'topics', (topic) => ({
      ...withRows(topic, 'assignments', (row) => ({
        ...row,
        brokerIds: (row.brokerIds as number[]).slice(0, 1),
      })),
      replicationFactor: Math.min(1, Number(topic.replicationFactor)),
    })),
  ),
  fencing: changing(['Fetch', 'ListOffsets', 'OffsetForLeaderEpoch'], (body) =>
    withNumbers(body, /^currentLeaderEpoch$/, () => -1),
  ),
  quotas: {
    // Each quota is stored as a value that no client reaches.
    ...changing(['AlterClientQuotas', 'DescribeClientQuotas'], (body) =>
      withNumbers(body, /^value$/, (rate) => rate * 2 ** 20),
    ),
    response: (body) => withNumbers(body, /^value$/, (rate) => rate / 2 ** 20),
  },
};

/** The capabilities that the subject file of a broker offers only from each feature on. */
const capabilitiesOf: Partial<Record<FeatureId, readonly Capability[]>> = {
  durability: ['restart', 'kill', 'pause'],
  retention: ['config'],
  membership: ['nodes', 'controllers', 'partition', 'wipe'],
};

/**
 * A broker with the features of so many stages, and no API of a later one. `undefined` if there is no such
 * stage.
 */
export function brokerOfStage(count: number): Limitation | undefined {
  if (stages[count - 1] === undefined) return undefined;
  const built = features.filter(({ id }) =>
    stages.slice(0, count).some((stage) => stage.features.includes(id)),
  );
  const offered = built.flatMap((feature) => Object.keys({ ...feature.apis, ...feature.furtherApis }));
  const hidden = apis.filter(({ name }) => !offered.includes(name));
  return {
    apis: [],
    ...(!offered.includes('CreateTopics') && { config: { 'auto.create.topics.enable': 'false' } }),
    versions: Object.fromEntries(hidden.map(({ name }) => [name, { min: 0, max: -1 }])),
    lacks: features.flatMap((feature) => (built.includes(feature) ? [] : (capabilitiesOf[feature.id] ?? []))),
  };
}
