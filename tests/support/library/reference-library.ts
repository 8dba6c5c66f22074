/** The mechanisms of the reference broker as a library: `stdio:node tests/support/library/reference-library.ts`. */
import { createInterface } from 'node:readline';
import type { LibraryArgs, LibraryOk } from '../../../conformance/driver/library/operations.ts';
import { assignmentRows } from '../../../conformance/library/cases/assignor-cases.ts';
import { decodeMessage, encodeMessage } from '../../../conformance/wire/codec.ts';
import { fromJson, type Json, toJson } from '../../../conformance/wire/json.ts';
import type { Tree } from '../../../conformance/wire/tree.ts';
import { partitionOfKey } from '../../../reference/coordinators/log/partition-of-key.ts';
import { leaderEpoch, offset } from '../../../reference/core/base/ids.ts';
import { int64 } from '../../../reference/core/protocol/int64.ts';
import { uuidFromBase64, uuidToBase64 } from '../../../reference/core/protocol/uuid.ts';
import { batchesIn, isIntact } from '../../../reference/core/records/batch-cursor.ts';
import * as header from '../../../reference/core/records/batch-header.ts';
import { buildBatch } from '../../../reference/core/records/build-batch.ts';
import { readLegacy } from '../../../reference/core/records/legacy.ts';
import { readRecords } from '../../../reference/core/records/read-batch.ts';
import { varlongSize, writeVarlong } from '../../../reference/core/records/varint.ts';
import { nodeDisk } from '../../../reference/hosts/node/ports/node-disk.ts';
import { readRegion } from '../../../reference/hosts/sim/read-parts.ts';
import { SimDisk } from '../../../reference/hosts/sim/sim-disk.ts';
import { OffsetIndex } from '../../../reference/storage/index/offset-index.ts';
import { TimeIndex } from '../../../reference/storage/index/time-index.ts';
import { LeaderEpochCache } from '../../../reference/storage/log/leader-epoch-cache.ts';
import { isLogError } from '../../../reference/storage/log/log-results.ts';
import type { PartitionLog } from '../../../reference/storage/log/partition-log.ts';
import { mustRoll } from '../../../reference/storage/log/roll-rule.ts';
import { abortedBetween } from '../../../reference/storage/markers/transaction-index.ts';
import { expiredSegments } from '../../../reference/storage/retention/retention.ts';
import {
  at,
  compression,
  digest,
  logConfig,
  mustBe,
  put,
  startLog,
  startManager,
} from '../../../reference/testing/disk-log.ts';
import { seededRandom } from '../../../reference/testing/disk-random.ts';
import { compacted, lookedUp } from './compaction.ts';
import { decisions } from './decisions.ts';
import type { Handlers } from './serve.ts';
import { LibraryError, serve } from './serve.ts';

const assignments = assignmentRows();

const fromBase64 = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'base64'));
const toBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
const orNull = <From, To>(value: From | null, convert: (value: From) => To): To | null =>
  value === null ? null : convert(value);
const inMemory = (): SimDisk => new SimDisk({ random: seededRandom(1) });

function decodedBatch(
  bytes: Uint8Array,
  at: number,
): ReturnType<NonNullable<Handlers['batch.decode']>>['batches'][number] {
  const size = header.sizeInBytes(bytes, at);
  if (!isIntact(bytes, at, size, digest)) throw new LibraryError('CORRUPT', 'the checksum is wrong');
  const { records, damage } = readRecords(bytes, at, size, compression);
  if (damage !== undefined) throw new LibraryError('CORRUPT', damage);
  return {
    baseOffset: String(header.exactBaseOffset(bytes, at)),
    partitionLeaderEpoch: header.partitionLeaderEpoch(bytes, at),
    producerId: String(header.exactProducerId(bytes, at)),
    producerEpoch: header.producerEpoch(bytes, at),
    baseSequence: header.baseSequence(bytes, at),
    isTransactional: header.isTransactional(bytes, at),
    isControl: header.isControlBatch(bytes, at),
    records: records.map((record) => ({
      offset: String(record.offset),
      timestamp: String(record.timestamp),
      key: orNull(record.key, toBase64),
      value: orNull(record.value, toBase64),
      headers: record.headers.map(({ key, value }) => ({
        key: Buffer.from(key).toString(),
        value: orNull(value, toBase64),
      })),
    })),
  };
}

