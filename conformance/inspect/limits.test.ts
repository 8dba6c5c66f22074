/**
 * Goal    a limit that ends a check leaves the directory undecided, and says what was left out.
 * Method  directories of Apache Kafka and small logs, with limits that are lowered until they reach them.
 */
import { expect, test, vi } from 'vitest';
import { limits } from '../driver/limits.ts';
import { buildBatch } from '../wire/batch.ts';
import { joinBytes } from '../wire/bytes.ts';
import { imageFiles } from './archive.ts';
import { inspectDirectory } from './check-directory.ts';
import { treeOfNode } from './disk-tree.ts';
import { Findings } from './finding.ts';
import { OpenTransactions } from './open-transactions.ts';
import { verdictLine } from './report-text.ts';
import { memoryTree, Unreadable } from './source.ts';

const lower = (name, most) => vi.spyOn(limits[name], 'most', 'get').mockReturnValue(most);
const lineOf = (files) => verdictLine(inspectDirectory(memoryTree(files)));
const batchAt = (offset, value = 'v') =>
  buildBatch({ baseOffset: BigInt(offset), partitionLeaderEpoch: -1, records: [{ value, timestamp: 1n }] });
/** The directory of a killed broker with one segment. */
const killedWith = (...parts) => new Map([['t-0/00000000000000000000.log', joinBytes(parts)]]);
const noise = (length) => Buffer.alloc(length, 'no batch');

test.each([
  ['producers', 0],
  ['snapshotEntries', 0],
  ['abortedTransactions', 0],
  ['batchRecords', 1],
  ['batchBytes', 200],
  ['checkpointBytes', 3],
  ['smallFileBytes', 3],
])('a sound directory beyond the limit %s is undecided', (name, most) => {
  lower(name, most);
  const line = lineOf(imageFiles('4.3.1-clean'));
  expect(line).toMatch(/^Undecided: /);
  expect(line).toContain(`Not checked: ${limits[name].unchecked}.`);
});

test('the rest of a file that is too long is not taken for sound', () => {
  lower('fileBytes', batchAt(0).length);
  expect(lineOf(killedWith(batchAt(0), batchAt(0)))).toMatch(/^Undecided: .*the rest of a file/);
});

test('an index that recovery rebuilds is undecided only beyond the limit', () => {
  const files = killedWith(batchAt(0)).set('t-0/00000000000000000000.index', noise(8 * 2_000));
  expect(lineOf(files)).toMatch(/^Sound/);
  lower('wrongIndexEntries', 10);
  expect(lineOf(files)).toMatch(/^Undecided: .*the rest of an index/);
});

test.each([
  ['bytes', () => noise(17 * 2 ** 20)],
  ['zeros', () => joinBytes([noise(100), new Uint8Array(17 * 2 ** 20)])],
])('a valid batch after 17 MiB of damaged %s shows that the damage is no torn tail', (_, damage) => {
  expect(lineOf(killedWith(batchAt(0), damage(), batchAt(1)))).toMatch(/^Not sound/);
});

test('a batch is found after damage of any length', () => {
  const lengths = Array.from({ length: 140 }, (_, at) => 950 + at);
  const missed = lengths.filter((length) => /^Sound/.test(lineOf(killedWith(noise(length), batchAt(1)))));
  expect(missed).toEqual([]);
});

test('a search that ends at its limit is undecided, and the zeros of a preallocated file do not count', () => {
  lower('searchedBytes', 10_000);
  const undecided = /^Undecided: .*whether valid batches follow/;
  expect(lineOf(killedWith(batchAt(0), noise(20_000), batchAt(1)))).toMatch(undecided);
  expect(lineOf(killedWith(batchAt(0), batchAt(1).slice(0, 40), new Uint8Array(2 ** 20)))).toMatch(/^Sound/);
});

test('a tail that has data after a MiB of zeros is not taken for preallocated', () => {
  const files = killedWith(batchAt(0), new Uint8Array(2 ** 20 + 1), noise(30));
  files.set('replication-offset-checkpoint', Buffer.from('0\n1\nt 0 2\n'));
  expect(lineOf(files)).toMatch(/^Not sound/);
});

test('a file that is removed during the check leaves its partition undecided', () => {
  const open = (path) => {
    throw new Unreadable(path, 'it is gone', true);
  };
  expect(verdictLine(inspectDirectory({ ...memoryTree(killedWith(batchAt(0))), open }))).toMatch(
    /^Undecided/,
  );
});

test('no number of findings hides a limit, or the first error under another requirement', () => {
  const findings = new Findings();
  for (let at = 0; at < 200; at++) findings.add('LOG-002', 'error', 'a.log', 'damaged');
  findings.add('BAT-003', 'error', 'a.log', 'out of order');
  findings.addLimit('LOG-002', 'a.log', 'searchedBytes');
  expect(findings.sorted().slice(100)).toMatchObject([{ requirement: 'BAT-003' }, { isUndecided: true }]);
});

test('a case gets a large segment of its node, and ends at one beyond the limit', async () => {
  const diskWith = (sizeBytes) => ({
    list: async () => ['log', 'index'].map((kind) => ({ name: `${'0'.repeat(20)}.${kind}`, sizeBytes })),
    read: async () => new Uint8Array(1),
  });
  const tree = await treeOfNode(diskWith(2 ** 21), () => true);
  expect(tree.list('').map(({ name }) => name.slice(20))).toEqual(['.log']);
  await expect(treeOfNode(diskWith(2 ** 30), () => true)).rejects.toMatchObject({
    ending: { kind: 'inconclusive', reason: expect.stringContaining('larger than 64 MiB') },
  });
});

test('the oldest open transaction is known whichever one ends', () => {
  const open = new OpenTransactions();
  const after = (change) => {
    change();
    return open.firstOffset;
  };
  for (const producerId of [1n, 2n, 3n, 4n]) open.begin(producerId, 10n * producerId);
  expect([2n, 4n, 9n, 1n].map((producerId) => after(() => open.end(producerId)))).toEqual([
    10n,
    10n,
    10n,
    30n,
  ]);
  expect([() => open.begin(1n, 50n), () => open.end(3n), () => open.end(1n)].map(after)).toEqual([
    30n,
    50n,
    undefined,
  ]);
});
