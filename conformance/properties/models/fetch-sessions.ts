/**
 * The model `fetch-sessions`. In its random steps, a consumer adds, moves and forgets the three partitions of
 * a topic in a fetch session, and lists only what has changed.
 *
 * A step gives a `place` in a partition in thousandths of its records. Each batch has one record.
 */

import type { Connection } from '../../driver/client/client.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import {
  type SessionRequest,
  type SessionResponse,
  sessionBody,
  sessionResultOf,
} from '../../testkit/records/fetch-session.ts';
import { between, distinct, listOf, oneOf, recordOf, type ValuesOf } from '../scenarios/fields.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';

const partition = between(0, 2);
const place = oneOf(0, 500, 1000, 1000);
const fetchVersion = between(7, 17);
/** FETCH_SESSION_ID_NOT_FOUND */
const evicted = 70;
const plentyBytes = 1_000_000;

interface InSession {
  readonly offset: number;
  readonly partitionMaxBytes: number;
  /**
   * What the last response has said about the partition: its log start offset and high watermark, or an
   * error.
   */
  told?: string | undefined;
}

interface Session {
  id: number;
  epoch: number;
  readonly version: number;
  readonly partitions: Map<number, InSession>;
}

interface State {
  readonly context: ScenarioContext;
  readonly topic: string;
  readonly connection: Connection;
  readonly logs: readonly { start: number; end: number }[];
  session: Session;
}

const newSession = (context: ScenarioContext, version: number): Session => ({
  id: 0,
  epoch: 0,
  version: context.version('Fetch', version),
  partitions: new Map(),
});

/** Sends a Fetch of the session with this epoch. */
async function fetchIn(state: State, epoch: number, request: SessionRequest = {}): Promise<SessionResponse> {
  const {
    context: { client },
    topic,
    connection,
    session: { id, version },
  } = state;
  const names = new Map(version >= 13 ? [[await client.topicId(topic), topic]] : []);
  const body = await sessionBody(client, { id, epoch }, { ...request, version });
  return sessionResultOf(await connection.call('Fetch', version, body), names);
}

async function closeSession(state: State): Promise<void> {
  if (state.session.id !== 0) await fetchIn(state, -1);
}

/** Appends a batch with one record, and returns its size. */
async function append({ context: { client }, topic, logs }: State, at: number): Promise<number> {
  const bytes = batch(records(1, await wallClock(client)));
  await client.store(topic, at, bytes);
  logs[at]!.end += 1;
  return bytes.length;
}

const write = stepKind(
  16,
  { partition },
  async (state: State, step) => void (await append(state, step.partition)),
);

/** Deletes the records before a drawn offset with DeleteRecords, and notes the new log start offset. */
async function trim(
  { context: { client }, topic, logs }: State,
  step: { partition: number; place: number },
): Promise<void> {
  if (client.versions('DeleteRecords') === undefined) return;
  const log = logs[step.partition]!;
  const offset = Math.max(log.start, Math.floor((step.place * log.end) / 1000));
  const { errorCode } = await deleteRecords(client, topic, BigInt(offset), step);
  if (errorCode === 0) log.start = offset;
}

/** Checks whether an incremental Fetch has a partition, and with which offsets and records. */
function expectPartition(
  { context: { check }, topic, logs, session }: State,
  at: number,
  answer: SessionResponse,
): void {
  const found = answer.partitions.get(`${topic}-${at}`);
  const known = session.partitions.get(at);
  const { start, end } = logs[at]!;
  const isThere = [`whether the response has partition ${at}`, found !== undefined] as const;
  if (known === undefined) {
    check('FSN-008', ...isThere, false);
    return;
  }
  if (known.offset < start) {
    check.errorCode('FSN-006.1', `partition ${at}, which is read below its start`, found?.errorCode, 1);
    known.told = 'an error';
    return;
  }
  // Only the first partition with records may exceed its limit.
  const hasRecords =
    known.offset < end && (known.partitionMaxBytes === plentyBytes || Boolean(found?.offsets.length));
  const range = `${start} to ${end}`;
  if (known.told === 'an error') check('FSN-006', ...isThere, true);
  if (hasRecords || (known.told ?? range) !== range) check('FSN-005', ...isThere, true);
  if (found === undefined) return;
  known.told = `${found.logStartOffset} to ${found.highWatermark}`;
  check('FSN-005', `log start offset and high watermark of partition ${at}`, known.told, range, 'offset');
  const returned = found.offsets
    .slice(0, known.partitionMaxBytes === plentyBytes ? 1 : undefined)
    .map(Number);
  check(
    'FSN-007',
    `the first offsets of partition ${at}`,
    returned,
    hasRecords ? [known.offset] : [],
    'records',
  );
}

const changes = {
  list: listOf(recordOf({ partition, place, partitionMaxBytes: oneOf(plentyBytes, plentyBytes, 1) }), 0, 2),
  forget: oneOf(null, null, null, 0, 1, 2),
};

