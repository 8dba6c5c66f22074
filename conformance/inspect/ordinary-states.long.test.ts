/**
 * Goal    every state that Apache Kafka itself leaves is sound, and what its next start refuses or sets aside
 *         is not.
 * Method  small directories made here, and images of real ones with one thing changed. All states were seen
 *         with Apache Kafka 4.3.1.
 */
import { expect, test } from 'vitest';
import { type BatchSpec, buildBatch } from '../wire/batch.ts';
import { joinBytes } from '../wire/bytes.ts';
import { crc32c } from '../wire/crc32c.ts';
import { Writer } from '../wire/writer.ts';
import { imageFiles } from './archive.ts';
import { inspectDirectory } from './check-directory.ts';
import { type Finding, folded } from './finding.ts';
import type { ProducerState } from './producers.ts';
import { memoryTree } from './source.ts';

type Files = Map<string, Uint8Array>;
const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
const stem = (offset: number): string => String(offset).padStart(20, '0');
const inspect = (files: Files): readonly Finding[] => inspectDirectory(memoryTree(files)).findings;
const meta = 'version=1\nnode.id=1\ncluster.id=AbCdEfGhIjKlMnOpQrStUw\ndirectory.id=QQbbccddeeffgghhiijjkg\n';

/** A checkpoint with these lines. */
const checkpoint = (...lines: string[]): Uint8Array =>
  utf8([`0\n${lines.length}`, ...lines].map((line) => `${line}\n`).join(''));

/** A directory after a clean stop, with partition 0 of one topic that ends at this offset. */
function stopped(topic: string, end: number, files: Readonly<Record<string, Uint8Array>>): Files {
  const own = Object.entries(files).map(([name, bytes]) => [`${topic}-0/${name}`, bytes] as const);
  return new Map([
    ['meta.properties', utf8(meta)],
    ['.kafka_cleanshutdown', utf8('{"version":0,"brokerEpoch":1}')],
    ['recovery-point-offset-checkpoint', checkpoint(`${topic} 0 ${end}`)],
    ['replication-offset-checkpoint', checkpoint(`${topic} 0 ${end}`)],
    [`${topic}-0/partition.metadata`, utf8('version: 0\ntopic_id: AbCdEfGhIjKlMnOpQrStUw')],
    [`${topic}-0/leader-epoch-checkpoint`, checkpoint('0 0')],
    ...own,
  ]);
}

const at = 1_700_000_000_000n;
/** A batch of so many records from this offset on, of epoch 0 unless it says another. */
const batch = (baseOffset: number, count: number, more: BatchSpec = {}): Uint8Array =>
  buildBatch({
    baseOffset: BigInt(baseOffset),
    partitionLeaderEpoch: 0,
    records: Array.from({ length: count }, (_, index) => ({
      key: `k${index}`,
      value: 'v',
      timestamp: at + BigInt(baseOffset + index),
    })),
    ...more,
  });

const timeEntry = (timestamp: bigint, relative: number): Uint8Array => {
  const writer = new Writer();
  writer.int64(timestamp);
  writer.int32(relative);
  return writer.finish();
};

/** A producer snapshot with one entry. */
function snapshot(entry: Partial<ProducerState>): Uint8Array {
  const rest = new Writer();
  rest.int32(1);
  rest.int64(7n);
  rest.int16(entry.epoch ?? 0);
  rest.int32(entry.lastSequence ?? -1);
  rest.int64(entry.lastOffset ?? -1n);
  rest.int32(entry.offsetDelta ?? 0);
  rest.int64(entry.timestamp ?? -1n);
  rest.int32(entry.coordinatorEpoch ?? -1);
  rest.int64(entry.firstOffsetOfTransaction ?? -1n);
  const bytes = rest.finish();
  const head = new Writer();
  head.int16(1);
  head.uint32(crc32c(bytes));
  return joinBytes([head.finish(), bytes]);
}

const marker = (baseOffset: number, epoch: number, isEmptied = false): Uint8Array =>
  batch(baseOffset, 1, {
    producerId: 7n,
    producerEpoch: epoch,
    transactional: true,
    control: true,
    lastOffsetDelta: 0,
    records: isEmptied
      ? []
      : [{ key: Uint8Array.of(0, 0, 0, 1), value: new Uint8Array(6), timestamp: at + BigInt(baseOffset) }],
  });
const sent = { producerId: 7n, producerEpoch: 0, baseSequence: 0 } as const;

const compacted = (change: (files: Files) => void): Files => {
  const files = imageFiles('4.3.1-compacted');
  change(files);
  return files;
};

