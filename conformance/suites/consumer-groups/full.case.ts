import { type CaseContext, defineCase } from '../../case.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import { describeConsumers } from './described.ts';

/** Prepares a group with two members, and the joins of a third one. */
async function fullGroup(context: CaseContext) {
  const [topic, a, b, c] = (await openConsumersOnTopic(context, 3, 2)) as [
    string,
    Consumer,
    Consumer,
    Consumer,
  ];
  await untilAssigned(context, [a, b], 2);
  const old = await (await findGroup(context)).member({
    instanceId: 'old',
    protocols: [{ name: 'range', metadata: encodeSubscription(topic) }],
  });
  const error = 'GROUP_MAX_SIZE_REACHED';
  const refusals: Refusal[] = [
    {
      id: 'CGP-029',
      what: 'the join of a third member',
      error,
      send: async () => (await c.beat()).errorCode,
    },
    {
      id: 'CGP-029',
      what: 'JoinGroup of a third member',
      error,
      send: async () => (await old.join()).errorCode,
    },
  ];
  return { a, b, c, refusals, read: async () => await describeConsumers(context.client, a.groupId) };
}

export default defineCase({
  id: 'consumer-groups/full',
  why: 'An application that keeps starting consumers must not exhaust the memory of the coordinator.',
  checks: ['CGP-029'],
  apis: { ...consumerApis, JoinGroup: 5, ConsumerGroupDescribe: 0 },
  since: consumerProtocolRelease,
  needs: ['config'],
  config: { 'group.consumer.max.size': '2' },

  async run(context) {
    const { expect } = context;
    const { a, b, c } = await expectRefusals(context, fullGroup);

    a.begin();
    expect('CGP-029', (await a.beat()).errorCode, 'error code when a member joins again').isError('NONE');
    await b.mustLeave();
    expect(
      'CGP-029',
      (await c.beat()).errorCode,
      'error code for the third after another one has left',
    ).isError('NONE');
  },
});
