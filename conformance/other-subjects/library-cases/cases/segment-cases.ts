/**
 * Cases that compare a library's decisions about segments and leader epochs with those of Apache Kafka. Each
 * reads recorded examples, and chooses the requirement that an example tests. `answersAtAllMagnitudes`
 * expects the recorded answer, also with large offsets and timestamps.
 */

import type { RequirementId } from '../../../../spec/requirements/index.ts';
import type { LibraryArgs, LibraryOk } from '../../../driver/library/operations.ts';
import { hexToBase64 } from '../../../wire/bytes.ts';
import { specJson } from '../../../wire/fixtures.ts';
import { defineLibraryCase, type LibraryCase } from '../library-case.ts';
import { answersAtAllMagnitudes, forAllMagnitudes } from '../magnitudes.ts';

const readVectors = <Row>(path: string): Row[] => specJson<{ rows: Row[] }>(`vectors/${path}`).rows;

interface RollRow {
  readonly segment: {
    readonly baseOffset: string;
    readonly sizeBytes: number;
    readonly firstBatchTimestamp: string;
    readonly createdAt: string;
    readonly rollJitterMs: string;
    readonly indexesAreFull: boolean;
  };
  readonly config: { readonly segmentMs: string; readonly segmentBytes: number };
  readonly incoming: LibraryArgs<'segment.mustRoll'>['batch'];
  readonly now: string;
  readonly rolls: boolean;
}

const largestSpan = 2n ** 31n - 1n;

/**
 * The requirement for the limit at which the segment rolls: a full index, the span of offsets, the size or
 * the age. If it does not roll, that of the size is used.
 */
function rollRequirement({ segment, config, incoming, rolls }: RollRow): RequirementId {
  if (segment.indexesAreFull) return 'LOG-013';
  if (BigInt(incoming.lastOffset) - BigInt(segment.baseOffset) > largestSpan) return 'LOG-006';
  return !rolls || segment.sizeBytes + incoming.sizeBytes > config.segmentBytes ? 'LOG-004' : 'LOG-005';
}

const roll = defineLibraryCase({
  id: 'log/when-a-segment-rolls',
  why: 'Retention deletes whole segments, so their boundaries decide what is kept.',
  checks: ['LOG-004', 'LOG-005', 'LOG-006', 'LOG-013'],
  operations: ['segment.mustRoll'],
  async run(context) {
    // Kafka also replaces an empty segment, which no client can observe.
    const filled = readVectors<RollRow>('storage/roll.json').filter(({ segment }) => segment.sizeBytes > 0);
    await answersAtAllMagnitudes(context, 'segment.mustRoll', filled, (row) => {
      const { firstBatchTimestamp: firstTimestamp, ...segment } = row.segment;
      const args = {
        segment: { ...segment, firstTimestamp },
        ...row.config,
        batch: row.incoming,
        now: row.now,
      };
      return { requirement: rollRequirement(row), args, ok: { rolls: row.rolls } };
    });
  },
});

interface RetentionRow
  extends Omit<LibraryArgs<'retention.apply'>, 'cleanupPolicy' | 'retentionMs' | 'retentionBytes'> {
  readonly config: Readonly<Record<'cleanup.policy' | 'retention.ms' | 'retention.bytes', string>>;
  readonly expected: { readonly gone: number; readonly logStartOffset: string };
}

/**
 * The requirement that an example tests: no deletion without the policy `delete`, retention by time, or
 * retention by size if that has a limit.
 */
function retentionRequirement({ config }: RetentionRow): RequirementId {
  if (!config['cleanup.policy'].includes('delete')) return 'RET-011';
  if (config['retention.ms'] !== '-1') return 'RET-001';
  return config['retention.bytes'] === '-1' ? 'RET-005' : 'RET-002';
}

const retention = defineLibraryCase({
  id: 'retention/which-segments-are-deleted',
  why: 'Retention that deletes too much loses data.',
  checks: ['RET-001', 'RET-002', 'RET-005', 'RET-011'],
  operations: ['retention.apply'],
  async run(context) {
    const rows = readVectors<RetentionRow>('storage/retention.json');
    await answersAtAllMagnitudes(context, 'retention.apply', rows, (row) => {
      const { config, expected, ...log } = row;
      const args = {
        ...log,
        cleanupPolicy: config['cleanup.policy'],
        retentionMs: config['retention.ms'],
        retentionBytes: config['retention.bytes'],
      };
      const { gone: deletedSegments, logStartOffset } = expected;
      return { requirement: retentionRequirement(row), args, ok: { deletedSegments, logStartOffset } };
    });
  },
});

type Epochs = readonly (readonly [epoch: number, startOffset: string])[];
const epochList = (epochs: Epochs): { leaderEpoch: number; startOffset: string }[] =>
  epochs.map(([leaderEpoch, startOffset]) => ({ leaderEpoch, startOffset }));

interface EndRow {
  readonly epochs: Epochs;
  readonly logEndOffset: string;
  readonly requested: number;
  readonly expected: { readonly leaderEpoch: number; readonly endOffset: string };
}

/**
 * The requirement for the requested epoch: unknown, the latest, older than all known epochs, or an earlier
 * known one.
 */
function endRequirement({ epochs, requested }: EndRow): RequirementId {
  const known = epochs.map(([epoch]) => epoch);
  if (requested === -1 || requested > (known.at(-1) ?? Number.NEGATIVE_INFINITY)) return 'OLE-008';
  if (requested === known.at(-1)) return 'OLE-003';
  if (requested < known[0]!) return 'OLE-005';
  return known.includes(requested) ? 'OLE-001' : 'OLE-008';
}

