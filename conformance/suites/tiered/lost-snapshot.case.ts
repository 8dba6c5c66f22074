import { defineCase } from '../../case.ts';
import { partitionFiles } from '../../testkit/files/partition-directory.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { fetchCommitted } from '../../testkit/tiered/committed-rows.ts';
import { afterTiering, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/lost-snapshot',
  why: 'Only a producer snapshot tells that a transaction with a local marker began in the remote tier.',
  checks: ['TIR-060'],
  since: '3.9',
  needs: ['remote', 'dataDir', 'restart', 'kill'],
  apis: { Fetch: 4, InitProducerId: 0 },
  destructive: true,
  minEvidence: { removed: 1 },

  async run(context) {
    // A transaction has its record at offset 3, which is remote, and its abort marker in the local segment.
    // After a kill that loses the local producer snapshots, a read_committed consumer must still skip offset
    // 3.
    const { cluster, expect, evidence } = context;
    const replicas = cluster.nodes.slice(0, 1);
    const topic = await TieredTopic.create(context, { replicas });
    await topic.write(3);
    const writer = await TxnWriter.open(context, topic.name, 'writer');
    await writer.add();
    await topic.write(7);
    await writer.end(false);
    await topic.write(1);
    await topic.untilRemote(10n);

    await cluster.restart(replicas[0]!, 'kill', async (disk) => {
      for (const name of await partitionFiles(disk, topic.name)) {
        if (!name.endsWith('.snapshot')) continue;
        await disk.remove(`${topic.name}-0/${name}`);
        evidence('removed');
      }
    });
    await afterTiering(context);
    const { delivered, errorCode } = await fetchCommitted(topic, 0n);
    expect('TIR-060', errorCode, 'error code').isError('NONE').orStop();
    const offsets = delivered.map(({ offset }) => offset).filter((offset) => offset < 5n);
    expect('TIR-060', offsets, 'offsets below 5 that a consumer gets', {
      compares: 'records',
      key: 'aborted-offsets',
    }).equals([0n, 1n, 2n, 4n]);
  },
});
