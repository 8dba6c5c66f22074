/**
 * Goal    after any requests, the groups, offsets and transactions in memory are those that a replay of the
 *         log gives.
 * Method  random requests to a simulated broker, whose internal topics are compacted in half of the runs. At
 *         each restart the state before is compared with the state after it. `REPLAY_RUNS=3000 KTCK_SEED=7`
 *         runs for longer.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { batchesIn } from '../../core/records/batch-cursor.ts';
import { baseOffset } from '../../core/records/batch-header.ts';
import { CoordinatorClient, joinRequest, subscriptionTo } from '../../testing/coordinator-client.ts';
import { ConsumerGroup } from '../consumer-groups/consumer-group.ts';
import { metadataFor } from '../groups/member.ts';

const numRuns = Number(process.env.REPLAY_RUNS ?? 24);
const GROUPS = ['g', 'g', '\ufeffh'];
const PRODUCERS = ['p', 'q'];
const SETTINGS = {
  'log.cleaner.backoff.ms': '1000',
  'group.consumer.session.timeout.ms': '8000',
  'group.consumer.min.session.timeout.ms': '8000',
  'offsets.retention.minutes': '1',
  'offsets.retention.check.interval.ms': '20000',
  'transactional.id.expiration.ms': '40000',
  'transaction.remove.expired.transaction.cleanup.interval.ms': '20000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '2000',
};

const pick = (list, n) => list[n % list.length];
const groupOf = (client, groupId) => client.broker.groups.existing(groupId).group;
const transactions = (client) =>
  client.ask('DescribeTransactions', 0, { transactionalIds: PRODUCERS }).transactionStates;

/** A member as it would name itself; none if the group has no members. */
function memberOf(client, groupId, n) {
  const group = groupOf(client, groupId);
  const member = pick([...(group?.members.values() ?? [])], n);
  return { memberId: member?.id ?? '', generationId: member?.epoch ?? (member ? group.generation : -1) };
}

function producerOf(client, n) {
  const known = pick(transactions(client), n);
  return known.errorCode === 0 ? known : client.init(known.transactionalId, { transactionTimeoutMs: 5_000 });
}

const offsetsOf = (n) => [{ name: 't', partitions: [{ partitionIndex: n % 2, committedOffset: n }] }];
const instanceOf = (n) => pick([null, null, null, 'i', 'j'], n);

/**
 * Each takes the client, a group id and a random number. Requests that wait for other members are not waited
 * for.
 */
const STEPS = {
  commit(client, groupId, n) {
    const { memberId, generationId } = memberOf(client, groupId, n);
    client.commit(groupId, n, { memberId, generationIdOrMemberEpoch: generationId, topics: offsetsOf(n) });
  },
  commitInTransaction: (client, groupId, n) =>
    client.commitInTransaction(producerOf(client, n >> 1), groupId, n, { topics: offsetsOf(n) }),
  produce: (client, _, n) => client.produce(producerOf(client, n)),
  end: (client, _, n) => client.end(producerOf(client, n), n % 3 > 0, pick([4, 5], n >> 2)),
  init: (client, _, n) => client.init(pick(PRODUCERS, n), { transactionTimeoutMs: 5_000 }),
  deleteOffsets: (client, groupId, n) => client.ask('OffsetDelete', 0, { groupId, topics: offsetsOf(n) }),
  deleteGroup: (client, groupId) => client.ask('DeleteGroups', 2, { groupsNames: [groupId] }),
  consumerJoins: (client, groupId, n) =>
    client.beat(groupId, pick(['a', 'b'], n), {
      instanceId: instanceOf(n),
      subscribedTopicNames: pick([['t'], ['t', 'u'], []], n),
      subscribedTopicRegex: pick(['', '', '', 't.*', '[tu]', '', 'u'], n),
    }),
  consumerBeats(client, groupId, n) {
    const { memberId, generationId } = memberOf(client, groupId, n);
    const changes = {
      topicPartitions: pick([null, []], n >> 1),
      subscribedTopicRegex: pick([null, null, 'u'], n),
    };
    client.beat(groupId, memberId, { memberEpoch: generationId, subscribedTopicNames: null, ...changes });
  },
  consumerLeaves: (client, groupId, n) =>
    client.beat(groupId, pick(['a', 'b'], n), {
      instanceId: instanceOf(n),
      memberEpoch: instanceOf(n) ? -2 : -1,
    }),
  classicJoins(client, groupId, n) {
    const memberId = n % 3 === 0 ? memberOf(client, groupId, n).memberId : '';
    const protocols = [{ name: 'range', metadata: subscriptionTo(pick(['t', 'u'], n)) }];
    const request = joinRequest(groupId, { memberId, groupInstanceId: instanceOf(n), protocols });
    const joined = client.tryAsk('JoinGroup', instanceOf(n) ? 9 : 3, request, 5);
    if (joined?.leader === joined?.memberId && joined?.errorCode === 0) client.sync(groupId, joined);
  },
  classicLeaves: (client, groupId, n) =>
    client.ask('LeaveGroup', 2, { groupId, ...memberOf(client, groupId, n) }),
  wait: (client, _, n) => client.cluster.advance(pick([250, 250, 1_200, 2_500, 2_500, 11_000, 65_000], n)),
  createTopic: (client, _, n) => client.createTopic(pick(['t', 'u'], n)),
  replaceTopic(client, _, n) {
    client.ask('DeleteTopics', 5, { topicNames: [pick(['t', 'u', 'u'], n)], timeoutMs: 1_000 });
    client.createTopic('t');
  },
  /** Large changes of a group cannot be written then. */
  limitBatches: (client, _, n) =>
    client.configure(2, '__consumer_offsets', { 'max.message.bytes': pick(['330', null, null], n) }),
  restart(client) {
    client.cluster.advance(1);
    const rebalancing = client.broker.groups.all().filter(({ state }) => state.endsWith('Rebalance'));
    const before = stateOf(client, rebalancing);
    client.restart();
    expect(stateOf(client, rebalancing)).toEqual(before);
  },
};