/** Sends the next incremental Fetch with drawn changes, and checks every partition. */
async function fetchNext(state: State, step: ValuesOf<typeof changes>): Promise<void> {
  const { context, topic, logs, session } = state;
  const { partitions } = session;
  const read = distinct(step.list, (each) => each.partition).map(
    ({ partition: at, place: where, partitionMaxBytes }) => {
      const offset = Math.floor((where * logs[at]!.end) / 1000);
      partitions.set(at, { told: partitions.get(at)?.told, offset, partitionMaxBytes });
      return { topic, partition: at, offset: BigInt(offset), partitionMaxBytes };
    },
  );
  // A broker closes a session without partitions.
  if (partitions.size === 0) return;
  const mayForget =
    session.id !== 0 && partitions.size > 1 && read.every((each) => each.partition !== step.forget);
  const forgets = mayForget && step.forget !== null && partitions.delete(step.forget);
  const answer = await fetchIn(state, session.epoch, {
    read,
    forget: forgets ? [{ topic, partition: step.forget! }] : [],
  });
  if (answer.errorCode === evicted || (session.id === 0 && answer.sessionId === 0))
    context.untestable('the broker did not keep the fetch session');
  session.id ||= answer.sessionId;
  session.epoch += 1;
  context.check.success('FSN-001.1', 'session id', [answer.errorCode, answer.sessionId], session.id);
  for (const at of logs.keys()) expectPartition(state, at, answer);
}

/**
 * Deletes records after the consumer has read the partition to its end, so that the new log start offset is
 * the only news.
 */
const deleteBehind = stepKind(2, { partition, place }, async (state: State, step) => {
  const list = [{ partition: step.partition, place: 1000, partitionMaxBytes: plentyBytes }] as const;
  await fetchNext(state, { list: [...list], forget: null });
  await trim(state, step);
  await fetchNext(state, { list: [], forget: null });
});

/**
 * Begins a new session. Before that it may send a wrong epoch, as after a lost response, which must get
 * INVALID_FETCH_SESSION_EPOCH (71).
 */
const reopen = stepKind(
  2,
  { version: fetchVersion, epochOff: oneOf(0, -1, 1) },
  async (state: State, step) => {
    const { context, session } = state;
    if (step.epochOff !== 0 && session.id !== 0 && session.epoch + step.epochOff > 0) {
      const { errorCode } = await invalidRequest(
        'FSN-002',
        'Fetch',
        fetchIn(state, session.epoch + step.epochOff),
      );
      if (errorCode !== evicted)
        context.check.errorCode('FSN-002', 'Fetch with a wrong session epoch', errorCode, 71);
    }
    await closeSession(state);
    state.session = newSession(context, step.version);
  },
);

/** The wait of a Fetch, which is far longer than the runner waits for an answer. */
const maxWaitMs = 600_000;

/**
 * Another consumer waits at the end of all partitions. The writes together reach its `min_bytes`, so it must
 * get a response.
 */
const wait = stepKind(
  2,
  { writes: listOf(partition, 1, 3), version: fetchVersion },
  async (state: State, step) => {
    const {
      context: { client, check, version: nearest },
      topic,
      logs,
    } = state;
    const minBytes = (step.writes.length - 1) * (await append(state, step.writes[0]!)) + 1;
    const version = nearest('Fetch', step.version);
    const read = logs.map(({ end }, at) => ({ topic, partition: at, offset: BigInt(end) }));
    const body = await sessionBody(client, { id: 0, epoch: -1 }, { read, maxWaitMs, version });
    const connection = await client.connect(await client.leaderOf(topic));
    await connection.send('Fetch', version, { ...body, minBytes });
    for (const at of step.writes) await append(state, at);
    check(
      'FET-021',
      'the reply to a Fetch that has its min_bytes',
      (await connection.receive()).kind,
      'answer',
    );
    await connection.close();
  },
);

export const fetchSessions: Model<State> = {
  name: 'fetch-sessions',
  why: 'A fetch session returns the same as the requests would without a session, however its partitions are added and removed.',
  checks: ['FSN-001', 'FSN-002', 'FSN-005', 'FSN-006', 'FSN-007', 'FSN-008', 'FET-021'],
  apis: { Fetch: 7, Produce: 3 },
  steps: {
    write,
    'delete-records': stepKind(2, { partition, place }, trim),
    'delete-behind-consumer': deleteBehind,
    fetch: stepKind(22, changes, fetchNext),
    reopen,
    wait,
  },

  async begin(context) {
    const { client } = context;
    const topic = context.topicName();
    await client.createTopic(topic, { partitions: 3 });
    const leaders = new Set([
      await client.leaderOf(topic, 0),
      await client.leaderOf(topic, 1),
      await client.leaderOf(topic, 2),
    ]);
    if (leaders.size > 1)
      context.untestable('the subject has put the partitions of the topic on several brokers');
    const connection = await client.connect([...leaders][0]);
    const logs = [0, 1, 2].map(() => ({ start: 0, end: 0 }));
    return { context, topic, connection, logs, session: newSession(context, 12) };
  },

  end: closeSession,
};
