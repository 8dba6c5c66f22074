import { defineCase } from '../../case.ts';
import { checkpointRows } from '../../testkit/files/partition-directory.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { leaderEpochOf } from '../../testkit/records/list-offsets.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { requireSegmentObjects } from './objects.ts';

const fileName = (baseOffset: bigint, suffix: string): string =>
  `${String(baseOffset).padStart(20, '0')}.${suffix}`;
const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

export default defineCase({
  id: 'tiered/remote-files',
  why: 'Every replica reads the copy that one of them has made.',
  checks: ['TIR-050'],
  since: '3.9',
  needs: ['remote', 'objects', 'dataDir'],
  apis: { ListOffsets: 9, InitProducerId: 0 },

  async run(context) {
    // The remote objects of two segments must equal their local files. Each row has the base offset, the end
    // offset, which names the producer snapshot, and further objects: the second segment has an aborted
    // transaction, and so a transaction index.
    const { client, cluster, expect } = context;
    const topic = await TieredTopic.create(context, { tiering: 'keep-local' });
    const writer = await TxnWriter.open(context, topic.name, 'aborting');
    await topic.write(6);
    await writer.add();
    await writer.end(false);
    await topic.write(4);
    await topic.untilCopied(10n);

    const disk = cluster.disk(await client.leaderOf(topic.name));
    const objects = await requireSegmentObjects(context, topic);
    const epoch = await leaderEpochOf(client, topic.name);
    await context.eachExample(
      [
        [0n, 5n, []],
        [5n, 11n, ['txnindex']],
      ] as const,
      async ([base, end, more]) => {
        const own = objects.filter(({ baseOffset }) => baseOffset === base);
        const suffixes = ['index', 'leader_epoch_checkpoint', 'log', 'snapshot', 'timeindex', ...more];
        expect('TIR-050', own.map(({ suffix }) => suffix).sort(), `objects of segment ${base}`)
          .equals(suffixes)
          .orStop();
        for (const { key, suffix } of own) {
          const bytes = await cluster.remote.read(key);
          if (suffix === 'leader_epoch_checkpoint') {
            const rows = checkpointRows(new TextDecoder().decode(bytes), 2);
            expect('TIR-050', rows, `leader epochs of segment ${base}`).equals([[String(epoch), '0']]);
            continue;
          }
          const local = await disk.read(
            `${topic.name}-0/${fileName(suffix === 'snapshot' ? end : base, suffix)}`,
          );
          expect('TIR-050', hexOf(bytes), `${suffix} of segment ${base}`).equals(hexOf(local));
        }
      },
    );
  },
});