const ordinary: Readonly<Record<string, { files: () => Files; notes?: readonly string[] }>> = {
  'the start of the metadata log moved to a snapshot behind several epochs': {
    files: () =>
      compacted((files) => files.set('__cluster_metadata-0/leader-epoch-checkpoint', checkpoint('3 258'))),
    notes: ['LOG-010'],
  },
  'DeleteRecords went past the end of a leader epoch': {
    files: () =>
      new Map([
        ...stopped('t', 20, {
          [`${stem(0)}.log`]: joinBytes([batch(0, 10), batch(10, 10, { partitionLeaderEpoch: 2 })]),
          'leader-epoch-checkpoint': checkpoint('2 12', '4 20'),
        }),
        ['log-start-offset-checkpoint', checkpoint('t 0 12')],
      ]),
    notes: ['IDX-004'],
  },
  'a crash forgot that DeleteRecords went past the end of a leader epoch': {
    files: () =>
      stopped('t', 20, {
        [`${stem(0)}.log`]: joinBytes([batch(0, 10), batch(10, 10, { partitionLeaderEpoch: 2 })]),
        'leader-epoch-checkpoint': checkpoint('2 12'),
      }),
    notes: ['CKP-006', 'IDX-004'],
  },
  'a cleaner took the latest record out of the last batch of a producer': {
    files: () =>
      stopped('t', 2, {
        [`${stem(0)}.log`]: batch(0, 1, { ...sent, lastOffsetDelta: 1 }),
        [`${stem(2)}.snapshot`]: snapshot({
          lastSequence: 1,
          lastOffset: 1n,
          offsetDelta: 1,
          timestamp: at + 1n,
        }),
      }),
    notes: ['IDX-004'],
  },
  'a cleaner emptied the marker that fenced a producer': {
    files: () =>
      stopped('t', 3, {
        [`${stem(0)}.log`]: joinBytes([batch(0, 2, sent), marker(2, 4, true)]),
        [`${stem(3)}.snapshot`]: snapshot({ epoch: 4, timestamp: at + 2n, coordinatorEpoch: 0 }),
      }),
    notes: ['IDX-004'],
  },
  'a producer was forgotten and came back, and its transaction is open': {
    files: () =>
      stopped('t', 4, {
        [`${stem(0)}.log`]: joinBytes([
          batch(0, 1, { ...sent, transactional: true }),
          marker(1, 0),
          batch(2, 2, { ...sent, baseSequence: 1, transactional: true }),
        ]),
        [`${stem(4)}.snapshot`]: snapshot({
          lastSequence: 2,
          lastOffset: 3n,
          offsetDelta: 1,
          timestamp: at + 3n,
          firstOffsetOfTransaction: 2n,
        }),
      }),
    notes: ['IDX-004'],
  },
  'a controller on a disk with lost+found': {
    files: () => {
      const image = imageFiles('4.3.1-clean');
      const own = [...image].filter(([path]) => /^(__cluster_metadata-0\/|meta\.)/.test(path));
      return new Map([...own, ['lost+found/x', new Uint8Array(1)]]);
    },
  },
  'a record with timestamp 0': {
    files: () =>
      stopped('t', 1, {
        [`${stem(0)}.log`]: batch(0, 1, { records: [{ key: 'k', value: 'v', timestamp: 0n }] }),
        [`${stem(0)}.index`]: new Uint8Array(0),
        [`${stem(0)}.timeindex`]: timeEntry(0n, 0),
      }),
  },
  'a committed offset of a later release': {
    files: () =>
      stopped('__consumer_offsets', 1, {
        [`${stem(0)}.log`]: batch(0, 1, {
          records: [{ key: Uint8Array.of(0, 99, 1), value: 'v', timestamp: at }],
        }),
        [`${stem(0)}.index`]: new Uint8Array(0),
        [`${stem(0)}.timeindex`]: timeEntry(at, 0),
      }),
    notes: ['BAT-012'],
  },
  'time indexes that were lost, and made anew without entries': {
    files: () =>
      stopped('t', 3, {
        [`${stem(0)}.log`]: batch(0, 2),
        [`${stem(0)}.index`]: new Uint8Array(0),
        [`${stem(0)}.timeindex`]: new Uint8Array(0),
        [`${stem(2)}.log`]: batch(2, 1),
        [`${stem(2)}.index`]: new Uint8Array(0),
        [`${stem(2)}.timeindex`]: new Uint8Array(0),
      }),
    notes: ['IDX-003'],
  },
  'meta.properties without a version is of version 0': {
    files: () => new Map([['meta.properties', utf8('broker.id=1\ncluster.id=AbCdEfGhIjKlMnOpQrStUw\n')]]),
  },
  'meta.properties as people write it': {
    files: () =>
      new Map([
        [
          'meta.properties',
          utf8(
            '# mine\r\n version = 1 \n\nnode.\\u0069d: \\\n   +01\ncluster.id AbCdEfGhIjKlMnOpQrStUw\n!\ndirectory.id=QQbbccddeeffgghhiijjkg',
          ),
        ],
      ]),
  },
  'a copy of a compacted log that no cleaner of its own has gone over': {
    files: () => compacted((files) => files.set('cleaner-offset-checkpoint', checkpoint())),
    notes: ['LOG-010'],
  },
  'the same without the metadata log': {
    files: () => stopped('t', 9, { [`${stem(0)}.log`]: joinBytes([batch(0, 2), batch(8, 1)]) }),
    notes: ['IDX-004', 'LOG-001'],
  },
  'a combined node killed between its marker and the end of its metadata log': {
    files: () => {
      const files = imageFiles('4.3.1-clean');
      for (const kind of ['index', 'timeindex']) {
        const path = `__cluster_metadata-0/${stem(0)}.${kind}`;
        files.set(path, joinBytes([files.get(path)!, new Uint8Array(1_200)]));
      }
      return files;
    },
  },
  'a log that begins in remote storage': {
    files: () =>
      new Map([
        ...stopped('t', 7, {
          [`${stem(5)}.log`]: batch(5, 2),
          [`${stem(5)}.index`]: new Uint8Array(0),
          [`${stem(5)}.timeindex`]: timeEntry(at + 6n, 1),
          'leader-epoch-checkpoint': checkpoint('0 2'),
        }),
        ['log-start-offset-checkpoint', checkpoint('t 0 2')],
        ['remote-log-index-cache/x.index', new Uint8Array(8)],
      ]),
  },
  'checkpoints with several blanks, a tab and a blank at the end': {
    files: () => {
      const files = imageFiles('4.3.1-clean');
      for (const [path, bytes] of files) {
        if (!path.endsWith('-checkpoint') || bytes.length === 0) continue;
        const [version, count, ...rows] = new TextDecoder().decode(bytes).trimEnd().split('\n');
        const untidy = rows.map((row) => `${row.replace(' ', '\t').replace(' ', '  ')} `);
        files.set(path, utf8([version, count, ...untidy, ''].join('\n')));
      }
      return files;
    },
  },
};

