import { type CaseDefinition, zooKeeperFormOf } from '../../case.ts';

/**
 * Derives the case that runs in ZooKeeper mode from one that registers fake brokers at a KRaft controller.
 * That case must get these brokers from `joinCluster` or `FakeLeader`, which know both modes.
 */
export function inZooKeeperMode(original: CaseDefinition): CaseDefinition {
  const { id, why, needs = [], controllers: _, fallback: __, ...facts } = original;
  return {
    ...facts,
    id: zooKeeperFormOf(id),
    why: `${why} In ZooKeeper mode a broker learns its roles from LeaderAndIsr.`,
    needs: [...new Set([...needs, 'zookeeper', 'listen'] as const)],
  };
}
