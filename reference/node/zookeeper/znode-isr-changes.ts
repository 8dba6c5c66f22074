/**
 * Changes ISRs by writing the state znodes of partitions, as leaders did before
 * `inter.broker.protocol.version` 2.7. The controller learns of them by notifications.
 *
 * Shape   an actor. A write succeeds only if the znode has the version that the leader knows.
 * Units   monotonic milliseconds.
 * Errors  INVALID_UPDATE_VERSION if another broker has written; the next LeaderAndIsr has the newer state.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ZkAlterPartitionManager.scala,
 *         utils/ReplicationUtils.scala
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { ask, StepRunner, type Steps } from '../../cluster/zk-controller/steps.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs, type PartitionName } from '../../core/base/ids.ts';
import type { IsrAnswer, IsrPort, IsrProposal } from '../../partitions/isr/isr-port.ts';
import { isZkFailure, type ZooKeeper } from '../../zookeeper/api/zookeeper.ts';
import { encodePartitions } from '../../zookeeper/znodes/notifications.ts';
import { NEXT_ISR_CHANGE_PATH, partitionStatePath } from '../../zookeeper/znodes/paths.ts';
import { encodePartitionState } from '../../zookeeper/znodes/topic.ts';

export interface ZnodeIsrOptions {
  readonly zookeeper: ZooKeeper;
  readonly brokerId: number;
  /** The epoch of this broker's current controller. */
  readonly controllerEpoch: () => number;
  readonly answered: (proposal: IsrProposal, answer: IsrAnswer, now: Now) => void;
}

/** The controller is notified when no ISR has changed for this time, or after a minute of changes. */
const QUIET_MS = 5_000;
const LONGEST_MS = 60_000;

export class ZnodeIsrChanges implements Actor, IsrPort {
  readonly name = 'isr-changes';
  readonly #options: ZnodeIsrOptions;
  readonly #steps: StepRunner;
  readonly #changed = new Map<string, PartitionName>();
  #tellAt: MonotonicMs | undefined;
  #latestAt: MonotonicMs | undefined;

  constructor(options: ZnodeIsrOptions) {
    this.#options = options;
    this.#steps = new StepRunner(options.zookeeper);
  }

  propose(proposal: IsrProposal, now: Now): void {
    const done = (answer: IsrAnswer, then: Now): void => {
      if (answer.errorCode === errorCodes.NONE) this.#noteChange(proposal, then);
      this.#options.answered(proposal, answer, then);
    };
    this.#steps.run(this.#write(proposal), done, () => this.propose(proposal, now));
  }

  hasMail(): boolean {
    return this.#steps.hasMail();
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#tellAt;
  }

  turn(now: Now): void {
    this.#steps.turn(now);
    if (this.#tellAt === undefined || now.monotonicMs < this.#tellAt) return;
    const data = encodePartitions([...this.#changed.values()]);
    const request = {
      op: 'create',
      path: NEXT_ISR_CHANGE_PATH,
      data,
      mode: 'persistent-sequential',
    } as const;
    this.#options.zookeeper.ask(request, () => undefined);
    this.#changed.clear();
    this.#tellAt = undefined;
    this.#latestAt = undefined;
  }

  /** @requirement STM-023 */
  *#write(proposal: IsrProposal): Steps<IsrAnswer> {
    const { brokerId, controllerEpoch } = this.#options;
    const { topic, partition, leaderEpoch, partitionEpoch } = proposal;
    const isr = proposal.isr.map((replica) => replica.brokerId);
    const state = { leader: brokerId, leaderEpoch, isr };
    const data = encodePartitionState({ ...state, isRecovering: false, controllerEpoch: controllerEpoch() });
    const path = partitionStatePath(topic, partition);
    const written = yield* ask({ op: 'setData', path, data, version: partitionEpoch });
    if (!isZkFailure(written)) return { errorCode: 0, ...state, partitionEpoch: written.stat.version };
    const found = yield* ask({ op: 'getData', path }); // The answer to the first write may have been lost.
    const isOwn = !isZkFailure(found) && found.data.join() === data.join();
    if (isOwn) return { errorCode: 0, ...state, partitionEpoch: found.stat.version };
    return { errorCode: errorCodes.INVALID_UPDATE_VERSION, ...state, partitionEpoch };
  }

  #noteChange({ topic, partition }: IsrProposal, now: Now): void {
    this.#changed.set(`${topic}-${partition}`, { topic, partition });
    this.#latestAt ??= later(now.monotonicMs, LONGEST_MS);
    const quietAt = later(now.monotonicMs, QUIET_MS);
    this.#tellAt = quietAt < this.#latestAt ? quietAt : this.#latestAt;
  }
}
