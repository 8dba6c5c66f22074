import { type CaseContext, defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { afterTiering, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

/**
 * Lowers retention.bytes to the size of `firstLimit` batches, and then of `batches`. Expects that these stay,
 * and at most four more, because a segment has five.
 */
async function expectKept(
  context: CaseContext,
  topic: TieredTopic,
  firstLimit: number,
  batches: number,
): Promise<void> {
  const { expect } = context;
  const { length } = topic.written();
  const most = BigInt(length - batches);
  for (const limit of [firstLimit, batches]) {
    await topic.change({ 'retention.bytes': String(limit * topic.batchBytes) });
    await topic.untilLogStart(BigInt(length - limit - 4));
  }
  await afterTiering(context);
  const start = await topic.offset(offsetSpec.earliest);
  const what = `log start offset of ${length} batches under a limit of ${batches}`;
  expect('TIR-012.1', start, what, 'log-start')
    .atLeast(most - 4n)
    .orStop();
  expect('TIR-012.2', start, what, 'log-start').atMost(most).orStop();
  await topic.expectRead('TIR-012', `the last ${batches} records`, most);
}

export default defineCase({
  id: 'tiered/retention-in-steps',
  why: 'A broker that keeps a sum of the remote bytes must correct it after each copy and each deletion.',
  checks: ['TIR-012'],
  since: '3.9',
  needs: ['remote'],
  apis: { IncrementalAlterConfigs: 0, DeleteRecords: 0 },

  async run(context) {
    const topic = await TieredTopic.create(context);
    await topic.write(43);
    await topic.untilRemote(40n);
    await expectKept(context, topic, 38, 33);

    // Apache Kafka counts a segment twice at the end of its copy, and counts one that DeleteRecords has
    // passed until it is removed.
    await topic.change({ 'retention.bytes': '-1' });
    await deleteRecords(context.client, topic.name, 25n);
    await topic.write(15);
    await topic.untilRemote(55n);
    await afterTiering(context);
    await expectKept(context, topic, 23, 8);
  },
});
