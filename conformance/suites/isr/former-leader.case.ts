import { NONE, NOT_LEADER_OR_FOLLOWER } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { Connection, Reply } from '../../driver/client/client.ts';
import { fetchBody, readFetch, readProduce } from '../../driver/client/data-requests.ts';
import type { RecentExchanges } from '../../driver/client/transcript.ts';
import { promised } from '../../driver/waits.ts';
import { electingApis, longLagSettings, moveLeader } from '../../testkit/admin/move-leader.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import {
  chooseRoles,
  followerFetchMs,
  type Roles,
  whilePaused,
} from '../../testkit/cluster/held-followers.ts';
import { servesAsFollower } from '../../testkit/cluster/replica-reads.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { logStartOf } from '../../testkit/records/fetches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { responseIfAny } from '../../testkit/records/replies.ts';
import { longWaitMs, oneRecordBatch, patienceMs, sendProduce } from '../../testkit/records/waiting-fetch.ts';

/** Apache Kafka does not always end a waiting DeleteRecords before its timeout. */
const deletionTimeoutMs = 3_000;
const notLeaderErrors = ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION'];

/** Connections to the leader on which a request waits. */
interface Waiting {
  readonly produce: Connection;
  readonly fetch: Connection;
  readonly deletion: Connection;
}

/**
 * Sends the three requests that will wait. The partition has one committed record. Returns when the leader
 * has a second one, and has deleted the first.
 */
async function leaveWaiting(
  { client }: CaseContext,
  [leader]: Roles,
  topic: string,
  currentLeaderEpoch: number,
): Promise<Waiting> {
  const [produce, fetch, deletion] = [
    await client.connect(leader),
    await client.connect(leader),
    await client.connect(leader),
  ];
  const version = client.version('Fetch', 12);
  const asked = { topic, id: '', partition: 0, offset: 1n, maxWaitMs: longWaitMs, currentLeaderEpoch };
  await fetch.send('Fetch', version, fetchBody(version, asked));
  await sendProduce(client, produce, { topic, records: await oneRecordBatch(client), timeoutMs: longWaitMs });
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset: 1n }] }];
  await deletion.send('DeleteRecords', client.version('DeleteRecords'), {
    topics,
    timeoutMs: deletionTimeoutMs,
  });
  await client.waitFor(
    promised('DRC-008', 'the new log start offset at the leader'),
    async () => await logStartOf(client, topic, 2n),
    (logStartOffset) => logStartOffset === 1n,
  );
  return { produce, fetch, deletion };
}

/**
 * A value with the requests and responses that led to it. The checks run after the pause, and a failure
 * report shows these.
 */
type Seen<Value> = Value & { readonly after: RecentExchanges };
type Replies = Readonly<Record<'produce' | 'fetch' | 'deletion', Reply>>;

const repliesOn = async (
  context: CaseContext,
  { produce, fetch, deletion }: Waiting,
): Promise<Seen<Replies>> => ({
  produce: await produce.receive(patienceMs),
  fetch: await fetch.receive(patienceMs),
  deletion: await deletion.receive(patienceMs),
  after: context.recentExchanges(),
});

function expectRefused(
  { expect }: CaseContext,
  { after, ...replies }: Seen<Replies>,
  when: string,
  fetchErrors: readonly string[],
): void {
  const produced = responseIfAny(expect, 'ISR-024', replies.produce, `reply to Produce ${when}`);
  if (produced)
    expect('ISR-024', readProduce(produced).errorCode, `error code of Produce ${when}`, {
      api: 'Produce',
      after,
    }).isOneOfErrors(notLeaderErrors);
  const fetched = responseIfAny(expect, 'PURG-009', replies.fetch, `reply to Fetch ${when}`);
  if (fetched)
    expect('PURG-009.1', readFetch(fetched).errorCode, `error code of Fetch ${when}`, {
      api: 'Fetch',
      after,
    }).isOneOfErrors(fetchErrors);
  const deleted = responseIfAny<'DeleteRecords'>(
    expect,
    'DRC-010',
    replies.deletion,
    `reply to DeleteRecords ${when}`,
  );
  if (deleted)
    expect('DRC-010', onlyPartition(deleted.topics)?.errorCode, `error code of DeleteRecords ${when}`, {
      api: 'DeleteRecords',
      after,
    }).isOneOfErrors([...notLeaderErrors, 'REQUEST_TIMED_OUT']);
}

