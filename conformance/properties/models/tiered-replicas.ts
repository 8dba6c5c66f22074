/**
 * The model `tiered-replicas`: the random writes and reads of `tiered-partition` on three brokers, with steps
 * that move or kill the leader. Each new leader must return all records.
 */
import { Partition } from '../../testkit/cluster/partition-requests.ts';
import { between } from '../scenarios/fields.ts';
import { type Model, stepKind } from '../scenarios/model.ts';
import { Failover, follower } from './failover.ts';
import {
  beginTiered,
  deleteBefore,
  type TieredState,
  tieredPartition,
  untilRemote,
  verify,
  writeBatches,
} from './tiered-partition.ts';
import { prepareRestart } from './transactional-writer.ts';

interface State extends TieredState {
  readonly failover: Failover;
}

/**
 * Checks the log at a new leader. A follower need not have had the log start offset of its leader (DRC-007),
 * so the records are deleted once more.
 */
async function verifyNewLeader(state: State): Promise<void> {
  if (state.start > 0n) await deleteBefore(state, state.start);
  await verify(state, 'TIR-020');
}

/**
 * Waits until all running brokers name the same leader. Before that, the former leader can give the end of
 * the log, and the new one then serve a read with a high watermark that is still lower.
 */
async function untilLeaderIsKnown(partition: Partition): Promise<void> {
  const { brokers } = partition;
  await brokers.waitFor(partition.awaited('the same leader in the Metadata of all brokers'), async () => {
    const leaders = new Set<number | undefined>();
    for (const node of brokers.running) leaders.add((await partition.led(node))?.leader);
    return leaders.size === 1 ? [...leaders][0] : undefined;
  });
}

const moveLeader = stepKind(3, { to: between(0, 1) }, async (state: State, step) => {
  const { failover, topic } = state;
  const partition = new Partition(failover.brokers, topic.name);
  await failover.move(partition, follower(step.to));
  await untilLeaderIsKnown(partition);
  await verifyNewLeader(state);
});

const killLeader = stepKind(1, {}, async (state: State) => {
  const { context, failover, topic, writers } = state;
  await prepareRestart(writers);
  await failover.lose(await context.client.leaderOf(topic.name), 'kill');
  await verifyNewLeader(state);
  if (!context.cluster.avoidsKnownBug('FAULT-1', 'a replica that returns below the local log start offset')) {
    // The lost broker will have to begin at the local log start offset of the new leader.
    await writeBatches(state, { batches: 12, recordsEach: 1, olderBy: 0 });
    await untilRemote(state);
  }
  await failover.regain();
});

export const tieredReplicas: Model<State> = {
  ...tieredPartition,
  name: 'tiered-replicas',
  why: 'Every leader of a tiered partition returns exactly its records, whichever broker has copied them.',
  nodes: 3,
  steps: { ...tieredPartition.steps, 'move-leader': moveLeader },
  faults: {
    checks: [...tieredPartition.faults!.checks, 'GUA-009'],
    steps: { 'kill-leader': killLeader },
  },

  async begin(context) {
    const state = await beginTiered(context, context.cluster.nodes.slice(0, 3));
    return { ...state, failover: new Failover(context, [state.topic.name]) };
  },

  restore: async ({ failover }) => await failover.regain(),
};
