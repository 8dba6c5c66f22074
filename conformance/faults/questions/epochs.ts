/**
 * Checks what a leader says about leader epochs against the epochs in its batches. Followers and consumers
 * truncate by these answers, so a wrong epoch cache loses records or keeps diverged ones. Each function gets
 * the partition as its leader has just served it (`Asked`); `end` is its high watermark. `compare(row,
 * requirement, what, actual, expected)` notes a check, and takes an error in the response `row` for the
 * actual value. `served` stands for a row without an error.
 */
import { lastOffset } from '../../wire/batch.ts';
import type { KnownLog } from '../workload/known-log.ts';
import { nameOf } from '../workload/writers.ts';

import { type Asked, larger, served } from './derived-answers.ts';

/**
 * Checks that OffsetForLeaderEpoch ends an earlier epoch between its last batch and the next one, if the
 * leader has written one, and the current epoch at the high watermark or above.
 */
export async function epochEnds({
  log,
  leader,
  leaderEpoch,
  end,
  batches,
  sample,
  compare,
}: Asked): Promise<void> {
  const { partition } = log;
  if (!partition.brokers.client.versions('OffsetForLeaderEpoch') || leaderEpoch < 0) return;

  const changes = batches
    .map((last, at) => ({ last, next: batches[at + 1] }))
    // After a kill, records below the log start offset can return, while their epochs are gone from the
    // cache.
    .filter(({ last }) => lastOffset(last) >= log.startAtMost && last.partitionLeaderEpoch >= 0)
    .filter(({ last, next }) => last.partitionLeaderEpoch < (next?.partitionLeaderEpoch ?? leaderEpoch));
  for (const { last, next } of new Set([...sample(changes, 2), ...changes.slice(-3)])) {
    const epoch = last.partitionLeaderEpoch;
    const row = await partition.endOfEpoch(leader, epoch, -1);
    const isBetween =
      row !== undefined &&
      row.endOffset > lastOffset(last) &&
      (next === undefined || row.endOffset <= next.baseOffset);
    const expected = [
      row?.leaderEpoch === undefined ? undefined : epoch,
      isBetween ? row.endOffset : (next?.baseOffset ?? end),
    ];
    compare(
      row,
      'OLE-001',
      `epoch and end offset for leader epoch ${epoch}`,
      [row?.leaderEpoch, row?.endOffset],
      expected,
    );
  }

  const row = await partition.endOfEpoch(leader, leaderEpoch, -1);
  const endOffset = row?.endOffset ?? end;
  compare(row, 'OLE-003', 'the end of the current leader epoch', endOffset, larger(endOffset, end));
}

/**
 * Checks that a recent epoch without batches ends where the last one before it does. The leader may know that
 * it has existed. Without a later batch, that end may lie above the high watermark.
 */
export async function emptyEpochs({ log, leader, leaderEpoch, end, batches, compare }: Asked): Promise<void> {
  const { partition, state } = log;
  if (!partition.brokers.client.versions('OffsetForLeaderEpoch') || state.cleanup !== 'nothing') return;

  const used = batches.map(({ partitionLeaderEpoch }) => partitionLeaderEpoch);
  const recent = [1, 2, 3].map((back) => leaderEpoch - back);
  for (const epoch of recent.filter((each) => each > used[0]! && used[0]! >= 0 && !used.includes(each))) {
    const row = await partition.endOfEpoch(leader, epoch, -1);
    const later = batches.find(({ partitionLeaderEpoch }) => partitionLeaderEpoch > epoch);
    const next = later?.baseOffset ?? larger(row?.endOffset ?? end, end);
    compare(
      row,
      'OLE-002',
      `the end offset for leader epoch ${epoch}, which has no records,`,
      row?.endOffset,
      next,
    );

    if (row?.leaderEpoch === undefined || row.leaderEpoch >= epoch) continue;
    if (await fetchDivergingEpoch(log, leader, row.leaderEpoch, next + 1n)) {
      const what = `the diverging epoch for a Fetch after the unknown leader epoch ${epoch}`;
      const found = (await fetchDivergingEpoch(log, leader, epoch, next - 1n)) ?? 'none';
      compare(served, 'REP-028', what, found, { epoch: row.leaderEpoch, endOffset: next });
    }
  }
}

/**
 * Checks the diverging epoch that Fetch returns at and beyond the end of an earlier epoch. A leader need not
 * tell consumers where their log diverges, but if it does, the place must be right.
 */
