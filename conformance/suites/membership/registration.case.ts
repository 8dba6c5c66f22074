/**
 * A fake broker registers at the controller, becomes unfenced, and stops its heartbeats. A second process
 * with its id is refused while the session of the first one lasts, and gets a higher broker epoch afterwards.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { listedBrokers } from '../../testkit/cluster/replicas.ts';
import { FakeBroker } from '../../testkit/peers/fake-broker.ts';

const sessionMs = 5_000;
const otherClusterId = 'ZrxeUaNGkJewfYzqR3Kyrw';

export default defineCase({
  id: 'membership/registration',
  why: 'The controller must distinguish a restarted broker from its earlier process, and from a second one with its id.',
  checks: ['REG-001', 'REG-002', 'REG-003', 'REG-004', 'REG-005', 'REG-047', 'FEN-002'],
  nodes: 3,
  config: { 'broker.session.timeout.ms': String(sessionMs) },
  destructive: true,
  minEvidence: { registrations: 4 },

  async run(context) {
    const broker = await FakeBroker.open(context, 71);
    await refuseInvalidRegistrations(context, broker);
    const firstEpoch = await registerFirstProcess(context, broker);
    await refuseSecondProcess(context, broker);
    await fenceSilentProcess(context, broker);
    await registerLaterProcesses(context, broker, firstEpoch);
  },
});

/** A broker of another cluster, or one without log directories, cannot register. */
async function refuseInvalidRegistrations(context: CaseContext, broker: FakeBroker): Promise<void> {
  const { expect } = context;
  await independently(context, async () => {
    const { errorCode } = await broker.register('first', { clusterId: otherClusterId });
    expect('REG-001', errorCode, 'error code for another cluster id').isError('INCONSISTENT_CLUSTER_ID');
  });
  await independently(context, async () => {
    const { errorCode } = await broker.register('first', { logDirs: [] });
    expect('REG-001', errorCode, 'error code without log directories').isError('INVALID_REGISTRATION');
  });
}

/**
 * The first process registers, and stays fenced until it has read its registration in the metadata log.
 * Returns its broker epoch.
 */
async function registerFirstProcess(context: CaseContext, broker: FakeBroker): Promise<bigint> {
  const { client, expect, evidence } = context;
  const registered = await broker.register('first');
  expect('REG-002', registered.errorCode, 'error code of the first registration').isError('NONE').orStop();
  const { epoch } = broker;
  const repeated = await broker.register('first');
  expect('REG-002', repeated.brokerEpoch, 'epoch of a repeated registration').equals(epoch);
  evidence('registrations', 2);

  // A broker that has not reached the offset of its epoch in the metadata log cannot know its registration.
  const early = await broker.heartbeat({ currentMetadataOffset: epoch - 1n });
  expect('REG-004', early.isFenced, 'isFenced before the broker knows its registration').equals(true);
  await context.eachExample([epoch - 1n, epoch + 1n], async (brokerEpoch) => {
    const { errorCode } = await broker.heartbeat({ brokerEpoch });
    const what = `error code for an epoch that differs by ${brokerEpoch - epoch}`;
    expect('FEN-002', errorCode, what).isError('STALE_BROKER_EPOCH');
  });

  const ready = await client.eventually(
    () => broker.heartbeat(),
    ({ isFenced }) => !isFenced,
  );
  expect('REG-004', ready.isFenced, 'isFenced after the broker knows its registration').equals(false);
  return epoch;
}

/** A second process cannot register right after a heartbeat of the first one. */
async function refuseSecondProcess({ client, expect }: CaseContext, broker: FakeBroker): Promise<void> {
  // On a busy machine the session may end between the two requests. They are then sent again.
  const { registration } = await client.waitFor(
    preparation('two requests within one session'),
    async () => {
      const { monotonicMs } = await client.now();
      const heartbeat = await broker.heartbeat();
      const registration = await broker.register('second');
      const isInTime = (await client.now()).monotonicMs - monotonicMs < sessionMs / 2;
      return { registration, hasSession: isInTime && heartbeat.errorCode === errorCodes.NONE };
    },
    ({ hasSession }) => hasSession,
  );
  expect('REG-003', registration.errorCode, 'error code for a second process').isError(
    'DUPLICATE_BROKER_REGISTRATION',
  );
}

/** The first process stops its heartbeats, so Metadata soon lists only the real brokers. */
async function fenceSilentProcess(
  { client, cluster, expect }: CaseContext,
  broker: FakeBroker,
): Promise<void> {
  await client.waitFor(
    preparation('the fake broker in Metadata'),
    async () => {
      await broker.heartbeat();
      return await listedBrokers(client);
    },
    (ids) => ids.includes(broker.id),
  );

  const realBrokers = cluster.nodes.toSorted((one, other) => one - other);
  const listed = await client.eventually(
    () => listedBrokers(client),
    (ids) => ids.join() === realBrokers.join(),
  );
  expect('REG-005', listed, 'brokers in Metadata after the last heartbeat', 'cluster-state').equals(
    realBrokers,
  );
}

/** Once a session has ended, the next process can register, with a higher broker epoch. */
async function registerLaterProcesses(
  { client, expect, evidence }: CaseContext,
  broker: FakeBroker,
  firstEpoch: bigint,
): Promise<void> {
  const registerEventually = (incarnation: string) =>
    client.eventually(
      () => broker.register(incarnation),
      ({ errorCode }) => errorCode === errorCodes.NONE,
    );

  const second = await registerEventually('second');
  expect('REG-002', second.brokerEpoch, 'epoch of the second process').atLeast(firstEpoch + 1n);
  evidence('registrations', 2);

  // Like a broker after a crash, the third process repeats its request throughout the session of the second.
  await broker.heartbeat();
  const third = await registerEventually('third');
  expect('REG-047', third.errorCode, 'error code for a process that has repeated its registration').isError(
    'NONE',
  );
}
