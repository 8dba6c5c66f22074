/**
 * How a broker in ZooKeeper mode refuses the requests of a former controller, and those that were meant for
 * its own earlier process. `core/fencing/epoch-rules.ts` tells the whole story of a paused controller.
 *
 * The broker remembers the highest controller epoch that it has seen in LeaderAndIsr, UpdateMetadata or
 * StopReplica. A new controller sends to all brokers at once, and from then on they refuse its predecessor.
 *
 * The broker epoch is the number of the ZooKeeper write that created the broker's znode, so it rises with
 * each registration. A request that was queued before a restart has the old one, and could make the new
 * process lead with an outdated state (KIP-380).
 *
 * Errors  STALE_BROKER_EPOCH takes precedence over STALE_CONTROLLER_EPOCH. OURS: INVALID_REQUEST for a KRaft
 *         controller, unless this broker is migrating.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/KafkaApis.scala#handleLeaderAndIsrRequest,
 *         ReplicaManager.scala#controllerEpoch; KIP-380
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { NO_LEADER_EPOCH, ZERO_UUID } from '../../core/base/ids.ts';
import { checkEpoch } from '../../core/fencing/epoch-rules.ts';
import type { Int64 } from '../../core/protocol/int64.ts';

/** The fields that all three requests have. */
export interface ControlRequest {
  readonly isKRaftController: boolean;
  readonly controllerEpoch: number;
  readonly brokerEpoch: Int64;
}

export class ControlFence {
  readonly obeyed = new ObeyedEpochs();
  readonly #brokerEpoch: () => number;
  readonly #kraftEpoch: (() => number) | undefined;
  #controllerEpoch = 0;
  /** The epochs of the last request that was accepted. */
  #lastEpochs = '';

  /**
   * Begins at controller epoch 0. A broker that migrates also passes `kraftEpoch`, the epoch of its
   * registration with the KRaft controllers.
   */
  constructor(brokerEpoch: () => number, kraftEpoch?: () => number) {
    this.#brokerEpoch = brokerEpoch;
    this.#kraftEpoch = kraftEpoch;
  }

  get controllerEpoch(): number {
    return this.#controllerEpoch;
  }

  /**
   * Checks the broker epoch and the controller epoch, and adopts the latter if both are valid. Returns NONE,
   * or the error with which the whole request is rejected. An accepted request with other epochs than the
   * last one clears `obeyed`.
   */
  check({ isKRaftController, controllerEpoch, brokerEpoch }: ControlRequest): number {
    const ownEpoch = this.#ownEpochFor(isKRaftController);
    if (ownEpoch === undefined) return errorCodes.INVALID_REQUEST;
    const life = checkEpoch('control.brokerEpoch', Number(brokerEpoch), ownEpoch());
    if (life !== 'NONE') return errorCodes[life]; // CTL-010
    const controller = checkEpoch('control.controllerEpoch', controllerEpoch, this.#controllerEpoch);
    if (controller === 'NONE') this.#controllerEpoch = controllerEpoch; // CTL-011
    if (controller === 'NONE') this.#noteAcceptedEpochs(`${controllerEpoch} ${brokerEpoch}`);
    return errorCodes[controller];
  }

  /**
   * Forgets the obeyed leader epochs if the controller epoch or the broker epoch has changed. After its
   * election, and after this broker has registered again, a controller sends all partitions with their
   * unchanged leader epochs, so that the broker creates any replica that it lacks.
   */
  #noteAcceptedEpochs(epochs: string): void {
    if (epochs !== this.#lastEpochs) this.obeyed.clear();
    this.#lastEpochs = epochs;
  }

  /**
   * Returns the getter of the broker epoch that this kind of controller knows. A broker that migrates has a
   * second broker epoch, from its registration with the KRaft controllers.
   */
  #ownEpochFor(isKRaftController: boolean): (() => number) | undefined {
    return isKRaftController ? this.#kraftEpoch : this.#brokerEpoch; // MIG-014
  }
}

/** Above this number the least recently named partitions are evicted. */
const MOST_PARTITIONS = 100_000;

/**
 * The latest leader epoch of each partition that one controller has sent in one broker epoch. OURS: it
 * outlives the replica. A late copy of a request could otherwise create a deleted replica again, and a new
 * topic of the same name would be rejected permanently.
 */
class ObeyedEpochs {
  readonly #epochs = new Map<string, number>();

  /** The latest leader epoch that the controller has sent for the partition, or −1. */
  of(topicId: string, partition: number): number {
    return this.#epochs.get(`${topicId}-${partition}`) ?? NO_LEADER_EPOCH; // CTL-012
  }

  /** Remembers the leader epoch of a partition, if its topic has an id. */
  add(topicId: string, partition: number, leaderEpoch: number): void {
    // Without an id the next topic of a name cannot be told from the deleted one.
    if (topicId === ZERO_UUID) return;
    const key = `${topicId}-${partition}`;
    this.#epochs.delete(key);
    this.#epochs.set(key, leaderEpoch);
    if (this.#epochs.size > MOST_PARTITIONS) this.#epochs.delete(this.#epochs.keys().next().value!);
  }

  clear(): void {
    this.#epochs.clear();
  }
}
