import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { BrokerHeartbeatResponse } from '../../../spec/protocol/generated/message-types.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { eventualBrokers, eventualPartition, sortedIds } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker } from '../../testkit/peers/fake-broker.ts';

const [id, otherId] = [71, 72];
/** A heartbeat with this offset claims to have read the whole metadata log, and more. */
const farAhead = { currentMetadataOffset: 1_000_000_000n };
const wantsShutDown = { ...farAhead, wantShutDown: true };

const answerOf = ({ errorCode, isFenced, shouldShutDown }: BrokerHeartbeatResponse): readonly unknown[] => [
  errorCode,
  isFenced,
  shouldShutDown,
];
const fields = 'error code, is_fenced and should_shut_down';

export default defineCase({
  id: 'membership/wishes-of-a-broker',
  why: 'A broker requests unfencing, fencing or shutdown in its heartbeats, and the response contains the decision.',
  checks: ['REG-031', 'REG-032', 'REG-033', 'REG-034', 'REG-035'],
  nodes: 3,
  // The fakes send heartbeats only where the case needs them.
  config: { 'broker.session.timeout.ms': '600000' },
  destructive: true,
  minEvidence: { unfenced: 2, fenced: 1, stopped: 3 },

  async run(context) {
    // Two fake brokers ask in their heartbeats to be unfenced, fenced or shut down, and the case checks each
    // decision of the controller.
    const { client, cluster, expect, evidence, topicName } = context;
    const broker = await FakeBroker.open(context, id);
    await broker.register('first');
    const ahead = answerOf(await broker.heartbeat(farAhead));
    expect('REG-035', ahead, `${fields} beyond the end of the log`, ['error'])
      .equals([NONE, false, false])
      .orStop();
    evidence('unfenced');

    // A repeated registration must leave the broker unfenced, so it can lead a new topic.
    await broker.register('first');
    const topic = topicName();
    const [follower] = cluster.nodes as [number];
    const { leader } = await createOnBrokers(context, topic, [id, follower], [id, follower], {}, 'REG-031');
    expect(
      'REG-031',
      leader,
      'leader of a topic that was created after the second request',
      'cluster-state',
    ).equals(id);
    evidence('unfenced');

    const other = await FakeBroker.join(context, otherId);
    await stopLeader(context, broker, other, topic);
    const again = answerOf(await broker.heartbeat(wantsShutDown));
    expect('REG-033', again, `${fields} of a fenced broker that requests shutdown`, ['error']).equals([
      NONE,
      true,
      true,
    ]);
    evidence('stopped');

    const fenced = answerOf(await other.heartbeat({ ...farAhead, wantFence: true }));
    expect('REG-032', fenced, `${fields} of a broker that requests fencing`, ['error']).equals([
      NONE,
      true,
      false,
    ]);
    const listed = await eventualBrokers(client, (brokers) => !brokers.includes(otherId));
    expect('REG-032', listed, 'brokers in Metadata', 'cluster-state').equals(sortedIds(cluster.nodes));
    evidence('fenced');

    for (const wantFence of [false, true]) {
      await other.heartbeat(farAhead);
      const unused = answerOf(await other.heartbeat({ ...wantsShutDown, wantFence }));
      const what = `${fields} of a non-leader broker that requests shutdown, with want_fence=${wantFence}`;
      expect('REG-033', unused, what, ['error']).equals([NONE, true, true]);
      evidence('stopped');
    }
  },
});

/**
 * The leader of the topic asks to shut down. The controller moves the leadership at once, but allows the
 * shutdown only when `other` has read that change in the metadata log.
 */
async function stopLeader(
  { client, expect, evidence }: CaseContext,
  broker: FakeBroker,
  other: FakeBroker,
  topic: string,
): Promise<void> {
  const behind = { currentMetadataOffset: other.epoch };
  await other.heartbeat(behind);
  const first = await broker.heartbeat(wantsShutDown);
  expect('REG-034', first.shouldShutDown, 'should_shut_down of a leader').equals(false);
  const { leader } = await eventualPartition(
    client,
    topic,
    (state) => ![broker.id, -1].includes(state.leader),
  );
  expect(
    'REG-034',
    leader === -1 ? undefined : leader,
    'leader after the first request',
    'cluster-state',
  ).notEquals(broker.id);
  await other.heartbeat(behind);
  const early = await broker.heartbeat(wantsShutDown);
  expect('REG-034', early.shouldShutDown, 'should_shut_down while a broker is behind').equals(false);
  await other.heartbeat(farAhead);
  const last = await client.eventually(
    async () => await broker.heartbeat(wantsShutDown),
    ({ shouldShutDown }) => shouldShutDown,
  );
  expect('REG-034', last.shouldShutDown, 'should_shut_down when all brokers know the new leader').equals(
    true,
  );
  evidence('stopped');
}
