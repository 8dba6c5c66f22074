/**
 * Writes the same transactions to one topic for each kind of damage in crashes.ts, restarts the broker
 * cleanly, and writes more. Then it kills the broker and damages the files. After recovery the indexes,
 * producers, transactions and leader epochs must match the batches that are left.
 */
import { type CaseContext, defineCase } from '../../case.ts';
import { changeConfigs, SET, TOPIC, waitForConfig } from '../../testkit/admin/configs.ts';
import { PartitionFiles } from '../../testkit/corruption/partition-files.ts';
import {
  expectExactIndexes,
  expectedBaseOffsets,
  expectShortLists,
  snapshotOffsets,
} from '../../testkit/files/exact-files.ts';
import { expectInspected, inspectedRequirements } from '../../testkit/files/inspected.ts';
import {
  checkpointBytes,
  createInSmallSegments,
  indexEntries,
  indexedSegmentsOf,
  recoveryPointFile,
  timeEntries,
} from '../../testkit/files/partition-directory.ts';
import { markersApi, verificationOff } from '../../testkit/producers/markers.ts';
import { expectLeaderState, expectReplicaState } from '../../testkit/records/derived-state.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { endOffsetAfter, type Log, markerBytes, writeScript } from '../../testkit/records/log-scripts.ts';
import { type Crash, crashes, damageBelowRecoveryPoint, misplaceMarker } from './crashes.ts';

const segmentBytes = 14 * markerBytes;
const interval = 'index.interval.bytes';
const [firstIntervalBytes, secondIntervalBytes] = [2 * markerBytes, 6 * markerBytes];

/**
 * The batches of the three rounds of writes. `a2` is two records of producer a. `p` has no producer, `i` is
 * idempotent, and `a` to `d` are transactional: `+` commits, `-` aborts, and `!` aborts with the next epoch.
 * Transactions overlap each other, the ends of segments and the restarts.
 */
const scripts = [
  'a2 i2 b1 b- i3 a1 c1 b2 a- p1 c+ a1 d! b- i1 c2 a+ p3 b1 c! d1 i2 b2',
  'a1 d- b+ p1 c1 d2 a- i2 c- b1 p2 a2 d+ b-',
  'i1 a1 b1 a- c1 b+ p1 c- i2',
] as const;

interface Written {
  readonly topic: string;
  readonly crash: Crash;
  log: Log;
}

const segmentsIn = async ({ cluster }: CaseContext, topic: string) =>
  await indexedSegmentsOf(cluster.disk(cluster.nodes[0]!), topic);

async function expectAsWritten(context: CaseContext, { topic, log }: Written): Promise<void> {
  const segments = await segmentsIn(context, topic);
  const bases = segments.map(({ base }) => base);
  context
    .expect('LOG-018', bases, 'base offsets of the segments')
    .equals(expectedBaseOffsets(log, segmentBytes))
    .orStop();
  context
    .expect('RCV-035', await snapshotOffsets(context, topic), 'offsets of snapshots')
    .equals(bases.slice(1));
  for (const segment of segments.slice(0, -1)) {
    expectExactIndexes(context, segment, firstIntervalBytes);
    await expectShortLists(context, topic, segment);
  }
}

/**
 * Continues after a clean stop with another index interval, so that a rebuilt index would have other entries.
 */
async function continueAfterCleanStop(context: CaseContext, all: readonly Written[]): Promise<void> {
  const { client, cluster, expect } = context;
  const change = [[interval, SET, String(secondIntervalBytes)] as const];
  await changeConfigs(
    client,
    all.map(({ topic }) => [TOPIC, topic, change]),
  );
  for (const { topic } of all)
    await waitForConfig(client, 'CFG-007', [TOPIC, topic, interval], String(secondIntervalBytes));
  const { topic, log } = all[0]!;
  await cluster.stop(cluster.nodes[0]!, 'clean');
  const before = await segmentsIn(context, topic);
  expect(
    'RCV-035',
    (await snapshotOffsets(context, topic)).at(-1),
    'newest snapshot after a clean stop',
  ).equals(endOffsetAfter(log));
  const other = all[1]!;
  await misplaceMarker(await PartitionFiles.open(cluster.disk(cluster.nodes[0]!), other.topic));
  await cluster.start(cluster.nodes[0]!);

  for (const written of all) await untilServed(client, written.topic);
  const snapshots = await snapshotOffsets(context, topic);
  const without = before.map(({ base }) => base).filter((base) => base > 0n && !snapshots.includes(base));
  expect('RCV-036', without, 'base offsets without a snapshot after the start').equals([]).orStop();
  const connection = await client.connect();
  await expectLeaderState(context, 'RCV-034', { topic, log, what: 'after a clean stop', connection });
  await expectReplicaState(context, 'MARK-020', {
    ...other,
    what: 'with a wrong transaction index',
    connection,
  });
  for (const written of all) written.log = await writeScript(context, written.topic, scripts[1], written.log);
  const after = await segmentsIn(context, topic);
  for (const [at, { stem, index, timeindex }] of before.entries()) {
    const [offsets, times] = [indexEntries(index), timeEntries(timeindex)];
    const now = after[at] ?? { index: new Uint8Array(0), timeindex: new Uint8Array(0) };
    const kept = [
      indexEntries(now.index).slice(0, offsets.length),
      timeEntries(now.timeindex).slice(0, times.length),
    ];
    expect('RCV-033', kept, `earlier entries of the indexes of ${stem}`).equals([offsets, times]);
  }
}

