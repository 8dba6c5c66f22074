/**
 * A group coordinator over the replicas of a `ReplicaRig`, called without a network.
 *
 *     const rig = new GroupRig();
 *     const asked = rig.join('g', { memberId: 'a' });   // asked.answers grows when the coordinator answers
 *     rig.advance(3_000);
 *
 * Units   milliseconds of the rig's clock.
 */
import { MetadataDelta } from '../cluster/metadata/delta.ts';
import { GROUP_TOPIC, GroupCoordinator } from '../coordinators/groups/group-coordinator.ts';
import type { JoinCommand } from '../coordinators/groups/join.ts';
import type { JoinAnswer, SyncAnswer } from '../coordinators/groups/member.ts';
import type { SyncCommand } from '../coordinators/groups/sync.ts';
import { assert } from '../core/base/assert.ts';
import { parseBrokerConfig } from '../core/config/broker-config.ts';
import { isConfigError } from '../core/config/config-value.ts';
import { nodeCompression } from '../hosts/node/ports/compression.ts';
import { nodeDigest } from '../hosts/node/ports/digest.ts';
import { nodeExpressions } from '../hosts/node/ports/expressions.ts';
import { seededRandom } from './disk-random.ts';
import { ReplicaRig } from './replica-rig.ts';

const TOPIC_ID = 'c0'.repeat(16);
const PARTITIONS = 4;
const metadata = new Uint8Array(10);

/** A request with all that it was answered. */
export interface AskedGroup<Answer> {
  readonly answers: Answer[];
}

export class GroupRig {
  readonly replicas = new ReplicaRig();
  coordinator: GroupCoordinator;

  constructor() {
    this.replicas.topic(GROUP_TOPIC, TOPIC_ID, {
      partitions: PARTITIONS,
      config: { 'cleanup.policy': 'compact' },
    });
    this.coordinator = this.restarted();
  }

  /** Gives all partitions to this node or another one, as the metadata log would say. */
  lead(leader: number, leaderEpoch: number, isr: readonly number[] = [1]): void {
    this.replicas.topic(GROUP_TOPIC, TOPIC_ID, {
      partitions: PARTITIONS,
      replicas: [1, 2],
      isr,
      leader,
      leaderEpoch,
    });
    this.coordinator.publish(allChanged(), this.replicas.image, this.replicas.now);
  }

  /** Tells the coordinator that this topic has other partitions now. */
  topicsChanged(topic: string): void {
    const { image, now } = this.replicas;
    const delta = new MetadataDelta();
    delta.partitionChanged(image.topics.get(topic)!.id, 0);
    this.coordinator.publish(delta, image, now);
  }

  /** Another coordinator on the same log, as after a restart. It has to load first. */
  restarted(): GroupCoordinator {
    const config = parseBrokerConfig({});
    assert(!isConfigError(config), 'the defaults are valid');
    const { now, image } = this.replicas;
    const ports = {
      compression: nodeCompression(),
      digest: nodeDigest(),
      random: seededRandom(1),
      expressions: nodeExpressions,
    };
    const options = { replicas: this.replicas.replicas, ports, config: () => config, image: () => image };
    this.coordinator = new GroupCoordinator(options, now);
    this.coordinator.publish(allChanged(), image, now);
    return this.coordinator;
  }

  /** Lets time pass; each timer fires at its own moment. */
  advance(ms: number): void {
    const end = this.replicas.now.monotonicMs + ms;
    for (;;) {
      const { monotonicMs } = this.replicas.now;
      const next = this.coordinator.nextDeadline() ?? end;
      if (next > end && !this.coordinator.hasMail()) break;
      this.replicas.advance(Math.max(0, Math.min(next, end) - monotonicMs));
      this.coordinator.turn(this.replicas.now);
    }
    this.replicas.advance(end - this.replicas.now.monotonicMs);
  }

  join(groupId: string, changes: Partial<JoinCommand> = {}): AskedGroup<JoinAnswer> {
    const command: JoinCommand = {
      groupId,
      memberId: '',
      instanceId: null,
      clientId: 'rig',
      clientHost: '/127.0.0.1',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 10_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata }],
      idFirst: false,
      canSkipAssignment: true,
      ...changes,
    };
    const answers: JoinAnswer[] = [];
    this.coordinator.join(command, this.replicas.now, (answer) => answers.push(answer));
    return { answers };
  }

  sync(groupId: string, changes: Partial<SyncCommand>): AskedGroup<SyncAnswer> {
    const command: SyncCommand = {
      groupId,
      memberId: '',
      instanceId: null,
      generation: 1,
      assignments: new Map(),
      protocolType: undefined,
      protocolName: undefined,
      ...changes,
    };
    const answers: SyncAnswer[] = [];
    this.coordinator.sync(command, this.replicas.now, (answer) => answers.push(answer));
    return { answers };
  }
}

function allChanged(): MetadataDelta {
  const delta = new MetadataDelta();
  for (let partition = 0; partition < PARTITIONS; partition++) delta.partitionChanged(TOPIC_ID, partition);
  return delta;
}
