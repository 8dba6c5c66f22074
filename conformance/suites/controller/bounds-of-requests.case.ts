import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { assignedTopic, newTopic, sendCreateTopics } from '../../testkit/admin/topics.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { expectNoEffect, firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { partitionState } from '../../testkit/cluster/replicas.ts';
import type { Tree } from '../../wire/tree.ts';
import { sendValidateOnly, validateOnlyFields } from './validation.ts';

/**
 * The most metadata records that one request may write. A topic, a partition and a configuration are one
 * each. Above that, each topic gets POLICY_VIOLATION (44).
 */
const mostRecords = 10_000;
/** The partitions of a manual assignment: enough to exceed the limit, and few enough for a quick response. */
const assignedPartitions = 10;

/** Validates requests with as many metadata records as the controller allows, and with more. */
async function expectMostRecords(context: CaseContext, name: string): Promise<void> {
  const { client, expect, topicName } = context;
  // Besides these partitions, the two topics and the one partition of the small topic are three records.
  const topicsOf = (numPartitions: number): Tree[] => [
    newTopic(topicName('large'), { numPartitions }),
    newTopic(topicName('small')),
  ];
  await independently(context, async () => {
    const accepted = await sendCreateTopics(client, 5, topicsOf(mostRecords - 3), validateOnlyFields);
    expect(
      'TOP-048',
      accepted.map(({ errorCode }) => errorCode),
      'error codes of two topics with as many records as the limit',
      'error',
    ).equals([NONE, NONE]);
  });

  const configured = newTopic(topicName('small'), { configs: [{ name: 'retention.ms', value: '1000000' }] });
  const onOneBroker = Array.from(
    { length: assignedPartitions },
    (_, at) => [at, [context.cluster.nodes[0]!]] as const,
  );
  const invalid = newTopic(topicName('invalid'), { numPartitions: -5 });
  const tooLarge: Readonly<Record<string, readonly Tree[]>> = {
    'one record too many': topicsOf(mostRecords - 2),
    'one record too many beside an invalid topic': [...topicsOf(mostRecords - 2), invalid],
    'one configuration too many': [topicsOf(mostRecords - 3)[0]!, configured],
    'one partition too many': topicsOf(mostRecords),
    'too many partitions beside an invalid topic': [...topicsOf(mostRecords), invalid],
    'too many assigned partitions beside an invalid topic': [
      topicsOf(mostRecords - assignedPartitions)[0]!,
      assignedTopic(topicName('assigned'), onOneBroker),
      configured,
      invalid,
    ],
  };
  await context.eachExample(Object.entries(tooLarge), async ([what, topics]) => {
    const errorCodes = await sendValidateOnly(client, 'CreateTopics', 5, topics);
    expect('TOP-048', errorCodes, `error codes for ${what}`, 'error').equals(topics.map(() => 44));
  });
  const growth = [{ name, count: 1 + mostRecords, assignments: null }];
  const [errorCode] = await sendValidateOnly(
    client,
    'CreatePartitions',
    client.version('CreatePartitions'),
    growth,
  );
  expect('TOP-057', errorCode, `error code for ${mostRecords} further partitions`).isError('NONE');
}

async function expectDeletionTimesOut(
  context: CaseContext,
  by: 'name' | 'id',
  timeoutMs: number,
): Promise<void> {
  const { client, expect, topicName } = context;
  const name = topicName(`by-${by}`);
  await client.createTopic(name);
  const topicId = await client.topicId(name);

  const send = async (): Promise<unknown> => {
    const topics = [by === 'name' ? { name } : { name: null, topicId }];
    const { responses } = await client.call('DeleteTopics', 6, { topics, timeoutMs });
    return asList(responses).find((row) => row.name === name || row.topicId === topicId)?.errorCode;
  };
  const what = `DeleteTopics by ${by} with a timeout of ${timeoutMs} ms`;
  await expectNoEffect(context, async () => await partitionState(client, name), [
    { id: 'TOP-049', what, error: 'REQUEST_TIMED_OUT', send },
  ]);

  // A deletion in the background would be visible by now.
  await client.createTopic(topicName(`after-${by}`));
  expect(
    'TOP-049',
    (await partitionState(client, name)).errorCode,
    'error code of the topic afterwards',
  ).isError('NONE');
}

async function expectReassignmentTimesOut(context: CaseContext): Promise<void> {
  const { client, cluster, topicName } = context;
  const name = topicName('reassigned');
  await client.createTopic(name);
  const reassignment = {
    timeoutMs: 0,
    topics: [{ name, partitions: [{ partitionIndex: 0, replicas: [cluster.nodes.at(-1)!] }] }],
  };
  await expectNoEffect(context, async () => await partitionState(client, name), [
    {
      id: 'RAS-020',
      what: 'AlterPartitionReassignments with a timeout of 0 ms',
      error: 'REQUEST_TIMED_OUT',
      send: async () => firstErrorIn(await client.call('AlterPartitionReassignments', 0, reassignment)),
    },
  ]);
}

async function expectUnknownElectionRefused(context: CaseContext, name: string): Promise<void> {
  const { client } = context;
  const election = {
    electionType: 2,
    topicPartitions: [{ topic: name, partitions: [0] }],
    timeoutMs: 30_000,
  };
  await expectNoEffect(context, async () => await partitionState(client, name), [
    {
      id: 'ELE-028',
      what: 'ElectLeaders of an unknown type',
      error: 'INVALID_REQUEST',
      send: async () => firstErrorIn(await client.call('ElectLeaders', 1, election)),
    },
  ]);
}

export default defineCase({
  id: 'controller/bounds-of-requests',
  why: 'A request that the controller cannot or must not carry out gets an error, and no part of it is done.',
  checks: ['TOP-048', 'TOP-049', 'TOP-057', 'RAS-020', 'ELE-028'],
  apis: {
    CreateTopics: 5,
    DeleteTopics: 6,
    ElectLeaders: 1,
    CreatePartitions: 0,
    AlterPartitionReassignments: 0,
  },

  async run(context) {
    const { client, topicName } = context;
    const name = topicName();
    await client.createTopic(name);

    await independently(
      context,
      () => expectMostRecords(context, name),
      () => expectDeletionTimesOut(context, 'name', 0),
      () => expectDeletionTimesOut(context, 'id', -1),
      () => expectReassignmentTimesOut(context),
      () => expectUnknownElectionRefused(context, name),
    );
    await client.expectAlive();
  },
});
