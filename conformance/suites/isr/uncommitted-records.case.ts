import {
  NONE,
  NOT_LEADER_OR_FOLLOWER,
  REQUEST_TIMED_OUT,
} from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { fetchBody, readFetch, readProduce } from '../../driver/client/data-requests.ts';
import { invalidRequest } from '../../driver/endings.ts';
import {
  chooseRoles,
  type Roles,
  whilePaused,
  withPausedFollower,
} from '../../testkit/cluster/held-followers.ts';
import { deleteAtLeader, recordValues, untilInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { records } from '../../testkit/records/batches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import {
  longWaitMs,
  oneRecordBatch,
  patienceMs,
  sendFetch,
  sendProduce,
} from '../../testkit/records/waiting-fetch.ts';
import type { RequestOf } from '../../wire/messages.ts';

const timeoutMs = 200;
/** Two records are committed, and three more are not. */
const [highWatermark, logEndOffset] = [2n, 5n];

async function produceBodyFor(
  { client }: CaseContext,
  names: readonly string[],
  waitMs: number,
): Promise<RequestOf<'Produce'>> {
  const partitionData = [{ index: 0, records: await oneRecordBatch(client) }];
  const topicData = names.map((name) => ({ name, partitionData }));
  return { transactionalId: null, acks: -1, timeoutMs: waitMs, topicData };
}

/** The high watermark after a Fetch in the name of the follower, if the leader refuses its leader epoch. */
async function afterRefusedFetch(
  { client, enforces }: CaseContext,
  topic: string,
  [leader, , replicaId]: Roles,
): Promise<bigint | undefined> {
  const version = client.version('Fetch', 12);
  if (version < 9 || !enforces('ISR-004')) return undefined;
  const asked = {
    topic,
    id: '',
    partition: 0,
    offset: logEndOffset,
    maxWaitMs: 0,
    currentLeaderEpoch: 1_000,
  };
  const connection = await client.connect(leader);
  const reply = await connection.tryRequest(
    'Fetch',
    version,
    { ...fetchBody(version, asked), replicaId },
    { timeoutMs },
  );
  if (reply.kind !== 'answer' || readFetch(reply.body).errorCode === NONE) return undefined;
  return (await client.fetch(topic, 0, highWatermark, { maxWaitMs: 0 })).highWatermark;
}

/** The error codes of one Produce with a batch for each topic, in the order of the topics. */
async function produceToAll(context: CaseContext, names: readonly string[]): Promise<unknown[]> {
  const { client } = context;
  const body = await produceBodyFor(context, names, timeoutMs);
  const { responses } = await client.call('Produce', client.version('Produce', 12), body);
  return names.map((name) => responses.find((one) => one.name === name)?.partitionResponses[0]?.errorCode);
}

/**
 * Returns the results of Fetch and ListOffsets around the high watermark. `newest` is the timestamp of the
 * last record.
 */
async function readsOf({ client }: CaseContext, topic: string, newest: bigint) {
  const fetch = async (offset: bigint, isolationLevel = 0) =>
    await client.fetch(topic, 0, offset, { maxWaitMs: 0, isolationLevel });
  const listed = async (timestamp: bigint, isolationLevel: number) =>
    (await client.listOffset(topic, 0, timestamp, { isolationLevel })).offset;
  return {
    all: await fetch(0n),
    committed: await fetch(0n, 1),
    above: await fetch(highWatermark + 1n),
    atEnd: await fetch(logEndOffset),
    behind: await fetch(logEndOffset + 1n),
    latest: [await listed(offsetSpec.latest, 0), await listed(offsetSpec.latest, 1)],
    byTime: await listed(newest, 0),
  };
}

function expectOnlyCommitted({ expect }: CaseContext, reads: Awaited<ReturnType<typeof readsOf>>): void {
  for (const { batches, highWatermark: shown, lastStableOffset } of [reads.all, reads.committed]) {
    expect('FET-003.2', recordValues(batches), 'records for a consumer', 'records').equals(['a0', 'a1']);
    expect('MARK-003', [lastStableOffset, shown], 'last stable offset and high watermark').equals([
      highWatermark,
      highWatermark,
    ]);
  }
  const { above, atEnd, behind } = reads;
  const what = 'error code and bytes of a Fetch';
  expect('FET-036', [above.errorCode, above.records.length], `${what} above the high watermark`, [
    'error',
  ]).equals([NONE, 0]);
  expect('FET-001.2', [atEnd.errorCode, atEnd.records.length], `${what} at the log end offset`, [
    'error',
  ]).equals([NONE, 0]);
  expect('FET-001', behind.errorCode, 'error code beyond the log end offset', {
    api: 'Fetch',
  }).isError('OFFSET_OUT_OF_RANGE');
  expect('LOF-001.1', reads.latest, 'latest offset by isolation level').equals([
    highWatermark,
    highWatermark,
  ]);
  expect('LOF-004', reads.byTime, 'offset for the time of a record that is not committed').equals(-1n);
}

