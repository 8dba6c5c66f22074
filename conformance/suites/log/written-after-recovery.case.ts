import { type CaseContext, defineCase } from '../../case.ts';
import { powerLosses } from '../../driver/subject/operations.ts';
import { readSegments } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { readAllRecords } from '../../testkit/records/log-contents.ts';

/** A power loss takes whole blocks of 4 KiB, so these batches fill more than two. */
const tail = { batches: 3, recordsEach: 1, valueBytes: 3_000 };

/**
 * Lets `crash` end the leader, damage the end of its log and start it again. A record that is written
 * afterwards must survive a clean restart.
 */
async function writeAfter(
  context: CaseContext,
  name: string,
  crash: (leader: number, topic: string) => Promise<void>,
): Promise<void> {
  const { client, cluster, expect, topicName } = context;
  const topic = topicName(name);
  await client.createTopic(topic);
  await fillPartition(client, topic, tail);
  const leader = await client.leaderOf(topic);
  await crash(leader, topic);
  await untilServed(client, topic);
  if ((await readAllRecords(context, topic)).length === tail.batches)
    context.noteGap('not-occurred', `a recovery after the fault "${name}", which has damaged no record`, []);
  const content = records(1, await wallClock(client), 'after-recovery-');
  const { baseOffset: offset } = await client.store(topic, 0, batch(content));
  await cluster.restart(leader, 'clean');
  await untilServed(client, topic);
  const log = new Map((await readAllRecords(context, topic)).map((each) => [each.offset, each.value]));
  expect(
    'RCV-037',
    log,
    `the records after the fault "${name}", a write and a clean restart`,
  ).containsRecords([{ offset, value: String(content[0]!.value) }]);
}

const facts = { checks: ['RCV-037'], destructive: true } as const;

export default defineCase({
  id: 'log/written-after-recovery',
  why: 'A broker that skips the damaged end of a log, and does not remove it, loses all later records at its next start.',
  ...facts,
  needs: ['restart', 'kill', 'powerLoss'],

  async run(context) {
    const { cluster } = context;
    for (const how of powerLosses)
      await writeAfter(context, how, async (leader) => {
        await cluster.stop(leader, 'kill', how);
        await cluster.start(leader);
      });
  },

  fallback: {
    cannotMeet: ['RCV-037'],
    ...facts,
    needs: ['restart', 'kill', 'dataDir'],
    run: async (context) =>
      await writeAfter(context, 'torn', async (leader, topic) => {
        await context.cluster.restart(leader, 'kill', async (disk) => {
          const last = (await readSegments(disk, topic, 0)).at(-1)!;
          await disk.truncate(`${last.stem}.log`, last.sizeBytes - 5);
        });
      }),
  },
});
