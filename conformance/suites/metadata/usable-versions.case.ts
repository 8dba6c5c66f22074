/**
 * Tries the advertised versions of the common APIs with realistic requests, and expects a readable response
 * to each. `trials.send` tries the highest and the `usual` version, and all others if one of these fails. The
 * runner also performs this case before all others, which then avoid the versions that failed
 * (runner/execution/version-probe.ts).
 */

import { LEADER_NOT_AVAILABLE, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { fetchBody, listOffsetsBody, produceBody } from '../../driver/client/data-requests.ts';
import { zeroTopicId } from '../../driver/topics/topics.ts';
import { metadataRequest } from '../../testkit/cluster/metadata.ts';
import { topicsToCommit } from '../../testkit/groups/commits.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { VersionTrials } from './version-trial.ts';

const timeoutMs = 2_500;
const creationMs = 100;

interface Topic {
  readonly name: string;
  readonly topicId: string;
  readonly leader: number;
}

/**
 * Creates a topic and finds its leader, without `client.createTopic`, which depends on the versions under
 * test.
 */
async function newTopic(
  { client, cluster, topicName }: CaseContext,
  trials: VersionTrials,
  attempt: number,
): Promise<Topic | undefined> {
  const listed = await trials.send('Metadata', { body: () => ({ topics: [] }), upTo: 1, isUnusual: true });
  let count = 0;
  const created = await trials.send('CreateTopics', {
    node: cluster.nodes.find((node) => node === listed?.controllerId),
    body: () => ({
      topics: [{ name: topicName(`${attempt}-${count++}`), numPartitions: 1, replicationFactor: 1 }],
      timeoutMs,
    }),
  });
  const name = created?.topics[0]?.name ?? topicName();
  const describe = async (): Promise<Topic | 'unanswered' | undefined> => {
    const response = await trials.send('Metadata', { usual: 9, body: () => ({ topics: [{ name }] }) });
    if (!response) return 'unanswered';
    const { topicId = zeroTopicId, partitions = [] } = response.topics[0] ?? {};
    const leader = cluster.nodes.find((node) => node === partitions[0]?.leaderId);
    return leader === undefined ? undefined : { name, topicId, leader };
  };
  if (created && created.topics[0]?.errorCode !== NONE) return undefined;
  const found = await client.within(timeoutMs, describe, Boolean, {
    intervalMs: (pauses) => 50 * 4 ** pauses,
  });
  return found === 'unanswered' ? undefined : found;
}

/**
 * Notes whether Metadata creates a topic although the request forbids it. Other cases then ask for all topics
 * instead, and `metadata/not-created` reports the bug.
 */
async function ofAbsentTopic({ client, topicName }: CaseContext, trials: VersionTrials): Promise<void> {
  if ((client.versions('Metadata')?.max ?? 0) < 4) return;
  const body = (version: number) => metadataRequest(version, [topicName('absent')]);

  // A broker may create the topic after its first response.
  const hasCreated = async (): Promise<boolean> => {
    const errorCode = (await trials.send('Metadata', { usual: 9, body }))?.topics[0]?.errorCode;
    return errorCode === NONE || errorCode === LEADER_NOT_AVAILABLE;
  };
  if (await client.within(creationMs, hasCreated, Boolean))
    client.preconditions.learn({ createsNamedTopics: true });
}

/** librdkafka sends version 4, the last one with the older header. */
async function ofOlderCreateTopics({ client, topicName }: CaseContext, trials: VersionTrials): Promise<void> {
  const { min = 0, max = 0 } = client.versions('CreateTopics') ?? {};
  if (min > 4 || max <= 4) return;
  const topics = [{ name: topicName('validated'), numPartitions: 1, replicationFactor: 1 }];
  const body = (version: number) => ({ topics, timeoutMs, ...(version > 0 && { validateOnly: true }) });
  await trials.send('CreateTopics', { upTo: 4, body });
}

/** Tries the APIs that write, read, describe and delete a topic. */
async function ofTopics(
  { client }: CaseContext,
  trials: VersionTrials,
  { name, topicId, leader: node }: Topic,
): Promise<void> {
  const place = { topic: name, id: topicId, partition: 0 };
  const versions = { usual: 12, upTo: topicId === zeroTopicId ? 12 : undefined };
  const records = batch([{ key: 'a', value: 'a', timestamp: await wallClock(client) }]);
  await trials.send('ListOffsets', {
    node,
    usual: 7,
    body: (version) => listOffsetsBody(version, { ...place, timestamp: -1n }),
  });
  await trials.send('Produce', {
    node,
    ...versions,
    isUnusual: true,
    body: (version) => produceBody(version, { ...place, records, timeoutMs }),
  });
  await trials.send('Fetch', {
    node,
    ...versions,
    body: (version) => fetchBody(version, { ...place, offset: 0n, maxWaitMs: 100 }),
  });
  const epochs = [{ topic: name, partitions: [{ partition: 0, leaderEpoch: 0 }] }];
  await trials.send('OffsetForLeaderEpoch', { node, body: () => ({ replicaId: -1, topics: epochs }) });
  const resources = [{ resourceType: 2, resourceName: name, configurationKeys: null }];
  await trials.send('DescribeConfigs', { node, body: () => ({ resources }) });
  await trials.send('DeleteTopics', {
    usual: 5,
    body: (version) => ({ ...(version >= 6 ? { topics: [{ name }] } : { topicNames: [name] }), timeoutMs }),
  });
}

/** Tries the APIs of the group and transaction coordinators. */
async function ofCoordinators(context: CaseContext, trials: VersionTrials): Promise<void> {
  const name = context.topicName();
  const { topicId } = await context.client.createTopic(name);
  const groupId = context.topicName('group');
  const found = await trials.send('FindCoordinator', {
    usual: 3,
    body: (version) => (version >= 4 ? { coordinatorKeys: [groupId] } : { key: groupId }),
  });
  const node = context.cluster.nodes.find((id) => id === (found?.coordinators?.[0] ?? found)?.nodeId);
  const upTo = topicId === zeroTopicId ? 9 : undefined;
  const offsets = topicsToCommit(name, 0, 0n).map((row) => ({ ...row, topicId }));
  await trials.send('OffsetCommit', {
    node,
    upTo,
    usual: 8,
    isUnusual: true,
    body: () => ({ groupId, topics: offsets }),
  });
  const asked = { name, partitionIndexes: [0] };
  await trials.send('OffsetFetch', {
    node,
    upTo,
    usual: 7,
    isUnusual: true,
    body: (version) =>
      version >= 8
        ? { groups: [{ groupId, topics: [{ ...asked, topicId }] }] }
        : { groupId, topics: [asked] },
  });
  await ofUnknownMember(trials, groupId, node);
  await ofUnknownProducer(trials, groupId, name);
}

/** Sends the group requests as an unknown member, because a known one would have to wait for rebalances. */
async function ofUnknownMember(
  trials: VersionTrials,
  groupId: string,
  node: number | undefined,
): Promise<void> {
  const memberId = 'unknown';
  const unusual = { node, isUnusual: true };
  const member = { groupId, memberId };
  const protocols = [{ name: 'ktck', metadata: new Uint8Array(0) }];
  const join = {
    ...member,
    sessionTimeoutMs: 6_000,
    rebalanceTimeoutMs: 500,
    protocolType: 'ktck',
    protocols,
  };
  // A broker that admits the member answers only the last of its requests to one group.
  let count = 0;
  await trials.send('JoinGroup', { ...unusual, body: () => ({ ...join, groupId: `${groupId}-${count++}` }) });
  await trials.send('SyncGroup', { ...unusual, body: () => member });
  await trials.send('Heartbeat', { ...unusual, body: () => member });
  await trials.send('LeaveGroup', {
    ...unusual,
    body: (version) => (version >= 3 ? { groupId, members: [{ memberId }] } : member),
  });
  await trials.send('DescribeGroups', { ...unusual, body: () => ({ groups: [groupId] }) });
}

async function ofUnknownProducer(
  trials: VersionTrials,
  transactionalId: string,
  topic: string,
): Promise<void> {
  const producer = { transactionalId, producerId: -1n, producerEpoch: -1 };
  const ofGroup = { ...producer, groupId: transactionalId };
  const added = {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: -1n,
    v3AndBelowTopics: [{ name: topic, partitions: [0] }],
  };
  // Later versions are for brokers.
  await trials.send('AddPartitionsToTxn', { isUnusual: true, upTo: 3, body: () => added });
  await trials.send('AddOffsetsToTxn', { isUnusual: true, body: () => ofGroup });
  await trials.send('TxnOffsetCommit', { isUnusual: true, body: () => ofGroup });
  await trials.send('EndTxn', { isUnusual: true, body: () => producer });
}

export default defineCase({
  id: 'metadata/usable-versions',
  why: 'A request without topics may get a response although the same version fails for a topic that exists.',
  checks: ['META-002'],
  apis: { Metadata: 0 },
  axes: { apis: ['topics', 'coordinators'] },
  minEvidence: { versions: 1 },

  async run(context) {
    const { axis, noteGap } = context;
    const trials = new VersionTrials(context);
    if (axis.apis === 'coordinators') {
      trials.require('FindCoordinator');
      await ofCoordinators(context, trials);
      return await trials.finish();
    }
    // Later versions have a body, and a client goes back to these if they are refused.
    await trials.send('ApiVersions', { usual: 0, upTo: 2, body: () => ({}) });
    // A cluster that has just started may give its first topic no leader.
    const topic = (await newTopic(context, trials, 1)) ?? (await newTopic(context, trials, 2));
    if (topic) await ofAbsentTopic(context, trials);
    if (topic) await ofOlderCreateTopics(context, trials);
    await trials.send('InitProducerId', {
      body: () => ({ transactionalId: null, transactionTimeoutMs: 60_000 }),
    });
    if (topic) await ofTopics(context, trials, topic);
    else noteGap('not-occurred', 'the requests about a topic, because it was not created', ['META-002']);
    await trials.finish();
  },
});
