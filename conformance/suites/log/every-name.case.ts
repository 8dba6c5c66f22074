import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { offsetSpec, untilServed } from '../../testkit/records/list-offsets.ts';
import { expectLogUnchanged, readAllRecords } from '../../testkit/records/log-contents.ts';

/**
 * Ends of names: dashes and digits where a partition number would stand, dots, underscores, and what looks
 * like a deleted directory.
 */
const ends = ['a-0', 'b-1-2', 'c.d', 'e_f-', 'g.h-delete'];

const longest = 249;

export default defineCase({
  id: 'log/every-name',
  why: `The partition number follows the last dash of a directory name, and the longest names are shortened on
    deletion.`,
  checks: ['LOG-011'],
  needs: ['restart'],
  destructive: true,
  sharesFaults: true,
  minEvidence: { names: 6 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const names = ends.map((end) => topicName(end));
    names.push(topicName('x'.repeat(longest - topicName('').length)));
    const before = new Map<string, Awaited<ReturnType<typeof readAllRecords>>>();
    for (const [at, name] of names.entries()) {
      await client.createTopic(name);
      await fillPartition(client, name, { batches: 1, recordsEach: at + 1 });
      before.set(name, await readAllRecords(context, name));
    }
    const leaders = new Set<number>();
    for (const name of before.keys()) leaders.add(await client.leaderOf(name));
    for (const leader of leaders) await cluster.restart(leader, 'clean');
    await context.eachRequiredExample(before, async ([name, content]) => {
      await untilServed(client, name);
      await expectLogUnchanged(context, 'LOG-011', name, content);
      evidence('names');
    });
    for (const name of names) await client.deleteTopic(name);
    await context.eachRequiredExample(names, async (name) => {
      const { errorCode } = await client.eventually(
        () => client.listOffset(name, 0, offsetSpec.latest),
        (result) => result.errorCode !== NONE,
        { timeoutMs: 30_000 },
      );
      expect('LOG-011', errorCode, `ListOffsets of ${name} after its deletion`).isError(
        'UNKNOWN_TOPIC_OR_PARTITION',
      );
    });
    await client.expectAlive();
  },
});
