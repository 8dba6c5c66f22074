/**
 * The steps of the mixed models that inject no fault: writes, retries, transactions, reads, deletions and
 * commits.
 */
import { ofWaitingFetch, readDuring } from '../../../faults/questions/open-requests.ts';
import { deleteRecords } from '../../../faults/workload/client-work.ts';
import type { Workload } from '../../../faults/workload/workload.ts';
import { withoutError } from '../../../testkit/cluster/partition-requests.ts';
import { between, oneOf } from '../../scenarios/fields.ts';
import { type ScenarioContext, type StepKinds, stepKind } from '../../scenarios/model.ts';

/**
 * The index of one of the four partitions: with transactions, trimmed by DeleteRecords, compacted, or limited
 * by `retention.bytes`.
 */
export const logField = between(0, 3);
/** The last log takes no transactions and no acks=1. */
const lastingLog = between(0, 2);
const producer = between(0, 1);
const size = between(1, 4);

/**
 * Says that the current step cannot be performed. In a model, the context of the workload is that of the
 * scenario.
 */
export const skipStep = ({ context }: Workload, why: string): void =>
  (context as ScenarioContext).skipStep(why);

const withoutTransactions = 'the subject does not serve transactions';

const transact = stepKind(
  10,
  { producer, logs: oneOf([0], [0, 2], [2, 0], [1], [0, 1, 2], [2]), size, withOffset: oneOf(false, true) },
  async (workload: Workload, step) => {
    const writer = workload.transactional[step.producer];
    if (writer === undefined) return skipStep(workload, withoutTransactions);
    for (const at of step.logs) await writer.write(workload.logs[at]!, step.size);
    if (step.withOffset && workload.group && workload.offers('AddOffsetsToTxn', 'TxnOffsetCommit'))
      await writer.commitOffset(workload.logs[0]!.partition.topic);
  },
);

const endTransaction = stepKind(
  7,
  { producer, how: oneOf('commit', 'abort', 'abort', 'commit', 'fence') },
  async (workload: Workload, { producer, how }) => {
    const writer = workload.transactional[producer];
    if (writer === undefined) return skipStep(workload, withoutTransactions);
    await (how === 'fence' ? writer.fence() : writer.end(how === 'commit'));
  },
);

/**
 * Aborts several transactions in a row, while a read_committed Fetch waits. It must get none of their
 * records.
 */
const quickAborts = stepKind(
  1,
  { log: lastingLog, count: between(1, 6) },
  async (workload: Workload, step) => {
    const log = workload.logs[step.log]!;
    const [writer] = workload.transactional;
    if (writer === undefined) return skipStep(workload, withoutTransactions);
    for (const each of workload.transactional) await each.end(true);
    const abort = async (): Promise<void> => {
      await writer.write(log, 1);
      await writer.end(false);
    };
    for (let count = 0; count < step.count; count++) {
      const isWoken = await readDuring(log, 1, abort);
      if (isWoken !== undefined)
        log.advise(
          'MARK-023',
          'whether a marker ends the wait of a Fetch',
          isWoken,
          true,
          ofWaitingFetch(workload.context),
        );
    }
  },
);

const waitingRead = stepKind(2, { log: logField, producer }, async (workload: Workload, step) => {
  const log = workload.logs[step.log]!;
  const write = async (): Promise<void> => await workload.writerFor(log, step.producer).write(log, 1);
  const isWoken = await readDuring(log, 0, write);
  if (isWoken !== undefined)
    log.advise('FET-021', 'whether a record ends the wait of a Fetch', isWoken, true, {
      ...ofWaitingFetch(workload.context),
      compares: 'records',
    });
});

/** Fetches at any broker, from a place in thousandths of the known records. */
const read = stepKind(
  4,
  { log: logField, broker: between(0, 2), place: between(0, 999), isolationLevel: between(0, 1) },
  async (workload: Workload, { broker, place, isolationLevel, ...step }) => {
    const log = workload.logs[step.log]!;
    const { running } = workload.brokers;
    const node = running[broker % running.length];
    if (node === undefined) return;
    const start = withoutError(await log.partition.listEarliest(node))?.offset ?? log.startAtMost;
    const offset = start + ((log.end - start) * BigInt(place)) / 1000n;
    log.observe(await log.partition.fetch(node, offset, { isolationLevel }), isolationLevel);
  },
);

export const workloadSteps: StepKinds<Workload> = {
  write: stepKind(8, { log: logField, producer: between(0, 2), size }, async (workload: Workload, step) => {
    const log = workload.logs[step.log]!;
    await workload.writerFor(log, step.producer).write(log, step.size);
  }),
  'write-with-acks-1': stepKind(2, { log: lastingLog, size }, async (workload: Workload, step) => {
    await workload.plain.write(workload.logs[step.log]!, step.size, 1);
  }),
  fill: stepKind(5, { log: logField }, async (workload: Workload, step) => {
    await workload.fill([workload.logs[step.log]!]);
  }),
  retry: stepKind(4, { log: lastingLog, producer, back: between(1, 5) }, async (workload: Workload, step) => {
    const writer = workload.idempotent[step.producer];
    if (writer === undefined) return skipStep(workload, 'the subject does not serve idempotent producers');
    await writer.retry(workload.logs[step.log]!, step.back);
  }),
  transact,
  'end-transaction': endTransaction,
  'quick-aborts': quickAborts,
  'waiting-read': waitingRead,
  read,
  'delete-records': stepKind(2, { percent: oneOf(50, 20, 80, 100) }, async (workload: Workload, step) => {
    if (!workload.offers('DeleteRecords'))
      return skipStep(workload, 'the subject does not serve DeleteRecords');
    await deleteRecords(workload, workload.logs[1]!, step.percent);
  }),
  commit: stepKind(4, { log: logField }, async (workload: Workload, step) => {
    if (workload.group === undefined) return skipStep(workload, 'the subject does not serve groups');
    await workload.group.commit(workload.logs[step.log]!);
  }),
};
