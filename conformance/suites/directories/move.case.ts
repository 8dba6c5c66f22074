import { defineCase } from '../../case.ts';
import {
  expectMoved,
  logDirOf,
  moveToLogDir,
  otherLogDir,
  threeDirectories,
} from '../../testkit/admin/log-dirs.ts';
import { createInSmallSegments } from '../../testkit/files/partition-directory.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended, readEndOffset } from '../../testkit/records/appends.ts';
import { endOfEpoch } from '../../testkit/records/list-offsets.ts';
import { readAllRecords } from '../../testkit/records/log-contents.ts';

export default defineCase({
  id: 'directories/move',
  why: 'Producers and consumers do not notice that a replica moves to another log directory.',
  checks: ['DIR-014'],
  needs: ['dataDir'],
  apis: { AlterReplicaLogDirs: 0, DescribeLogDirs: 0, InitProducerId: 0 },
  axes: { version: { api: 'AlterReplicaLogDirs' } },
  config: threeDirectories,

  async run(context) {
    // Move a replica to another directory twice. Its records, leader epochs and log end stay the same, and
    // the broker still recognises a retry of an idempotent producer.
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await createInSmallSegments(context, topic, 2_048);
    const producer = await IdempotentProducer.openManual(client, topic);
    for (let i = 0; i < 6; i++)
      await expectAppended(context, 'DIR-014', topic, producer.bytes(i), { what: `batch ${i}` });
    const version = client.version('OffsetForLeaderEpoch', 4);
    const epochOf = async () => await endOfEpoch(client, version, { topic, leaderEpoch: 0 });
    const [before, epoch] = [await readAllRecords(context, topic), await epochOf()];

    for (const round of [1, 2]) {
      const from = await logDirOf(context, topic);
      const to = await otherLogDir(context, from.path);
      const codes = await moveToLogDir(client, to, topic, [0], Number(axis.version));
      expect('DIR-014.1', [...codes], `response to move ${round}`).equals([[0, 0]]);
      await expectMoved(context, 'DIR-014', to, topic);
      expect('DIR-014.2', await readAllRecords(context, topic), `records after move ${round}`, 'log').equals(
        before,
      );
      expect('DIR-014.2', await epochOf(), `end of epoch 0 after move ${round}`).equals(epoch);
      expect('DIR-014.2', await readEndOffset(client, topic), `log end offset after move ${round}`).equals(
        BigInt(before.length),
      );
    }
    const again = await producer.send(5);
    expect('DIR-014.2', again.errorCode, 'error code of the last batch sent again').isError('NONE');
    expect('DIR-014.2', await readEndOffset(client, topic), 'log end offset after that', 'records').equals(
      BigInt(before.length),
    );
    await expectAppended(context, 'DIR-014', topic, producer.bytes(6), { what: 'the next batch' });
  },
});