const ends = defineLibraryCase({
  id: 'offsets/where-an-epoch-ended',
  why: 'Followers and consumers compare these offsets to find out where their log differs.',
  checks: ['OLE-001', 'OLE-003', 'OLE-005', 'OLE-008'],
  operations: ['leaderEpochs.endOffset'],
  async run(context) {
    const rows = readVectors<EndRow>('offsets/end-of-epoch.json');
    await answersAtAllMagnitudes(context, 'leaderEpochs.endOffset', rows, (row) => {
      const { epochs, logEndOffset, requested, expected } = row;
      const args = { epochs: epochList(epochs), logEndOffset, leaderEpoch: requested };
      return { requirement: endRequirement(row), args, ok: expected };
    });
  },
});

interface ChangeRow {
  readonly operations: readonly (
    | readonly ['assign', number, string]
    | readonly ['truncateFromEnd' | 'truncateFromStart', string]
  )[];
  readonly lists: readonly Epochs[];
}

/**
 * Makes a row of each change to a short list of epochs, so that a failure has only the changes that matter.
 */
function singleChanges(rows: readonly ChangeRow[]): ChangeRow[] {
  const all = rows.flatMap(({ operations, lists }) =>
    operations.map((operation, at): ChangeRow => {
      const earlier = (lists[at - 1] ?? []).map(([epoch, offset]) => ['assign', epoch, offset] as const);
      return { operations: [...earlier, operation], lists: [lists[at]!] };
    }),
  );
  const distinct = [...new Map(all.map((row) => [String(row.operations), row])).values()];
  return [2, 3].flatMap((length) => distinct.filter(({ operations }) => operations.length === length));
}

const changes = defineLibraryCase({
  id: 'log/leader-epochs',
  why: 'A wrong list of epochs makes followers truncate records that are committed.',
  checks: ['CKP-006'],
  operations: ['leaderEpochs.update'],
  async run(context) {
    const rows = readVectors<ChangeRow>('storage/leader-epochs.json');
    await answersAtAllMagnitudes(
      context,
      'leaderEpochs.update',
      [...singleChanges(rows), ...rows],
      ({ operations, lists }) => {
        const all = operations.map((operation) =>
          operation[0] === 'assign'
            ? { change: operation[0], leaderEpoch: operation[1], offset: operation[2] }
            : { change: operation[0], leaderEpoch: -1, offset: operation[1] },
        );
        return { requirement: 'CKP-006', args: { changes: all }, ok: { epochs: epochList(lists.at(-1)!) } };
      },
    );
  },
});

interface TransactionRow {
  readonly id: string;
  readonly segments: readonly { readonly baseOffset: string; readonly log: string }[];
  readonly questions: readonly {
    readonly from: string;
    readonly upTo: string;
    readonly found: readonly (readonly [producerId: string, firstOffset: string, ...string[]])[];
  }[];
}

interface Range {
  readonly name: string;
  readonly args: LibraryArgs<'transactions.aborted'>;
  readonly ok: LibraryOk<'transactions.aborted'>;
}

function rangesOf({ id, segments, questions }: TransactionRow): Range[] {
  const files = segments.map(({ baseOffset, log }) => ({
    baseOffset,
    log: hexToBase64(log),
  }));
  return questions.map(({ from, upTo, found }) => ({
    name: id,
    args: { segments: files, fromOffset: from, endOffset: upTo },
    ok: { transactions: found.map(([producerId, firstOffset]) => ({ producerId, firstOffset })) },
  }));
}

const namesIn = ({ transactions }: Range['ok']): string[] =>
  transactions.map(({ producerId, firstOffset }) => `${producerId} from ${firstOffset}`).sort();

const aborted = defineLibraryCase({
  id: 'markers/aborted-transactions',
  why: 'Consumers drop the records of the listed transactions, and only these.',
  checks: ['MARK-007', 'MARK-008'],
  operations: ['transactions.aborted'],
  async run({ call, expect, example }) {
    const ranges = readVectors<TransactionRow>('storage/transaction-index.json').flatMap(rangesOf);
    await forAllMagnitudes('transactions.aborted', ranges, async ({ name, args, ok }, suffix) => {
      const at = `from offset ${args.fromOffset} to ${args.endOffset} of the example "${name}"${suffix}`;
      return await example('MARK-007', `the range ${at}`, async () => {
        const listed = namesIn(await call('transactions.aborted', args));
        const wanted = namesIn(ok);
        const missing = wanted.filter((each) => !listed.includes(each));
        expect('MARK-007', missing, `the aborted transactions that are missing ${at}`).equals([]);
        const extra = listed.filter((each) => !wanted.includes(each));
        expect('MARK-008', extra, `the transactions that are wrongly listed ${at}`).equals([]);
      });
    });
  },
});

interface GroupRow {
  readonly id: string;
  readonly partition: Readonly<Record<string, number>>;
}

const groupPartition = defineLibraryCase({
  id: 'groups/partition-of-a-group',
  why: 'All brokers have to look for the offsets of a group in the same partition.',
  checks: ['GRP-001'],
  operations: ['group.partition'],
  async run({ answers }) {
    for (const { id: groupId, partition } of readVectors<GroupRow>('hashes/coordinator-partition.json'))
      for (const [count, expected] of Object.entries(partition))
        await answers(
          'GRP-001',
          'group.partition',
          { groupId, partitions: Number(count) },
          { partition: expected },
        );
  },
});

export const segmentCases: readonly LibraryCase[] = [roll, retention, ends, changes, aborted, groupPartition];
