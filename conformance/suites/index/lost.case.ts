import { defineCase } from '../../case.ts';
import { createInSmallSegments, partitionFiles } from '../../testkit/files/partition-directory.ts';
import { fillUnevenly } from '../../testkit/records/fetches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { expectSameAnswers, fetchAndLookUpEach } from './answers.ts';

export default defineCase({
  id: 'index/lost',
  why: 'Indexes can be computed from the log, so losing them changes no response.',
  checks: ['IDX-004'],
  needs: ['dataDir', 'restart'],
  axes: { how: ['clean', 'kill'] },
  destructive: true,
  sharesFaults: true,
  minEvidence: { removed: 8, answers: 60 },

  async run(context) {
    const { client, cluster, axis, evidence, topicName } = context;
    const topic = topicName();
    await createInSmallSegments(context, topic, 4_096, { configs: { 'index.interval.bytes': '300' } });
    await fillUnevenly(client, topic, 50);
    const before = await fetchAndLookUpEach(client, topic, { step: 3 });
    await cluster.restart(cluster.nodes[0]!, axis.how === 'kill' ? 'kill' : 'clean', async (disk) => {
      for (const name of await partitionFiles(disk, topic)) {
        if (!/\.(time)?index$/.test(name)) continue;
        await disk.remove(`${topic}-0/${name}`);
        evidence('removed');
      }
    });
    await untilServed(client, topic);
    const after = await fetchAndLookUpEach(client, topic, { step: 3 });
    evidence('answers', expectSameAnswers(context, 'IDX-004', after, before));
  },
});
