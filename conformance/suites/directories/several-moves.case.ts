import { LOG_DIR_NOT_FOUND, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import {
  describeLogDirs,
  hasMoved,
  logDirOf,
  otherLogDir,
  threeDirectories,
} from '../../testkit/admin/log-dirs.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Content, contents, records } from '../../testkit/records/batches.ts';

interface Planned {
  readonly topic: string;
  readonly partition: number;
  readonly path: string;
  readonly bytes: Uint8Array;
}

export default defineCase({
  id: 'directories/several-moves',
  why: 'A tool that empties a disk moves many partitions to several directories with one request.',
  checks: ['DIR-014', 'DIR-015', 'DIR-011'],
  apis: { AlterReplicaLogDirs: 0, DescribeLogDirs: 0 },
  config: threeDirectories,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const topics = [topicName('one'), topicName('other')];
    const now = await wallClock(client);
    const plan: Planned[] = [];
    for (const topic of topics) {
      await client.createTopic(topic, { partitions: 3, replicas: [cluster.nodes[0]!] });
      for (const partition of [0, 1, 2]) {
        const bytes = batch(records(plan.length + 1, now));
        await client.store(topic, partition, bytes);
        const path = await otherLogDir(context, (await logDirOf(context, topic, partition)).path);
        plan.push({ topic, partition, path, bytes });
      }
    }
    const read = async ({ topic, partition }: Planned) => contents(await client.fetchAll(topic, partition));
    const before: Content[][] = [];
    for (const one of plan) before.push(await read(one));

    // The last partition is asked into a directory that does not exist, and stays.
    const refused = plan.pop()!;
    const stays = (await logDirOf(context, refused.topic, refused.partition)).path;
    const asked = [{ ...refused, path: `${stays}-that-is-not-there` }, ...plan];
    const dirs = [...new Set(asked.map(({ path }) => path))].map((path) => ({
      path,
      topics: topics
        .map((name) => ({
          name,
          partitions: asked
            .filter((one) => one.path === path && one.topic === name)
            .map(({ partition }) => partition),
        }))
        .filter(({ partitions }) => partitions.length > 0),
    }));
    const body = await invalidRequest(
      'DIR-015',
      'AlterReplicaLogDirs',
      client.call('AlterReplicaLogDirs', { dirs }),
    );
    const codesOf = ({ topic, partition }: Planned): unknown[] =>
      body.results
        .filter(({ topicName: name }) => name === topic)
        .flatMap(({ partitions }) => partitions)
        .filter(({ partitionIndex }) => partitionIndex === partition)
        .map(({ errorCode }) => errorCode);
    expect('DIR-015.1', codesOf(refused), 'error codes for an invalid path', 'error').equals([
      LOG_DIR_NOT_FOUND,
    ]);
    await context.eachRequiredExample(plan.entries(), async ([at, one]) => {
      const name = `${one.topic}-${one.partition}`;
      expect('DIR-014.1', codesOf(one), `error codes of ${name}`, 'error').equals([NONE]).orStop();
      const moved = await hasMoved(client, one.path, one.topic, one.partition);
      expect('DIR-014.1', moved, `${name} is served from ${one.path}`).equals(true).orStop();
      expect('DIR-014.2', await read(one), `records of ${name}`, 'log').equals(before[at]);
    });

    // The request names different partitions of each topic.
    const wanted = [plan[0]!, plan[2]!, plan[4]!, { ...refused, path: stays }];
    const described = await describeLogDirs(client, [
      { topic: topics[0]!, partitions: [0, 2] },
      { topic: topics[1]!, partitions: [1, 2] },
    ]);
    const found = described.flatMap(({ path, replicas }) =>
      replicas.map(
        ({ topic, partition, sizeBytes }) => `${topic}-${partition}: ${sizeBytes} bytes in ${path}`,
      ),
    );
    expect('DIR-011.1', found.sort(), 'replicas after the moves').equals(
      wanted
        .map(({ topic, partition, bytes, path }) => `${topic}-${partition}: ${bytes.length} bytes in ${path}`)
        .sort(),
    );
  },
});
