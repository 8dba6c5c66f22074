/**
 * A client with the consumer protocol, without a network: it does what the coordinator tells it.
 *
 *     const member = new RigMember(rig, 'g', 'a', ['t']);
 *     member.beat();     // joins with the first heartbeat
 *     member.has();      // ['t-0', 't-1']
 *
 * Errors  the code of the last answer is in `errorCode`; after a fatal one the member begins anew, as clients
 *         do.
 */
import type { HeartbeatCommand } from '../coordinators/consumer-groups/heartbeat.ts';
import type { GroupRig } from './group-rig.ts';

/** UNKNOWN_MEMBER_ID and FENCED_MEMBER_EPOCH. */
const fatal: ReadonlySet<unknown> = new Set([25, 110]);

export class RigMember {
  epoch = 0;
  errorCode: number | undefined;
  /** Partitions by topic id. */
  owned: readonly { readonly topicId: string; readonly partitions: readonly number[] }[] = [];
  /** A slow client does not give up partitions. */
  isSlow = false;
  topics: readonly string[];
  readonly id: string;
  readonly #rig: GroupRig;
  readonly #groupId: string;

  constructor(rig: GroupRig, groupId: string, id: string, topics: readonly string[]) {
    this.#rig = rig;
    this.#groupId = groupId;
    this.id = id;
    this.topics = topics;
  }

  beat(changes: Partial<HeartbeatCommand> = {}): void {
    const command: HeartbeatCommand = {
      groupId: this.#groupId,
      memberId: this.id,
      memberEpoch: this.epoch,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: 10_000,
      subscribedTopicNames: this.topics,
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: this.owned,
      clientId: this.id,
      clientHost: '/127.0.0.1',
      ...changes,
    };
    this.#rig.coordinator.consumerHeartbeat(command, this.#rig.replicas.now, (answer) => {
      this.errorCode = answer.errorCode;
      if (fatal.has(answer.errorCode)) this.begin();
      if (answer.errorCode !== 0) return;
      this.epoch = answer.memberEpoch ?? this.epoch;
      if (answer.assignment && !this.isSlow)
        this.owned = (answer.assignment.topicPartitions ?? []).map(({ topicId = '', partitions = [] }) => ({
          topicId,
          partitions,
        }));
    });
  }

  /** Forgets everything, as after a restart of the client. */
  begin(): void {
    this.epoch = 0;
    this.owned = [];
  }

  /** Names such as `t-0`. */
  has(): string[] {
    const { topicsById } = this.#rig.replicas.image;
    return this.owned
      .flatMap(({ topicId, partitions }) =>
        partitions.map((each) => `${topicsById.get(topicId)?.name}-${each}`),
      )
      .sort();
  }
}
