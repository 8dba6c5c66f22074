import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { readProduce } from '../../driver/client/data-requests.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { changeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';
import {
  controllersOf,
  type LaggingRoles,
  requireSingleCuts,
  rolesBesideController,
  shortLagSettings,
} from '../../testkit/cluster/lagging-follower.ts';
import {
  hasIsr,
  type PartitionState,
  partitionState,
  readUpTo,
  recordValues,
  untilInSync,
  untilListed,
  untilPartition,
} from '../../testkit/cluster/replicas.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { sendProduce } from '../../testkit/records/waiting-fetch.ts';

const minimum = 'min.insync.replicas';
/** A leader that commits alone responds well within this time. */
const writeTimeoutMs = 3_000;
/** A broker repeats an unanswered request for metadata within this time. */
const metadataRetryMs = 5_000;

interface Roles extends LaggingRoles {
  readonly controllers: readonly number[];
  readonly topic: string;
  /** The partition in the Metadata of the third broker. */
  state(): Promise<PartitionState>;
}

export default defineCase({
  id: 'election/higher-minimum',
  why: 'A leader with the old minimum commits alone, while the controller keeps its follower eligible under the new one.',
  checks: ['ELE-035'],
  nodes: 3,
  needs: ['isolate', 'kill', 'pause', 'restart'],
  apis: { IncrementalAlterConfigs: 0 },
  axes: { removedBy: ['leader', 'controller'] },
  optionalConfig: shortLagSettings,
  destructive: true,
  mayDamage: true,

  async run(context) {
    // Raise min.insync.replicas from 1 to 2 while the leader gets no metadata updates. Its follower leaves
    // the ISR, the leader takes a write alone and is killed. If that write was acknowledged, the next leader
    // must have it.
    const { client, cluster, axis, expect, topicName, untestable } = context;
    const { settings } = await client.createTopic(topicName('probe'), { configs: { [minimum]: '2' } });
    if (!settings.includes(minimum)) untestable(`the subject does not apply ${minimum} of a topic`);

    await requireSingleCuts(context);
    const roles = await rolesBesideController(context);
    const { leader, follower, other } = roles;
    const controllers = controllersOf(context, roles);
    const topic = topicName();
    const configs = { [minimum]: '1', 'unclean.leader.election.enable': 'false' };
    await client.createTopic(topic, { replicas: [leader, follower], configs });
    await untilInSync(client, topic, [leader, follower]);
    await client.store(topic, 0, await recordOf(context, 'before'));

    const connection = await client.connect(other);
    const state = async () => await partitionState(client, topic, { connection });
    for (const controller of controllers) await cluster.holdResponses(controller, leader, apiKeys.Fetch);
    const [errorCode] = await changeConfigs(client, [[TOPIC, topic, [[minimum, SET, '2']]]], { node: other });
    if (errorCode !== NONE) untestable(`${minimum} of a topic cannot be changed`);
    const write = axis.removedBy === 'leader' ? writeAfterLag : writeAfterFencing;
    const isAcknowledged = await write(context, { ...roles, controllers, topic, state });

    // The follower is active before the leader returns, so the controller elects it if it is eligible.
    await untilListed(client, follower);
    await untilPartition(client, topic, (now) => now.leader !== leader);
    await cluster.start(leader);
    await untilInSync(client, topic, [leader, follower]);

    const { baseOffset } = await client.store(topic, 0, await recordOf(context, 'after'));
    const read = recordValues(await readUpTo(client, topic, baseOffset + 1n));
    const lost = ['before', ...(isAcknowledged ? ['alone'] : [])].filter((value) => !read.includes(value));
    expect('ELE-035', lost, 'acknowledged records that the new leader lacks', {
      key: 'kept',
      compares: 'lost-records',
    }).equals([]);
  },
});

const recordOf = async ({ client }: CaseContext, value: string): Promise<Uint8Array> =>
  batch([{ key: null, value, timestamp: await wallClock(client) }]);

/** Lets the leader remove its follower, writes and kills the leader. Returns whether the write succeeded. */
async function writeAfterLag(context: CaseContext, roles: Roles): Promise<boolean> {
  const { client, cluster } = context;
  const { topic, controllers, leader, follower, state } = roles;
  await cluster.cut(leader, follower);
  const connection = await client.connect(leader);
  await client.store(topic, 0, await recordOf(context, 'lag'), { acks: 1 });
  // A controller may also protect the records by refusing the proposal, so the ISR need not shrink.
  await client.eventually(state, hasIsr([leader]));
  await requireLateMetadata(context, roles);

  const { errorCode } = await client.produce(topic, 0, await recordOf(context, 'alone'), {
    connection,
    timeoutMs: writeTimeoutMs,
  });
  await cluster.stop(leader, 'kill');
  for (const controller of controllers) await cluster.mend(controller, leader);
  await cluster.mend(leader, follower);
  return errorCode === NONE;
}

/**
 * Like `writeAfterLag`, but the controller removes the follower. The leader learns of the new minimum and of
 * the smaller ISR while the write waits.
 */
async function writeAfterFencing(context: CaseContext, roles: Roles): Promise<boolean> {
  const { client, cluster } = context;
  const { topic, controllers, leader, follower, state } = roles;
  // If the brokers are also the controllers, a majority needs the follower, so only a clean stop can remove
  // it.
  const isStopped = cluster.linksCarryMetadata;
  await (isStopped ? cluster.stop(follower, 'clean') : cluster.pause(follower));
  await client.waitFor(
    isStopped
      ? preparation('an ISR without the stopped follower')
      : promised('ISR-008', 'an ISR without the paused follower'),
    state,
    hasIsr([leader]),
  );
  // The next response that is held has both changes. No request shows that it has been sent.
  await client.sleep(metadataRetryMs);
  await requireLateMetadata(context, roles);

  const connection = await client.connect(leader);
  const records = await recordOf(context, 'alone');
  await sendProduce(client, connection, { topic, records, timeoutMs: writeTimeoutMs });
  // No response shows that the Produce request has begun to wait.
  await client.sleep(writeTimeoutMs / 10);
  for (const controller of controllers) await cluster.mend(controller, leader);
  const reply = await connection.receive();

  await cluster.stop(leader, 'kill');
  await (isStopped ? cluster.start(follower) : cluster.resume(follower));
  return reply.kind === 'answer' && readProduce(reply.body).errorCode === NONE;
}

/** Ends the case unless the leader still leads, and still has the metadata from before the faults. */
async function requireLateMetadata({ client, untestable }: CaseContext, roles: Roles): Promise<void> {
  const { topic, leader, follower, state } = roles;
  const own = await partitionState(client, topic, { connection: await client.connect(leader) });
  const current = await state();
  if (current.leader !== leader || !hasIsr([leader, follower])(own))
    untestable('links: the metadata of the leader cannot be held back while its heartbeats pass');
}