const codec: Handlers = {
  'checksum.crc32c': ({ bytes }) => ({ checksum: digest.crc32c(fromBase64(bytes)) }),
  'varint.encode': ({ value }) => {
    const bytes = new Uint8Array(varlongSize(int64(BigInt(value))));
    writeVarlong(bytes, 0, int64(BigInt(value)));
    return { bytes: toBase64(bytes) };
  },
  'batch.decode': ({ bytes: text }) => {
    const bytes = fromBase64(text);
    const { positions, corrupt } = batchesIn(bytes);
    if (corrupt) throw new LibraryError('CORRUPT', 'there is no batch');
    return { batches: positions.map((at) => decodedBatch(bytes, at)) };
  },
  'oldMessages.decode': ({ bytes: text }) => {
    const bytes = fromBase64(text);
    const messages = batchesIn(bytes).positions.flatMap((at) => {
      const { records } = readLegacy(bytes, at, header.sizeInBytes(bytes, at), compression);
      return records.map(({ offset: position, timestamp, key, value }) => ({
        offset: String(position),
        timestamp: String(timestamp),
        key: orNull(key, toBase64),
        value: orNull(value, toBase64),
      }));
    });
    return { messages };
  },
  'batch.encode': ({ baseOffset, producerId, isTransactional, isControl, records, ...batch }) => ({
    bytes: toBase64(
      buildBatch(
        {
          ...batch,
          baseOffset: int64(BigInt(baseOffset)),
          producerId: int64(BigInt(producerId)),
          transactional: isTransactional,
          control: isControl,
          records: records.map(({ offset: at, timestamp, key, value, headers }) => ({
            offsetDelta: Number(BigInt(at) - BigInt(baseOffset)),
            timestamp: int64(BigInt(timestamp)),
            key: orNull(key, fromBase64),
            value: orNull(value, fromBase64),
            headers: headers.map((one) => ({ key: one.key, value: orNull(one.value, fromBase64) })),
          })),
        },
        { digest, compression },
      ),
    ),
  }),
};

const indexes: Handlers = {
  'offsetIndex.lookup': ({ baseOffset, entries, offset: target }) => {
    const index = new OffsetIndex(inMemory(), 'index', offset(Number(baseOffset)), 4096, true);
    for (const entry of entries) index.append(offset(Number(entry.offset)), entry.position);
    const found = index.lookup(offset(Number(target)));
    return { offset: String(found.offset), position: found.position };
  },
  'timeIndex.lookup': ({ baseOffset, entries, timestamp }) => {
    const index = new TimeIndex(inMemory(), 'index', offset(Number(baseOffset)), 4096, true);
    for (const entry of entries) index.maybeAppend(Number(entry.timestamp), offset(Number(entry.offset)));
    const found = index.lookup(Number(timestamp));
    return { timestamp: String(found.timestampMs), offset: String(found.offset) };
  },
  'leaderEpochs.update': ({ changes }) => {
    const cache = new LeaderEpochCache();
    for (const { change, leaderEpoch: epoch, offset: at } of changes) {
      if (change === 'assign') cache.assign(leaderEpoch(epoch), offset(Number(at)));
      else cache[change](offset(Number(at)));
    }
    return {
      epochs: cache.entries.map(({ epoch, startOffset }) => ({
        leaderEpoch: epoch,
        startOffset: String(startOffset),
      })),
    };
  },
  'leaderEpochs.endOffset': ({ epochs, logEndOffset, leaderEpoch: requested }) => {
    const entries = epochs.map(({ leaderEpoch: epoch, startOffset }) => ({
      epoch: leaderEpoch(epoch),
      startOffset: offset(Number(startOffset)),
    }));
    const found = new LeaderEpochCache(entries).endOffsetFor(
      leaderEpoch(requested),
      offset(Number(logEndOffset)),
    );
    return { leaderEpoch: found.leaderEpoch, endOffset: String(found.endOffset) };
  },
  'group.partition': ({ groupId, partitions }) => ({ partition: partitionOfKey(groupId, partitions) }),
};