test.each(Object.entries(ordinary))('sound: %s', (_, { files, notes = [] }) => {
  const findings = inspect(files());
  expect(findings.filter(({ severity }) => severity !== 'note')).toEqual([]);
  expect([...new Set(findings.map(({ requirement }) => requirement))].sort()).toEqual(notes);
});

const plain = 'plain-0/partition.metadata';
const identity = 'meta.properties';
const said =
  (from: RegExp | string, to: string) =>
  (files: Files): void =>
    void files.set(identity, utf8(new TextDecoder().decode(files.get(identity)).replace(from, to)));
const copied =
  (to: string, topicId?: string) =>
  (files: Files): void => {
    for (const [path, bytes] of [...files])
      if (path.startsWith('plain-0/')) files.set(path.replace('plain-0', to), bytes);
    if (topicId !== undefined)
      files.set(`${to}/partition.metadata`, utf8(`version: 0\ntopic_id: ${topicId}`));
  };

const refused: readonly [string, (files: Files) => void, Partial<Finding>][] = [
  ['a blank behind the node.id', said('node.id=1', 'node.id=1 '), { file: identity }],
  ['a blank behind the directory.id', said(/^(directory.*)$/m, '$1 '), { file: identity }],
  [
    'a reserved directory.id',
    said(/^directory.*$/m, 'directory.id=AAAAAAAAAAAAAAAAAAAAAg'),
    { file: identity },
  ],
  [
    'a directory.id whose lower half is negative',
    said(/^directory.*$/m, 'directory.id=AAAAAAAAAACAAAAAAAAAAQ'),
    { file: identity },
  ],
  ['an empty meta.properties', (files) => files.set(identity, new Uint8Array(0)), { file: identity }],
  ...['._00000000000000000000.log', 'notes.index', 'notes.snapshot', 'notes.swap', 'notes.txt.cleaned'].map(
    (name) =>
      [
        `a file ${name}`,
        (files: Files) => files.set(`plain-0/${name}`, new Uint8Array(4)),
        { requirement: 'RCV-031', file: `plain-0/${name}` },
      ] as [string, (files: Files) => void, Partial<Finding>],
  ),
  ['a segment 5.log', (files) => files.set('plain-0/5.log', new Uint8Array(0)), { requirement: 'LOG-001' }],
  ['an empty partition.metadata', (files) => files.set(plain, new Uint8Array(0)), { file: plain }],
  ['no partition.metadata', (files) => files.delete(plain), { requirement: 'RCV-022', file: plain }],
  ['a folder of another cluster', copied('restored-0', 'CHuY1QFtSO6G5sWs0Ya0LQ'), { requirement: 'RCV-022' }],
  ['a folder of a partition that the topic lacks', copied('plain-7'), { requirement: 'RCV-022' }],
  [
    'a copy of a folder under another name',
    copied('restored-0'),
    { requirement: 'RCV-022', severity: 'warning' },
  ],
  [
    'one checkpoint of noise',
    (files) => files.set('recovery-point-offset-checkpoint', utf8('noise\n\n')),
    { requirement: 'CKP-001', message: expect.stringMatching(/; 9 more errors follow from it$/) },
  ],
];

test.each(refused)('not sound, in one finding: %s', (_, damage, expected) => {
  for (const image of ['4.3.1-clean', '4.3.1-killed']) {
    const files = imageFiles(image);
    if (image.endsWith('killed') && expected.message !== undefined) continue; // Nothing is missed in it then.
    damage(files);
    const grave = folded(inspect(files)).filter(({ severity }) => severity !== 'note');
    expect(grave).toEqual([expect.objectContaining({ severity: 'error', ...expected })]);
  }
});
