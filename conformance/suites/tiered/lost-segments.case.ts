import { defineCase } from '../../case.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { untilTiered } from '../../testkit/tiered/tier.ts';
import { afterTiering } from '../../testkit/tiered/tiered-topic.ts';
import { requireSegmentObjects, segmentObjects } from './objects.ts';
import { afterUncleanElection, quickUncleanElection } from './unclean.ts';

export default defineCase({
  id: 'tiered/lost-segments',
  why: 'Remote segments cut off by an unclean election must not count toward retention, and must not remain forever.',
  checks: ['TIR-012', 'TIR-055'],
  since: '3.9',
  needs: ['remote', 'objects', 'restart'],
  nodes: 3,
  optionalConfig: quickUncleanElection,
  apis: { IncrementalAlterConfigs: 0 },
  destructive: true,

  async run(context) {
    // An unclean election cuts the log back to 7 records, so the later remote segments of the old leader are
    // lost. The new leader writes 21 more. Retention by size must count only these 28, and the objects of the
    // lost segments must be removed when the log start offset has left the old leader's records.
    const { cluster, expect, untestable } = context;
    const topic = await afterUncleanElection(context);
    const running = { replicas: cluster.nodes.slice(1, 2) };
    if ((await topic.offset(offsetSpec.latest)) !== 7n) untestable('the election has lost no records');
    const lost = (await requireSegmentObjects(context, topic)).filter(({ baseOffset }) => baseOffset >= 7n);
    const lostKeys = new Set(lost.map(({ key }) => key));
    topic.forgetFrom(7n);
    await topic.write(21);
    await topic.untilRemote(25n);
    await afterTiering(context, running);

    await topic.change({ 'retention.bytes': String(18 * topic.batchBytes) });
    await topic.untilLogStart(6n);
    await afterTiering(context, running);
    const start = await topic.offset(offsetSpec.earliest);
    const what = 'log start offset of 28 batches under a limit of 18';
    expect('TIR-012.1', start, what, 'log-start').atLeast(6n).orStop();
    expect('TIR-012.2', start, what, 'log-start').atMost(10n).orStop();
    if (start === 6n) untestable('the log still has a record of the old leader');

    const left = await untilTiered(
      context,
      async () =>
        (await segmentObjects(context, topic)).map(({ key }) => key).filter((key) => lostKeys.has(key)),
      ({ length }) => length === 0,
    );
    expect('TIR-055', left, 'objects of the lost segments').equals([]);
    await topic.expectRead('TIR-012', 'the records that must stay', 10n);
  },
});
