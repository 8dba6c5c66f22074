import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { lagTimeOf } from '../../testkit/cluster/held-followers.ts';
import {
  controllersOf,
  cutOffFollower,
  type LaggingRoles,
  requireSingleCuts,
  rolesBesideController,
  shortLagSettings,
  withCutOffFollower,
} from '../../testkit/cluster/lagging-follower.ts';
import { partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

const attempts = 3;
/** Enough for a follower to catch up, and for the controller to accept it. */
const joinMs = 5_000;
const writeMs = 300;

export default defineCase({
  id: 'isr/unanswered-addition',
  why: 'The controller can elect a joining follower before its leader has learnt that it is in the ISR.',
  checks: ['ISR-004'],
  ...withCutOffFollower,
  // The leader keeps its session while the responses of the controller are held back.
  optionalConfig: { ...shortLagSettings, 'broker.session.timeout.ms': '600000' },
  minEvidence: { unanswered: 1 },

  async run(context) {
    await requireSingleCuts(context);
    for (let attempt = 1; attempt <= attempts; attempt++)
      if (await joinUnnoticed(context, await rolesBesideController(context), attempt)) return;
  },
});

/**
 * Lets a follower join while the leader hears nothing from the controller, and then writes records that the
 * follower does not get. Returns false if the leader has learnt of the new ISR, or the controller has not.
 */
async function joinUnnoticed(context: CaseContext, roles: LaggingRoles, attempt: number): Promise<boolean> {
  const { client, cluster, expect, evidence } = context;
  const { leader, follower, other } = roles;
  const controllers = controllersOf(context, roles);
  const topic = context.topicName(`attempt-${attempt}`);
  const configs = { 'min.insync.replicas': '1' };
  await client.createTopic(topic, { replicas: [leader, follower], configs });
  await cutOffFollower(context, topic, roles);

  const [atLeader, elsewhere] = [await client.connect(leader), await client.connect(other)];
  const isInIsr = async (connection = elsewhere): Promise<boolean> =>
    (await partitionState(client, topic, { connection })).isr.includes(follower);
  await client.waitFor(
    preparation('an ISR without the follower at the leader and at another broker'),
    async () => !(await isInIsr()) && !(await isInIsr(atLeader)),
    Boolean,
  );
  // A leader may also wait for a follower outside the ISR until it lags, so a short lag time is waited out.
  const lagMs = await lagTimeOf(context);
  const watchMs = lagMs <= joinMs ? 1.5 * lagMs : writeMs;

  for (const controller of controllers) await cluster.cut(controller, leader);
  await cluster.mend(leader, follower);
  const hasJoined = await client.within(joinMs, async () => await isInIsr(), Boolean, { intervalMs: 20 });
  await cluster.cut(leader, follower);

  let isUnanswered = false;
  const isOverAfterWrite = async (): Promise<boolean> => {
    const options = { acks: -1, timeoutMs: writeMs, connection: atLeader };
    const { errorCode } = await client.produce(topic, 0, await oneRecordBatch(client), options);
    if (!(await isInIsr()) || (await isInIsr(atLeader))) return true;
    isUnanswered = true;
    const what = 'a record is acknowledged without a follower that the controller has added to the ISR';
    return !expect('ISR-004', errorCode === NONE, what, { consequence: 'records' }).equals(false).passed;
  };
  if (hasJoined) await client.within(watchMs, isOverAfterWrite, Boolean, { intervalMs: writeMs });
  if (isUnanswered) evidence('unanswered');

  for (const controller of controllers) await cluster.mend(controller, leader);
  await cluster.mend(leader, follower);
  if (!isUnanswered) await untilInSync(client, topic, [leader, follower]);
  return isUnanswered;
}
