/**
 * The cleaner removes all records of an idempotent producer. With or without a restart, the broker still
 * recognises a retry of its last batch, refuses a gap, and accepts the next sequence.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

import { writeReplacedProducer } from './replaced-producer.ts';

export default defineCase({
  id: 'compaction/producers-go-on',
  why: 'A producer can continue although newer records of others replaced all of its own.',
  checks: ['CMP-007'],
  needs: ['restart'],
  apis: { InitProducerId: 0 },
  waitsFor: ['compaction'],
  axes: { how: ['kill', 'clean', 'none'] },
  destructive: true,
  sharesFaults: true,
  minEvidence: { recognised: 1, appended: 1 },

  async run(context) {
    const { client, cluster, expect, axis, evidence } = context;
    const { table, baseOffset: base, produce } = await writeReplacedProducer(context);
    await table.expectCleaned('CMP-007');

    if (axis.how !== 'none') {
      const leader = await client.leaderOf(table.topic);
      await cluster.restart(leader, axis.how === 'kill' ? 'kill' : 'clean');
      await untilServed(client, table.topic);
    }
    // The argument is the base sequence. The last batch had the sequences 3 to 5.
    const retry = await produce(3);
    expect('CMP-007', retry.errorCode, 'error code of the last batch sent again').isError('NONE');
    expect('CMP-007', retry.baseOffset, 'base offset of the last batch sent again').equals(base);
    if (retry.baseOffset === base) evidence('recognised');
    await independently(context, async () => {
      const gap = await produce(9);
      expect('CMP-007', gap.errorCode, 'error code after a gap in the sequence').isError(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
      );
    });
    const next = await produce(6);
    expect('CMP-007', next.errorCode, 'error code of the next sequence').isError('NONE');
    if (next.errorCode === NONE) evidence('appended');
    await client.expectAlive();
  },
});
