/**
 * Sends a request that was recorded from a real client to the subject, in a state in which the client could
 * have sent it, and checks its effect.
 *
 * Shape   names, ids and epochs are replaced by those of that state. Every other value stays, and so does
 *         a field that the client has left empty.
 * Errors  `Broken` where the real client would fail.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { asList } from '../../driver/client/destinations.ts';
import { zeroTopicId } from '../../driver/topics/topics.ts';
import { buildBatch, type ParsedBatch, parseBatches } from '../../wire/batch.ts';
import { sameValue, type Tree, type Value } from '../../wire/tree.ts';
import { contents } from '../records/batches.ts';
import { refusalsOf } from './administration.ts';
import { type Asking, Broken, type Emulator, errorsIn } from './emulator.ts';
import { Member } from './member.ts';
import { createTopic } from './preparation.ts';
import { type Identity, initProducer } from './producer.ts';
import type { RecordedRequest } from './recorded.ts';
import { rebuildBatch, storeLetters, wallMs } from './records.ts';
import { findTopic, type Topic } from './topics.ts';
import { lastOfV1, TransactionalProducer } from './transactions.ts';

const recordedName = /^ktck-real-/;
const idKeys = /^(groupIds?|groups|key|coordinatorKeys|(v3AndBelowT|t)ransactionalId)$/;
const partitionKeys = /^(index|partition|partitions|partitionIndex|partitionIndexes)$/;

/** Applies `change` to each value that is no struct or list. */
function mapped(value: Value, change: (value: Value, key: string) => Value, key = ''): Value {
  if (Array.isArray(value)) return value.map((each) => mapped(each, change, key));
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return change(value, key);
  return Object.fromEntries(
    Object.entries(value).map(([inner, each]) => [inner, mapped(each, change, inner)]),
  );
}

/** The structs at any depth that have this field. */
const rowsWith = (field: string, row: Tree): Tree[] =>
  field in row
    ? [row]
    : Object.values(row)
        .flatMap(asList)
        .flatMap((each) => (typeof each === 'object' ? rowsWith(field, each) : []));

const isAbsent = (value: Value): boolean =>
  value === '' || value === null || value === zeroTopicId || Number(value) < 0;

function leavesOf(tree: Value, isWanted: (value: Value, key: string) => boolean): Value[] {
  const found: Value[] = [];
  mapped(tree, (value, key) => isWanted(value, key) && found.push(value));
  return found;
}

export const partitionsIn = (tree: Tree): number[] =>
  leavesOf(tree, (_, key) => partitionKeys.test(key)).map(Number);

export const needsTransactionsV2 = ({ api, version, feature }: RecordedRequest): boolean =>
  feature === 'transactions' && version > (lastOfV1[api] ?? version);

/** The replay of one recorded request, with the topic and the names that it uses. */
export class Replay {
  /** The client that prepares the state. */
  readonly emulator: Emulator;
  readonly topic: Topic;
  readonly request: RecordedRequest;
  /** A new name, for a group, a transactional id or a second topic. */
  readonly id: string;
  /** Whether the recorded request was sent. An earlier failure belongs to the preparation. */
  isSent = false;

  constructor(emulator: Emulator, topic: Topic, request: RecordedRequest, id: string) {
    this.emulator = emulator;
    this.topic = topic;
    this.request = request;
    this.id = id;
  }

  async run(): Promise<void> {
    await (replays[this.request.api] ?? ((replay: Replay) => replay.send()))(this);
  }

  /** The recorded body, with these values in the fields that the client has set. */
  body(values: Tree = {}, topic = this.topic): Tree {
    const { topicId, leaderEpoch } = topic;
    const epochs = {
      leaderEpoch,
      currentLeaderEpoch: leaderEpoch,
      committedLeaderEpoch: leaderEpoch,
      lastFetchedEpoch: leaderEpoch,
    };
    const live: Tree = {
      topicId,
      ...epochs,
      replicationFactor: this.emulator.client.replicationFactor,
      ...values,
    };
    return mapped(this.request.body, (value, key) => {
      if (key in live) return isAbsent(value) ? value : live[key]!;
      if (typeof value !== 'string' || !recordedName.test(value)) return value;
      return idKeys.test(key) ? this.id : topic.name;
    }) as Tree;
  }

