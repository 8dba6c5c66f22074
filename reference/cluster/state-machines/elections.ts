/**
 * The leader elections of ZooKeeper mode, one for each reason to elect.
 *
 * Shape   a pure function of the partition and of the live brokers.
 * Units   the elected state has the next leader epoch, and the partition epoch of the state before it.
 * Errors  `elected` is `undefined` where no replica can lead.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/Election.scala,
 *         PartitionStateMachine.scala#PartitionLeaderElectionAlgorithms
 */
import { targetReplicas } from './assignment.ts';
import type { ClusterState, LeaderAndIsr, Partition } from './cluster-state.ts';

export type ElectionKind =
  /** The leader is lost. */
  | 'offline'
  /** The same, and a replica outside the ISR may lead if no other can. */
  | 'unclean'
  /** The partition moves to other replicas. */
  | 'reassignment'
  /** The preferred replica is to become the leader. */
  | 'preferred'
  /** The leader is stopping. */
  | 'controlled-shutdown';

export interface Election {
  readonly elected: LeaderAndIsr | undefined;
  /** The replicas that must be told. */
  readonly recipients: readonly number[];
}

type Elect = (partition: Partition, before: LeaderAndIsr, cluster: ClusterState) => Election;

export const elect = (
  kind: ElectionKind,
  partition: Partition,
  before: LeaderAndIsr,
  cluster: ClusterState,
): Election => elections[kind](partition, before, cluster);

const elections: Readonly<Record<ElectionKind, Elect>> = {
  offline: (partition, before, cluster) => electOnline(partition, before, cluster, false),
  unclean: (partition, before, cluster) => electOnline(partition, before, cluster, true),
  reassignment(partition, before, cluster) {
    const recipients = targetReplicas(partition.assignment);
    // STM-027
    const leader = recipients.find((id) => before.isr.includes(id) && cluster.isOnline(id, partition));
    return { elected: ledBy(leader, before.isr, before), recipients };
  },
  preferred(partition, before, cluster) {
    const recipients = partition.assignment.replicas;
    const [first] = recipients;
    const canLead = first !== undefined && before.isr.includes(first) && cluster.isOnline(first, partition);
    return { elected: ledBy(canLead ? first : undefined, before.isr, before), recipients };
  },
  'controlled-shutdown'(partition, before, cluster) {
    const stays = (id: number): boolean => !cluster.stoppingBrokers.has(id);
    const recipients = partition.assignment.replicas.filter((id) => cluster.isServed(id, partition));
    const leader = recipients.find((id) => before.isr.includes(id) && stays(id));
    return { elected: ledBy(leader, before.isr.filter(stays), before), recipients };
  },
};

function electOnline(
  partition: Partition,
  before: LeaderAndIsr,
  cluster: ClusterState,
  mayBeUnclean: boolean,
): Election {
  const recipients = partition.assignment.replicas.filter((id) => cluster.isOnline(id, partition)); // FAI-001
  const inSync = recipients.find((id) => before.isr.includes(id));
  const isr = before.isr.filter((id) => cluster.isOnline(id, partition));
  if (inSync !== undefined) return { elected: ledBy(inSync, isr, before), recipients };
  const [outOfSync] = recipients;
  const elected =
    mayBeUnclean && outOfSync !== undefined
      ? ledBy(outOfSync, [outOfSync], { ...before, isRecovering: true }) // FAI-009
      : undefined;
  return { elected, recipients };
}

const ledBy = (
  leader: number | undefined,
  isr: readonly number[],
  before: LeaderAndIsr,
): LeaderAndIsr | undefined =>
  leader === undefined ? undefined : { ...before, leader, isr, leaderEpoch: before.leaderEpoch + 1 };
