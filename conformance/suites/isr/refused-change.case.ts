import { NONE, REQUEST_TIMED_OUT } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { preparation, promised } from '../../driver/waits.ts';
import {
  controllersOf,
  cutOffFollower,
  type LaggingRoles,
  requireSingleCuts,
  rolesBesideController,
  shortLagSettings,
} from '../../testkit/cluster/lagging-follower.ts';
import { eventualIsr, partitionState, sortedIds, untilInSync } from '../../testkit/cluster/replicas.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

/** Enough for a follower to catch up. */
const joinMs = 5_000;
const writeMs = 300;

export default defineCase({
  id: 'isr/refused-change',
  why: 'A leader counts a follower as soon as it requests to add it, and must stop when the controller refuses.',
  checks: ['ISR-009'],
  nodes: 3,
  needs: ['isolate', 'restart'],
  // The leader sends no heartbeats while it is cut off. Apache Kafka refuses the follower
  // until its former session has ended.
  optionalConfig: { ...shortLagSettings, 'broker.session.timeout.ms': '15000' },
  destructive: true,

  async run(context) {
    // The follower catches up while the leader cannot reach the controller, so the proposal to add it stays
    // open. The follower stops before that proposal arrives. After the refusal the leader must acknowledge
    // writes without it.
    const { client, cluster, expect, topicName, untestable } = context;
    await requireSingleCuts(context);
    const roles = await rolesBesideController(context);
    const { leader, follower, other } = roles;
    const controllers = controllersOf(context, roles);
    const replicas = [leader, follower];
    // The ISR of `witness`, which another broker leads, shows when the controller knows of the stop.
    const [topic, witness] = [topicName(), topicName('witness')];
    await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': '1' } });
    await client.createTopic(witness, { replicas: [other, follower] });
    await untilInSync(client, witness, [other, follower]);
    const connection = await client.connect(other);
    const isInSync = async (name: string): Promise<boolean> =>
      (await partitionState(client, name, { connection })).isr.includes(follower);

    await cutOffFollower(context, topic, roles);
    await client.waitFor(
      preparation('a record that is acknowledged without the follower'),
      async () => await write(context, topic),
      (errorCode) => errorCode === NONE,
    );
    for (const controller of controllers) await cluster.cut(leader, controller);
    if (!(await isAwaitedAfterCatchingUp(context, topic, roles)))
      untestable('the leader does not wait for the follower that has caught up');
    if (await isInSync(topic)) untestable('links: the ISR has changed although the leader is cut off');

    // A clean stop may wait for the leader, which returns once the controller knows of the stop.
    const reconnect = async (): Promise<void> => {
      await client.waitFor(
        preparation('the stop of the follower'),
        () => isInSync(witness),
        (is) => !is,
      );
      for (const controller of controllers) await cluster.mend(leader, controller);
    };
    await Promise.all([cluster.stop(follower, 'clean'), reconnect()]);
    await cluster.mend(leader, follower);

    await client.waitFor(
      promised('ISR-009', 'an acknowledged record without the stopped follower'),
      async () => await write(context, topic),
      (errorCode) => errorCode === NONE,
      { intervalMs: 1_000, timeoutMs: 45_000 },
    );
    await cluster.start(follower);
    const { isr } = await eventualIsr(client, topic, replicas);
    expect('ISR-009', isr, 'ISR after the follower has returned', 'cluster-state').equals(
      sortedIds(replicas),
    );
  },
});

/** Writes one record with acks=−1, and returns the error code. */
const write = async ({ client }: CaseContext, topic: string): Promise<number> =>
  (await client.produce(topic, 0, await oneRecordBatch(client), { timeoutMs: writeMs })).errorCode;

/**
 * Lets the follower fetch until a write waits for it, which shows that the leader counts it again. The link
 * stays cut.
 */
async function isAwaitedAfterCatchingUp(
  context: CaseContext,
  topic: string,
  { leader, follower }: LaggingRoles,
): Promise<boolean> {
  const { client, cluster } = context;
  const letFetch = async (ms: number): Promise<void> => {
    await cluster.mend(leader, follower);
    await client.sleep(ms);
    await cluster.cut(leader, follower);
  };
  const isAwaited = async (): Promise<boolean> => (await write(context, topic)) === REQUEST_TIMED_OUT;
  return await client.within(joinMs, isAwaited, Boolean, { intervalMs: writeMs, pause: letFetch });
}
