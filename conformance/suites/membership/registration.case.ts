import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { eventualBrokers, listedBrokers, sorted } from '../../testkit/cluster/replicas.ts';
import { FakeBroker, uuidOf } from '../../testkit/peers/fake-broker.ts';

const sessionMs = 5_000;

export default defineCase({
  id: 'membership/registration',
  why: 'The controller must distinguish a restarted broker from its earlier process, and from a second one with its id.',
  checks: ['REG-001', 'REG-002', 'REG-003', 'REG-004', 'REG-005', 'REG-047', 'FEN-002'],
  nodes: 3,
  config: { 'broker.session.timeout.ms': String(sessionMs) },
  destructive: true,
  minEvidence: { registrations: 4 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    const broker = await FakeBroker.open(context, 71);
    await independently(context, async () => {
      const foreign = await broker.register('first', { clusterId: uuidOf('another cluster') });
      expect('REG-001', foreign.errorCode, 'error code for another cluster id').isError(
        'INCONSISTENT_CLUSTER_ID',
      );
    });
    await independently(context, async () => {
      const withoutDirectories = await broker.register('first', { logDirs: [] });
      expect('REG-001', withoutDirectories.errorCode, 'error code without log directories').isError(
        'INVALID_REGISTRATION',
      );
    });

    const registered = await broker.register('first');
    expect('REG-002', registered.errorCode, 'error code of the first registration').isError('NONE').orStop();
    const first = broker.epoch;
    const repeated = await broker.register('first');
    expect('REG-002', repeated.brokerEpoch, 'epoch of a repeated registration').equals(first);
    evidence('registrations', 2);

    const early = await broker.heartbeat({ currentMetadataOffset: first - 1n });
    expect('REG-004', early.isFenced, 'isFenced before the broker knows its registration').equals(true);
    await context.eachExample([first - 1n, first + 1n], async (brokerEpoch) => {
      const { errorCode } = await broker.heartbeat({ brokerEpoch });
      expect('FEN-002', errorCode, `error code for an epoch that differs by ${brokerEpoch - first}`).isError(
        'STALE_BROKER_EPOCH',
      );
    });
    const ready = await client.eventually(
      async () => await broker.heartbeat(),
      ({ isFenced }) => !isFenced,
    );
    expect('REG-004', ready.isFenced, 'isFenced after the broker knows its registration').equals(false);

    // The session may end on a busy machine between the two requests; then it is tried again.
    const second = await client.waitFor(
      preparation('two requests within one session'),
      async () => {
        const { monotonicMs } = await client.now();
        const { errorCode } = await broker.heartbeat();
        const answer = await broker.register('second');
        const isInTime = (await client.now()).monotonicMs - monotonicMs < sessionMs / 2;
        return { answer, isInTime: isInTime && errorCode === NONE };
      },
      ({ isInTime }) => isInTime,
    );
    expect('REG-003', second.answer.errorCode, 'error code for a second process').isError(
      'DUPLICATE_BROKER_REGISTRATION',
    );

    await client.waitFor(
      preparation('the fake broker in Metadata'),
      async () => {
        await broker.heartbeat();
        return await listedBrokers(client);
      },
      (ids) => ids.includes(71),
    );
    const listed = await eventualBrokers(client, (ids) => ids.join() === sorted(cluster.nodes).join());
    expect('REG-005', listed, 'brokers in Metadata after the last heartbeat', 'cluster-state').equals(
      sorted(cluster.nodes),
    );
    const later = await client.eventually(
      async () => await broker.register('second'),
      ({ errorCode }) => errorCode === NONE,
    );
    expect('REG-002', later.brokerEpoch, 'epoch of the second process').atLeast(first + 1n);
    evidence('registrations', 2);

    // Like a broker after a crash, the third process repeats its request throughout the session of the
    // second.
    await broker.heartbeat();
    const third = await client.eventually(
      async () => await broker.register('third'),
      ({ errorCode }) => errorCode === NONE,
    );
    expect('REG-047', third.errorCode, 'error code for a process that has repeated its registration').isError(
      'NONE',
    );
  },
});