  async send(body = this.body(), asking: Asking = {}): Promise<Tree> {
    this.isSent = true;
    const response = await this.emulator.askIn(this.request.api, this.request.version, body, asking);
    // A Fetch response may leave out partitions.
    if (this.request.api !== 'Fetch') this.#requireEntries(body, response);
    return response;
  }

  /** The response must name each topic, partition and group in the lists of the request. */
  #requireEntries(body: Tree, response: Tree): void {
    const namesIn = (tree: Value): Value[] =>
      leavesOf(
        tree,
        (value) =>
          [this.id, this.topic.name, this.topic.topicId].includes(value as string) && !isAbsent(value),
      );
    const [names, partitions] = [namesIn(response), partitionsIn(response)];
    const asked = namesIn(Object.values(body).filter(Array.isArray));
    if (
      asked.some((name) => !names.includes(name)) ||
      partitionsIn(body).some((each) => !partitions.includes(each))
    )
      throw new Broken(`${this.request.api} has no result for an entry of the request`, 'RSP-001');
  }

  async member(): Promise<Member> {
    const member = new Member(this.emulator, this.topic, this.id);
    await member.join();
    return member;
  }

  async transactionalProducer(): Promise<TransactionalProducer> {
    const producer = new TransactionalProducer(
      this.emulator,
      this.topic,
      this.id,
      needsTransactionsV2(this.request),
    );
    await producer.init();
    return producer;
  }

  async secondTopic(): Promise<Topic> {
    await createTopic(this.emulator.client, this.id, 1);
    return await findTopic(this.emulator, 'consume', this.id);
  }
}

const fieldsOfMember = ({ identity: { memberId, generationId }, joined }: Member): Tree => ({
  memberId,
  generationId,
  generationIdOrMemberEpoch: generationId,
  memberEpoch: generationId,
  protocolName: joined.protocolName!,
});

const fieldsOfProducer = ({ identity }: TransactionalProducer): Tree => ({
  ...identity,
  v3AndBelowProducerId: identity.producerId,
  v3AndBelowProducerEpoch: identity.producerEpoch,
});

const asMember = async (replay: Replay): Promise<unknown> =>
  await replay.send(replay.body(fieldsOfMember(await replay.member())));

async function inTransaction(replay: Replay): Promise<void> {
  const producer = await replay.transactionalProducer();
  await replay.send(replay.body(fieldsOfProducer(producer)));
  await producer.end(true);
}

async function requireCommitted({ emulator, request }: Replay, member: Member): Promise<void> {
  for (const { partitionIndex, committedOffset } of rowsWith('committedOffset', request.body))
    await emulator.until(async () => {
      const committed = await member.committed(Number(partitionIndex));
      const cause = `OffsetFetch answers ${committed} after a commit of ${committedOffset}`;
      return (
        committed === committedOffset ||
        new Broken(cause, undefined, { field: 'committedOffset', consequence: 'offset' })
      );
    });
}

/**
 * Writes as many records as the client had written before this batch, so that its sequence number is the next
 * one.
 */
async function fillSequence(
  { emulator, topic, id }: Replay,
  partition: number,
  batch: ParsedBatch,
  identity: Identity,
): Promise<void> {
  const { transactional, baseSequence: length } = batch;
  if (length === 0) return;
  const records = Array(length).fill({ value: 'earlier', timestamp: await wallMs(emulator.client) });
  const bytes = buildBatch({ ...identity, baseSequence: 0, transactional, records });
  const version = emulator.client.version('Produce', lastOfV1.Produce);
  await emulator.client.store(topic.name, partition, bytes, {
    version,
    transactionalId: transactional ? id : null,
  });
}

