/**
 * Decides when a stopping broker leaves the metadata quorum. Its node may be a voter that other stopping
 * brokers still need.
 *
 * Units   monotonic milliseconds.
 * Source  OURS
 */
import type { Controller } from '../../cluster/controller/controller.ts';
import { liveBrokers } from '../../cluster/metadata/image.ts';
import type { RaftNode } from '../../cluster/quorum/raft-node.ts';
import type { Actor } from '../../core/base/actor.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import type { BrokerLifecycle } from './broker-lifecycle.ts';

/** How long the controller keeps running after its broker has stopped. */
const NEEDED_FOR_MS = 3_000;

/** The node stays in the quorum until its own broker and all other stopping brokers have stopped. */
export function leavesAfter(
  lifecycle: BrokerLifecycle,
  node: RaftNode,
  nodeId: number,
  controller: Controller | undefined,
): Actor {
  const isNeeded = (): boolean =>
    controller !== undefined &&
    !node.isMajorityUnreachable &&
    [...liveBrokers(controller.image)].some((other) => other.id !== nodeId && other.inControlledShutdown);
  let endsAt: MonotonicMs | undefined;
  let hasLeft = false;
  return {
    name: 'departure',
    hasMail: () => !hasLeft && lifecycle.state === 'SHUTTING_DOWN' && (endsAt === undefined || !isNeeded()),
    nextDeadline: () => (hasLeft ? undefined : endsAt),
    turn(now) {
      endsAt ??= later(now.monotonicMs, NEEDED_FOR_MS);
      if (isNeeded() && now.monotonicMs < endsAt) return;
      hasLeft = true;
      node.leave(now);
    },
  };
}