/** The error codes of the new leader for the latest offset, with versions 5 and 4. */
async function errorsOfLatest(
  { client, recentExchanges }: CaseContext,
  topic: string,
): Promise<Record<'v5' | 'v4', Seen<{ code: number }>>> {
  const errorOf = async (version: number) => ({
    code: (await client.listOffset(topic, 0, offsetSpec.latest, { version })).errorCode,
    after: recentExchanges(),
  });
  return {
    v5: await client.eventually(
      async () => await errorOf(5),
      ({ code }) => code !== NOT_LEADER_OR_FOLLOWER,
    ),
    v4: await errorOf(4),
  };
}

export default defineCase({
  id: 'isr/former-leader',
  why: 'Pending requests must not succeed or hang when a broker loses leadership, and the next leader must not return a stale latest offset.',
  checks: ['ISR-024', 'PURG-009', 'DRC-010', 'LOF-016'],
  nodes: 3,
  needs: ['pause'],
  apis: { ...electingApis, Fetch: 11, ListOffsets: 5, Metadata: 7, DeleteRecords: 0 },
  optionalConfig: longLagSettings,
  destructive: true,

  async run(context) {
    // A paused follower makes a Produce, a Fetch and a DeleteRecords wait at the leader, in each of two
    // topics. An election moves one leadership, and a reassignment the other. The requests must fail, and the
    // next leader must refuse ListOffsets while its high watermark is behind.
    const { client, expect, topicName, untestable } = context;
    const replicas = await chooseRoles(context);
    const [, other, paused] = replicas;
    const [elected, reassigned] = [topicName('elected'), topicName('reassigned')];
    for (const topic of [elected, reassigned]) {
      await client.createTopic(topic, { replicas });
      await client.store(topic, 0, await oneRecordBatch(client));
    }
    const { leaderEpoch } = await untilInSync(client, elected, replicas);
    await untilInSync(client, reassigned, replicas);
    const atOther = await client.connect(other);
    const showsRecord = await servesAsFollower(client, atOther, elected);

    const seen = await whilePaused(context, paused, elected, async () => {
      const first = await leaveWaiting(context, replicas, elected, leaderEpoch);
      const second = await leaveWaiting(context, replicas, reassigned, -1);
      // No response shows that a follower which serves no consumers has the record.
      if (!showsRecord) await client.sleep(followerFetchMs);
      else
        await client.waitFor(
          promised('FET-033', 'the second record at the next leader'),
          async () => await client.fetch(elected, 0, 2n, { maxWaitMs: 0, connection: atOther }),
          ({ errorCode }) => errorCode === NONE,
        );
      await moveLeader(context, elected, other);
      await errorOfReassignment(client, reassigned, [other, paused]);
      return {
        latest: await errorsOfLatest(context, elected),
        first: await repliesOn(context, first),
        second: await repliesOn(context, second),
      };
    });

    expectRefused(context, seen.first, 'after an election', ['FENCED_LEADER_EPOCH']);
    expectRefused(context, seen.second, 'after a reassignment', notLeaderErrors);
    const known = await client.eventually(
      async () => await client.listOffset(elected, 0, offsetSpec.latest),
      ({ errorCode }) => errorCode === NONE,
    );
    if (!showsRecord && known.offset === 1n) untestable('the next leader had not copied the second record');
    const { v5, v4 } = seen.latest;
    expect('LOF-016', v5.code, 'error code of ListOffsets v5', { after: v5.after }).isError(
      'OFFSET_NOT_AVAILABLE',
    );
    expect('LOF-016', v4.code, 'error code of ListOffsets v4', { after: v4.after }).isError(
      'LEADER_NOT_AVAILABLE',
    );
    expect('LOF-016', known.offset, 'latest offset after the follower has the record').equals(2n);
  },
});
