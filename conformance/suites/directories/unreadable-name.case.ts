import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { rewriteIdentity, spreadTopic, threeDirectories } from '../../testkit/admin/log-dirs.ts';
import { expectAppended, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { expectLogUnchanged, readAllRecords } from '../../testkit/records/log-contents.ts';

const unreadable = 2;

export default defineCase({
  id: 'directories/unreadable-name',
  why: 'A log directory without a readable identity is not served, and the others are.',
  checks: ['RCV-025'],
  needs: ['dataDir', 'restart'],
  apis: { DescribeLogDirs: 0 },
  config: threeDirectories,
  destructive: true,
  minEvidence: { absent: 1 },

  async run(context) {
    // Give meta.properties of the third directory an unknown version. The broker starts and serves only the
    // other directories. With the file restored, the records of the third are back.
    const { client, cluster, expect, evidence } = context;
    const [node] = cluster.nodes;
    const bytes = batch(records(3, await wallClock(client), 'v-'));
    const { topic, places } = await spreadTopic(context, bytes);
    const [offlinePartition, other] = [
      places.indexOf(unreadable),
      places.findIndex((place) => place !== unreadable),
    ];
    if (offlinePartition < 0 || other < 0) return context.untestable('the partitions are in one directory');
    const before = await readAllRecords(context, topic, offlinePartition);

    await cluster.stop(node!, 'clean');
    const withUnknownVersion = (text: string): string => text.replace(/^version=.*$/m, 'version=7');
    const undo = await rewriteIdentity(cluster.disk(node!, unreadable), withUnknownVersion);
    await cluster.start(node!);
    await untilServed(client, topic, other);
    await expectAppended(context, 'RCV-025', topic, bytes, {
      what: 'a batch to a partition in another directory',
      partition: other,
    });
    const answer = await client.fetch(topic, offlinePartition, 0n);
    const isServed = answer.errorCode === NONE;
    expect('RCV-025', isServed, `Fetch returns ${answer.errorCode}`).equals(false);
    evidence('absent');

    await cluster.stop(node!, 'clean');
    await undo();
    await cluster.start(node!);
    await expectLogUnchanged(context, 'RCV-025', topic, before, offlinePartition);
  },
});
