/**
 * The model `compaction`. In its random steps, a producer writes, overwrites and deletes the rows of a
 * compacted topic, and the broker is stopped while its cleaner may be at work.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { codecs } from '../../testkit/records/batches.ts';
import { CompactedTopic, dataRecords } from '../../testkit/records/compacted-topic.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { oneOf } from '../scenarios/fields.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';
import {
  expectTombstones,
  expectUnchanged,
  lastOfKeysLacking,
  leftAfterCleaning,
  restartDuringCleaning,
  rowsField,
  rowsFor,
} from './compacted-log.ts';

interface State {
  readonly context: ScenarioContext;
  readonly table: CompactedTopic;
}

/** The time that the cleaner gets after a step. */
const waitMs = oneOf(0, 0, 50, 120, 400);

/** Reads the log, and checks its records, the last value of each key and its end against the model. */
async function verify({ context, table }: State, lacking: RequirementId): Promise<void> {
  const found = dataRecords(await table.read());
  expectUnchanged(context, table, found);
  expectTombstones(context, table.sent, found);
  context.check(
    lacking,
    'the offsets of last values that are missing',
    lastOfKeysLacking(table.sent, found),
    [],
    'lost-records',
  );
  const { offset } = await context.client.listOffset(table.topic, 0, offsetSpec.latest);
  context.check(
    lacking === 'CMP-010' ? lacking : 'CMP-002',
    'the log end offset',
    offset,
    BigInt(table.sent.length),
  );
}

const write = stepKind(
  20,
  { rows: rowsField(12, 12), codec: oneOf(...codecs) },
  async ({ table }: State, step) => await table.send(rowsFor(table, step.rows), { codec: step.codec }),
);

const roll = stepKind(3, { waitMs }, async ({ context, table }: State, step) => {
  await table.closeSegment();
  await context.client.sleep(step.waitMs);
});

const stop = stepKind(2, { how: oneOf('kill', 'clean'), waitMs }, async (state: State, step) => {
  await restartDuringCleaning(state, step);
  await verify(state, 'CMP-010');
});

export const compaction: Model<State> = {
  name: 'compaction',
  why: 'A consumer always finds the last record of every key unchanged, and in the end no other one below the active segment.',
  checks: ['CMP-001', 'CMP-002', 'CMP-004', 'CMP-019'],
  apis: {},
  waitsFor: ['compaction'],
  steps: { write, roll, read: stepKind(4, {}, async (state: State) => await verify(state, 'CMP-001')) },
  faults: { needsFlush: true, checks: ['CMP-010'], steps: { 'stop-during-cleaning': stop } },
  begin: async (context) => ({
    context,
    table: await CompactedTopic.create(context, context.topicName(), context.durable),
  }),

  async end(state) {
    const left = await leftAfterCleaning(state.table);
    state.context.check('CMP-019', 'the offsets of overwritten records that remain', left, []);
    await verify(state, 'CMP-001');
  },
};
