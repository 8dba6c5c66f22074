/**
 * Damage of KRaft's files: `quorum-state`, `bootstrap.checkpoint` and the metadata log. Each `Image` is one
 * such damage to the files of a stopped node, with the state that is required after its next start. With
 * `expected: {}` the node must serve all records.
 *
 * Units   positions are bytes.
 * Source  kafka@1eb7644:raft/src/main/java/org/apache/kafka/raft/FileQuorumStateStore.java#readStateFromFile,
 *         kafka@1eb7644:core/src/main/scala/kafka/raft/KafkaMetadataLog.scala#apply,
 *         kafka@1eb7644:metadata/src/main/java/org/apache/kafka/metadata/bootstrap/BootstrapDirectory.java
 */
import { untestable } from '../../driver/endings.ts';
import { readBatches } from '../../wire/batch.ts';
import type { ParsedBatch } from '../../wire/parsed.ts';
import { afterKillAndCleanStop, type ExpectedState, type Image } from './image.ts';
import type { PartitionFiles } from './partition-files.ts';
import { noise } from './tails.ts';

const METADATA = '../__cluster_metadata-0';
const STATE = `${METADATA}/quorum-state`;
const BOOTSTRAP = '../bootstrap.checkpoint';
const refused: ExpectedState = { start: 'refused' };
const rising: ExpectedState = { epochs: 'rising' };

type Work = (files: PartitionFiles) => Promise<void>;
type Id = 'CKP-011' | 'CKP-012' | 'CKP-013' | 'RCV-028';

/** Defines a corruption of the quorum's files, which is tested alone after a clean stop. */
const row = (requirement: Id, id: string, title: string, damage: Work, expected: ExpectedState): Image => ({
  id,
  title,
  requirement,
  after: 'stop',
  alone: true,
  ...(expected === rising ? { wholeCluster: true } : {}),
  damage,
  expected,
});

/** Returns the damage that edits the JSON of the quorum's state file. */
const edited =
  (edit: (state: Record<string, unknown>) => Record<string, unknown>): Work =>
  async (files) =>
    files.writeText(STATE, JSON.stringify(edit(JSON.parse(await files.text(STATE)))));

/** Removes `data_version` from the quorum's state. */
const withoutVersion = ({ data_version: _, ...rest }: Record<string, unknown>): Record<string, unknown> =>
  rest;

/**
 * A node must not start with an unreadable `quorum-state`. With a missing or wrong one it starts, and the
 * epochs in its metadata log keep rising.
 */
export const quorumStates: readonly Image[] = [
  row('CKP-011', 'quorum-state-empty', 'quorum-state has no bytes', (files) => files.cut(STATE, 0), refused),
  row(
    'CKP-011',
    'quorum-state-cut',
    'quorum-state is cut off',
    async (files) => files.cut(STATE, (await files.read(STATE)).length - 5),
    refused,
  ),
  row(
    'CKP-011',
    'quorum-state-array',
    'quorum-state is a list',
    (files) => files.writeText(STATE, '[]'),
    refused,
  ),
  row(
    'CKP-011',
    'quorum-state-without-version',
    'quorum-state has no version',
    edited(withoutVersion),
    refused,
  ),
  row(
    'CKP-011',
    'quorum-state-version',
    'quorum-state has an unknown version',
    edited((state) => ({ ...state, data_version: 7 })),
    refused,
  ),
  row('CKP-012', 'quorum-state-missing', 'quorum-state is gone', (files) => files.remove(STATE), rising),
  row(
    'CKP-012',
    'quorum-state-stale',
    'quorum-state has an epoch below those of the log',
    edited((state) => ({ ...state, leaderEpoch: 0 })),
    rising,
  ),
  row(
    'CKP-012',
    'quorum-state-ahead',
    'quorum-state has an epoch far above those of the log',
    edited((state) => ({ ...state, leaderEpoch: 1_000 })),
    rising,
  ),
  row(
    'CKP-012',
    'quorum-state-cluster',
    'quorum-state names another cluster',
    edited((state) => ({ ...state, clusterId: 'bPpYKYWfQcyT7KCZ4rVfPA' })),
    rising,
  ),
];

