/**
 * The model `compacted-transactions`. In its random steps, two transactional producers and one without
 * transactions overwrite a few keys of a compacted topic, while the cleaner works.
 */

import { transactionApis } from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import type { Content } from '../../testkit/records/batches.ts';
import { CompactedTopic, dataRecords } from '../../testkit/records/compacted-topic.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';
import { between, oneOf } from '../scenarios/fields.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';
import {
  expectTombstones,
  expectUnchanged,
  lastOfKeysLacking,
  leftAfterCleaning,
  offsetsOf,
  restartDuringCleaning,
  rowsField,
  rowsFor,
} from './compacted-log.ts';
import {
  endVersion,
  prepareRestart,
  produceVersion,
  type Transaction,
  TransactionalWriter,
} from './transactional-writer.ts';

const producer = between(0, 1);
const rows = rowsField(8, 3);
const waitMs = oneOf(0, 120, 400);

interface State {
  readonly context: ScenarioContext;
  readonly table: CompactedTopic;
  readonly writers: readonly TransactionalWriter[];
  /** By offset; a record outside transactions has none. */
  readonly transactions: Map<bigint, Transaction>;
}

/**
 * Checks that a READ_COMMITTED consumer finds the last committed record of each key below the first open
 * transaction, and no other kind.
 */
async function verify({ context, table, transactions }: State): Promise<void> {
  const resultOf = ({ offset }: Content): Transaction['result'] =>
    transactions.get(offset)?.result ?? 'committed';
  const firstOpen = table.sent.findIndex((record) => resultOf(record) === 'open');
  const visible = table.sent
    .slice(0, firstOpen < 0 ? undefined : firstOpen)
    .filter((record) => resultOf(record) === 'committed');
  const allowed = new Set(offsetsOf(visible));
  const forbiddenIn = (found: readonly Content[]): bigint[] =>
    offsetsOf(found).filter((offset) => !allowed.has(offset));
  // Markers are written after EndTxn is answered: records may come late, but never too early.
  const found = await context.eventually(
    async () => await committedIn(context.client, table.topic),
    (now) => lastOfKeysLacking(visible, now).length === 0 || forbiddenIn(now).length > 0,
  );
  context.check(
    'CMP-006',
    'the offsets of uncommitted records that a consumer gets',
    forbiddenIn(found),
    [],
    'records',
  );
  const lacking = lastOfKeysLacking(visible, found);
  // A tombstone that the log has, and that this consumer does not get, was not removed.
  if (lacking.length > 0) expectTombstones(context, visible, dataRecords(await table.read()));
  context.check(
    'CMP-006',
    'the offsets of last committed values that are missing',
    lacking,
    [],
    'lost-records',
  );
  expectUnchanged(context, table, found);
}

const write = stepKind(16, { producer, rows, version: produceVersion }, async (state: State, step) => {
  const { context, table, writers, transactions } = state;
  const writer = writers[step.producer]!;
  const timestamp = await wallClock(context.client);
  const records = rowsFor(table, step.rows).map(([key, value]) => ({ key, value, timestamp }));
  const baseOffset = await writer.write(0, records, step.version);
  table.noteSent(records, baseOffset);
  for (const at of records.keys()) transactions.set(baseOffset + BigInt(at), writer.begin());
});

const writeWithout = stepKind(
  3,
  { rows },
  async ({ table }: State, step) => await table.send(rowsFor(table, step.rows)),
);

const end = stepKind(
  12,
  { producer, commit: oneOf(true, false), version: endVersion },
  async ({ writers }: State, step) => await writers[step.producer]!.end(step.commit, step.version),
);

/** Closes the active segment, so that the cleaner may begin while transactions are open. */
const roll = stepKind(4, { waitMs }, async (state: State, step) => {
  await state.table.closeSegment();
  await state.context.client.sleep(step.waitMs);
  await verify(state);
});

/**
 * Commits the open transactions, waits for the cleaner, and checks that no aborted or overwritten record
 * remains.
 */
async function cleanAll(state: State): Promise<void> {
  const { context, table, writers, transactions } = state;
  for (const writer of writers) {
    await writer.end(true);
    await writer.untilCompleted();
  }
  for (const [offset, { result }] of transactions) if (result === 'aborted') table.aborted.add(offset);
  const left = await leftAfterCleaning(table);
  const aborted = left.filter((offset) => table.aborted.has(offset));
  context.check('CMP-006', 'the offsets of aborted records that remain', aborted, [], 'cleaned-log');
  context.check('CMP-019', 'the offsets of overwritten records that remain', left, []);
  await verify(state);
}

const stop = stepKind(2, { how: oneOf('kill', 'clean'), waitMs }, async (state: State, step) => {
  await prepareRestart(state.writers);
  await restartDuringCleaning(state, step);
  await verify(state);
});

export const compactedTransactions: Model<State> = {
  name: 'compacted-transactions',
  why: 'Cleaning never changes which value a READ_COMMITTED consumer finds for a key, however transactions overlap and end.',
  checks: ['CMP-006', 'CMP-002', 'CMP-004', 'CMP-019', 'TXN-005', 'TXN-006'],
  apis: { ...transactionApis, Produce: 3, Fetch: 4 },
  since: '2.8',
  waitsFor: ['compaction'],
  steps: { write, 'write-without-transaction': writeWithout, end, roll, clean: stepKind(1, {}, cleanAll) },
  faults: { needsFlush: true, checks: ['TXN-011'], steps: { 'stop-during-cleaning': stop } },

  async begin(context) {
    const table = await CompactedTopic.create(context, context.topicName(), context.durable);
    const writers = [];
    for (const name of ['p0', 'p1']) writers.push(await TransactionalWriter.open(context, table.topic, name));
    return { context, table, writers, transactions: new Map() };
  },

  end: cleanAll,
};
