import { defineCase } from '../../case.ts';
import {
  expectMoved,
  logDirOf,
  moveToLogDir,
  otherLogDir,
  threeDirectories,
} from '../../testkit/admin/log-dirs.ts';

/**
 * The longest topic name whose replica can move. The directory of the copy, `<topic>-0.<id>-future`, has 42
 * characters more, and a file name at most 255.
 */
const longest = 213;

export default defineCase({
  id: 'directories/longest-name',
  why: 'A directory that cannot be created would count as a failed disk.',
  checks: ['DIR-025'],
  since: '3.9',
  needs: ['dataDir'],
  apis: { AlterReplicaLogDirs: 0, DescribeLogDirs: 0 },
  config: threeDirectories,

  async run(context) {
    const { client, expect, topicName } = context;
    await context.eachExample([longest, longest + 1], async (length) => {
      const topic = topicName('x'.repeat(length - topicName('x').length + 1));
      await client.createTopic(topic);
      const from = (await logDirOf(context, topic)).path;
      const to = await otherLogDir(context, from);
      const code = (await moveToLogDir(client, to, topic, [0])).get(0);
      const fits = length === longest;
      expect('DIR-025', code, `error code for a name of ${length} characters`).isError(
        fits ? 'NONE' : 'INVALID_TOPIC_EXCEPTION',
      );
      await expectMoved(context, 'DIR-025', fits ? to : from, topic);
    });
    await client.expectAlive();
  },
});
