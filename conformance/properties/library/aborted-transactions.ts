/**
 * A model for a library under test. In its random steps, producers interleave their transactions over several
 * segments, and a consumer asks for the aborted ones in any range.
 */
import { lastOffset, type ParsedBatch } from '../../wire/batch.ts';
import { between, oneOf } from '../scenarios/fields.ts';
import { stepKind } from '../scenarios/model.ts';
import {
  DrawnLog,
  fileOf,
  isAborted,
  logSteps,
  optionalParts,
  transactionsIn,
  writing,
} from './drawn-log.ts';
import { type LibraryModel, noFinalChecks } from './library-model.ts';
import { without } from './lists.ts';

/** Names a transaction by its producer id and first offset. */
const nameOf = ({ producerId, baseOffset }: ParsedBatch): string => `${producerId} from ${baseOffset}`;
/** Names a transaction by its first batch. */
const nameOfFirst = ({ batches }: { batches: ParsedBatch[] }): string => nameOf(batches[0]!);

/**
 * The step that asks for the aborted transactions in a range, which begins `back` records before the last
 * one. Each with records in the range must be listed, and any other whose marker is not before the range may
 * be.
 */
const list = stepKind(
  40,
  { back: between(0, 60), length: oneOf(1, 2, 5, 100) },
  async (log: DrawnLog, { back, length }) => {
    const { context, endOffset } = log;
    const count = endOffset - log.segments[0]!.baseOffset;
    if (count === 0) return context.skipStep('the log is empty');
    const from = endOffset - 1 - (back % count);
    const end = Math.min(from + length, endOffset);
    const args = { segments: log.segments.map(fileOf), fromOffset: String(from), endOffset: String(end) };
    const { transactions } = await context.call('transactions.aborted', args);
    const listed = transactions.map(({ producerId, firstOffset }) => `${producerId} from ${firstOffset}`);
    const all = transactionsIn(log.batches);
    const allowed = all.filter((each) => isAborted(each) && each.marker!.baseOffset >= from);
    const needed = allowed.filter(({ batches }) =>
      batches.some((batch) => lastOffset(batch) >= from && batch.baseOffset < end),
    );
    context.occurred({ 'MARK-007': needed.length > 0, 'MARK-008': all.length > 0 });
    const range = `from offset ${from} to ${end}`;
    const missing = without(needed.map(nameOfFirst), listed);
    context.check('MARK-007', `the aborted transactions that are missing ${range}`, missing, [], 'records');
    // An abort without records has no transaction here, and hides nothing.
    const markers = log.batches.filter(({ control }) => control).map(nameOf);
    const extra = without(listed, [...allowed.map(nameOfFirst), ...markers]);
    context.check('MARK-008', `the transactions that are wrongly listed ${range}`, extra, [], 'records');
  },
);

export const abortedTransactions: LibraryModel<DrawnLog> = {
  name: 'aborted-transactions',
  why: 'Consumers drop the records of the listed transactions, and only these, wherever a transaction begins and ends.',
  checks: ['MARK-007', 'MARK-008'],
  conditional: ['MARK-007', 'MARK-008'],
  operations: ['transactions.aborted'],
  steps: {
    ...logSteps({ 'new-log': 1, end: 28, roll: 16, renumber: 6 }),
    write: writing(48, oneOf(1, 2, 0)),
    list,
  },
  optional: optionalParts,
  begin: async (context) => new DrawnLog(context),
  end: noFinalChecks,
};