async function requireStored(
  { emulator, topic }: Replay,
  partition: number,
  batch: ParsedBatch,
  from: bigint,
): Promise<void> {
  const shown = (batches: readonly ParsedBatch[]): Value =>
    contents(batches)
      .filter(({ offset }) => batches[0] === batch || offset >= from)
      .map(({ key, value }) => [key, value]);
  await emulator.until(async () => {
    const stored = await emulator.client.fetchAll(topic.name, partition, from);
    const isSame = sameValue(shown(stored.filter(({ control }) => !control)), shown([batch]));
    return (
      isSame ||
      new Broken('Fetch does not return the records that were written', undefined, {
        api: 'Produce',
        consequence: 'records',
      })
    );
  });
}

async function produce(replay: Replay): Promise<void> {
  const { emulator, topic, request } = replay;
  const { client } = emulator;
  const body = replay.body();
  const entries = rowsWith('records', body).map(({ index, records }) => ({
    index: Number(index),
    batch: parseBatches(records as Uint8Array)[0]!,
  }));
  const { producerId, transactional } = entries[0]!.batch;
  const producer = transactional ? await replay.transactionalProducer() : undefined;
  await producer?.addPartition();
  const identity = producer?.identity ?? (producerId >= 0n ? await initProducer(emulator, null) : undefined);
  const ends: bigint[] = [];
  for (const { index, batch } of entries) {
    if (identity) await fillSequence(replay, index, batch, identity);
    ends.push(await client.endOffset(topic.name, index));
  }
  const timestamp = await wallMs(client);
  const partitionData = entries.map(({ index, batch }) => ({
    index,
    records: rebuildBatch(batch, timestamp, identity ?? {}),
  }));
  const live = { ...body, topicData: [{ ...asList(body.topicData)[0], partitionData }] };
  replay.isSent = true;
  if (body.acks !== 0) await replay.send(live);
  else
    await emulator.begin(
      await client.connect(await client.leaderOf(topic.name)),
      'Produce',
      request.version,
      live,
    );
  await producer?.end(true);
  for (const [at, { index, batch }] of entries.entries())
    await requireStored(replay, index, batch, ends[at]!);
}

async function fetch(replay: Replay): Promise<void> {
  const { name: topic, topicId, partitions } = replay.topic;
  for (const partition of partitions) await storeLetters(replay.emulator.client, topic, 'ab', partition);
  let body = mapped(replay.body(), (value, key) => (key === 'fetchOffset' && value ? 1n : value)) as Tree;
  if (body.sessionId) {
    const all = partitions.map((partition) => ({ partition, fetchOffset: 0n, partitionMaxBytes: 1_048_576 }));
    const opening = {
      sessionId: 0,
      sessionEpoch: 0,
      topics: [{ topic, topicId, partitions: all }],
      forgottenTopicsData: [],
    };
    const { sessionId } = await replay.send({ ...body, ...opening });
    // A broker may decline the session.
    if (!sessionId) return;
    body = { ...body, sessionId, sessionEpoch: Math.min(Number(body.sessionEpoch), 1) };
    return void (await replay.send(body, { handles: ['FETCH_SESSION_ID_NOT_FOUND'] }));
  }
  if (asList(body.topics).length === 0) return void (await replay.send(body));
  await replay.emulator.until(async () => {
    const hasRecords = rowsWith('records', await replay.send(body)).some(
      ({ records }) => (records as Uint8Array | null)?.length,
    );
    return (
      hasRecords ||
      new Broken('Fetch returns no records below the end of the log', undefined, { field: 'records' })
    );
  });
}

