/**
 * An emulated client as a transactional producer, and its exactly-once application.
 *
 * It throws `Broken` where the real library would fail. `failsOn` says whether this library is known to fail
 * on such a response.
 */
import { asList } from '../../driver/client/destinations.ts';
import type { Tree } from '../../wire/tree.ts';
import { Consumer } from './consumer.ts';
import { Broken, type Emulator, isRefusedError } from './emulator.ts';
import { findCoordinator, joinGroup, Member } from './member.ts';
import { storedValues } from './preparation.ts';
import { type Identity, identityIn, initProducer, Producer } from './producer.ts';
import { findTopic, requireEntry, type Topic } from './topics.ts';

/** The last versions without transaction version 2 (KIP-890). */
export const lastOfV1: Readonly<Record<string, number>> = { Produce: 11, EndTxn: 4, TxnOffsetCommit: 4 };

export const hasTransactionsV2 = ({ finalizedFeatures }: Tree): boolean =>
  Number(asList(finalizedFeatures).find(({ name }) => name === 'transaction.version')?.maxVersionLevel) >= 2;

export class TransactionalProducer {
  identity!: Identity;
  readonly #emulator: Emulator;
  readonly #topic: Topic;
  readonly #transactionalId: string;
  readonly #isV2: boolean;
  #producer!: Producer;

  constructor(emulator: Emulator, topic: Topic, transactionalId: string, isV2: boolean) {
    this.#emulator = emulator;
    this.#topic = topic;
    this.#transactionalId = transactionalId;
    this.#isV2 = isV2;
  }

