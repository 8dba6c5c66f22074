/**
 * The producers and the group that use the topics of the model `administration`.
 *
 * A client that the subject does not serve is left out, and the result says so.
 */

import { NONE } from '../../../../spec/protocol/generated/error-codes.ts';
import { CaseEnded } from '../../../driver/endings.ts';
import type { Brokers } from '../../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../../testkit/cluster/coordinator.ts';
import type { Partition } from '../../../testkit/cluster/partition-requests.ts';
import { commitRequest, topicsToCommit } from '../../../testkit/groups/commits.ts';
import { openFailoverProducer, writeToEach } from '../../../testkit/producers/failover-producer.ts';
import type { ProducerId } from '../../../testkit/producers/idempotent-producer.ts';
import { tryProducerId } from '../../../testkit/producers/producer-ids.ts';
import type { ScenarioContext } from '../../scenarios/model.ts';
import { showSent } from './sent-step.ts';

export class DataClients {
  /** The idempotent producer that writes the first batch of every partition, always with sequence 0. */
  producer: ProducerId | undefined;
  group: Coordinator | undefined;
  /** The committed offset of partition 0 by topic, where it is known. */
  readonly offsets = new Map<string, bigint>();
  hasFailedTransaction = false;
  readonly #context: ScenarioContext;
  readonly #brokers: Brokers;
  #hasTransactions = false;
  #count = 0;

  constructor(context: ScenarioContext, brokers: Brokers) {
    this.#context = context;
    this.#brokers = brokers;
  }

  /** Opens the group and the producers, as far as the subject serves them. */
  async open(): Promise<void> {
    const brokers = this.#brokers;
    const { client, topicName, noteGap } = this.#context;
    const offers = (...apis: string[]): boolean => apis.every((api) => client.versions(api));
    const coordinates = async (kind: 'group' | 'transaction'): Promise<boolean> =>
      offers('FindCoordinator') &&
      (await brokers.firstUse(() => brokers.findCoordinator(kind, topicName()))) !== undefined;
    if (offers('InitProducerId'))
      this.producer = await brokers.firstUse(() => tryProducerId(brokers, brokers.running[0]!));
    if (offers('OffsetCommit', 'OffsetFetch') && (await coordinates('group'))) this.replaceGroup();
    this.#hasTransactions =
      this.producer !== undefined &&
      offers('AddPartitionsToTxn', 'EndTxn') &&
      (await coordinates('transaction'));
    if (!this.producer) noteGap('not-offered', 'idempotent producers, which the subject does not serve', []);
    if (!this.group) noteGap('not-offered', 'groups, which the subject does not serve', []);
    if (!this.#hasTransactions) noteGap('not-offered', 'transactions, which the subject does not serve', []);
  }

  /** Switches to a new group, after a request with an unknown result. */
  replaceGroup(): void {
    this.group = new Coordinator(this.#brokers, 'group', this.#context.topicName(`group${++this.#count}`));
    this.offsets.clear();
  }

  /** Commits a new offset for the topic. If that is not acknowledged, it replaces the group. */
  async commit({ topic }: Partition): Promise<void> {
    const { group } = this;
    if (group === undefined) return;
    const offset = BigInt(++this.#count);
    showSent(this.#context, 'OffsetCommit', { topic, offset });
    const response = await group.tryAsk(
      commitRequest(this.#brokers, group.key, topicsToCommit(topic, 0, offset)),
    );
    if (response?.topics[0]?.partitions[0]?.errorCode === NONE) this.offsets.set(topic, offset);
    else this.replaceGroup();
  }

  /**
   * Writes a record in a transaction, ends it as `end` says, and returns whether that has succeeded.
   * Transactions that end have one producer id, and each open one has its own.
   */
  async transact(partition: Partition, value: string, end: 'commit' | 'abort' | 'open'): Promise<boolean> {
    if (!this.#hasTransactions) return false;
    const id = this.#context.topicName(end === 'open' ? `open${++this.#count}` : 'transactional');
    try {
      const producer = await openFailoverProducer(new Coordinator(this.#brokers, 'transaction', id));
      await writeToEach(producer, [partition], value);
      if (end !== 'open') await producer.finish(end === 'commit');
      return true;
    } catch (error) {
      if (!(error instanceof CaseEnded) || error.ending.kind !== 'inconclusive') throw error;
      this.#hasTransactions = false;
      this.hasFailedTransaction = true;
      this.#context.noteGap('not-occurred', `further transactions, because ${error.message}`, []);
      return false;
    }
  }
}
