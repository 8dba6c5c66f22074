/** Writes and reads the records of the model `administration`, which show whether its topics still work. */
import { NONE, OFFSET_OUT_OF_RANGE } from '../../../../spec/protocol/generated/error-codes.ts';
import { batchesOf, type Partition, withoutError } from '../../../testkit/cluster/partition-requests.ts';
import { batch, type Content, contents } from '../../../testkit/records/batches.ts';
import { isCommitted } from '../../../testkit/records/read-committed.ts';
import { type BatchSpec, lastOffset, type RecordSpec } from '../../../wire/batch.ts';
import type { Log, Topic } from './admin-state.ts';

/** A write that waits for a lost replica must not hold up the scenario. */
const writeTimeoutMs = 1_000;

/** Builds the next record of a topic. Each value is new, and is also the key, so that compaction keeps it. */
export const nextRecord = async (topic: Topic, { partition }: Log): Promise<RecordSpec> =>
  await partition.recordOf(`${topic.prefix}${topic.written++}`);

/**
 * Writes a record once, and notes it if it is acknowledged. Returns the error code, if there is a response.
 */
export async function tryWrite(
  log: Log,
  record: RecordSpec,
  { acks = -1, ...spec }: BatchSpec & { acks?: number } = {},
): Promise<number | undefined> {
  const { partition } = log;
  const row = await partition.atLeader(
    async (leader) =>
      await partition.produce(leader, batch([record], spec), { acks, timeoutMs: writeTimeoutMs }),
  );
  if (row?.errorCode === NONE && acks === -1)
    log.acknowledged.push({ offset: row.baseOffset, value: String(record.value) });
  return row?.errorCode;
}

const earliestOffset = async (partition: Partition): Promise<bigint> =>
  withoutError(await partition.atLeader(async (leader) => await partition.listEarliest(leader)))?.offset ??
  -1n;

/** Reads what a consumer gets from `start` on; `undefined` while the partition has no leader. */
export async function readAll(
  { partition, start }: Log,
  isolationLevel: number,
): Promise<{ readonly records: Content[]; readonly errorCode: number } | undefined> {
  const records: Content[] = [];
  for (let next = start; ;) {
    const row = await partition.atLeader(
      async (leader) => await partition.fetch(leader, next, { isolationLevel }),
    );
    if (row === undefined) return undefined;
    // Compaction may move the log start offset. That violates CMP-002, but loses no record.
    const earliest = row.errorCode === OFFSET_OUT_OF_RANGE ? await earliestOffset(partition) : next;
    if (earliest > next) {
      next = earliest;
      continue;
    }
    const batches = batchesOf(row).filter((one) => lastOffset(one) >= next);
    if (batches.length === 0) return { records, errorCode: row.errorCode };
    records.push(...contents(batches.filter(isCommitted(row.abortedTransactions ?? []))));
    next = lastOffset(batches.at(-1)!) + 1n;
  }
}
