import { NONE, OFFSET_OUT_OF_RANGE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { recordRows } from '../../testkit/tiered/rows.ts';
import { tieringLimits } from '../../testkit/tiered/tier.ts';
import { afterTiering, createMostlyRemote, type TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

/**
 * Fetches and looks up a remote record right after a restart, until it is served. No response before that may
 * send a consumer to another offset.
 */
async function expectNoPartialAnswer(context: CaseContext, topic: TieredTopic, index: number): Promise<void> {
  const { client, expect } = context;
  const offset = BigInt(index);
  const isServed = async (): Promise<boolean> => {
    const fetched = await client.fetch(topic.name, 0, offset, { maxWaitMs: 0 });
    const found = await client.listOffset(topic.name, 0, topic.timestampOf(index));
    for (const [api, { errorCode }] of [
      ['Fetch', fetched],
      ['ListOffsets', found],
    ] as const)
      expect('TIR-040.2', errorCode, `error code of ${api} after the restart`, 'error')
        .notEquals(OFFSET_OUT_OF_RANGE)
        .orStop();
    if (found.errorCode === NONE)
      expect('TIR-040.2', found.offset, 'offset of a lookup by time').equals(offset).orStop();
    const [first] = recordRows(fetched.batches);
    if (first)
      expect('TIR-040.1', first, 'first record', 'records').equals(topic.written(offset)[0]).orStop();
    return first !== undefined && found.errorCode === NONE;
  };
  await client.waitFor(
    promised('TIR-039', 'the remote records after the restart'),
    isServed,
    Boolean,
    tieringLimits(context),
  );
}

export default defineCase({
  id: 'tiered/restart',
  why: 'After a start the disk shows only the local records, and the list of the remote ones takes a while to load.',
  checks: ['TIR-039', 'TIR-040'],
  since: '3.9',
  needs: ['remote', 'restart'],
  apis: { ListOffsets: 1, DeleteRecords: 0 },
  destructive: true,

  async run(context) {
    // Two topics have their first 20 records only in the remote tier, and one starts at offset 7. After a
    // clean restart and after a kill, both must have the same log start offset and records.
    const { client, cluster, expect, offers } = context;
    const whole = await createMostlyRemote(context, { suffix: 'whole' });
    const trimmed = await createMostlyRemote(context, { suffix: 'trimmed' });
    await deleteRecords(client, trimmed.name, 7n);
    await afterTiering(context);

    for (const how of offers('kill') ? (['clean', 'kill'] as const) : (['clean'] as const)) {
      // With several replicas the leadership moves, so all of them are restarted once.
      const { replicas } = await partitionState(client, whole.name);
      for (const node of how === 'clean' ? replicas : [await client.leaderOf(whole.name)]) {
        if (replicas.length > 1) await untilInSync(client, whole.name, replicas);
        await cluster.restart(node, how);
      }
      await expectNoPartialAnswer(context, whole, 12);
      await afterTiering(context);
      await context.eachExample(
        [
          [whole, 0n],
          [trimmed, 7n],
        ] as const,
        async ([topic, start]) => {
          const after = how === 'kill' ? 'after a kill' : 'after a clean restart';
          expect('TIR-039', await topic.offset(offsetSpec.earliest), `log start offset ${after}`).equals(
            start,
          );
          await topic.expectRead('TIR-039', `the records ${after}`, start);
        },
      );
    }
    await whole.write(10);
    await whole.untilRemote(30n);
    await whole.expectRead('TIR-039', 'the records when later ones are remote too');
  },
});
