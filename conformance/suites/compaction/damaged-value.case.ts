import { defineCase } from '../../case.ts';
import { setTopicConfigs } from '../../testkit/admin/configs.ts';
import { readSegments } from '../../testkit/files/partition-directory.ts';
import {
  CompactedTopic,
  dataRecords,
  keyedRows,
  notYetCompacted,
} from '../../testkit/records/compacted-topic.ts';
import { requireBackgroundWork } from '../../testkit/records/control-topics.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

const [written, damaged] = ['pay-100', 'pay-900'];

export default defineCase({
  id: 'compaction/damaged-value',
  why: 'A batch that loses a record to the cleaner gets a new checksum, which would also cover a damaged value.',
  checks: ['CMP-038'],
  needs: ['dataDir', 'restart'],
  since: '2.0',
  waitsFor: ['compaction'],
  destructive: true,
  minEvidence: { damaged: 1 },

  async run(context) {
    // Change one digit of a value on disk, in a batch from which the cleaner will remove another record. The
    // damaged value must not end up in a batch with a correct checksum. A second topic shows that the cleaner
    // has run.
    const { client, cluster, expect, evidence, topicName, untestable } = context;
    const node = cluster.nodes[0]!;
    // Make sure now that the subject compacts at all. Later the damaged log could stop its cleaner.
    await requireBackgroundWork(context, 'compaction');
    const place = { replicas: [node] };
    const bad = await CompactedTopic.create(context, topicName('bad'), notYetCompacted, undefined, place);
    const good = await CompactedTopic.create(context, topicName('good'), {}, undefined, place);
    await bad.send([
      ['a', 'old'],
      ['b', written],
    ]);
    await bad.send([['a', 'new']]);
    await bad.closeSegment();

    const first = `${bad.topic}-0/${'0'.repeat(20)}.log`;
    await cluster.restart(node, 'clean', async (disk) => {
      const bytes = Buffer.from(await disk.read(first));
      const position = bytes.indexOf(written);
      if (position < 0) untestable('the first segment does not have the value as it was sent');
      bytes.write(damaged, position);
      await disk.write(first, bytes);
      evidence('damaged');
    });
    await untilServed(client, good.topic);

    // The damaged log is wholly dirty, so the cleaner prefers it to the second round of the other log.
    await setTopicConfigs(context, bad.topic, { 'cleanup.policy': 'compact' });
    for (const round of [1, 2]) {
      await good.send(keyedRows(40, 2, round));
      await good.closeSegment();
      const isCleaned = (found: readonly unknown[]): boolean => found.length <= good.survivors.length;
      if (!isCleaned(dataRecords(await good.readUntil(isCleaned))))
        untestable('the cleaner does not go on beside a damaged log (CMP-022)');
    }

    const batches = (await readSegments(cluster.disk(node), bad.topic)).flatMap(
      ({ stream }) => stream.batches,
    );
    const intact = dataRecords(batches.filter(({ crcValid }) => crcValid));
    const isHidden = intact.some(({ value }) => value === damaged);
    const what = 'the damaged value is in a batch with a correct checksum';
    expect('CMP-038.1', isHidden, what, { key: 'new-checksum' }).equals(false);
  },
});
