/**
 * Writes batches of several sizes and codecs, and stops the broker cleanly, by a kill, and cleanly again.
 * Each time the inspector of `ktck check` reads the files of the topic, and must find no problem.
 */
import { defineCase } from '../../case.ts';
import { expectInspected, inspectedRequirements } from '../../testkit/files/inspected.ts';
import { createInSmallSegments } from '../../testkit/files/partition-directory.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, codecs, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'log/at-rest',
  why: "Every file of a stopped broker's directory is valid, after a clean stop and after a kill.",
  checks: inspectedRequirements,
  needs: ['dataDir', 'restart'],
  apis: { InitProducerId: 0 },
  destructive: true,
  minEvidence: { directories: 3 },

  async run(context) {
    const { client, cluster, topicName } = context;
    const [topic, node] = [topicName(), cluster.nodes[0]!];
    const configs = { 'index.interval.bytes': '256', 'segment.index.bytes': '8192' };
    await createInSmallSegments(context, topic, 2_048, { partitions: 2, configs });
    const producer = await IdempotentProducer.openManual(client, topic);
    let sequence = 0;
    const write = async (): Promise<void> => {
      const now = await wallClock(client);
      for (let i = 0; i < 15; i += 1) {
        const value = `${i}-`.padEnd(30 + ((i * 131) % 400), 'v');
        const content = batch(records(1 + (i % 3), now - BigInt((i * 37) % 20), value), {
          codec: codecs[i % 5]!,
        });
        await client.store(topic, i % 2, content);
        await producer.send(sequence, { count: 2 });
        sequence += 2;
      }
    };

    for (const how of ['clean', 'kill', 'clean'] as const) {
      await write();
      await cluster.restart(node, how, (disk) =>
        expectInspected(context, disk, [topic], `after a ${how} stop`),
      );
      context.evidence('directories');
      await untilServed(client, topic, 0);
      await untilServed(client, topic, 1);
    }
  },
});
