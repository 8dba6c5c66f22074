import { type CaseContext, defineCase } from '../../case.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import {
  checkpointOffset,
  highWatermarkFile,
  readSegments,
  recoveryPointFile,
} from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { offsetAt, untilServed } from '../../testkit/records/list-offsets.ts';
import { lastOffset } from '../../wire/batch.ts';

/** Where the batches in the files of a stopped node end. */
async function endInFiles(disk: NodeDisk, topic: string): Promise<bigint> {
  const batches = (await readSegments(disk, topic)).flatMap(({ stream }) => stream.batches);
  return batches.length === 0 ? 0n : lastOffset(batches.at(-1)!) + 1n;
}

const checkpoints = [recoveryPointFile, highWatermarkFile];

async function expectInside({ expect, evidence }: CaseContext, disk: NodeDisk, topic: string): Promise<void> {
  const end = await endInFiles(disk, topic);
  for (const name of checkpoints) {
    const offset = await checkpointOffset(disk, name, topic);
    if (offset === undefined) continue;
    expect('CKP-004', offset, `offset in ${name} of a log that ends at ${end}`).atMost(end);
    evidence('entries');
  }
}

export default defineCase({
  id: 'log/checkpoints-inside',
  why: 'With a recovery point beyond the log, the next recovery would skip damaged batches.',
  checks: ['CKP-004'],
  needs: ['config', 'dataDir', 'restart'],
  config: {
    'log.flush.offset.checkpoint.interval.ms': '200',
    'replica.high.watermark.checkpoint.interval.ms': '200',
    'log.initial.task.delay.ms': '200',
  },
  destructive: true,
  minEvidence: { entries: 4 },

  async run(context) {
    // No offset in the recovery point and high watermark checkpoints may exceed the log end: not after a
    // clean stop or a kill, and not after recovery has removed a truncated batch.
    const { client, cluster, topicName } = context;
    const node = cluster.nodes[0]!;
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'flush.messages': '1' } });
    for (let at = 0; at < 3; at++) await client.store(topic, 0, batch(records(2, await wallClock(client))));
    await cluster.restart(node, 'clean', async (disk) => await expectInside(context, disk, topic));
    await untilServed(client, topic);
    await cluster.restart(node, 'kill', async (disk) => {
      await expectInside(context, disk, topic);
      const last = (await readSegments(disk, topic)).at(-1)!;
      await disk.truncate(`${last.stem}.log`, last.sizeBytes - 5);
    });
    await untilServed(client, topic);
    const end = await offsetAt(client, topic, 0, 'latest');
    // After its start release 2.8 waits half a minute before it writes them. The next check fails if they
    // stay above the end.
    for (const name of checkpoints)
      await client.within(
        90_000,
        () => checkpointOffset(cluster.disk(node), name, topic),
        (offset = 0n) => offset <= end,
      );
    await cluster.restart(node, 'kill', async (disk) => await expectInside(context, disk, topic));
    await untilServed(client, topic);
    await cluster.restart(node, 'clean', async (disk) => await expectInside(context, disk, topic));
  },
});