export async function divergence({ log, leader, batches, compare }: Asked): Promise<void> {
  const last = batches.findLast((one) => one.partitionLeaderEpoch < batches.at(-1)!.partitionLeaderEpoch);
  if (last === undefined || log.state.cleanup !== 'nothing') return;
  const expected = { epoch: last.partitionLeaderEpoch, endOffset: lastOffset(last) + 1n };
  const what = `the diverging epoch for a Fetch after leader epoch ${expected.epoch}`;
  const beyond = await fetchDivergingEpoch(log, leader, expected.epoch, expected.endOffset + 1n);
  if (beyond) compare(served, 'REP-028', `${what}, beyond its end`, beyond, expected);
  const atEnd = await fetchDivergingEpoch(log, leader, expected.epoch, expected.endOffset);
  if (beyond) compare(served, 'REP-028', `${what}, at its end`, atEnd ?? 'none', 'none');
}

/**
 * Fetches with `lastFetchedEpoch`, and returns the response's diverging epoch and end offset, if it has one.
 */
async function fetchDivergingEpoch(
  log: KnownLog,
  leader: number,
  lastFetchedEpoch: number,
  offset: bigint,
): Promise<object | undefined> {
  const row = await log.partition.fetch(leader, offset, { lastFetchedEpoch, partitionMaxBytes: 1 });
  const { epoch = -1, endOffset } = row?.divergingEpoch ?? {};
  return epoch < 0 ? undefined : { epoch, endOffset };
}

/**
 * Checks that the leader epoch has not decreased, and that ListOffsets returns the right epochs for the
 * latest and the earliest offset.
 */
export async function currentEpoch({
  log,
  leader,
  leaderEpoch,
  start,
  isAfterKill,
  batches,
  compare,
}: Asked): Promise<void> {
  if (leaderEpoch < 0) return;
  const before = log.lastLeader?.leaderEpoch ?? 0;
  compare(
    served,
    'META-008.2',
    'the leader epoch',
    leaderEpoch,
    Math.max(leaderEpoch, before),
    'cluster-state',
  );

  if (log.partition.brokers.client.version('ListOffsets', 7) < 4 || leaderEpoch === 0) return;
  const last = await log.partition.listLatest(leader, { currentLeaderEpoch: leaderEpoch });
  compare(
    last,
    'LOF-009',
    'the leader epoch of the latest offset',
    last?.leaderEpoch,
    leaderEpoch,
    'cluster-state',
  );

  const [oldest] = batches;
  if (oldest === undefined || oldest.baseOffset > start || oldest.partitionLeaderEpoch < 0) return;
  const first = await log.partition.listEarliest(leader);
  if (isAfterKill && start < log.startAtMost && first?.leaderEpoch === -1) return;
  compare(
    first,
    'LOF-017',
    'the leader epoch of the earliest offset',
    first?.leaderEpoch,
    oldest.partitionLeaderEpoch,
  );
}

/** Checks that Fetch, ListOffsets or OffsetForLeaderEpoch refuses an earlier and a later leader epoch. */
export async function fencing({ log, leader, leaderEpoch, end, sample, compare }: Asked): Promise<void> {
  const { partition } = log;
  const requests = [
    ['FET-010', 'Fetch', 9, (epoch: number) => partition.fetch(leader, end, { currentLeaderEpoch: epoch })],
    [
      'LOF-011',
      'ListOffsets',
      4,
      (epoch: number) => partition.listLatest(leader, { currentLeaderEpoch: epoch }),
    ],
    [
      'OLE-006',
      'OffsetForLeaderEpoch',
      2,
      (epoch: number) => partition.endOfEpoch(leader, leaderEpoch, epoch),
    ],
  ] as const;
  const wrongEpochs = [
    [leaderEpoch - 1, 'earlier', 'FENCED_LEADER_EPOCH'],
    [leaderEpoch + 1, 'later', 'UNKNOWN_LEADER_EPOCH'],
  ] as const;

  const offered = requests.filter(
    ([, api, from]) => (partition.brokers.client.versions(api)?.max ?? 0) >= from,
  );
  for (const [requirement, api, , send] of leaderEpoch < 1 ? [] : sample(offered, 1))
    for (const [epoch, which, error] of wrongEpochs) {
      const row = await send(epoch);
      const what = `the error of a ${api} with a leader epoch that is ${which} than the current one`;
      compare(row && served, requirement, what, nameOf(row?.errorCode ?? 0), error);
    }
}