async function crashAll({ cluster }: CaseContext, all: readonly Written[]): Promise<void> {
  await cluster.restart(cluster.nodes[0]!, 'kill', async (disk) => {
    const rows = [];
    for (const written of all) {
      const files = await PartitionFiles.open(disk, written.topic);
      rows.push([written.topic, 0, written.crash.recoveryPoint(files, written.log)]);
      written.log = await written.crash.damage(files, written.log);
    }
    await disk.write(recoveryPointFile, checkpointBytes(rows));
  });
}

async function expectRecovered(context: CaseContext, { topic, log, crash }: Written): Promise<void> {
  const { client, expect } = context;
  await untilServed(client, topic);
  const id = crash === damageBelowRecoveryPoint ? 'RCV-033' : 'RCV-034';
  await expectLeaderState(context, id, {
    topic,
    log,
    what: `of ${topic}`,
    connection: await client.connect(),
  });
  const segments = await segmentsIn(context, topic);
  const bases = segments.map(({ base }) => base);
  const strays = (await snapshotOffsets(context, topic)).filter(
    (offset) => offset > endOffsetAfter(log) || (offset < bases.at(-1)! && !bases.includes(offset)),
  );
  expect('RCV-035', strays, `snapshots of ${topic} that belong to no segment`).equals([]);
  if (crash !== crashes['only-logs']) return;
  for (const segment of segments.slice(0, -1)) expectExactIndexes(context, segment, secondIntervalBytes);
}

export default defineCase({
  id: 'log/state-after-restarts',
  why: 'Indexes, producers, transactions and epochs are computed from the batches, and have to match those that a crash leaves.',
  checks: [
    'RCV-033',
    'RCV-034',
    'RCV-035',
    'RCV-036',
    'LOG-018',
    'IDX-007',
    'MARK-020',
    'MARK-030',
    ...inspectedRequirements,
  ],
  since: '3.9',
  needs: ['dataDir', 'restart'],
  apis: {
    ...markersApi,
    DescribeProducers: 0,
    OffsetForLeaderEpoch: 1,
    ListOffsets: 4,
    IncrementalAlterConfigs: 0,
  },
  config: verificationOff,
  destructive: true,

  async run(context) {
    const { cluster, topicName } = context;
    const configs = { [interval]: String(firstIntervalBytes), 'segment.index.bytes': '1024' };
    const all: Written[] = [];
    for (const [name, crash] of Object.entries({ ...crashes, flushed: damageBelowRecoveryPoint })) {
      const topic = topicName(name);
      await createInSmallSegments(context, topic, segmentBytes, { configs });
      all.push({ topic, crash, log: await writeScript(context, topic, scripts[0]) });
    }
    await expectAsWritten(context, all[0]!);
    await continueAfterCleanStop(context, all);
    await crashAll(context, all);
    await context.eachRequiredExample(all, async (written) => {
      await expectRecovered(context, written);
    });

    const undamaged = all.filter(({ crash }) => crash !== damageBelowRecoveryPoint);
    for (const { topic, log } of undamaged) await writeScript(context, topic, scripts[2], log);
    await cluster.stop(cluster.nodes[0]!, 'clean');
    const topics = undamaged.map(({ topic }) => topic);
    await expectInspected(
      context,
      cluster.disk(cluster.nodes[0]!),
      topics,
      'after recovery and a clean stop',
    );
  },
});
