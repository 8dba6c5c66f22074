/**
 * A simulated cluster that clients have used: topics with records, a classic group, a consumer group, offsets
 * and an open transaction. A secured one also has ACLs, quotas, a SCRAM credential and a delegation token.
 *
 * Errors  a node that has ended, or that does not start again, throws.
 */
import { mechanismOf } from '../../adapters/common/secured-cluster.ts';
import { assert } from '../../reference/core/base/assert.ts';
import type { Draft, Messages } from '../../reference/core/protocol/codec.ts';
import type { SimCluster } from '../../reference/hosts/sim/sim-cluster.ts';
import { simulated, startSimulated } from '../../reference/hosts/sim/start-simulated.ts';
import type { PeerApi } from '../../reference/network/channels/channel.ts';
import { ask, produce } from '../../reference/testing/sim-client.ts';
import { hasError } from '../support/has-error.ts';
import { ACLS, CREDENTIAL, QUOTAS, USER } from './security-samples.ts';
import { askOn, logIn, SASL_LISTENER, securedConfig } from './sim-login.ts';

/**
 * One node that is broker and controller; two brokers and a controller; two brokers and ZooKeeper; the first
 * and the last with SASL and ACLs.
 */
export const shapes = ['single', 'kraft', 'zk', 'secured', 'secured-zk'] as const;
export type Shape = (typeof shapes)[number];

export const TOPICS = ['orders', 'tables'];
export const GROUPS = ['classic', 'consumer'];
export const TRANSACTIONAL_ID = 'open';

const usualConfig = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'log.index.size.max.bytes': '4096',
  'log.cleaner.dedupe.buffer.size': '2097152',
};
const THIRD_NODE = 3;
const SETTLE_MS = 500;
/** ZooKeeper has forgotten a killed broker by then. */
const SESSION_END_MS = 25_000;

export class UsedCluster {
  readonly sim: SimCluster;
  readonly brokers: readonly number[];
  /** Brokers and controllers. */
  readonly nodes: readonly number[];
  /** The responses that made its state. */
  readonly responses: unknown[] = [];

  readonly isSecured: boolean;
  readonly #config: Readonly<Record<string, string>>;

  constructor(shape: Shape, seed: number, settings: Readonly<Record<string, string>> = {}) {
    const [isSingle, isZk] = [shape === 'single' || shape === 'secured', shape.endsWith('zk')];
    this.isSecured = shape.startsWith('secured');
    const config = { ...usualConfig, ...(this.isSecured && securedConfig(isZk)), ...settings };
    this.#config = config;
    this.brokers = isSingle ? [1] : [1, 2];
    this.nodes = shape === 'kraft' ? [...this.brokers, THIRD_NODE] : this.brokers;
    if (isSingle) {
      this.sim = simulated({ brokers: 1 }, { seed });
      this.sim.startNode(1, config);
    } else
      this.sim = startSimulated(isZk ? { brokers: 2, hasZooKeeper: true } : { brokers: 2, controllers: 1 }, {
        seed,
        config,
      });
    this.sim.advance(SETTLE_MS);
    this.#createTopics();
    this.#joinGroups();
    this.#openTransaction();
    if (this.isSecured) this.#secure();
    this.#askAll('Metadata', 12, { topics: null });
    this.#askAll('DescribeLogDirs', 2, { topics: null });
  }

  /** A new connection; with a user, one that is logged in with PLAIN. */
  open(node: number, user?: string): number {
    const line = this.sim.open(node, user === undefined ? undefined : SASL_LISTENER);
    if (user !== undefined) logIn(this.sim, line, mechanismOf(user));
    return line;
  }

  expectAlive(): void {
    for (const node of this.nodes) {
      const { alive, exit } = this.sim.alive(node);
      if (!alive) throw new Error(`node ${node} has ended: ${exit}`);
    }
  }

