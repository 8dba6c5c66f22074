/**
 * The replicas of a partition before, during and after a reassignment.
 *
 * Shape   pure functions. During a reassignment `replicas` lists the target replicas first, then those that
 *         are being removed.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/ControllerContext.scala#ReplicaAssignment; KIP-455
 */
import type { ReplicaAssignment } from '../../zookeeper/znodes/topic.ts';

export const assignmentOf = (replicas: readonly number[]): ReplicaAssignment => ({
  replicas,
  addingReplicas: [],
  removingReplicas: [],
});

const without = (ids: readonly number[], others: readonly number[]): number[] =>
  ids.filter((id) => !others.includes(id));

/** The replicas before the reassignment. */
export const originReplicas = ({ replicas, addingReplicas }: ReplicaAssignment): readonly number[] =>
  without(replicas, addingReplicas);

/** The replicas after it. */
export const targetReplicas = ({ replicas, removingReplicas }: ReplicaAssignment): readonly number[] =>
  without(replicas, removingReplicas);

export const isReassigned = ({ addingReplicas, removingReplicas }: ReplicaAssignment): boolean =>
  addingReplicas.length > 0 || removingReplicas.length > 0;

/** Begins a reassignment, or replaces the target of the one that runs. */
export function reassignedTo(assignment: ReplicaAssignment, target: readonly number[]): ReplicaAssignment {
  const origin = originReplicas(assignment);
  const replicas = [...new Set([...target, ...origin])];
  return {
    replicas,
    addingReplicas: without(replicas, origin),
    removingReplicas: without(replicas, target),
  };
}

export const withoutReplica = (assignment: ReplicaAssignment, id: number): ReplicaAssignment => ({
  replicas: without(assignment.replicas, [id]),
  addingReplicas: without(assignment.addingReplicas, [id]),
  removingReplicas: without(assignment.removingReplicas, [id]),
});

export const isSameAssignment = (a: ReplicaAssignment, b: ReplicaAssignment): boolean =>
  isSameList(a.replicas, b.replicas) &&
  isSameList(a.addingReplicas, b.addingReplicas) &&
  isSameList(a.removingReplicas, b.removingReplicas);

export const isSameList = (a: readonly number[], b: readonly number[]): boolean =>
  a.length === b.length && a.every((id, at) => id === b[at]);
