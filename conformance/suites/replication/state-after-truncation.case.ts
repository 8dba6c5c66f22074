import { type CaseContext, defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { snapshotOffsets } from '../../testkit/files/exact-files.ts';
import { expectInspected, inspectedRequirements } from '../../testkit/files/inspected.ts';
import {
  checkpointRows,
  leaderEpochFile,
  readSegments,
  readText,
} from '../../testkit/files/partition-directory.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader, type Position } from '../../testkit/peers/fake-leader.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { concat } from '../../testkit/records/batches.ts';
import { expectReplicaState } from '../../testkit/records/derived-state.ts';
import { endOffsetAfter, type Log, markerBytes, withScript } from '../../testkit/records/log-scripts.ts';
import { segmentSetting } from '../../testkit/records/segments.ts';

/**
 * The first log, with one word for each batch. `p` has no producer, `i` is idempotent, and `a` to `d` are
 * transactional producers. A digit counts the records, `+` commits, `-` aborts, and `!` aborts with the next
 * producer epoch. The first segment has the first six batches, the second the next six.
 */
const first = 'a2 i2 b1 b- i3 a- c1 b2 p1 c+ a1 d! b- i1 c2 a+ b1 c-';

/**
 * How many batches the leader of the next epoch has in common with the follower, and those that it appends.
 */
const steps: readonly (readonly [kept: number, script: string, where: string])[] = [
  [17, 'c+ b- d1 i2 d-', 'before a marker'],
  [12, 'b+ a- i1 c1 p2 c- a1 a-', 'at the start of a segment'],
  [13, 'i3 a+ d2 d-', 'at the start of an epoch'],
  [4, 'a- b1 i2 b- p1 a1 c1 a+ c-', 'in the first segment'],
  [0, 'b1 i2 a1 b- a- p1 i1 c1 p2 c-', 'at the start of the log'],
];

/**
 * Lets the follower copy this log and learn that it is committed, and compares its state and its segments
 * with it.
 */
async function follow(context: CaseContext, leader: FakeLeader, log: Log, what: string): Promise<void> {
  const { client, cluster, expect } = context;
  const [topic, end] = [leader.topic, endOffsetAfter(log)];
  leader.batches = log;
  leader.highWatermark = end;
  const isAtEnd = (one: Position): boolean =>
    one.fetchOffset === end && one.currentLeaderEpoch === leader.leaderEpoch;
  await leader.waitFor(promised('REP-019', `a Fetch from offset ${end} ${what}`), isAtEnd);
  // The response to that Fetch has the high watermark.
  const position = await leader.eventually(isAtEnd);
  expect('REP-019', [position?.fetchOffset, position?.lastFetchedEpoch], `position ${what}`)
    .equals([end, log.at(-1)?.partitionLeaderEpoch ?? -1])
    .orStop();

  const { logStartOffset } = leader;
  const connection = await client.connect(cluster.nodes[0]!);
  await expectReplicaState(context, 'REP-019', { topic, log, what, connection, logStartOffset });
  const segments = await readSegments(cluster.disk(cluster.nodes[0]!), topic);
  const stored = segments.flatMap(({ stream }) => stream.batches.map(({ bytes }) => bytes));
  expect('REP-020', concat(...stored), `bytes of the segments ${what}`).equals(
    concat(...log.map(({ bytes }) => bytes)),
  );
  const behind = [...segments.map(({ base }) => base), ...(await snapshotOffsets(context, topic))].filter(
    (at) => at > end,
  );
  expect('REP-020', behind, `segments and snapshots beyond the end ${what}`).equals([]);
  /** `undefined` if the checkpoint is invalid. Only an empty log needs none. */
  const lateEpochs = async (): Promise<string[][] | undefined> => {
    const text = await readText(cluster.disk(cluster.nodes[0]!), `${topic}-0/${leaderEpochFile}`);
    if (!text && log.length === 0) return [];
    return checkpointRows(text, 2)?.filter(([, start]) => Number(start) >= end);
  };
  const late = await client.eventually(lateEpochs, (rows) => rows?.length === 0);
  expect('LEC-002', late, `leader epochs beyond the end ${what}`).equals([]);
}

export default defineCase({
  id: 'replication/state-after-truncation',
  why: 'A follower that is elected after a truncation must not keep the producers and transactions of the batches that it has removed.',
  checks: ['REP-019', 'REP-020', 'LEC-002', ...inspectedRequirements],
  since: '3.9',
  controllers: 1,
  needs: ['listen', 'dataDir', 'restart'],
  apis: { Fetch: 11, DescribeProducers: 0 },
  config: fakeBrokerConfig,
  destructive: true,

  async run(context) {
    // The case acts as the leader of a real follower. In each new leader epoch it cuts its log back and
    // appends other batches. The producers, transactions and files of the follower must always match that
    // log.
    const { client, cluster, topicName, untestable } = context;
    const topic = topicName();
    const size =
      (await segmentSetting(client, topic, 10 * markerBytes)) ??
      untestable('the subject rejects small segments');
    const configs = { ...size, 'index.interval.bytes': '100', 'segment.index.bytes': '1024' };
    const leader = await FakeLeader.of(context, topic, configs);
    leader.batchesInAnswer = 1;
    const now = await wallClock(client);
    let log = withScript([], first, { now, leaderEpoch: 0 });
    await follow(context, leader, log, 'of the first copy');

    for (const [kept, script, where] of steps) {
      await leader.nextEpoch();
      await follow(context, leader, log.slice(0, kept), `after a truncation ${where}`);
      log = withScript(log.slice(0, kept), script, { now, leaderEpoch: leader.leaderEpoch });
      await follow(context, leader, log, `with new batches ${where}`);
    }

    await leader.nextEpoch();
    leader.logStartOffset = endOffsetAfter(log) + 21n;
    const later = withScript(log, 'p3 p3 p3 p3 p3 p3 p2 p3 d1 a1 d- p1', {
      now,
      leaderEpoch: leader.leaderEpoch,
    });
    await follow(context, leader, later.slice(log.length + 7), 'after the log began anew inside a batch');

    await cluster.stop(cluster.nodes[0]!, 'clean');
    await expectInspected(context, cluster.disk(cluster.nodes[0]!), [topic], 'of the follower');
  },
});