export const bootstraps: readonly Image[] = [
  row(
    'CKP-013',
    'bootstrap-noise',
    'bootstrap.checkpoint has random content',
    (files) => files.write(BOOTSTRAP, noise(200)),
    refused,
  ),
  row(
    'CKP-013',
    'bootstrap-empty',
    'bootstrap.checkpoint has no bytes',
    // `cut` would need an existing file, and this one may not exist yet.
    (files) => files.write(BOOTSTRAP, new Uint8Array(0)),
    refused,
  ),
];

/** The active segment of the metadata log. */
async function metadataLog(
  files: PartitionFiles,
): Promise<{ file: string; batches: readonly ParsedBatch[] }> {
  const names = (await files.names(METADATA)).filter((name) => /^\d{20}\.log$/.test(name));
  const file = `${METADATA}/${names.at(-1)}`;
  return { file, batches: readBatches(await files.read(file)).batches };
}

/** A valid next batch: a copy of the last one with the next offset, which the checksum does not cover. */
async function nextBatch(files: PartitionFiles): Promise<{ file: string; bytes: Uint8Array }> {
  const { file, batches } = await metadataLog(files);
  const last = batches.at(-1);
  if (last === undefined) return untestable('declined', 'the metadata log has no batch');
  const bytes = last.bytes.slice();
  new DataView(bytes.buffer).setBigInt64(0, last.baseOffset + BigInt(last.lastOffsetDelta) + 1n);
  return { file, bytes };
}

/** Defines a spoiled batch at the end of the metadata log (RCV-028), after a kill and after a clean stop. */
const appended = (id: string, title: string, spoil: (batch: Uint8Array) => Uint8Array): Image[] =>
  afterKillAndCleanStop({
    id,
    title,
    requirement: 'RCV-028',
    alone: true,
    damage: async (files) => {
      const { file, bytes } = await nextBatch(files);
      await files.append(file, spoil(bytes));
    },
    expected: {},
  });

const lastByteOfRecordsCount = 60;

/** Recovery removes an invalid tail of the metadata log, and rebuilds its indexes. */
export const metadataTails: readonly Image[] = [
  ...appended('metadata-torn', 'The metadata log ends in an incomplete batch', (batch) =>
    batch.subarray(0, batch.length - 7),
  ),
  ...appended('metadata-zeros', 'Zeros follow the metadata log', () => new Uint8Array(300)),
  ...appended('metadata-flipped-tail', 'The metadata log ends in a batch with a flipped bit', (batch) => {
    batch[lastByteOfRecordsCount]! ^= 0x40; // A broker that does not compare the checksum misses 64 records.
    return batch;
  }),
  ...afterKillAndCleanStop({
    id: 'metadata-indexes-missing',
    title: 'The indexes and the leader epochs of the metadata log are gone',
    requirement: 'RCV-028',
    alone: true,
    damage: async (files) => {
      for (const name of await files.names(METADATA))
        if (/\.(index|timeindex)$|^leader-epoch-checkpoint$/.test(name))
          await files.remove(`${METADATA}/${name}`);
    },
    expected: {},
  }),
];

/** Defines damage to the metadata log after which the topic is forgotten (RCV-029). */
const forgotten = (id: string, title: string, damage: Work): Image => ({
  id,
  title,
  requirement: 'RCV-029',
  after: 'stop',
  alone: true,
  wholeCluster: true,
  damage,
  expected: { topic: 'forgotten', beside: /-stray$/ },
});

export const metadataFlips: readonly Image[] = [
  forgotten('metadata-flipped', 'A bit of the metadata batch that created the topic', async (files) => {
    const { file, batches } = await metadataLog(files);
    const name = new TextEncoder().encode(files.topic);
    const made = batches.find(({ bytes }) => indexOf(bytes, name) >= 0);
    if (made === undefined) return untestable('declined', 'no metadata batch names the topic');
    await files.flip(file, made.position + indexOf(made.bytes, name));
  }),
];

export const metadataLosses: readonly Image[] = [
  forgotten('metadata-missing', 'The metadata log is gone', async (files) => {
    for (const name of await files.names(METADATA)) await files.remove(`${METADATA}/${name}`);
  }),
];

/** Finds the first position of a sequence of bytes, or −1. */
function indexOf(bytes: Uint8Array, wanted: Uint8Array): number {
  for (let at = 0; at + wanted.length <= bytes.length; at++)
    if (wanted.every((byte, i) => bytes[at + i] === byte)) return at;
  return -1;
}
