/**
 * Mutants of chapter 45, reads: each serves wrong records or offsets from the remote tier, or begins a follower wrongly.
 */
import type { Mutant } from './define.ts';

const partition = 'reference/partitions/fetch/read-partition.ts';
const answer = 'reference/partitions/fetch/remote-answer.ts';
const offsets = 'reference/partitions/offsets/list-offsets.ts';
const read = 'reference/storage/tiered/read-remote.ts';
const aborted = 'reference/storage/tiered/remote-aborted.ts';
const lookup = 'reference/storage/tiered/remote-timestamp-lookup.ts';
const walk = 'reference/storage/tiered/segment-walk.ts';
const state = 'reference/storage/tiered/state-after-segment.ts';

export const tieredReadMutants: readonly Mutant[] = [
  {
    // As Apache Kafka 4.3.1: the highest offset that was ever copied counts, although its segment is deleted.
    id: 'TIR-019-a',
    requirement: 'TIR-019',
    file: 'reference/storage/tiered/remote-extent.ts',
    from: 'return earlier < logStartOffset ? earlier : NOTHING_COPIED;',
    to: 'return earlier;',
    killedBy: 'tiered/tiered-again',
  },
  {
    id: 'TIR-020-a',
    requirement: 'TIR-020',
    file: partition,
    from: 'if (isFollower(params)) return { ...result, errorCode: read.error,',
    to: 'if (isFollower(params) || params.version < 7) return { ...result, errorCode: read.error,',
    killedBy: 'tiered/read-across-tiers',
  },
  {
    id: 'TIR-020-b',
    requirement: 'TIR-020',
    file: walk,
    from: 'lastOffsetAt(batches, first) < this.#from)',
    to: 'lastOffsetAt(batches, first) < this.#from + (this.#from % 3))',
    killedBy: 'tiered/read-across-tiers',
  },
  {
    id: 'TIR-021-a',
    requirement: 'TIR-021',
    file: partition,
    from: 'return { ...result, ...fields };',
    to: 'return { ...result, ...fields, highWatermark: partition.log.localLogStartOffset };',
    killedBy: 'tiered/read-across-tiers',
  },
  {
    // For as long as the local log begins at one offset.
    id: 'TIR-022-a',
    requirement: 'TIR-022',
    file: answer,
    from: 'if (outcome === undefined) return { isRemote: true };',
    to: 'if (partition.log.localLogStartOffset === 20) return errorCodes.OFFSET_OUT_OF_RANGE;\n  if (outcome === undefined) return { isRemote: true };',
    killedBy: 'tiered/read-while-moving',
  },
  {
    id: 'TIR-023-a',
    requirement: 'TIR-023',
    file: answer,
    from: 'withinLimit(outcome.batches, limits);',
    to: 'withinLimit(outcome.batches, { ...limits, minOneBatch: true });',
    killedBy: 'tiered/fetch-limits',
  },
  {
    id: 'TIR-023-b',
    requirement: 'TIR-023',
    file: read,
    from: 'end + sizeBytes <= maxBytes || (minOneBatch && end === 0);',
    to: 'end <= maxBytes && (maxBytes > 0 || minOneBatch);',
    killedBy: 'tiered/fetch-limits',
  },
  {
    id: 'TIR-026-a',
    requirement: 'TIR-026',
    file: aborted,
    from: 'return [...found, ...abortedLocally(tiered, at, upTo)];',
    to: 'return found;',
    killedBy: 'tiered/aborted-transactions',
  },
  {
    id: 'TIR-026-b',
    requirement: 'TIR-026',
    file: aborted,
    from: 'return oldest >= upTo;',
    to: 'return true;',
    killedBy: 'tiered/aborted-transactions',
  },
  {
    id: 'TIR-027-a',
    requirement: 'TIR-027',
    file: read,
    from: 'if (found.length > 0 && bound < endOffset) break;',
    to: 'if (found.length === 0 || bound < endOffset) break;',
    killedBy: 'tiered/compacted-before',
  },
  {
    id: 'TIR-027-b',
    requirement: 'TIR-027',
    file: answer,
    from: 'return isGap ? outcome.nextOffset : fetchOffset;',
    to: 'return fetchOffset;',
    killedBy: 'tiered/compacted-before',
  },
  {
    id: 'TIR-028-a',
    requirement: 'TIR-028',
    file: offsets,
    from: 'const { logStartOffset, earliestEpoch } = partition.log;',
    to: 'const { localLogStartOffset: logStartOffset, earliestEpoch } = partition.log;',
    killedBy: 'tiered/read-across-tiers',
  },
  {
    id: 'TIR-029-a',
    requirement: 'TIR-029',
    file: offsets,
    from: 'return offsetAnswer(partition, highestCopiedOffset);',
    to: 'return offsetAnswer(partition, localLogStartOffset - 1);',
    killedBy: 'tiered/boundaries',
  },
  {
    id: 'TIR-031-a',
    requirement: 'TIR-031',
    file: offsets,
    from: 'return logStartOffset < localLogStartOffset ? { partition, query }',
    to: 'return logStartOffset > localLogStartOffset ? { partition, query }',
    killedBy: 'tiered/lookup-by-time',
  },
  {
    id: 'TIR-031-b',
    requirement: 'TIR-031',
    file: lookup,
    from: 'if (largestTimestampAt(batches, at) < targetMs) continue;',
    to: 'if (largestTimestampAt(batches, at) <= targetMs) continue;',
    killedBy: 'tiered/lookup-by-time',
  },
  {
    id: 'TIR-032-a',
    requirement: 'TIR-032',
    file: lookup,
    from: '  if (from >= localLogStartOffset) return undefined;',
    to: '  for (const segment of tiered.segments.unfinished()) return spanOf(tiered, segment);\n  if (from >= localLogStartOffset) return undefined;',
    killedBy: 'tiered/unwritable-tier',
  },
  {
    id: 'TIR-033-a',
    requirement: 'TIR-033',
    file: lookup,
    from: 'magic(batches, at) === 2 ? partitionLeaderEpoch(batches, at) : -1;',
    to: 'segment.leaderEpochs[0]!.epoch;',
    killedBy: 'tiered/leader-epochs',
  },
  {
    id: 'TIR-034-a',
    requirement: 'TIR-034',
    file: lookup,
    from: 'if (!(failure instanceof RemoteFault && isDeleted)) throw failure;',
    to: 'if (!isDeleted) from = span.endOffset;',
    killedBy: 'tiered/missing-object',
  },
  {
    // As Apache Kafka 4.3.1: the end of the object is taken for the end of the segment.
    id: 'TIR-035-a',
    requirement: 'TIR-035',
    file: walk,
    from: 'if (bytes.length < length) throw',
    to: 'if (bytes.length < length) {\n      this.#at = { ...this.#at, position: segment.sizeBytes };\n      this.#isHinted = false;\n      return new Uint8Array(0);\n    }\n    if (length < 0) throw',
    killedBy: 'tiered/shortened-object',
  },
  {
    id: 'TIR-036-a',
    requirement: 'TIR-036',
    file: 'reference/partitions/fetch/fetch.ts',
    from: 'remote?.get(target));',
    to: 'remote?.get(target));\n    if (remote !== undefined && results[0]?.errorCode) {\n      results.push(failed(target, results[0].errorCode));\n      continue;\n    }',
    killedBy: 'tiered/missing-object',
  },
  {
    // A file is believed without its checksum, and again after every failed read.
    id: 'TIR-038-a',
    requirement: 'TIR-038',
    file: 'reference/storage/tiered/index-cache.ts',
    from: 'const file = this.#files.get(name);',
    to: `const file = this.#files.get(name);
    const found = file && readWholeFile(this.#options.disk, this.#options.directory + '/' + name);
    if (found !== undefined) this.remove = () => undefined;
    if (found !== undefined) return found;`,
    killedBy: 'tiered/damaged-index-cache',
  },
  {
    id: 'TIR-041-a',
    requirement: 'TIR-041',
    file: partition,
    from: 'errorCode: read.error, lastStableOffset: -1 };',
    to: 'errorCode: errorCodes.OFFSET_OUT_OF_RANGE, lastStableOffset: -1 };',
    killedBy: 'tiered/follower-fetch',
  },
  {
    id: 'TIR-042-a',
    requirement: 'TIR-042',
    file: 'reference/partitions/followers/remote-start.ts',
    from: 'skipsAllCopied ? LATEST_TIERED_TIMESTAMP : EARLIEST_LOCAL_TIMESTAMP;',
    to: 'LATEST_TIERED_TIMESTAMP;',
    killedBy: 'tiered/new-replica',
  },
  {
    id: 'TIR-043-a',
    requirement: 'TIR-043',
    file: 'reference/partitions/followers/remote-starts.ts',
    from: '{ ...state, logStartOffset }',
    to: '{ ...state, logStartOffset: state.localLogStartOffset }',
    killedBy: 'tiered/new-replica',
  },
  {
    // As Apache Kafka 4.3.1: the follower begins with a snapshot without producers.
    id: 'TIR-044-a',
    requirement: 'TIR-044',
    file: state,
    from: 'epochs, producerSnapshot };',
    to: 'epochs, producerSnapshot: Uint8Array.of(0, 1, 0x48, 0x67, 0x4b, 0xc7, 0, 0, 0, 0) };',
    killedBy: 'tiered/new-replica-producers',
  },
  {
    id: 'TIR-047-a',
    requirement: 'TIR-047',
    file: 'reference/storage/tiered/tiered-log.ts',
    from: 'const span = spanOf(tiered, segment);',
    to: 'const span = found ?? { segment, endOffset: segment.endOffset };',
    killedBy: 'tiered/unclean-election',
  },
  {
    id: 'TIR-026-c',
    requirement: 'TIR-026',
    file: 'reference/partitions/tiered/remote-reader.ts',
    from: 'query.listsAborted',
    to: 'true',
    killedBy: 'tiered/concurrent-readers',
  },
  {
    id: 'TIR-026-d',
    requirement: 'TIR-026',
    file: 'reference/storage/tiered/segment-copy.ts',
    from: 'const hasTransactionIndex = segment.txnIndex.entries.length > 0;',
    to: 'const hasTransactionIndex = !segment.wasLoaded && segment.txnIndex.entries.length > 0;',
    killedBy: 'tiered/tiered-after-restart',
  },
  {
    id: 'TIR-031-c',
    requirement: 'TIR-031',
    file: 'reference/storage/tiered/segment-list.ts',
    from: 'this.#largestTimestampsMs[position] = largest;',
    to: 'this.#largestTimestampsMs[position] = this.#segments[position]!.maxTimestampMs;',
    killedBy: 'tiered/many-segments',
  },
  {
    id: 'TIR-056-a',
    requirement: 'TIR-056',
    file: 'reference/storage/tiered/state-after-segment.ts',
    from: ' || count !== String(lines.length))',
    to: ')',
    killedBy: 'tiered/missing-snapshot',
  },
  {
    id: 'TIR-057-a',
    requirement: 'TIR-057',
    file: 'reference/storage/tiered/segment-walk.ts',
    from: 'if (firstBytes > wantedBytes && isPossible) return yield* this.#readBatches(firstBytes);',
    to: `if (firstBytes > wantedBytes && isPossible) return yield* this.#readBatches(firstBytes);
    this.#at = { position: segment.sizeBytes, nextOffset: segment.endOffset };
    this.#isHinted = false;
    if (isPossible) return new Uint8Array(0);`,
    killedBy: 'tiered/missing-object',
  },
  {
    id: 'TIR-014-b',
    requirement: 'TIR-014',
    file: 'reference/storage/tiered/checked-batches.ts',
    from: 'lastOffset >= firstServed && !hasItsEpoch',
    to: '!hasItsEpoch',
    killedBy: 'tiered/delete-records',
  },
  {
    id: 'TIR-029-b',
    requirement: 'TIR-029',
    file: 'reference/storage/tiered/remote-extent.ts',
    from: 'ofFirstEpoch ?? NOTHING_COPIED',
    to: 'NOTHING_COPIED',
    killedBy: 'tiered/checkpoints',
  },
  {
    id: 'TIR-021-b',
    requirement: 'TIR-021',
    file: partition,
    from: 'return { ...result, ...fields };',
    to: 'return { ...result, ...fields, lastStableOffset: result.highWatermark };',
    killedBy: 'tiered/open-transaction',
  },
];
