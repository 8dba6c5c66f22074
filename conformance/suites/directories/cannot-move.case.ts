import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { atLeaderOf, describeLogDirs, moveToLogDir, threeDirectories } from '../../testkit/admin/log-dirs.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { createWithFourRecords, readAllRecords } from '../../testkit/records/log-contents.ts';

export default defineCase({
  id: 'directories/cannot-move',
  why: 'A wrong path or an unknown partition gets an error and moves nothing.',
  checks: ['DIR-015'],
  apis: { AlterReplicaLogDirs: 0, DescribeLogDirs: 0 },
  axes: { version: { api: 'AlterReplicaLogDirs' } },
  optionalConfig: threeDirectories,

  async run(context) {
    const { client, expect, axis, untestable } = context;
    const version = Number(axis.version);
    const { topic, before } = await createWithFourRecords(context);
    const broker = await atLeaderOf(client, topic);
    const places = async (): Promise<string[]> =>
      (await describeLogDirs(broker, [{ topic, partitions: [0] }]))
        .filter(({ replicas }) => replicas.length > 0)
        .map((one) => one.path);
    const path = (await places())[0] ?? untestable(`no log directory lists ${topic}-0`);

    const moveToInvalidPath = async (): Promise<void> => {
      const strange = await invalidRequest(
        'DIR-015',
        'AlterReplicaLogDirs',
        moveToLogDir(broker, `${path}-that-is-not-there`, topic, [0], version),
      );
      expect('DIR-015', strange.get(0), 'error code for an invalid path').isError('LOG_DIR_NOT_FOUND');
    };
    const moveMissingPartition = async (): Promise<void> => {
      const missing = await invalidRequest(
        'DIR-015',
        'AlterReplicaLogDirs',
        moveToLogDir(broker, path, topic, [0, 7], version),
      );
      expect('DIR-015.2', missing.get(0), 'error code for the current directory').isError('NONE');
      expect('DIR-015', missing.get(7), 'error code for a partition that does not exist').isError(
        'UNKNOWN_TOPIC_OR_PARTITION',
      );
    };
    await independently(context, moveToInvalidPath, moveMissingPartition);
    expect('DIR-015.2', await places(), 'directories of the partition').equals([path]);
    expect('DIR-015.2', await readAllRecords(context, topic), 'records').equals(before);
  },
});
