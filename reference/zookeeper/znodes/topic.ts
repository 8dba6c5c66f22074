/**
 * `/brokers/topics/T`: the replicas of a topic's partitions; `…/partitions/P/state`: leader and ISR of one
 * partition.
 *
 * Shape   encodes version 3 of a topic and version 1 of a state; decodes all.
 * Units   topic ids are 32 hex digits; the version of the state znode is the partition epoch.
 * Errors  `undefined` for malformed data.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/ZkData.scala#TopicZNode, #TopicPartitionStateZNode
 */
import { uuidFromBase64, uuidToBase64 } from '../../core/protocol/uuid.ts';
import { asDigits, asInt, asInts, asMap, asText, readJson, writeJson } from './json.ts';

export interface ReplicaAssignment {
  /** Includes the replicas that a reassignment is adding or removing. */
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
}

export interface TopicAssignment {
  /** `undefined` where it was written before Kafka 2.8 or by a tool; the controller then assigns an id. */
  readonly topicId: string | undefined;
  readonly partitions: ReadonlyMap<number, ReplicaAssignment>;
}

export function encodeTopic({ topicId, partitions }: TopicAssignment): Uint8Array {
  const listed = (list: keyof ReplicaAssignment, isShown: (ids: readonly number[]) => boolean) =>
    Object.fromEntries(
      [...partitions].filter(([, of]) => isShown(of[list])).map(([number, of]) => [number, of[list]]),
    );
  const isFilled = (ids: readonly number[]): boolean => ids.length > 0;
  return writeJson({
    partitions: listed('replicas', () => true),
    ...(topicId !== undefined && { topic_id: uuidToBase64(topicId) }),
    adding_replicas: listed('addingReplicas', isFilled),
    removing_replicas: listed('removingReplicas', isFilled),
    version: 3,
  });
}

/** Version 1 has only `partitions`, version 2 no `topic_id`. */
export function decodeTopic(data: Uint8Array): TopicAssignment | undefined {
  const json = readJson(data);
  const topicId = uuidFromBase64(asText(json?.topic_id) ?? '');
  const replicas = asMap(json?.partitions ?? {}, asInts);
  const adding = asMap(json?.adding_replicas ?? {}, asInts);
  const removing = asMap(json?.removing_replicas ?? {}, asInts);
  const isIdSound = topicId !== undefined || json?.topic_id === undefined;
  if (json === undefined || !isIdSound || !replicas || !adding || !removing) return undefined;
  const partitions = new Map<number, ReplicaAssignment>();
  for (const [key, ids] of replicas) {
    const number = asInt(asDigits(key));
    if (number === undefined || number < 0) return undefined;
    partitions.set(number, {
      replicas: ids,
      addingReplicas: adding.get(key) ?? [],
      removingReplicas: removing.get(key) ?? [],
    });
  }
  return { topicId, partitions };
}

export interface StoredPartitionState {
  /** −1: none. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  /** The leader was elected outside the ISR, and the ISR has not grown since (KIP-704). */
  readonly isRecovering: boolean;
  /** The epoch of the controller that wrote the state. */
  readonly controllerEpoch: number;
}

export const encodePartitionState = (state: StoredPartitionState): Uint8Array =>
  writeJson({
    controller_epoch: state.controllerEpoch,
    leader: state.leader,
    version: 1,
    ...(state.isRecovering && { leader_recovery_state: 1 }),
    leader_epoch: state.leaderEpoch,
    isr: state.isr,
  });

export function decodePartitionState(data: Uint8Array): StoredPartitionState | undefined {
  const json = readJson(data);
  const leader = asInt(json?.leader);
  const leaderEpoch = asInt(json?.leader_epoch);
  const controllerEpoch = asInt(json?.controller_epoch);
  const isr = asInts(json?.isr);
  const recovery = json?.leader_recovery_state ?? 0;
  if (leader === undefined || leaderEpoch === undefined || controllerEpoch === undefined) return undefined;
  if (isr === undefined || (recovery !== 0 && recovery !== 1)) return undefined;
  return { leader, leaderEpoch, isr, isRecovering: recovery === 1, controllerEpoch };
}
