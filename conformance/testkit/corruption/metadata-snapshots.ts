/**
 * Snapshots in the place of the metadata log, whole and damaged, and features that no release has. Each
 * `Image` is one such change to the files of a stopped node, with the state that is required after its next
 * start. By default the node must serve all records.
 *
 * Shape   the snapshot is made of the log's own records, which end in the state that it has to hold.
 * Source  KIP-630; kafka@1eb7644:core/src/main/scala/kafka/raft/KafkaMetadataLog.scala#recoverSnapshots,
 *         kafka@1eb7644:metadata/src/main/java/org/apache/kafka/controller/FeatureControlManager.java#replay
 */
import { buildBatch, lastOffset, type ParsedBatch, type RecordSpec, readBatches } from '../../wire/batch.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { decodeStored, encodeStored } from '../../wire/stored.ts';
import type { ExpectedState, Image } from './image.ts';
import type { PartitionFiles } from './partition-files.ts';
import { noise } from './tails.ts';

const METADATA = '../__cluster_metadata-0';
const refused: ExpectedState = { start: 'refused' };
/** A snapshot has the records of a metadata transaction, but not those that begin and end it. */
const marks = /^(Begin|End|Abort)TransactionRecord$/;
/** The types of the control records that begin and end a snapshot. */
const [HEADER, FOOTER] = [3, 4];

interface Forged {
  readonly name: string;
  readonly parts: readonly Uint8Array[];
  readonly endOffset: bigint;
}

/** The batches of the log, and before them those of the snapshot at which it begins. */
async function metadataBatches(files: PartitionFiles): Promise<readonly ParsedBatch[]> {
  const names = await files.names(METADATA);
  const segments = names.filter((name) => /^\d{20}\.log$/.test(name));
  const start = segments[0]?.slice(0, 20) ?? '';
  const snapshots = names.filter(
    (name) => /\.checkpoint$/.test(name) && name.startsWith(start) && BigInt(start) > 0n,
  );
  const read = [...snapshots, ...segments].map((name) => files.read(`${METADATA}/${name}`));
  return (await Promise.all(read)).flatMap((bytes) => readBatches(bytes).batches);
}

/** Builds a control record of this type. */
const control = (type: number, value: Uint8Array, timestamp: bigint): RecordSpec => ({
  key: Uint8Array.of(0, 0, 0, type),
  value,
  timestamp,
});

/** Builds a snapshot of everything in the metadata log: header, records, footer. */
async function snapshotOfLog(files: PartitionFiles, added: readonly Uint8Array[] = []): Promise<Forged> {
  const batches = await metadataBatches(files);
  const last = batches.at(-1)!;
  const { partitionLeaderEpoch, maxTimestamp: timestamp } = last;
  const values = batches.flatMap(({ control: isControl, records }) =>
    isControl ? [] : records.map(({ value }) => value!),
  );
  const kept = [...values.filter((value) => !marks.test(decodeStored('metadata', value).message)), ...added];
  const records = kept.map((value) => ({ key: null, value, timestamp }));
  const place = (baseOffset: number) => ({ baseOffset: BigInt(baseOffset), partitionLeaderEpoch });
  const header = control(HEADER, new Uint8Array(11), timestamp);
  const footer = control(FOOTER, new Uint8Array(3), timestamp);
  const endOffset = lastOffset(last) + 1n;
  return {
    name: `${String(endOffset).padStart(20, '0')}-${String(partitionLeaderEpoch).padStart(10, '0')}.checkpoint`,
    parts: [
      buildBatch({ records: [header], control: true, ...place(0) }),
      buildBatch({ records, ...place(1) }),
      buildBatch({ records: [footer], control: true, ...place(1 + records.length) }),
    ],
    endOffset,
  };
}

/** Removes the log and its indexes; the vote and the identity stay. */
async function removeLog(files: PartitionFiles): Promise<void> {
  for (const name of await files.names(METADATA))
    if (/\.(log|index|timeindex|snapshot|checkpoint)$|^leader-epoch-checkpoint$/.test(name))
      await files.remove(`${METADATA}/${name}`);
}

/** Puts a snapshot in the place of the log; `spoil` changes its batches. */
const inPlaceOfLog =
  (spoil: (parts: readonly Uint8Array[]) => readonly Uint8Array[] = (parts) => parts) =>
  async (files: PartitionFiles): Promise<void> => {
    const { name, parts } = await snapshotOfLog(files);
    await removeLog(files);
    await files.write(`${METADATA}/${name}`, joinBytes([...spoil(parts)]));
  };

