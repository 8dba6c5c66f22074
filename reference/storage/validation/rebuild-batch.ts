/**
 * Rebuilds a batch because the topic stores another codec than the client sent, or because compressed offsets
 * had gaps.
 *
 * Shape   `targetCodec` decides, `rebuildBatch` reads every record and writes them again with consecutive
 *         offsets.
 * Units   timestamps are wall milliseconds; sizes are bytes.
 * Errors  `Rejection` with UNKNOWN_SERVER_ERROR for values that Kafka's batch builder rejects;
 *         `DecompressionFailed` from the port. Corrupt records were rejected earlier, by `scanRecords`.
 * Source
 *         kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LogValidator.java#buildRecordsAndAssignOffsets,
 *         kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/record/internal/MemoryRecordsBuilder.java#validateProducerState
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { assert } from '../../core/base/assert.ts';
import type { LogConfig } from '../../core/config/topic-config.ts';
import type { Compression, Digest } from '../../core/ports/codecs.ts';
import * as header from '../../core/records/batch-header.ts';
import { buildBatch, greatestTimestamp } from '../../core/records/build-batch.ts';
import { readRecords, type StoredRecord } from '../../core/records/read-batch.ts';
import { type Rejection, rejection } from './rejection.ts';

/** The codec under which a batch is stored. */
export function targetCodec({ compressionType }: LogConfig, source: header.BatchCodec): header.BatchCodec {
  if (compressionType === 'producer') return source; // VAL-025
  return compressionType === 'uncompressed' ? 'none' : compressionType; // VAL-023
}

/**
 * Everything but codec, offsets and unused attribute bits stays: keys, values, headers, timestamps, producer.
 */
export function rebuildBatch(
  batch: Uint8Array,
  codec: header.BatchCodec,
  ports: {
    readonly config: LogConfig;
    readonly wallMs: number;
    readonly digest: Digest;
    readonly compression: Compression;
  },
): Uint8Array | Rejection {
  const { records, damage } = readRecords(batch, 0, batch.length, ports.compression);
  assert(damage === undefined, 'a batch is rebuilt after it was scanned without damage');
  const reason = unwritableValue(batch, records);
  if (reason !== undefined) return rejection(errorCodes.UNKNOWN_SERVER_ERROR, reason); // VAL-020
  const logAppendTime = ports.config.timestampType === 'LogAppendTime';
  const level = levelOf(ports.config, codec);
  return buildBatch(
    {
      records: records.map((record, offsetDelta) => ({ ...record, offsetDelta })),
      codec,
      ...(level === undefined ? {} : { level }),
      logAppendTime,
      maxTimestamp: logAppendTime ? ports.wallMs : greatestTimestamp(records),
      transactional: header.isTransactional(batch, 0),
      producerId: header.exactProducerId(batch, 0),
      producerEpoch: header.producerEpoch(batch, 0),
      baseSequence: header.baseSequence(batch, 0),
    },
    ports,
  );
}

/** The error message for a value that Kafka's batch builder rejects. */
function unwritableValue(batch: Uint8Array, records: readonly StoredRecord[]): string | undefined {
  const early = records.find(({ timestamp }) => timestamp < header.NO_TIMESTAMP);
  if (early !== undefined) return `a rebuilt batch cannot hold the timestamp ${early.timestamp}`;
  const producerId = header.exactProducerId(batch, 0);
  if (producerId === header.NO_PRODUCER_ID) {
    return header.isTransactional(batch, 0) ? 'a transactional batch needs a producer id' : undefined;
  }
  const hasEpoch = header.producerEpoch(batch, 0) !== header.NO_PRODUCER_EPOCH;
  if (hasEpoch && header.baseSequence(batch, 0) >= 0) return undefined;
  return `a rebuilt batch of producer ${producerId} needs an epoch and a sequence`;
}

/** The level of a codec, as the topic has it. */
export function levelOf(config: LogConfig, codec: header.BatchCodec): number | undefined {
  if (codec === 'gzip') return config.gzipLevel;
  if (codec === 'lz4') return config.lz4Level;
  return codec === 'zstd' ? config.zstdLevel : undefined;
}
