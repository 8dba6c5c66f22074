/**
 * Tests the inspector with a data directory and a remote directory that Apache Kafka 4.3.1 wrote: undamaged
 * they have no finding, and each kind of damage is reported at its object.
 */
import { describe, expect, test } from 'vitest';
import { imageFacts, tieredFiles } from './archive.ts';
import { inspectDirectory } from './check-directory.ts';
import { dumpFile } from './dump.ts';
import { folded } from './finding.ts';
import { heldFor, uncovered } from './offset-ranges.ts';
import { verdictLine } from './report-text.ts';
import { memoryTree } from './source.ts';

const whole = tieredFiles();
const utf8 = (text) => new TextEncoder().encode(text);
const below = (files, folder) =>
  new Map(
    [...files].flatMap(([path, bytes]) =>
      path.startsWith(folder) ? [[path.slice(folder.length), bytes]] : [],
    ),
  );
const inspect = (files, options?) => inspectDirectory(memoryTree(files), options);
const short = (path) =>
  path
    .replace(/^.*storage\//, '')
    .replace(/-[\w-]{22}(?=[/.]|$)/g, '')
    .replace(/\/0{1,19}/, '/');
const told = (files) =>
  folded(inspect(files).findings).map(
    ({ severity, requirement, file, message }) => `${severity} ${requirement} ${short(file)}: ${message}`,
  );

/** The path of an object, by its short form `plain-0/10.log`. */
const objectAt = (name) =>
  [...whole.keys()].find((path) => path.startsWith('remote/') && short(path) === name);
const without = (files, pattern) => new Map([...files].filter(([path]) => !pattern.test(short(path))));
const changed = (name, change) => {
  const path = objectAt(name) ?? name;
  return new Map(whole).set(path, change(whole.get(path).slice()));
};
const flipped = (at) => (bytes) => bytes.with(at, bytes[at] ^ 1);
const metadata = /__remote_log_metadata/;

describe('undamaged', () => {
  test.each([
    ['both directories', whole, 'Sound: 11 partitions, 20 remote segments, 0 notes.'],
    ['the remote directory', below(whole, 'remote/'), 'Sound: 6 partitions, 20 remote segments, 0 notes.'],
    [
      'the data directory',
      below(whole, 'data/'),
      'Sound: 11 partitions, 0 notes. The remote objects of 6 partitions were not checked: name their directory with --remote.',
    ],
  ])('%s', (_, files, line) => expect(verdictLine(inspect(files))).toBe(line));

  test('the folder of one partition', () => {
    const folder = objectAt('txn-0/0.log').replace(/[^/]+$/, '');
    const inspection = inspect(below(whole, folder), { name: folder.split('/').at(-2) });
    expect(verdictLine(inspection)).toBe('Sound: 1 partition, 5 remote segments, 0 notes.');
  });
});

test.each(['log', 'index', 'timeindex', 'snapshot', 'leader_epoch_checkpoint'])(
  'a missing .%s is an error',
  (kind) => {
    expect(told(without(whole, new RegExp(`^plain-0/10.${kind}$`)))).toEqual([
      `error TIR-050 plain-0/10.${kind}: The object is missing; its segment has offsets 10 to 14`,
    ]);
  },
);

test.each([
  [
    'a missing segment',
    without(whole, /^plain-0\/5\./),
    /^error TIR-050 plain-0\/5.log: All objects .* 5 to 9 are missing/,
  ],
  [
    'a missing transaction index',
    without(whole, /^txn-0\/10.txnindex/),
    /^error MARK-016 txn-0\/10.txnindex: .* has no entry/,
  ],
  [
    'a log cut in a batch',
    changed('plain-0/10.log', (bytes) => bytes.slice(0, 500)),
    /^error TIR-050 plain-0\/10.log: The object is shorter/,
  ],
  [
    'a log cut between batches',
    changed('plain-0/10.log', (bytes) => bytes.slice(0, 800)),
    /^error TIR-050 plain-0\/10.log: The object is shorter/,
  ],
  [
    'a bit of a record',
    changed('plain-0/5.log', flipped(300)),
    /^error LOG-002 plain-0\/5.log: The checksum of the batch at offset 6/,
  ],
  [
    'a bit of the last base offset',
    changed('plain-0/5.log', flipped(806)),
    /^error TIR-048 plain-0\/5.log: The log ends after/,
  ],
  ['a bit of an index', changed('plain-0/5.index', flipped(7)), /^error IDX-001 plain-0\/5.index/],
  [
    'a shortened time index',
    changed('plain-0/5.timeindex', (bytes) => bytes.slice(0, 12)),
    /^error IDX-003 plain-0\/5.timeindex/,
  ],
  [
    'a bit of a snapshot',
    changed('txn-0/5.snapshot', flipped(20)),
    /^error TIR-050 txn-0\/5.snapshot: .*checksum/,
  ],
  [
    'other epochs',
    changed('plain-0/10.leader_epoch_checkpoint', () => utf8('0\n1\n0 0\n')),
    /^error CKP-006 plain-0\/10.leader_epoch/,
  ],
  [
    'local epochs that begin at the local start',
    changed('data/plain-0/leader-epoch-checkpoint', () => utf8('0\n1\n2 20\n')),
    /^warning TIR-051 .*Offsets 0 to 19 have no leader epoch/,
  ],
])('finds %s', (_, files, finding) => expect(told(files)).toContainEqual(expect.stringMatching(finding)));

describe('offsets in neither tier', () => {
  const lost = 'error TIR-008 data/trimmed-0: Offsets 2 to 4 are in neither tier';
  const earlierStart = changed('data/log-start-offset-checkpoint', (bytes) =>
    utf8(new TextDecoder().decode(bytes).replace('trimmed 0 7', 'trimmed 0 2')),
  ).set('data/trimmed-0/leader-epoch-checkpoint', utf8('0\n2\n0 2\n2 23\n'));

  test('are found by the metadata, also without the remote directory', () => {
    expect(told(earlierStart)).toEqual([lost]);
    expect(told(new Map([...earlierStart].filter(([path]) => path.startsWith('data/'))))).toEqual([lost]);
  });

  test('are a note at the start of a log after a kill', () => {
    const findings = told(without(earlierStart, /cleanshutdown/)).filter((line) => line.includes('TIR-'));
    expect(findings).toEqual([expect.stringMatching(/^note TIR-008 data\/trimmed-0: Offsets 2 to 4/)]);
  });

  test('are found by the objects on a node without the metadata', () => {
    const grave = (files) => told(without(files, metadata)).filter((line) => !line.startsWith('note'));
    expect(grave(whole)).toEqual([]);
    expect(grave(without(whole, /^plain-0\/15\./))).toEqual([
      'error TIR-008 data/plain-0: Offsets 15 to 19 are in neither tier',
    ]);
  });

  test('are a warning between the segments of a remote directory alone', () => {
    const files = new Map(
      [...without(whole, /^plain-0\/5\./)].filter(([path]) => path.startsWith('remote/')),
    );
    expect(told(files)).toEqual(['warning TIR-008 plain-0: Offsets 5 to 9 are in no segment']);
  });

  test('include those that only a segment of another leader epoch has', () => {
    const ofOldLeader = { base: 0n, end: 10n, epochs: [{ epoch: 0, startOffset: 0n }] };
    const epochs = [
      { epoch: 0, startOffset: 0n },
      { epoch: 1, startOffset: 4n },
    ];
    expect(uncovered({ base: 0n, end: 10n }, heldFor([ofOldLeader], epochs, 10n))).toEqual([
      { base: 4n, end: 10n },
    ]);
  });
});

test('objects of a failed copy are a note, with and without the metadata', () => {
  const twin = objectAt('plain-0/5.log').replace(/[\w-]{22}\.log$/, `${'A'.repeat(22)}.log`);
  const files = new Map(whole).set(twin, new Uint8Array(7));
  for (const each of [files, below(files, 'remote/')])
    expect(told(each)).toEqual([expect.stringMatching(/^note TIR-015 plain-0\/5.log/)]);
});

test('a remote directory with the names of another plug-in is refused', () => {
  const files = below(whole, 'data/').set('other/x.log', new Uint8Array(1));
  expect(() => inspect(files, { remote: 'other' })).toThrow(/no folder kafka-tiered-storage/);
});

describe('dump', () => {
  const items = (path, options = {}) =>
    [...dumpFile(memoryTree(whole), path, options)].map(({ fields }) => fields);

  test('shows remote indexes as the classes of Apache Kafka read them', () => {
    const indexes = Object.entries(imageFacts('4.3.1-tiered').files).filter(([path]) =>
      /^remote.*\.index$/.test(path),
    );
    expect(indexes).toHaveLength(20);
    for (const [path, { entries }] of indexes)
      expect(
        items(path)
          .slice(1)
          .map(({ offset, position }) => [offset, position]),
      ).toEqual(entries);
  });

  test('shows a cached index with the offsets of its segment', () => {
    const cached = 'data/remote-log-index-cache/5_m31syVcSQP-_ur17A5xEzA.index';
    expect(items(cached).slice(1)).toEqual(items(objectAt('plain-0/5.index')).slice(1));
  });

  test('decodes the remote metadata and names the states', () => {
    const stored = [0, 1, 2]
      .flatMap((at) =>
        items(`data/__remote_log_metadata-${at}/${'0'.repeat(20)}.log`, { topic: '__remote_log_metadata' }),
      )
      .flatMap((fields) => fields.stored ?? []);
    const ofSegment = stored.filter(({ value }) => JSON.stringify(value).includes('m31syVcSQP-_ur17A5xEzA'));
    expect(ofSegment).toMatchObject([
      {
        state: 'COPY_SEGMENT_STARTED',
        value: { data: { startOffset: '5', endOffset: '9', segmentSizeInBytes: 1000 } },
      },
      { name: 'RemoteLogSegmentMetadataUpdateRecord', state: 'COPY_SEGMENT_FINISHED' },
    ]);
    expect(new Set(stored.map(({ state }) => state)).size).toBe(4);
  });
});