/** Files of one log, whose node was killed. Returns the indexes that its next start makes. */
function rebuilt({
  baseOffset,
  log,
  indexIntervalBytes,
}: LibraryArgs<'index.build'>): LibraryOk<'index.build'> {
  const disk = inMemory();
  const config = logConfig({ 'index.interval.bytes': String(indexIntervalBytes) });
  startManager(disk, { config }).close({ brokerEpoch: 1 }, at());
  disk.remove('data/.kafka_cleanshutdown');
  disk.makeDirectory('data/t-0');
  const bytes = fromBase64(log);
  const last = batchesIn(bytes).positions.at(-1)!;
  const path = (base: string | number, suffix: string): string =>
    `data/t-0/${String(base).padStart(20, '0')}.${suffix}`;
  for (const [base, content] of [
    [baseOffset, bytes],
    [header.nextOffset(bytes, last), new Uint8Array()],
  ] as const) {
    const file = disk.open(path(base, 'log'), 'create');
    file.write(0, [content]);
    file.close();
  }
  startManager(disk, { config });
  const read = (suffix: string): string => {
    const content = new Uint8Array(disk.sizeOf(path(baseOffset, suffix)));
    disk.open(path(baseOffset, suffix), 'read').read(0, content);
    return toBase64(content);
  };
  return { offsetIndex: read('index'), timeIndex: read('timeindex') };
}

/** Loads the segments as after a kill, which makes the transaction indexes, and searches these. */
function abortedIn({
  segments: files,
  fromOffset,
  endOffset,
}: LibraryArgs<'transactions.aborted'>): LibraryOk<'transactions.aborted'> {
  const disk = inMemory();
  startManager(disk).close({ brokerEpoch: 1 }, at());
  disk.remove('data/.kafka_cleanshutdown');
  disk.makeDirectory('data/t-0');
  for (const { baseOffset, log: content } of files) {
    const file = disk.open(`data/t-0/${baseOffset.padStart(20, '0')}.log`, 'create');
    file.write(0, [fromBase64(content)]);
    file.close();
  }
  const { segments: loaded } = startManager(disk, { now: at(1000) }).get('t', 0)!;
  const first = loaded.findLastIndex(({ baseOffset }) => baseOffset <= Number(fromOffset));
  const found = abortedBetween(
    loaded.slice(first).map(({ txnIndex }) => txnIndex),
    Number(fromOffset),
    Number(endOffset),
  );
  return {
    transactions: found.map(({ producerId, firstOffset }) => ({
      producerId: String(producerId),
      firstOffset: String(firstOffset),
    })),
  };
}

/** The reference assigns no partitions: these are the answers of Apache Kafka. */
function assigned({
  assignor,
  topics,
  members,
}: LibraryArgs<'assignor.assign'>): LibraryOk<'assignor.assign'> {
  const known = (all: readonly { id: string; owned?: readonly string[] }[]): string =>
    all.map(({ id, owned = [] }) => `${id}: ${owned.join(' ')}`).join();
  const asked = members.map(({ id, owned }) => ({
    id,
    owned: owned.map(({ topic, partition }) => `${topic}-${partition}`),
  }));
  const row = assignments.find(
    (each) =>
      each.assignor === assignor &&
      known(each.members) === known(asked) &&
      topics.every(({ topic, partitions }) => each.partitions[topic] === partitions),
  )!;
  const partitionOf = (name: string): { topic: string; partition: number } => {
    const [topic, partition] = name.split('-');
    return { topic: topic!, partition: Number(partition) };
  };
  return {
    members: Object.entries(row.result).map(([id, names]) => ({ id, partitions: names.map(partitionOf) })),
  };
}

/** The codec of the runner, whose trees have a form in JSON. */
const others: Handlers = {
  'message.decode': ({ message, version, bytes }) => {
    const { unknownTags: _, ...value } = decodeMessage(message, version, fromBase64(bytes)).value;
    return { value: toJson(message, value as Tree) as Record<string, unknown> };
  },
  'message.encode': ({ message, version, value }) => ({
    bytes: toBase64(encodeMessage(message, version, fromJson(message, value as Json))),
  }),
  'index.build': rebuilt,
  'transactions.aborted': abortedIn,
  'log.compact': compacted,
  'offsetMap.lookup': lookedUp,
  'assignor.assign': assigned,
};

