/**
 * The steps of the model `administration` that move replicas between brokers and log directories, and leaders
 * between replicas. `slots` has the topics that steps name. A step's `manner` may ask for an invalid request,
 * which must change nothing.
 */
import { noNode } from '../../../driver/security/foreign-changes.ts';
import { listsEveryNode } from '../../../testkit/cluster/listed-replicas.ts';
import { between, listOf, oneOf } from '../../scenarios/fields.ts';
import type { StepKinds } from '../../scenarios/model.ts';
import { type AdminState, isValid, type Manner, type Topic, timeoutMs } from './admin-state.ts';
import { asFlaw } from './entries.ts';
import { operation } from './operation.ts';
import { topicField } from './topic-steps.ts';

/** Reassigns all partitions of the topic, and notes their targets. Null cancels. */
export async function reassign(
  admin: AdminState,
  topic: Topic,
  replicas: readonly number[] | null,
  manner: Manner = 'once',
): Promise<void> {
  const { settings, logs } = topic;
  const partitions = logs.map(({ partition }) => ({
    partitionIndex: partition.index,
    replicas: replicas && [...replicas],
  }));
  const body = { timeoutMs, topics: [{ name: settings.name, partitions }] };
  const outcome = await admin.send('AlterPartitionReassignments', body, { manner: asFlaw(manner), upTo: 0 });
  admin.hasMoved = true;
  topic.mayBeMoving = true;
  // Each partition has its own result, so after an error some may have been changed.
  for (const log of outcome === 'refused' && !isValid(manner) ? [] : logs)
    log.target = outcome === 'accepted' && replicas ? replicas : undefined;
}

/** Sends ElectLeaders for all partitions of the topic. */
export async function elect(admin: AdminState, { settings, logs }: Topic): Promise<void> {
  const topicPartitions = [{ topic: settings.name, partitions: [...logs.keys()] }];
  await admin.send('ElectLeaders', { topicPartitions, timeoutMs });
}

export const directorySteps: StepKinds<AdminState> = {
  'move-to-directory': operation(
    'AlterReplicaLogDirs',
    3,
    { topic: topicField, broker: between(0, 2), directory: between(0, 1) },
    async (admin, step) => {
      const { brokers } = admin;
      const { topic } = admin.slots[step.topic]!;
      const node = brokers.running[step.broker % brokers.running.length]!;
      if (!topic?.isUsed || !brokers.client.versions('DescribeLogDirs')) return;
      const described = await brokers.call(node, 'DescribeLogDirs', { topics: [] });
      const paths = described?.results.map(({ logDir }) => logDir).sort() ?? [];
      const path = isValid(step.manner) ? paths[step.directory % paths.length] : '/no-such-directory';
      if (path === undefined) return;
      const topics = [{ name: topic.settings.name, partitions: [...topic.logs.keys()] }];
      await admin.send('AlterReplicaLogDirs', { dirs: [{ path, topics }] }, { node });
      admin.hasMoved = true;
    },
  ),
};

export const replicaSteps: StepKinds<AdminState> = {
  // Sends one reassignment for each of `sizes`, to that many brokers; null cancels. Each replaces the one
  // before. On three brokers the first cannot add a replica.
  reassign: operation(
    'AlterPartitionReassignments',
    5,
    { topic: topicField, first: between(0, 2), sizes: listOf(oneOf(2, 2, 2, 3, null), 1, 3) },
    async (admin, { topic: at, first, sizes, manner }) => {
      const { topic } = admin.slots[at]!;
      const { nodes } = admin.context.cluster;
      if (topic === undefined || !admin.hasReplicas || (await listsEveryNode(admin.context, admin.brokers)))
        return;
      for (const [turn, size] of sizes.entries()) {
        const chosen = [0, 1, 2]
          .slice(0, size ?? 0)
          .map((next) => nodes[(first + turn + next) % nodes.length]!);
        const valid = size === null ? null : chosen;
        const mayReplace = topic.mayBeMoving && valid !== null && isValid(manner);
        await reassign(admin, topic, isValid(manner) ? valid : [...chosen, noNode], manner);
        // A reassignment that replaces another one need not end as requested (AMB-RAS-1, AMB-RAS-2).
        for (const replicas of mayReplace ? [null, valid] : []) await reassign(admin, topic, replicas);
      }
    },
  ),
  elect: operation('ElectLeaders', 3, { topic: topicField }, async (admin, { topic: at }) => {
    const { topic } = admin.slots[at]!;
    if (topic) await elect(admin, topic);
  }),
};
