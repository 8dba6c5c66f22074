import { type CaseContext, defineCase } from '../../case.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  newMemberId,
  openConsumers,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';

/** The static member is away for longer than a reassignment takes, and far less long than its session. */
const [beatsMeanwhile, betweenBeatsMs] = [10, 250];

/** Prepares a group with a static member and another one, and a join with the instance id of the first. */
async function groupWithStaticMember(named: CaseContext) {
  const [topic, a, b] = (await openConsumersOnTopic(named, 2, 4)) as [string, Consumer, Consumer];
  a.options = { topics: [topic], instanceId: 'one' };
  await untilAssigned(named, [a, b], 4);

  const join = { memberId: newMemberId(named, 2), memberEpoch: 0, topicPartitions: [] };
  const refusal: Refusal = {
    id: 'CGP-008',
    what: 'a join with the instance id of a present member',
    error: 'UNRELEASED_INSTANCE_ID',
    send: async () => (await a.beat(join)).errorCode,
  };
  return { topic, a, b, named, refusals: [refusal] };
}

export default defineCase({
  id: 'consumer-groups/static-members',
  why: 'A consumer that is restarted for an update keeps the same partitions.',
  checks: ['CGP-008'],
  apis: consumerApis,
  since: consumerProtocolRelease,

  async run(context) {
    // A static member leaves temporarily (epoch −2), and returns with a new member id. Its partitions wait
    // for it, and the former id is fenced. After a second restart with another topic, it gets only that
    // topic.
    const { expect } = context;
    const { topic, a, b, named } = await expectRefusals(context, groupWithStaticMember);
    const [had, others, formerId] = [a.has(), b.has(), a.id];
    // A broker may correct unequal shares at any time.
    const hasEqualShares = had.length === others.length;

    const gone = await a.beat({ memberEpoch: -2, topicPartitions: null });
    expect('CGP-008.1', gone.errorCode, 'error code when the member leaves temporarily').isError('NONE');
    a.begin(newMemberId(context, 2));
    for (let count = 0; count < beatsMeanwhile; count++) {
      await b.beat();
      await context.client.sleep(betweenBeatsMs);
    }
    if (hasEqualShares)
      expect('CGP-008.1', b.has(), 'partitions of the other member meanwhile').equals(others);
    expect('CGP-008.1', (await a.beat()).errorCode, 'join with the same instance id').isError('NONE');
    await heartbeatUntilStable(context, [a, b], 4);
    if (hasEqualShares) expect('CGP-008.1', a.has(), 'partitions after the restart').equals(had);
    const late = await a.beat({ memberId: formerId });
    expect('CGP-008', late.errorCode, 'heartbeat with the former member id').isError('FENCED_INSTANCE_ID');

    const other = context.topicName('other');
    await context.client.createTopic(other);
    await a.beat({ memberEpoch: -2, topicPartitions: null });
    const [next] = (await openConsumers(named, 1, { named: [topic, other] })) as [Consumer];
    next.options = { topics: [other], instanceId: 'one' };
    next.begin(newMemberId(context, 3));
    await heartbeatUntilStable(context, [next, b], 5);
    expect('CGP-008.3', next.has(), 'partitions after a restart with another topic').equals([`${other}-0`]);
    if (!hasEqualShares) context.untestable('the members do not get equal shares of the partitions');
  },
});
