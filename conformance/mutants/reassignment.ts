/** Mutants of chapter 22: each loses a copy of a partition on its way to other brokers, or hides what is in progress. */
import type { Mutant } from './define.ts';

const reassignments = 'reference/cluster/controller/reassignments.ts';
const change = 'reference/cluster/election/change-partition.ts';

export const reassignmentMutants: readonly Mutant[] = [
  {
    id: 'RAS-001-a',
    requirement: 'RAS-001',
    file: reassignments,
    from: 'if (fault !== undefined) return topicFault(39, fault);',
    to: 'if (fault !== undefined && replicas.length > 0) return topicFault(39, fault);',
    killedBy: 'reassignment/impossible-replicas',
  },
  {
    id: 'RAS-002-a',
    requirement: 'RAS-002',
    file: reassignments,
    from: 'const all = [...replicas, ...removingReplicas];',
    to: 'const all = [...replicas];',
    killedBy: 'reassignment/add-and-remove',
  },
  {
    id: 'RAS-003-a',
    requirement: 'RAS-003',
    file: change,
    from: 'if (inSync.length === 0 || !awaited.every((id) => inSync.includes(id))) return draft;',
    to: 'if (inSync.length === 0) return draft;',
    killedBy: 'reassignment/add-and-remove',
  },
  {
    id: 'RAS-004-a',
    requirement: 'RAS-004',
    file: change,
    from: 'leader: isElected || loses ? leader',
    to: 'leader: isElected ? leader',
    killedBy: 'reassignment/add-and-remove',
  },
  {
    id: 'RAS-005-a',
    requirement: 'RAS-005',
    file: reassignments,
    from: 'const replicas = partition.replicas.filter(stays);',
    to: 'const replicas = partition.replicas.filter((id) => stays(id) && partition.removingReplicas?.includes(id) !== true);',
    killedBy: 'reassignment/add-and-remove',
  },
  {
    id: 'RAS-006-a',
    requirement: 'RAS-006',
    file: reassignments,
    from: '.filter((partition) => isReassigned(partition) && numbers',
    to: '.filter((partition) => numbers',
    killedBy: 'reassignment/add-and-remove',
  },
  {
    id: 'RAS-007-a',
    requirement: 'RAS-007',
    file: 'reference/partitions/fetch/throttled-followers.ts',
    from: 'if (!isFollower(params) || !throttle.quota.isExceeded(now)) return targets;',
    to: 'if (params.version >= 0) return targets;',
    killedBy: 'reassignment/throttled',
  },
  {
    id: 'RAS-007-b',
    requirement: 'RAS-007',
    file: 'reference/partitions/followers/replica-fetcher.ts',
    from: 'this.#holdBack(now);',
    to: '',
    killedBy: 'reassignment/throttled',
  },
  {
    id: 'RAS-008-a',
    requirement: 'RAS-008',
    file: 'reference/partitions/fetch/throttled-followers.ts',
    from: '!partition.isInSync(params.replicaId) &&',
    to: '',
    killedBy: 'reassignment/throttled-in-sync',
  },
  {
    id: 'RAS-010-a',
    requirement: 'RAS-010',
    file: 'reference/cluster/controller/reassignments.ts',
    from: 'added.length > 0 ? added : (partition.addingReplicas ?? [])',
    to: 'added',
    killedBy: 'reassignment/repeated',
  },
  {
    id: 'RAS-011-a',
    requirement: 'RAS-011',
    file: 'reference/cluster/election/change-partition.ts',
    from: 'needsAll ? target : addingReplicas.filter(stay)',
    to: 'target',
    killedBy: 'reassignment/replica-that-is-down',
  },
  {
    id: 'RAS-012-a',
    requirement: 'RAS-012',
    file: 'reference/cluster/controller/partition-changes.ts',
    from: 'const isFit: IsFit = (id) => id === broker || view.isActive(id);',
    to: `const isFit: IsFit = (id) => id === broker || view.isActive(id);
      const [moved] = [...view.image.brokers.keys()].flatMap((id) => [...view.partitionsOf(id)]);
      if (moved !== undefined && [...view.partitionsOf(broker)].length === 0)
        return partitionChange(view, moved, { replicas: [...moved.partition.replicas, broker] });`,
    killedBy: 'reassignment/joining-broker',
  },
  {
    id: 'RAS-013-a',
    requirement: 'RAS-013',
    file: 'reference/cluster/controller/reassignments.ts',
    from: '!mayChangeFactor && factor !== replicas.length',
    to: '!mayChangeFactor && factor > replicas.length',
    killedBy: 'reassignment/each-partition',
  },
  {
    id: 'RAS-014-a',
    requirement: 'RAS-014',
    file: 'reference/cluster/controller/reassignments.ts',
    from: ' && numbers?.has(partition.partition) !== false',
    to: '',
    killedBy: 'reassignment/in-progress',
  },
  {
    id: 'RAS-015-a',
    requirement: 'RAS-015',
    file: 'reference/cluster/controller/reassignments.ts',
    from: 'inSync.length === 0 && !view.allowsUncleanElection',
    to: 'inSync.length === 0 && view.allowsUncleanElection',
    killedBy: 'reassignment/in-progress',
  },
];