/** The position of the last byte of `maxTimestamp` in a batch. */
const LAST_BYTE_OF_TIME = 42;
/** Flips one bit in the records of a snapshot, which only the checksum reveals. */
const flipped = ([header, records, footer]: readonly Uint8Array[]): readonly Uint8Array[] => {
  const bytes = records!.slice();
  bytes[LAST_BYTE_OF_TIME]! ^= 0x10; // Only the checksum tells.
  return [header!, bytes, footer!];
};

type Id = 'SNP-004' | 'SNP-005' | 'SNP-008' | 'FEA-005';
type Work = (files: PartitionFiles) => Promise<void>;

/** Defines a corruption of the metadata snapshots, which is tested alone after a clean stop. */
const row = (
  requirement: Id,
  id: string,
  title: string,
  damage: Work,
  expected: ExpectedState = {},
): Image => ({
  id,
  title,
  requirement,
  damage,
  expected,
  after: 'stop',
  alone: true,
});

/** A snapshot that has everything, and one that the log follows. */
export const metadataSnapshots: readonly Image[] = [
  row('SNP-008', 'snapshot-alone', 'A snapshot is all that is left of the metadata log', inPlaceOfLog()),
  row('SNP-008', 'snapshot-ahead', 'The snapshot has records that the metadata log lacks', async (files) => {
    const { name, parts } = await snapshotOfLog(files);
    const segment = (await files.names(METADATA)).filter((each) => /^\d{20}\.log$/.test(each)).at(-1);
    const { batches } = readBatches(await files.read(`${METADATA}/${segment}`));
    await files.cut(`${METADATA}/${segment}`, batches.at(-1)!.position);
    await files.write(`${METADATA}/${name}`, joinBytes([...parts]));
  }),
  row(
    'SNP-004',
    'snapshot-leftovers',
    'An incomplete and a deleted snapshot lie beside the metadata log',
    async (files) => {
      const { name } = await snapshotOfLog(files);
      const part = name.replace('.checkpoint', '-1234567.checkpoint.part');
      for (const left of [part, `${name}.deleted`]) await files.write(`${METADATA}/${left}`, noise(300));
    },
  ),
];

/** Snapshots that are needed and cannot be read. */
export const damagedMetadataSnapshots: readonly Image[] = [
  row('SNP-005', 'snapshot-flipped', 'A bit of the only snapshot is flipped', inPlaceOfLog(flipped), refused),
  row(
    'SNP-005',
    'snapshot-without-footer',
    'The only snapshot has no footer',
    inPlaceOfLog((parts) => parts.slice(0, 2)),
    { start: 'either' }, // Apache Kafka does not miss it.
  ),
  row(
    'SNP-005',
    'snapshot-missing',
    'The metadata log begins later, and there is no snapshot',
    async (files) => {
      const last = (await metadataBatches(files)).at(-1)!;
      const [baseOffset, { maxTimestamp: timestamp, partitionLeaderEpoch }] = [lastOffset(last) + 1n, last];
      const records = [{ key: null, value: encodeStored('NoOpRecord', 0, {}), timestamp }];
      await removeLog(files);
      const name = `${String(baseOffset).padStart(20, '0')}.log`;
      await files.write(`${METADATA}/${name}`, buildBatch({ records, baseOffset, partitionLeaderEpoch }));
    },
    refused,
  ),
  row(
    'SNP-005',
    'snapshot-unknown-record',
    'The only snapshot has a record of an unknown type',
    async (files) => {
      const { name, parts } = await snapshotOfLog(files, [Uint8Array.of(1, 99, 0, 0)]);
      await removeLog(files);
      await files.write(`${METADATA}/${name}`, joinBytes([...parts]));
    },
    refused,
  ),
  row(
    'FEA-005',
    'feature-out-of-range',
    'The only snapshot has a metadata.version that no release has',
    async (files) => {
      const level = encodeStored('FeatureLevelRecord', 0, { name: 'metadata.version', featureLevel: 3_000 });
      const { name, parts } = await snapshotOfLog(files, [level]);
      await removeLog(files);
      await files.write(`${METADATA}/${name}`, joinBytes([...parts]));
    },
    refused,
  ),
];
