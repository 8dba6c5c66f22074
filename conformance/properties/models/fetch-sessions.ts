/**
 * A consumer adds, moves and forgets the three partitions of a topic in a fetch session, and lists only what has changed.
 *
 * Units   a place in a partition is thousandths of its records; each batch has one record.
 */
import type { Connection } from '../../driver/client.ts';
import { fetchWith } from '../../suites/fetch-sessions/session.ts';
import { batch, records } from '../../suites/support/batches.ts';
import { wallClock } from '../../suites/support/refusal.ts';
import { between, distinct, listOf, oneOf, recordOf } from '../scenarios/fields.ts';
import { type Model, type Stage, stepKind } from '../scenarios/model.ts';

const partition = between(0, 2);
/** FETCH_SESSION_ID_NOT_FOUND */
const evicted = 70;

interface Session {
  id: number;
  epoch: number;
  readonly version: number;
  /** For each of its partitions the fetch offset, and the high watermark that the consumer was told last. */
  readonly partitions: Map<number, { offset: number; told?: number }>;
}

interface State {
  readonly stage: Stage;
  readonly topic: string;
  readonly connection: Connection;
  /** The number of records in each partition. */
  readonly ends: number[];
  session: Session;
}

const newSession = (stage: Stage, version: number): Session => ({
  id: 0,
  epoch: 0,
  version: stage.version('Fetch', version),
  partitions: new Map(),
});

async function closeSession({ stage, connection, session: { id, version } }: State): Promise<void> {
  if (id !== 0) await fetchWith(stage.client, { id, epoch: -1 }, { version }, connection);
}

const write = stepKind(14, { partition }, async ({ stage: { client }, topic, ends }: State, step) => {
  await client.store(topic, step.partition, batch(records(1, await wallClock(client))));
  ends[step.partition]! += 1;
});

const fetch = stepKind(
  22,
  {
    list: listOf(recordOf({ partition, place: oneOf(0, 500, 1000, 1000) }), 0, 2),
    forget: oneOf(null, null, null, 0, 1, 2),
  },
  async ({ stage, topic, connection, ends, session }: State, step) => {
    const { partitions, version } = session;
    const listed = distinct(step.list, (each) => each.partition);
    for (const { partition: at, place } of listed)
      partitions.set(at, { ...partitions.get(at), offset: Math.floor((place * ends[at]!) / 1000) });
    // A broker closes a session without partitions.
    if (partitions.size === 0) return;
    const mayForget =
      session.id !== 0 && partitions.size > 1 && listed.every((each) => each.partition !== step.forget);
    const forgets = mayForget && step.forget !== null && partitions.delete(step.forget);
    const read = listed.map(({ partition: at }) => ({
      topic,
      partition: at,
      offset: BigInt(partitions.get(at)!.offset),
    }));
    const forget = forgets ? [{ topic, partition: step.forget! }] : [];
    const answer = await fetchWith(stage.client, session, { version, read, forget }, connection);
    if (answer.errorCode === evicted || (session.id === 0 && answer.sessionId === 0))
      stage.untestable('the broker did not keep the fetch session');
    session.id ||= answer.sessionId;
    session.epoch += 1;
    stage.check(
      'FSN-001',
      'error code and session id',
      [answer.errorCode, answer.sessionId],
      [0, session.id],
    );

    for (const [at, end] of ends.entries()) {
      const found = answer.partitions.get(`${topic}-${at}`);
      const known = partitions.get(at);
      if (known === undefined) {
        stage.check('FSN-008', `whether the response has partition ${at}`, found !== undefined, false);
        continue;
      }
      const hasNews = known.offset < end || (known.told !== undefined && known.told !== end);
      if (hasNews)
        stage.check('FSN-005', `whether the response has partition ${at}`, found !== undefined, true);
      if (found === undefined) continue;
      known.told = Number(found.highWatermark);
      const first = found.offsets.slice(0, 1).map(Number);
      stage.check(
        'FSN-007',
        `the first offset of partition ${at}`,
        first,
        known.offset < end ? [known.offset] : [],
      );
    }
  },
);

const reopen = stepKind(2, { version: between(7, 12) }, async (state: State, step) => {
  await closeSession(state);
  state.session = newSession(state.stage, step.version);
});

export const fetchSessions: Model<State> = {
  name: 'fetch-sessions',
  why: 'A fetch session returns what the same requests would return without a session, however its partitions come and go.',
  checks: ['FSN-001', 'FSN-005', 'FSN-007', 'FSN-008'],
  apis: { Fetch: 7, Produce: 3 },
  steps: { write, fetch, reopen },

  async begin(stage) {
    const { client } = stage;
    const topic = stage.topicName();
    await client.createTopic(topic, { partitions: 3 });
    const leaders = new Set([
      await client.leaderOf(topic, 0),
      await client.leaderOf(topic, 1),
      await client.leaderOf(topic, 2),
    ]);
    if (leaders.size > 1) stage.untestable('the partitions of the topic have different leaders');
    const connection = await client.connect([...leaders][0]);
    return { stage, topic, connection, ends: [0, 0, 0], session: newSession(stage, 12) };
  },

  end: closeSession,
};
