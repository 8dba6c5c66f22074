import { type CaseContext, defineCase } from '../../case.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  newMemberId,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import type { Tree } from '../../wire/tree.ts';
import { describeConsumers } from './described.ts';

const fenced = 'FENCED_MEMBER_EPOCH';

/** Prepares a member that has got a new epoch with fewer partitions, and heartbeats with wrong epochs. */
async function memberWithNewEpoch(context: CaseContext) {
  const { client, untestable } = context;
  const [topic, a, b] = (await openConsumersOnTopic(context, 2, 2)) as [string, Consumer, Consumer];
  await untilAssigned(context, [a], 2);
  const all = [{ topicId: await client.topicId(topic), partitions: [0, 1] }];
  const epochs = new Set([a.epoch]);
  await heartbeatUntilStable(context, [a, b], 2, () => epochs.add(a.epoch));
  const [previous, current] = [...epochs].slice(-2);
  if (previous === undefined || current === undefined || a.has().length !== 1)
    return untestable('the first member gets no new epoch with fewer partitions');

  const refusal = (id: Refusal['id'], what: string, error: string, changes: Tree): Refusal => ({
    id,
    what,
    error,
    // Without a subscription the member would lose its partition, if the request had an effect.
    send: async () => (await a.beat({ subscribedTopicNames: [], ...changes })).errorCode,
  });
  // A coordinator may begin a new group epoch for other reasons, such as a topic of another case.
  const read = async (): Promise<unknown> => (await describeConsumers(client, a.groupId)).members;
  const refusals = [
    refusal('CGP-025', 'the previous epoch with a partition of another member', fenced, {
      memberEpoch: previous,
      topicPartitions: all,
    }),
    refusal('CGP-025', 'the previous epoch without partitions', fenced, {
      memberEpoch: previous,
      topicPartitions: null,
    }),
    refusal('CGP-004', 'a later epoch', fenced, { memberEpoch: current + 1 }),
    refusal('CGP-004', 'an unknown member', 'UNKNOWN_MEMBER_ID', { memberId: newMemberId(context, 2) }),
    refusal('CGP-025', 'an unknown member that leaves', 'UNKNOWN_MEMBER_ID', {
      memberId: newMemberId(context, 2),
      memberEpoch: -1,
    }),
  ];
  return { a, b, previous, current, refusals, read };
}

export default defineCase({
  id: 'consumer-groups/lost-response',
  why: 'A consumer that missed the response with its new epoch continues. One that missed more may read partitions of other members.',
  checks: ['CGP-025', 'CGP-004', 'CGP-032'],
  apis: { ...consumerApis, ConsumerGroupDescribe: 0 },
  since: consumerProtocolRelease,

  async run(context) {
    // A member repeats its previous epoch, as after a lost response. That is accepted only if it lists no
    // partition that it has lost. An even older epoch is fenced.
    const { expect } = context;
    const { a, b, previous, current } = await expectRefusals(context, memberWithNewEpoch);
    const { errorCode, memberEpoch } = await a.beat({ memberEpoch: previous });
    expect('CGP-025.1', errorCode, 'error code for the previous epoch with its own partition').isError(
      'NONE',
    );
    expect('CGP-025.1', memberEpoch, 'epoch for the previous epoch with its own partition').atLeast(current);

    const own = a.has();
    a.owned = [];
    await a.beat();
    expect('CGP-032', a.has(), 'assignment for a member that has missed it').equals(own);

    await b.mustLeave();
    await untilAssigned(context, [a], 2);
    expect(
      'CGP-025.2',
      (await a.beat({ memberEpoch: previous })).errorCode,
      'error code for an epoch before the previous one',
    ).isError(fenced);
  },
});
