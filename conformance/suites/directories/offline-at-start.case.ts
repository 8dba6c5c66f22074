import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { describeLogDirs, spreadTopic, threeDirectories } from '../../testkit/admin/log-dirs.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { expectAppended, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { expectLogUnchanged, readAllRecords } from '../../testkit/records/log-contents.ts';

/** The index in log.dirs of the directory that has failed when the broker starts. */
const lost = 2;

export default defineCase({
  id: 'directories/offline-at-start',
  why: 'Partitions of a missing log directory are not created elsewhere, and new partitions still are.',
  checks: ['DIR-017'],
  needs: ['dataDir', 'restart'],
  apis: { DescribeLogDirs: 0 },
  config: threeDirectories,
  destructive: true,
  minEvidence: { absent: 1, made: 1 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const [node] = cluster.nodes;
    const bytes = batch(records(3, await wallClock(client), 'v-'));
    const { topic, places } = await spreadTopic(context, bytes);
    const offlinePartition = places.indexOf(lost);
    if (offlinePartition < 0) return context.untestable('no partition of the topic is in the last directory');
    const before = await readAllRecords(context, topic, offlinePartition);

    await cluster.stop(node!, 'clean');
    await cluster.failDirectory(node!, lost);
    await cluster.start(node!);

    const fetchLost = async (): Promise<void> => {
      const answer = await client.fetch(topic, offlinePartition, 0n);
      expect('DIR-017', answer.errorCode === NONE, `Fetch returns ${answer.errorCode}`).equals(false);
    };
    const describeLost = async (): Promise<void> => {
      const listed = (await describeLogDirs(client, [{ topic, partitions: [offlinePartition] }])).flatMap(
        ({ replicas }) => replicas,
      );
      expect('DIR-017', listed.length, 'directories that list the lost partition').equals(0);
      evidence('absent');
    };
    const appendToNew = async (): Promise<void> => {
      const fresh = topicName('fresh');
      await client.createTopic(fresh, { partitions: 1 });
      await expectAppended(context, 'DIR-017', fresh, bytes, { what: 'a batch to a new topic' });
      evidence('made');
    };
    await independently(context, fetchLost, describeLost, appendToNew);

    await cluster.stop(node!, 'clean');
    await cluster.mendDirectory(node!, lost);
    await cluster.start(node!);
    await expectLogUnchanged(context, 'DIR-017', topic, before, offlinePartition);
  },
});
