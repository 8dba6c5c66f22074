import { defineCase } from '../../case.ts';
import { eventualIsr, eventualPartition } from '../../testkit/cluster/replicas.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { afterUncleanElection, quickUncleanElection } from './unclean.ts';

export default defineCase({
  id: 'tiered/unclean-election',
  why: 'After an unclean election the remote tier has two sets of records for the same offsets.',
  checks: ['TIR-047'],
  since: '3.9',
  needs: ['remote', 'restart'],
  nodes: 3,
  down: 2,
  optionalConfig: quickUncleanElection,
  destructive: true,

  async run(context) {
    // The leader `last` has written 23 records and copied 20 when `behind` is elected with only 7. The new
    // leader writes others at the same offsets. No Fetch or lookup by time may return the lost ones.
    const { client, cluster, expect } = context;
    const [, behind, last] = cluster.nodes as [number, number, number];
    const topic = await afterUncleanElection(context);
    // A broker whose replicas share their storage may have lost nothing.
    const end = await topic.offset(offsetSpec.latest);
    expect('TIR-047.1', end, 'log end offset of the new leader').atLeast(0n).orStop();
    topic.forgetFrom(end as bigint);
    await topic.expectRead('TIR-047', 'the records after the election');

    await topic.write(21);
    await topic.untilRemote((end as bigint) + 16n);
    await context.eachExample([0n, 5n, 7n, 10n, 19n], async (offset) => {
      (await topic.expectRead('TIR-047', `the records from offset ${offset} on`, offset)).orStop();
    });
    const replacing = topic.written(end as bigint)[0]?.offset;
    // The times of the last lost record in the shared segment, of a later lost one, and of the first new one.
    await context.eachExample(
      [9, 17, 23].filter((each) => each >= (end as bigint)),
      async (index) => {
        expect(
          'TIR-047.1',
          await topic.offset(topic.timestampOf(index)),
          `offset for the time of record ${index}`,
        ).equals(replacing);
      },
    );

    // The old leader returns with the lost records, and must continue after a remote segment of the new one.
    await cluster.start(last);
    if ((await eventualIsr(client, topic.name, [last, behind])).isr.length < 2) return;
    await cluster.stop(behind, 'clean');
    if ((await eventualPartition(client, topic.name, ({ leader }) => leader === last)).leader !== last)
      return;
    await topic.untilOffset(offsetSpec.latest, topic.written().at(-1)!.offset + 1n);
    await context.eachExample([0n, 7n, 19n], async (offset) => {
      await topic.expectRead(
        'TIR-047',
        `the records of the returned leader from offset ${offset} on`,
        offset,
      );
    });
  },
});