const segments: Handlers = {
  'segment.mustRoll': ({ segment, segmentBytes, segmentMs, batch, now }) => ({
    rolls: mustRoll(
      {
        baseOffset: Number(segment.baseOffset),
        sizeBytes: segment.sizeBytes,
        firstBatchTimestampMs: Number(segment.firstTimestamp),
        createdAtMs: Number(segment.createdAt),
        rollJitterMs: Number(segment.rollJitterMs),
        indexesAreFull: segment.indexesAreFull,
        incoming: {
          sizeBytes: batch.sizeBytes,
          lastOffset: Number(batch.lastOffset),
          maxTimestampMs: Number(batch.maxTimestamp),
        },
      },
      logConfig({ 'internal.segment.bytes': String(segmentBytes), 'segment.ms': segmentMs }),
      Number(now),
    ),
  }),
  'retention.apply': ({ cleanupPolicy, retentionMs, retentionBytes, now, ...log }) => {
    const limits = logConfig({
      'cleanup.policy': cleanupPolicy,
      'retention.ms': retentionMs,
      'retention.bytes': retentionBytes,
    });
    const view = {
      segments: log.segments.map(({ baseOffset, sizeBytes, largestTimestamp }) => ({
        baseOffset: Number(baseOffset),
        sizeBytes,
        largestTimestampMs: Number(largestTimestamp),
      })),
      logStartOffset: Number(log.logStartOffset),
      highWatermark: Number(log.highWatermark),
      logEndOffset: Number(log.logEndOffset),
    };
    const deletedSegments = expiredSegments(view, { ...limits, byAge: limits.delete }, Number(now));
    const firstLeft = view.segments[deletedSegments]?.baseOffset ?? view.logEndOffset;
    const start = Math.max(view.logStartOffset, deletedSegments > 0 ? firstLeft : 0);
    return { deletedSegments, logStartOffset: String(start) };
  },
};

let log: PartitionLog | undefined;

const logs: Handlers = {
  'log.open': ({ directory, segmentBytes }) => {
    const config = logConfig({ 'internal.segment.bytes': String(segmentBytes) });
    ({ log } = startLog(nodeDisk(directory), { config }));
    return { logStartOffset: String(log.logStartOffset), logEndOffset: String(log.logEndOffset) };
  },
  'log.append': ({ batch }) => ({ baseOffset: String(put(log!, fromBase64(batch)).firstOffset) }),
  'log.read': ({ offset: from, maxBytes }) => {
    const { logStartOffset, logEndOffset } = log!;
    if (Number(from) < logStartOffset || Number(from) > logEndOffset)
      throw new LibraryError(
        'OFFSET_OUT_OF_RANGE',
        `the log has offsets ${logStartOffset} to ${logEndOffset}`,
      );
    const limits = { maxBytes, minOneBatch: true, upperBoundOffset: logEndOffset };
    const { region } = mustBe(log!.read(offset(Number(from)), limits));
    return { batches: region ? toBase64(readRegion(region)) : '' };
  },
  'log.flush': () => {
    const failed = log!.flush();
    if (failed !== undefined && isLogError(failed)) throw new LibraryError('IO', failed.reason);
    return {};
  },
};

/** 32 bits with the seed of Apache Kafka. Brokers do not need it, so the reference does not have it. */
function murmur2(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const multiplier = 0x5bd1e995;
  let hash = 0x9747b28c ^ bytes.length;
  let position = 0;
  for (; position + 4 <= bytes.length; position += 4) {
    const mixed = Math.imul(view.getInt32(position, true), multiplier);
    hash = Math.imul(hash, multiplier) ^ Math.imul(mixed ^ (mixed >>> 24), multiplier);
  }
  const rest = bytes.subarray(position);
  for (const [index, byte] of rest.entries()) hash ^= byte << (8 * index);
  if (rest.length > 0) hash = Math.imul(hash, multiplier);
  hash = Math.imul(hash ^ (hash >>> 13), multiplier);
  return hash ^ (hash >>> 15);
}

const ids: Handlers = {
  'key.partition': ({ key, partitions }) => ({
    partition: (murmur2(fromBase64(key)) & 0x7fff_ffff) % partitions,
  }),
  'uuid.format': ({ bytes }) => ({ text: uuidToBase64(Buffer.from(bytes, 'base64').toString('hex')) }),
  'uuid.parse': ({ text }) => ({ bytes: Buffer.from(uuidFromBase64(text)!, 'hex').toString('base64') }),
};

const handlers: Handlers = { ...ids, ...codec, ...indexes, ...segments, ...logs, ...others, ...decisions };
serve(createInterface({ input: process.stdin }), handlers);