export default defineCase({
  id: 'isr/uncommitted-records',
  why: 'Records that an in-sync replica lacks can still be lost, so they must not be acknowledged, read or deleted.',
  checks: [
    'ISR-004',
    'ISR-020',
    'ISR-025',
    'FET-001',
    'FET-003',
    'MARK-003',
    'FET-036',
    'LOF-001',
    'LOF-004',
    'DRC-004',
    'DRC-008',
    'PURG-004',
    'PURG-007',
  ],
  ...withPausedFollower,

  async run(context) {
    // While an in-sync follower is paused, the leader appends records that it cannot commit. Produce must
    // time out, Fetch and ListOffsets must hide the records, and DeleteRecords must keep them. When the
    // follower resumes, the waiting requests must complete.
    const { client, expect, topicName } = context;
    const canRetry = context.canCheck({ InitProducerId: 0 });
    const canDelete = context.canCheck({ DeleteRecords: 0 }, 'DRC-004', 'DRC-008');
    const replicas = await chooseRoles(context);
    const [leader, , paused] = replicas;
    const [topic, second, alone] = [topicName(), topicName('second'), topicName('alone')];
    for (const name of [topic, second]) await client.createTopic(name, { replicas });
    await client.createTopic(alone, { replicas: [leader] });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(Number(highWatermark), 'a');
    for (const name of [topic, second]) await untilInSync(client, name, replicas);
    const [consuming, producing] = [await client.connect(leader), await client.connect(leader)];
    const producingToTwo = await client.connect(leader);
    const newest = (await wallClock(client)) + 1_000n;
    const retried = producer.nextBatch(records(Number(logEndOffset - highWatermark), newest, 'b'));

    const seen = await whilePaused(context, paused, topic, async () => {
      await sendFetch(client, consuming, { topic, offset: highWatermark, maxWaitMs: longWaitMs });
      const send = async () => {
        const { errorCode } = await client.within(
          1_000,
          async () => await client.produce(topic, 0, retried, { timeoutMs }),
          (result) => result.errorCode !== NOT_LEADER_OR_FOLLOWER,
        );
        return { errorCode, after: context.recentExchanges() };
      };
      const [first, retry] = [await send(), canRetry && (await send())];
      if (canRetry) await sendProduce(client, producing, { topic, records: retried, timeoutMs: longWaitMs });
      await producingToTwo.send(
        'Produce',
        client.version('Produce', 12),
        await produceBodyFor(context, [alone, second], longWaitMs),
      );
      return {
        first,
        retry,
        mixed: [await produceToAll(context, [alone, second]), await produceToAll(context, [second, alone])],
        reads: await readsOf(context, topic, newest),
        above: canDelete
          ? await invalidRequest(
              'DRC-004',
              'DeleteRecords',
              deleteAtLeader(client, topic, highWatermark + 1n, timeoutMs),
            )
          : undefined,
        all: canDelete ? await deleteAtLeader(client, topic, -1n, timeoutMs) : undefined,
        start: (await client.listOffset(topic, 0, offsetSpec.earliest)).offset,
        afterRefusal: await afterRefusedFetch(context, topic, replicas),
      };
    });

    const expectTimeout = ({ errorCode, after }: typeof seen.first, what: string) =>
      expect('ISR-020', errorCode, `error code of ${what} while a follower lacks it`, { after }).isError(
        'REQUEST_TIMED_OUT',
      );
    // A broker that replicates by majority or on shared storage ends here.
    expectTimeout(seen.first, 'a batch').orStop();
    if (seen.retry) expectTimeout(seen.retry, 'the retry of a batch');
    expect('ISR-025', seen.mixed, 'error codes with and without a follower, in both orders', 'error').equals([
      [NONE, REQUEST_TIMED_OUT],
      [REQUEST_TIMED_OUT, NONE],
    ]);
    expectOnlyCommitted(context, seen.reads);
    expect('DRC-004', seen.above?.errorCode, 'error code of DeleteRecords above the high watermark', {
      api: 'DeleteRecords',
    }).isError('OFFSET_OUT_OF_RANGE');
    expect('DRC-008', seen.all?.errorCode, 'error code of DeleteRecords for offset −1', {
      api: 'DeleteRecords',
    }).isError('REQUEST_TIMED_OUT');
    expect('DRC-004.1', seen.start, 'log start offset after it').atMost(highWatermark);
    const held = seen.afterRefusal ?? seen.reads.all.highWatermark;
    expect('ISR-004', held, 'high watermark while no Fetch of a follower is accepted').atMost(highWatermark);

    if (canRetry) {
      const answer = await producing.receive(patienceMs);
      const written = readProduce(expectResponse(expect, 'PURG-004', answer, 'reply to a waiting Produce'));
      expect('PURG-004', [written.errorCode, written.baseOffset], 'error code and offset of the last retry', [
        'error',
      ]).equals([NONE, highWatermark]);
    }
    const read = readFetch(
      expectResponse(expect, 'PURG-004', await consuming.receive(patienceMs), 'reply to a waiting Fetch'),
    );
    expect('PURG-007.1', recordValues(read.batches), 'records of the waiting Fetch', 'records').equals([
      'b0',
      'b1',
      'b2',
    ]);
    expect(
      'PURG-004',
      await producingToTwo.receive(patienceMs),
      'reply to a Produce that waits for its second partition',
    ).isAnswer();
  },
});