  /** Kills all nodes, and starts them on what they have stored. */
  restart(): void {
    for (const node of this.nodes) this.sim.stopNode(node, 'kill');
    this.sim.advance(SESSION_END_MS);
    for (const node of this.nodes) {
      const refused = this.sim.startNode(node, this.#config);
      if (refused !== undefined) throw new Error(`node ${node} does not start again: ${refused}`);
    }
  }

  /** One of the brokers is the leader, coordinator or controller that the request needs. */
  #askAll<Name extends PeerApi>(
    name: Name,
    version: number,
    body: Draft<Messages[`${Name}Request`]>,
  ): Messages[`${Name}Response`][] {
    const answers = this.brokers.flatMap((node) => ask(this.sim, node, name, version, body) ?? []);
    this.responses.push(...answers);
    return answers as Messages[`${Name}Response`][];
  }

  #secure(): void {
    const entity = [{ entityType: 'user', entityName: USER }];
    const line = this.open(1, USER);
    const answers = [
      ask(this.sim, 1, 'CreateAcls', 3, { creations: ACLS }),
      ask(this.sim, 1, 'AlterUserScramCredentials', 0, { upsertions: [CREDENTIAL] }),
      askOn(this.sim, line, ['CreateDelegationToken', 2, { maxLifetimeMs: -1 }]),
      ask(this.sim, 1, 'AlterClientQuotas', 1, { entries: [{ entity, ops: QUOTAS }] }),
    ];
    this.sim.close(line);
    assert(
      answers.every((answer) => answer !== undefined && !hasError(answer)),
      'the cluster accepts ACLs, credentials, tokens and quotas',
    );
    this.responses.push(...answers);
    this.sim.advance(SETTLE_MS);
  }

  #createTopics(): void {
    const topics = TOPICS.map((name, at) => ({
      name,
      numPartitions: 2,
      replicationFactor: this.brokers.length,
      configs: [{ name: 'cleanup.policy', value: at === 0 ? 'delete' : 'compact' }],
    }));
    this.#askAll('CreateTopics', 7, { topics, timeoutMs: 10_000 });
    for (const keyType of [0, 1]) this.#askAll('FindCoordinator', 3, { key: 'any', keyType });
    this.#askAll('InitProducerId', 4, { transactionalId: null });
    this.sim.advance(SETTLE_MS);
    for (const node of this.brokers) produce(this.sim, node, TOPICS[0]!, 'first');
  }

  #joinGroups(): void {
    const [groupId, consumerGroup] = GROUPS as [string, string];
    const times = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 1_000 };
    const protocols = [{ name: 'range', metadata: new Uint8Array(0) }];
    const joined = succeeded(
      this.#askAll('JoinGroup', 3, { groupId, protocolType: 'consumer', protocols, ...times }),
    );
    const { memberId, generationId } = joined;
    const assignments = [{ memberId, assignment: new Uint8Array(100_000) }];
    succeeded(this.#askAll('SyncGroup', 3, { groupId, memberId, generationId, assignments }));
    const topics = [{ name: TOPICS[0]!, partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
    this.#askAll('OffsetCommit', 7, { groupId, memberId, generationIdOrMemberEpoch: generationId, topics });
    this.#askAll('ConsumerGroupHeartbeat', 1, {
      groupId: consumerGroup,
      memberId: 'member',
      rebalanceTimeoutMs: 1_000,
      subscribedTopicNames: TOPICS,
      topicPartitions: [],
    });
  }

  #openTransaction(): void {
    const transactionalId = TRANSACTIONAL_ID;
    const { producerId, producerEpoch } = succeeded(
      this.#askAll('InitProducerId', 4, { transactionalId, transactionTimeoutMs: 20_000 }),
    );
    this.#askAll('AddPartitionsToTxn', 3, {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name: TOPICS[0]!, partitions: [0, 1] }],
    });
    this.#askAll('AddOffsetsToTxn', 3, { transactionalId, producerId, producerEpoch, groupId: GROUPS[0]! });
  }
}

function succeeded<Answer extends { readonly errorCode: number }>(answers: readonly Answer[]): Answer {
  const found = answers.find(({ errorCode }) => errorCode === 0);
  assert(found !== undefined, `one broker accepts the request: ${answers.map(({ errorCode }) => errorCode)}`);
  return found;
}
