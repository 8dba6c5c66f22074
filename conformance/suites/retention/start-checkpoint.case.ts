import { type CaseContext, defineCase } from '../../case.ts';
import type { PowerLoss } from '../../driver/subject/operations.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';
import { checkpointOffset, logStartFile } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { earliestOffset } from '../../testkit/records/retention.ts';

const config = { 'log.flush.start.offset.checkpoint.interval.ms': '300' };
/** A wait of several checkpoint intervals. No response shows that a checkpoint was written. */
const checkpointMs = 2_000;

/**
 * Waits until the checkpoint has this log start offset, at most a minute, since other brokers may store it
 * elsewhere.
 */
async function untilWritten({ client, cluster }: CaseContext, topic: string, start: bigint): Promise<void> {
  const disk = cluster.disk(cluster.nodes[0]!);
  await client.within(
    60_000,
    () => checkpointOffset(disk, logStartFile, topic),
    (offset) => offset === start,
    { intervalMs: 300 },
  );
}

export default defineCase({
  id: 'retention/start-checkpoint',
  why: 'Once the log start offset is in its checkpoint, deleted records do not return after a kill.',
  checks: ['DRC-002'],
  needs: ['dataDir', 'restart', 'kill'],
  apis: { DeleteRecords: 0 },
  config,
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const cut = topicName();
    await client.createTopic(cut);
    await client.store(cut, 0, batch(records(6, await wallClock(client))));
    await deleteRecords(client, cut, 4n); // This offset is inside the only batch.
    await untilWritten(context, cut, 4n);
    await cluster.restart(cluster.nodes[0]!, 'kill');
    await untilServed(client, cut);
    expect(
      'DRC-002',
      await earliestOffset(context, cut),
      'log start offset after a kill, with a checkpoint',
    ).equals(4n);
    const left = contents(await client.fetchAll(cut, 0, 4n));
    expect(
      'DRC-002',
      left.map(({ offset }) => offset).filter((at) => at >= 4n),
      'remaining offsets',
      'log',
    ).equals([4n, 5n]);
  },

  fallback: {
    cannotMeet: ['DRC-002'],
    needs: ['kill'],
    apis: { DeleteRecords: 0, DeleteTopics: 0 },
    config: { ...config, 'log.initial.task.delay.ms': '200' },
    destructive: true,

    async run(context) {
      // Without access to the files, check that a checkpoint does no harm after a kill: a new topic must not
      // inherit the log start offset of a deleted one with its name, and no record is appended below the
      // start.
      const { client, cluster, expect, offers, topicName } = context;
      const [reused, cut] = [topicName('reused'), topicName('cut')];
      const node = cluster.nodes[0]!;
      // Several blocks, so that a power loss takes the batch.
      const bytes = batch(records(6, await wallClock(client), 'x'.repeat(4_000)));
      const createWithStart = async (topic: string): Promise<void> => {
        await client.createTopic(topic, { replicas: [node] });
        await client.store(topic, 0, bytes);
        await deleteRecords(client, topic, 4n);
        await client.sleep(checkpointMs);
      };
      const startAfterKill = async (topic: string, powerLoss?: PowerLoss): Promise<bigint> => {
        await cluster.stop(node, 'kill', powerLoss);
        await cluster.start(node);
        await untilServed(client, topic);
        return await earliestOffset(context, topic);
      };

      await createWithStart(reused);
      await client.deleteTopic(reused);
      await waitForDeletion(client, reused);
      await client.createTopic(reused, { replicas: [node] });
      await client.store(reused, 0, bytes);
      await client.sleep(checkpointMs);
      expect
        .undeclared(
          'RCV-001',
          await startAfterKill(reused),
          'log start offset of a new topic with the name of a deleted one',
          'log-start',
        )
        .equals(0n);

      await createWithStart(cut);
      const start = await startAfterKill(cut, offers('powerLoss') ? 'cut' : undefined);
      const { baseOffset } = await client.store(cut, 0, bytes);
      expect('DRC-002', baseOffset, 'offset of the next record').atLeast(start);
    },
  },
});
