import { defineCase } from '../../case.ts';
import { special } from '../support/offsets.ts';
import { untilInSync, untilPartition } from '../support/replicas.ts';
import { TieredTopic } from './tiered-topic.ts';

export default defineCase({
  id: 'tiered/unclean-election',
  why: 'After an unclean election the remote tier has two sets of records for the same offsets.',
  checks: ['TIR-047'],
  since: '3.9',
  needs: ['remote', 'lifecycle'],
  nodes: 3,
  optionalConfig: { 'unclean.leader.election.interval.ms': '1000' },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, untestable } = context;
    const [, behind, last] = cluster.nodes as [number, number, number];
    const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' };
    const topic = await TieredTopic.create(context, { replicas: [last, behind], configs });
    await topic.write(7);
    await topic.untilRemote(5n);
    await cluster.stop(behind, 'clean');
    const { isr, leader } = await untilInSync(client, topic.name, [last]);
    if (isr.length !== 1 || leader !== last) untestable('the partition does not go on with one replica');
    await topic.write(16);
    await topic.untilRemote(20n);

    await cluster.stop(last, 'clean');
    await cluster.start(behind);
    const elected = await untilPartition(client, topic.name, (state) => state.leader === behind);
    if (elected.leader !== behind) untestable('the subject makes no unclean election');
    // A broker whose replicas share their storage may have lost nothing.
    const end = await topic.offset(special.latest);
    expect('TIR-047', end, 'log end offset of the new leader').atLeast(0n).orStop();
    topic.forgetFrom(end as bigint);
    await topic.expectRead('TIR-047', 'the records after the election');

    await topic.write(21);
    await topic.untilRemote((end as bigint) + 16n);
    for (const offset of [0n, 5n, 7n, 10n, 19n])
      (await topic.expectRead('TIR-047', `the records from offset ${offset} on`, offset)).orStop();
    const replacing = topic.written(end as bigint)[0]?.offset;
    // The times of the last lost record in the shared segment, of a later lost one, and of the first new one.
    for (const index of [9, 17, 23].filter((each) => each >= (end as bigint)))
      expect(
        'TIR-047',
        await topic.offset(topic.timestampOf(index)),
        `offset for the time of record ${index}`,
      ).equals(replacing);
  },
});
