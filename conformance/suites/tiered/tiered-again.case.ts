import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { hasLocalRetention, tieringLimits } from '../../testkit/tiered/tier.ts';
import { afterTiering, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { untilRemovedBelow } from './objects.ts';

export default defineCase({
  id: 'tiered/tiered-again',
  why: 'A broker that remembers its deleted copies removes local segments that exist nowhere else.',
  checks: ['TIR-019'],
  since: '3.9',
  needs: ['remote'],
  apis: { ListOffsets: 9, IncrementalAlterConfigs: 0 },

  async run(context) {
    // Copy 20 records that stay local too, turn tiering off so that the copies are deleted, and turn it on
    // again. The broker must copy them anew before it deletes the local segments.
    const { expect, offers, untestable } = context;
    if (!hasLocalRetention(context)) untestable('remoteTier.topicConfig has no local.retention.bytes');
    const topic = await TieredTopic.create(context, { tiering: 'keep-local' });
    await topic.write(23);
    await topic.untilCopied(19n);

    await topic.change({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
    await context.client.waitFor(
      promised('TIR-018', 'the deletion of the remote records'),
      () => topic.offset(offsetSpec.latestTiered),
      (offset) => offset === -1n,
      tieringLimits(context),
    );
    if (offers('objects')) await untilRemovedBelow(context, topic, 20n);
    await afterTiering(context);
    const start = await topic.offset(offsetSpec.earliest);
    if (start !== 0n)
      untestable(`with tiering turned off the log begins at ${start}, although all records were local`);

    await topic.evict();
    await topic.untilRemote(20n);
    expect(
      'TIR-019',
      await topic.offset(offsetSpec.earliest),
      'log start offset when the topic is tiered again',
    ).equals(0n);
    expect('TIR-019', await topic.read(), 'records when the topic is tiered again', {
      compares: 'records',
      key: 'records',
    }).equals(topic.written());
  },
});
