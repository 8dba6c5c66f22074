/**
 * Short cases for a client library. Each injects one fault through a proxy, and checks that the client
 * continues. They are called *aliases*, because the long cases of `each-fault-cases.ts` cover the same
 * faults.
 *
 * Shape   an alias gives that fault to one client with the usual settings, and checks its own requirement. So
 *         selections and baselines can name it, and a short run has it.
 */
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { type ClientCase, type ClientContext, consumerCase, producerCase } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { faultTable } from '../fuzz/fault-table.ts';
import { Producer } from '../producer.ts';
import type { FaultOptions } from '../proxy/fault.ts';
import { answerTo, answerWith } from '../situations.ts';
import { Topic } from '../topic.ts';

interface Change extends Pick<ClientCase, 'why' | 'axes'> {
  apply(context: ClientContext, topic: Topic): unknown;
}

/**
 * Defines the change that gives two requests of an API a fault. `faults` is a name in the table, or has one
 * for each value of an axis.
 */
function fault(
  api: string,
  faults: string | readonly [string, Record<string, string>],
  options: FaultOptions = {},
): Change {
  const [axis, names] = typeof faults === 'string' ? ['', { '': faults }] : faults;
  return {
    why: `${api} briefly meets the fault "${Object.values(names).join('" or "')}".`,
    ...(axis && { axes: { [axis]: Object.keys(names) } }),
    apply: (context) =>
      context.proxy.on(api, faultTable[api]![names[String(context.axis[axis] ?? '')]!]!, {
        times: 2,
        ...options,
      }),
  };
}

/** Defines the change that moves the partition before a request of this API reaches its leader. */
const move = (api: string): Change => ({
  why: `The partition moves before a ${api} reaches its leader.`,
  async apply({ proxy }, topic) {
    await topic.moveTo(topic.brokers[1]);
    proxy.situation(answerTo(api));
  },
});

/** Opens a client and applies the change, in the order that the case needs. */
type Start = (context: ClientContext, topic: Topic, change: () => unknown) => Promise<Consumer | Producer>;

/** Applies the change, writes three records, and opens a consumer of a new group. */
const newConsumer: Start = async (context, topic, change) => {
  await change();
  await topic.write(3);
  return await Consumer.open(context, topic);
};

/** Applies the change, and opens a consumer whose group has read the first of two batches. */
const laterMember: Start = async (context, topic, change) => {
  await change();
  await topic.write(3);
  await topic.write(3);
  const consumer = new Consumer(context, topic);
  await consumer.startsAt(3);
  await consumer.open({ isolation: 'read_committed' });
  return consumer;
};

/** Opens a consumer that has read, and then applies the change and writes three more records. */
const reader: Start = async (context, topic, change) => {
  const consumer = await Consumer.reading(context, topic);
  const written = context.proxy.gate('Fetch');
  await written.reached(context.subject);
  await change();
  await topic.write(3);
  written.open();
  return consumer;
};

/** Returns the start that opens a producer, applies the change, and then sends two records. */
const writer =
  (idempotent: boolean): Start =>
  async (context, topic, change) => {
    const producer = await Producer.writing(context, topic, { idempotent });
    await change();
    await producer.send(0, 0);
    return producer;
  };

/** Defines a case that applies one change to a client, and checks that the client continues. */
function alias(
  name: string,
  checks: readonly RequirementId[],
  start: Start,
  { apply, ...facts }: Change,
): ClientCase {
  const isConsumer = [newConsumer, laterMember, reader].includes(start);
  return (isConsumer ? consumerCase : producerCase)({
    ...facts,
    id: `clients/${name}`,
    checks: [...checks, isConsumer ? 'CLT-001' : 'CLT-002'],
    async run(context) {
      const topic = await Topic.create(context);
      await (await start(context, topic, () => apply(context, topic))).continues(checks[0]!);
    },
  });
}

const once = { times: 1 };
const fetchErrors = {
  NOT_LEADER_OR_FOLLOWER: 'NOT_LEADER_OR_FOLLOWER',
  KAFKA_STORAGE_ERROR: 'KAFKA_STORAGE_ERROR',
};
const lostAnswers = { closed: 'closed afterwards', 'timed out': 'REQUEST_TIMED_OUT afterwards' };
const noCoordinator = fault('FindCoordinator', 'COORDINATOR_NOT_AVAILABLE');
const rebalance = fault('SyncGroup', 'REBALANCE_IN_PROGRESS', once);
const loading = fault('OffsetFetch', 'COORDINATOR_LOAD_IN_PROGRESS', {
  unless: 'the client sends OffsetFetch v1, which has no error of its own',
});
const unstable = fault('OffsetFetch', 'UNSTABLE_OFFSET_COMMIT', {
  unless: 'the client does not ask for stable offsets',
});
const noAnswer: Change = {
  why: 'A Produce is not stored and gets no response.',
  apply: ({ proxy }) => proxy.on('Produce', () => 'silence', once),
};
const awayAndBack: Change = {
  why: 'The partition moves away and back while a Fetch is in flight.',
  async apply({ proxy }, topic) {
    const unless = 'the client sends no leader epoch in Fetch';
    proxy.situation({ ...answerWith('FENCED_LEADER_EPOCH'), unless });
    await topic.moveTo(topic.brokers[1]);
    await topic.moveTo(topic.brokers[0]);
  },
};
const noFault: Change = {
  why: 'The group has a committed offset.',
  apply: ({ proxy }) => proxy.situation(answerTo('OffsetFetch')),
};

export const aliases: readonly ClientCase[] = [
  alias('leader-moves-under-producer', ['CLT-016'], writer(false), move('Produce')),
  alias('leader-moves-under-consumer', ['CLT-017'], reader, move('Fetch')),
  alias('new-leader-epoch', ['CLT-018'], reader, awayAndBack),
  alias('fetch-error', ['CLT-019'], reader, fault('Fetch', ['error', fetchErrors])),
  alias('list-offsets-error', ['CLT-020'], newConsumer, fault('ListOffsets', 'NOT_LEADER_OR_FOLLOWER')),
  alias('fetch-connection-closed', ['CLT-021'], reader, fault('Fetch', 'closed', once)),
  alias('coordinator-not-available', ['CLT-022'], newConsumer, noCoordinator),
  alias('unanswered-produce', ['CLT-030'], writer(false), noAnswer),
  alias('stored-without-answer', ['CLT-032'], writer(true), fault('Produce', ['answer', lostAnswers], once)),
  alias('committed-offset', ['CLT-060', 'CLT-102', 'CLT-103'], laterMember, noFault),
  alias('offset-fetch-while-loading', ['CLT-061'], laterMember, loading),
  alias('unstable-offset', ['CLT-062'], laterMember, unstable),
  alias('sync-during-rebalance', ['CLT-066'], newConsumer, rebalance),
  alias('throttled-fetch', ['CLT-068'], newConsumer, fault('Fetch', 'throttled without topics')),
];