async function joinGroup(replay: Replay): Promise<void> {
  const first = await replay.send(replay.body({ memberId: '' }), { handles: ['MEMBER_ID_REQUIRED'] });
  const isDone = first.errorCode === errorCodes.NONE && replay.request.body.memberId === '';
  const { leader, memberId } = isDone
    ? first
    : await replay.send({ ...replay.body(), memberId: first.memberId! });
  if (leader !== memberId) throw new Broken('JoinGroup does not make the only member the leader', 'GRP-004');
}

/** The request is that of a leader with one or two members, or that of a follower. */
async function syncGroup(replay: Replay): Promise<void> {
  const { emulator, topic, id, request } = replay;
  const recorded = asList(request.body.assignments);
  const first = new Member(emulator, topic, id);
  await (recorded.length === 1 ? first.enter() : first.join());
  const members = recorded.length === 1 ? [first] : await first.admit(new Member(emulator, topic, id));
  if (recorded.length === 0) {
    await members[0]!.sync(members);
    return void (await replay.send(replay.body(fieldsOfMember(members[1]!))));
  }
  const assignments = recorded.map((row, at) => ({ ...row, memberId: members[at]!.identity.memberId }));
  const { assignment } = await replay.send({ ...replay.body(fieldsOfMember(members[0]!)), assignments });
  if (!sameValue(assignment!, recorded[0]!.assignment!))
    throw new Broken('SyncGroup does not return the assignment that the leader has sent', 'GRP-015', {
      field: 'assignment',
    });
}

/** By API, how to prepare the state for a request, send it and check its effect. Others are only sent. */
const replays: Readonly<Record<string, (replay: Replay) => Promise<unknown>>> = {
  async Metadata(replay) {
    // Other topics may have errors.
    const reads = (all: Tree): Tree => ({
      ...all,
      topics: asList(all.topics).filter(({ name }) => name === replay.topic.name),
    });
    const { brokers, topics } = await replay.send(replay.body(), { reads });
    if (asList(brokers).length === 0) throw new Broken('Metadata lists no broker', 'META-017');
    if (replay.request.body.topics === null && asList(topics).length === 0)
      throw new Broken('Metadata for all topics does not list a new topic', 'META-005');
  },
  Produce: produce,
  Fetch: fetch,
  JoinGroup: joinGroup,
  SyncGroup: syncGroup,
  Heartbeat: asMember,
  LeaveGroup: asMember,
  OffsetFetch: asMember,
  DescribeGroups: asMember,
  // After these errors clients fall back on DescribeGroups.
  ConsumerGroupDescribe: (replay) =>
    replay.send(replay.body(), { handles: ['GROUP_ID_NOT_FOUND', 'UNSUPPORTED_VERSION'] }),
  async OffsetCommit(replay) {
    const member = await replay.member();
    await replay.send(replay.body(fieldsOfMember(member)));
    await requireCommitted(replay, member);
  },
  AddPartitionsToTxn: inTransaction,
  AddOffsetsToTxn: inTransaction,
  async TxnOffsetCommit(replay) {
    const member = await replay.member();
    const producer = await replay.transactionalProducer();
    await producer.addGroup(replay.id);
    await replay.send(replay.body({ ...fieldsOfMember(member), ...fieldsOfProducer(producer) }));
    await producer.end(true);
    await requireCommitted(replay, member);
  },
  async EndTxn(replay) {
    const producer = await replay.transactionalProducer();
    await producer.write('a');
    await replay.send(replay.body(fieldsOfProducer(producer)));
  },
  async CreateTopics(replay) {
    const body = replay.body({}, { ...replay.topic, name: replay.id });
    const response = await replay.send(body, { handles: refusalsOf(rowsWith('value', body)) });
    if (errorsIn(response).length === 0) await findTopic(replay.emulator, 'list', replay.id);
  },
  CreatePartitions: async (replay) => await replay.send(replay.body({}, await replay.secondTopic())),
  DeleteTopics: async (replay) => await replay.send(replay.body({}, await replay.secondTopic())),
};
