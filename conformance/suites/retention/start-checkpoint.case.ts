import { type CaseContext, defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { checkpointOffset, logStarts } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { earliest } from '../../testkit/records/retention.ts';

/** Waits until the checkpoint has this log start offset, at most a minute, since other brokers may store it elsewhere. */
async function untilWritten({ client, cluster }: CaseContext, topic: string, start: bigint): Promise<void> {
  const disk = cluster.disk(cluster.nodes[0]!);
  await client.within(
    60_000,
    () => checkpointOffset(disk, logStarts, topic),
    (offset) => offset === start,
    { intervalMs: 300 },
  );
}

export default defineCase({
  id: 'retention/start-checkpoint',
  why: 'Once the log start offset is in its checkpoint, deleted records do not return after a kill.',
  checks: ['DRC-002'],
  needs: ['disk', 'lifecycle', 'crash'],
  apis: { DeleteRecords: 0 },
  config: { 'log.flush.start.offset.checkpoint.interval.ms': '300' },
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
      await earliest(context, cut),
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
});
