/**
 * Forces a cluster to elect a new controller, by a kill, a clean restart or a pause of the active one. A
 * `Situation` is the running test of one fault, with its brokers and clients. These changes are also made
 * while a broker is away, so that the new controller finds partitions without a leader, and ISRs that have
 * shrunk.
 *
 * No progress is required during a change. The recovery shows whether the last controller has taken over.
 */

import { ofMetadataLog } from '../../testkit/cluster/controllers.ts';
import type { Situation } from '../situation.ts';
import type { Workload } from '../workload/workload.ts';

/** How long a controller stays away: longer than voters wait for their leader, and shorter than a session. */
export const awayMs = 2_500;

interface ControllerChange {
  isOffered(context: Situation['context']): boolean;
  inject(situation: Situation, active: number): Promise<void>;
}

/** A restart erases what a node remembers of an earlier term, so the restarts come first. */
const changes: readonly ControllerChange[] = [
  { isOffered: () => true, inject: (situation, active) => restart(situation, active, 'kill') },
  {
    // A second broker need not be able to stop cleanly.
    isOffered: ({ cluster, offers }) => cluster.controllers.length > 0 && offers('restart'),
    inject: (situation, active) => restart(situation, active, 'clean'),
  },
  {
    isOffered: ({ cluster, offers }) => offers('pause') && cluster.controllers.length !== 1,
    inject: pauseUntilFormerReturns,
  },
];

/** Replaces the controller in each way that the subject offers. It does nothing after a failed failover. */
export async function changeController(situation: Situation): Promise<void> {
  const { workload, context } = situation;
  if (workload.endings.has('failover')) return;

  for (const { inject } of changes.filter(({ isOffered }) => isOffered(context))) {
    const active = await activeAmong(situation, candidatesOf(situation));
    if (active === undefined)
      return context.noteGap('not-occurred', 'changes of the controller, because the cluster named none', []);
    await inject(situation, active);
  }
  await activeAmong(situation, candidatesOf(situation));
}

/**
 * Finds the active controller among these nodes, according to the broker `asked` or to any. It prefers
 * DescribeQuorum, because in KRaft mode Metadata names any broker.
 */
export async function controllerAmong(
  workload: Workload,
  nodes: readonly number[],
  asked?: number,
): Promise<number | undefined> {
  const { brokers } = workload;
  const id = workload.offers('DescribeQuorum')
    ? (await brokers.call(asked, 'DescribeQuorum', ofMetadataLog, 1))?.topics[0]?.partitions[0]?.leaderId
    : (await brokers.call(asked, 'Metadata', { topics: [] }, 12))?.controllerId;
  return nodes.find((node) => node === id);
}

/** The nodes that can be the controller now. */
const candidatesOf = ({ context: { cluster }, brokers }: Situation): readonly number[] =>
  cluster.controllers.length > 0 ? cluster.controllers : brokers.running;

/**
 * Waits for as long as a failover takes until one of these nodes is the controller, and returns it. If
 * clients are not told which of the separate controllers is active, it returns the first one.
 */
async function activeAmong(
  situation: Situation,
  nodes: readonly number[],
  asked?: number,
): Promise<number | undefined> {
  const { workload, brokers, context } = situation;
  if (context.cluster.controllers.length > 0 && !workload.offers('DescribeQuorum')) return nodes[0];
  return await brokers.within(brokers.failoverMs, async () => await controllerAmong(workload, nodes, asked));
}

async function restart(situation: Situation, node: number, how: 'kill' | 'clean'): Promise<void> {
  const { cluster } = situation.context;
  if (cluster.controllers.includes(node)) return await cluster.restart(node, how);
  await situation.lose('kill', node);
  await situation.brokers.bringBack([node]);
  situation.workload.forgetLogStarts();
}

/** Pauses each controller until it is replaced, and ends when one is elected for the second time. */
async function pauseUntilFormerReturns(situation: Situation, first: number): Promise<void> {
  const former = new Set<number>();
  for (let active: number | undefined = first; active !== undefined && !former.has(active);) {
    former.add(active);
    active = await pauseUntilReplaced(situation, active);
  }
}

/**
 * Pauses the controller, and returns its successor. Where brokers keep the metadata and one is away, the
 * election needs the paused one too, so it only lets the term expire.
 */
async function pauseUntilReplaced(situation: Situation, node: number): Promise<number | undefined> {
  const { cluster, client } = situation.context;
  const isBroker = !cluster.controllers.includes(node);
  const others = candidatesOf(situation).filter((each) => each !== node);
  const hasMajority = !cluster.linksCarryMetadata || others.length >= 2;

  if (isBroker) await situation.lose('pause', node);
  else await cluster.pause(node);
  let successor: number | undefined;
  try {
    await client.sleep(awayMs);
    successor = hasMajority ? await activeAmong(situation, others) : undefined;
  } finally {
    await (isBroker ? situation.brokers.bringBack([node]) : cluster.resume(node));
  }

  // Until it learns of its successor, a broker still names itself.
  return isBroker && successor !== undefined ? await activeAmong(situation, others, node) : successor;
}