/**
 * A classic group is stored at the end of a rebalance, and a group without a record exists only while it has
 * offsets.
 */
function stateOf(client, rebalancing) {
  const groups = client.broker.groups.all().flatMap((group) => {
    const { id, offsets } = group;
    const isStored = !rebalancing.some((each) => each.id === id);
    if (isStored && group.protocolType === null && offsets.isEmpty) return [];
    const places = offsets.partitions();
    const values = new Map(places.map((at) => [`${at}`, [offsets.get(...at), offsets.isPending(...at)]]));
    return [[id, { values, group: isStored && storedPartOf(group) }]];
  });
  return { groups: new Map(groups), transactions: transactions(client) };
}

function storedPartOf(group) {
  if (group instanceof ConsumerGroup) {
    const { epoch, targetEpoch, targetAtMs, metadataHash, members, targets, expressions, expressionUsers } =
      group;
    const instances = ['i', 'j'].map((id) => group.memberOfInstance(id)?.id);
    return {
      epoch,
      targetEpoch,
      targetAtMs,
      metadataHash,
      members,
      targets,
      expressions,
      expressionUsers,
      instances,
    };
  }
  const { state, generation, protocolType, protocolName, topics } = group;
  const members = [...group.members.values()].map((member) => {
    const { id, instanceId, clientId, sessionTimeoutMs, assignment } = member;
    return {
      id,
      instanceId,
      clientId,
      sessionTimeoutMs,
      assignment,
      metadata: metadataFor(member, protocolName),
    };
  });
  return { state, generation, protocolType, protocolName, topics, members, leaderId: group.leaderId };
}

/** The cleaner has removed the first batch. */
function isCompacted(client) {
  const topics = [{ topic: '__consumer_offsets', partitions: [{ partition: 0, partitionMaxBytes: 1 }] }];
  const { records } = client.ask('Fetch', 12, { sessionEpoch: -1, topics }).responses[0].partitions[0];
  return batchesIn(records).positions.length > 0 && baseOffset(records, 0) > 0;
}

const step = fc.tuple(
  fc.constantFrom(
    ...Object.keys(STEPS),
    'commitInTransaction',
    'consumerJoins',
    'classicJoins',
    'wait',
    'wait',
  ),
  fc.constantFrom(...GROUPS),
  fc.nat(419),
);

test('memory equals a replay of the log', {
  timeout: 3_600_000,
}, async () => {
  let compactedRuns = 0;
  const holds = (compacts, steps) => {
    const client = new CoordinatorClient(SETTINGS);
    if (compacts)
      for (const topic of ['__consumer_offsets', '__transaction_state']) client.compactOften(topic);
    for (const [name, groupId, n] of steps) STEPS[name](client, groupId, n);
    STEPS.restart(client);
    if (isCompacted(client)) compactedRuns += 1;
  };
  await fc.assert(fc.property(fc.boolean(), fc.array(step, { maxLength: 80, size: 'max' }), holds), {
    numRuns,
  });
  expect(compactedRuns).toBeGreaterThan(0);
});
