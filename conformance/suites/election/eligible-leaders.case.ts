import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { type PartitionState, partitionState } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker } from '../../testkit/peers/fake-broker.ts';

/** Enough for a controller to elect the wrong replica. */
const electionMs = 1_000;

export default defineCase({
  id: 'election/eligible-leaders',
  why: 'A replica whose broker crashed may have lost acknowledged records that it had not flushed.',
  checks: ['ELE-015', 'ELE-016'],
  since: '4.1',
  controllers: 1,
  config: { 'broker.session.timeout.ms': '5000' },
  destructive: true,
  minEvidence: { eligible: 1, recovered: 1 },

  async run(context) {
    const { expect, evidence } = context;
    // Each of three partitions loses its follower and then its leader, which makes both eligible leader
    // replicas. In the first, the follower returns from a clean stop, and may be elected.
    const stopped = await withoutLeader(context);
    await returns(context, stopped.follower, stopped.follower.epoch);
    const elected = await stopped.untilLed(stopped.follower);
    if (elected.leader === stopped.follower.id) evidence('eligible');

    // In the second, only the last leader returns, from a crash. The controller must wait for the follower.
    const awaited = await withoutLeader(context);
    await returns(context, awaited.leader, -1n);
    const { leader } = await nextState(context, awaited, awaited.leader);
    expect(
      'ELE-015',
      leader,
      'leader after only the last leader has returned, from a crash',
      'cluster-state',
    ).equals(-1);

    // In the third, only the follower returns from a crash, and must not be elected.
    const crashed = await withoutLeader(context);
    await returns(context, crashed.follower, -1n);
    const without = await nextState(context, crashed);
    expect('ELE-015', without.leader, 'leader after the follower has returned from a crash', 'cluster-state')
      .equals(-1)
      .orStop();
    // The last leader has crashed too, so that no replica is known to have all records.
    await registered(context, crashed.leader, -1n);
    const early = await nextState(context, crashed);
    // Metadata hides a leader whose broker is fenced, so only the leader epoch would show an election.
    expect(
      'ELE-016',
      early.leaderEpoch,
      'leader epoch while the broker of the last leader is fenced',
      'cluster-state',
    )
      .equals(without.leaderEpoch)
      .orStop();
    await crashed.leader.untilUnfenced();
    const recovered = await crashed.untilLed(crashed.leader);
    expect(
      'ELE-016',
      recovered.leader,
      'leader after the broker of the last leader is unfenced',
      'cluster-state',
    ).equals(crashed.leader.id);
    evidence('recovered');
  },
});

interface Leaderless {
  readonly leader: FakeBroker;
  readonly follower: FakeBroker;
  state(): Promise<PartitionState>;
  /** Waits for a leader. The session of this broker goes on meanwhile. */
  untilLed(alive: FakeBroker): Promise<PartitionState>;
}

/** A partition of two brokers whose sessions have ended, first that of the follower. */
async function withoutLeader(context: CaseContext): Promise<Leaderless> {
  const { client, topicName } = context;
  const [leader, follower] = [await FakeBroker.join(context), await FakeBroker.join(context)];
  const topic = topicName(`of-${leader.id}`);
  await leader.heartbeat();
  await createOnBrokers(context, topic, [leader.id, follower.id], undefined, { 'min.insync.replicas': '2' });
  const state = async () => await partitionState(client, topic);
  const stateBesides = async (alive: FakeBroker) => {
    await alive.heartbeat();
    return await state();
  };
  await client.waitFor(
    promised('REG-005', 'an ISR without the silent follower'),
    async () => await stateBesides(leader),
    ({ isr }) => !isr.includes(follower.id),
  );
  await client.waitFor(
    promised('ELE-002', 'a partition without a leader'),
    state,
    (one) => one.leader === -1,
  );
  const untilLed = async (alive: FakeBroker) =>
    await client.eventually(
      async () => await stateBesides(alive),
      (one) => one.leader !== -1,
    );
  return { leader, follower, state, untilLed };
}

/**
 * The state after the next election, or the present one if there is none for some time. The session of
 * `alive` goes on meanwhile.
 */
async function nextState(
  { client }: CaseContext,
  { follower, state }: Leaderless,
  alive = follower,
): Promise<PartitionState> {
  const before = await state();
  let after = before;
  const pause = async (ms: number): Promise<void> => {
    await alive.heartbeat();
    await client.sleep(ms);
    after = await state();
  };
  return await client.within(
    electionMs,
    async () => after,
    ({ leaderEpoch }) => leaderEpoch !== before.leaderEpoch,
    { pause },
  );
}

/**
 * Registers a new process of the broker. `previousBrokerEpoch` is the epoch of a clean stop, or −1 after a
 * crash.
 */
async function registered({ client }: CaseContext, broker: FakeBroker, previousBrokerEpoch: bigint) {
  await client.waitFor(
    preparation('the registration of the next process'),
    async () => await broker.register('second', { previousBrokerEpoch }),
    ({ errorCode }) => errorCode === NONE,
  );
}

/** Registers a new process of the broker, and waits until it is unfenced. */
async function returns(context: CaseContext, broker: FakeBroker, previousBrokerEpoch: bigint): Promise<void> {
  await registered(context, broker, previousBrokerEpoch);
  await broker.untilUnfenced();
}