  /** Gets a producer id and epoch, also as the new process of a producer that has ended. */
  async init(): Promise<void> {
    await findCoordinator(this.#emulator, 1, this.#transactionalId);
    this.#beginEpoch(await initProducer(this.#emulator, this.#transactionalId));
  }

  async addPartition(): Promise<void> {
    if (this.#isV2) return;
    const { name } = this.#topic;
    const response = await this.#emulator.ask('AddPartitionsToTxn', {
      v3AndBelowTransactionalId: this.#transactionalId,
      v3AndBelowProducerId: this.identity.producerId,
      v3AndBelowProducerEpoch: this.identity.producerEpoch,
      v3AndBelowTopics: [{ name, partitions: [0] }],
    });
    requireEntry(this.#emulator, 'AddPartitionsToTxn', response.resultsByTopicV3AndBelow, { name });
  }

  async write(value: string): Promise<void> {
    await this.addPartition();
    await this.#withCauseOfV2('Produce', this.#producer.send([{ partition: 0, values: [value] }]));
  }

  async addGroup(groupId: string): Promise<void> {
    if (!this.#isV2) await this.#emulator.ask('AddOffsetsToTxn', { ...this.#fields, groupId });
  }

  async commitOffset(member: Member, { position, leaderEpoch }: Consumer): Promise<void> {
    const emulator = this.#emulator;
    const { groupId } = member.identity;
    if (emulator.failsOn('a member in TxnOffsetCommit below v3'))
      emulator.requireVersion('TxnOffsetCommit', 3);
    await this.addGroup(groupId);
    const body = {
      ...this.#fields,
      ...(emulator.facts.commitsAsMember ? member.identity : { groupId }),
      topics: member.offsetsAt(position, leaderEpoch),
    };
    await this.#withCauseOfV2(
      'TxnOffsetCommit',
      emulator.ask('TxnOffsetCommit', body, this.#limit('TxnOffsetCommit')),
    );
  }

  async end(committed: boolean): Promise<void> {
    const ended = await this.#emulator.ask('EndTxn', { ...this.#fields, committed }, this.#limit('EndTxn'));
    if (this.#isV2 && (ended.producerId as bigint) >= 0n) this.#beginEpoch(identityIn(ended));
  }

  get #fields(): Tree {
    return { transactionalId: this.#transactionalId, ...this.identity };
  }

  #limit(api: string): { atMost?: number } {
    return this.#isV2 ? {} : { atMost: lastOfV1[api]! };
  }

  #beginEpoch(identity: Identity): void {
    this.identity = identity;
    const writing = { identity, transactionalId: this.#transactionalId, ...this.#limit('Produce') };
    this.#producer = new Producer(this.#emulator, this.#topic, writing);
  }

  /**
   * Waits for the request, and names the missing version if that explains its refusal. With transaction
   * version 2, only the newer versions add their partition or group to the transaction. A proxy may advertise
   * the feature without them.
   */
  async #withCauseOfV2(api: 'Produce' | 'TxnOffsetCommit', request: Promise<unknown>): Promise<void> {
    const last = lastOfV1[api]!;
    await request.catch((error: unknown) => {
      if (!this.#isV2 || !isRefusedError(error) || this.#emulator.version(api)! > last) throw error;
      const needed = `${api} v${last + 1}`;
      throw new Broken(
        `${error.message}: ApiVersions has transaction.version 2, but not ${needed}`,
        undefined,
        { lacks: [needed] },
      );
    });
  }
}

/** Reads until a read_committed consumer has these values. */
async function readCommitted(consumer: Consumer, wanted: string): Promise<void> {
  const facts = { consequence: 'records' } as const;
  await consumer.read(
    wanted.length,
    new Broken('a read_committed Fetch does not return the committed records', 'TXN-005.2', facts),
  );
  // `x` was aborted by EndTxn, and `y` left open. If only `y` shows, ordinary aborts work.
  if (consumer.values.includes('y') && !consumer.values.includes('x'))
    throw new Broken(
      'a read_committed consumer gets the record of a transaction that InitProducerId should have aborted',
      'TXN-004.1',
      facts,
    );
  if (consumer.values !== wanted)
    throw new Broken(
      'a read_committed consumer gets the record of an aborted transaction',
      'MARK-007',
      facts,
    );
}

/**
 * Commits `a`, aborts `x`, and ends in the middle of `y`. A second process of the producer reads `a` as a
 * member of a group, writes `b` for it, and commits the offset in that transaction.
 */
export async function transact(emulator: Emulator, name: string, apiVersions: Tree): Promise<void> {
  const { facts, client } = emulator;
  const topic = await findTopic(emulator, 'produce', name);
  const producer = new TransactionalProducer(
    emulator,
    topic,
    name,
    !!facts.hasTransactionsV2 && hasTransactionsV2(apiVersions),
  );
  await producer.init();
  for (const value of facts.isTool ? 'a' : 'axy') {
    await producer.write(value);
    if (value !== 'y') await producer.end(value === 'a');
  }
  await producer.init();
  if (emulator.failsOn('stable offsets without OffsetFetch v7')) emulator.requireVersion('OffsetFetch', 7);
  if (facts.readsOffsetFirst) await new Member(emulator, topic).committed();
  const member = facts.transactsAlone ? new Member(emulator, topic) : await joinGroup(emulator, topic);
  const consumer = new Consumer(emulator, topic, true);
  await consumer.seekToBeginning();
  await readCommitted(consumer, 'a');
  const { position } = consumer;
  await producer.write('b');
  if (!facts.isTool) await producer.commitOffset(member, consumer);
  await producer.end(true);
  await readCommitted(consumer, 'ab').catch(async (error: unknown) => {
    // Any other failure keeps its own Fetch as the last exchange, which reports show.
    const isMissing = error instanceof Broken && error.requirement === 'TXN-005.2';
    if (!isMissing || (await storedValues(client, name))?.[0]?.includes('b') !== false) throw error;
    throw new Broken(
      'the log lacks the first record of a new producer epoch, although it was acknowledged',
      'IDM-004.1',
      { consequence: 'lost' },
    );
  });
  if (facts.isTool) return;
  await emulator.until(async () => {
    const committed = await member.committed();
    const cause = `OffsetFetch answers ${committed} after a transaction has committed ${position}`;
    return (
      committed === position ||
      new Broken(cause, undefined, { field: 'committedOffset', consequence: 'offset' })
    );
  });
}
