import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { assignedTopic, createTopics } from '../../testkit/admin/topics.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { CompactedTopic, dataRecords, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';

/** Several times the pause of an idle cleaner. */
const idleMs = 1_000;

const isCleaned = async (table: CompactedTopic): Promise<boolean> =>
  dataRecords(await table.read()).length < table.sent.length;

/** A topic that needs cleaning as soon as its segment is closed. */
async function smallTable(context: CaseContext, suffix: string): Promise<CompactedTopic> {
  const table = await CompactedTopic.create(context, context.topicName(suffix));
  await table.send(keyedRows(2, 1, suffix));
  return table;
}

/** How long an idle cleaner takes for a small topic. */
async function cleaningTimeMs({ client, untestable }: CaseContext, table: CompactedTopic): Promise<number> {
  await table.closeSegment();
  const before = await client.now();
  await table.readUntil((found) => found.length < table.sent.length);
  if (!(await isCleaned(table))) untestable('the cleaner did not clean a small topic');
  return (await client.now()).monotonicMs - before.monotonicMs;
}

export default defineCase({
  id: 'compaction/deleted-while-cleaned',
  why: 'The deletion of a partition has to end its cleaning, and neither may wait for the other for ever.',
  checks: ['CMP-034'],
  since: '3.9',
  apis: { DeleteTopics: 0 },
  // Reading the log takes 12 s.
  config: {
    'log.cleaner.io.max.bytes.per.second': '5000',
    'log.cleaner.backoff.ms': '100',
    'log.cleaner.threads': '1',
  },

  async run(context) {
    // Throttle the cleaner, and delete a topic while it is being cleaned. A new topic of that name on the
    // same broker must be empty and take records.
    const { client, expect, topicName, untestable } = context;
    const topic = topicName();
    const table = await CompactedTopic.create(context, topic, {}, 65_536);
    await table.send(keyedRows(1_000, 4, 'deleted'));
    const [earlier, later] = [await smallTable(context, 'earlier'), await smallTable(context, 'later')];
    const usualMs = await cleaningTimeMs(context, earlier);
    // Apache Kafka does not throttle a cleaning that directly follows another one.
    await client.sleep(idleMs);
    await table.closeSegment();
    await client.sleep(idleMs);
    // No request shows a cleaning in progress, but the only cleaner thread then leaves other topics waiting.
    await later.closeSegment();
    if (await client.within(Math.ceil(idleMs + 2 * usualMs), () => isCleaned(later), Boolean))
      untestable('the cleaner was not busy with the topic');
    if (await isCleaned(table)) untestable('the cleaning ended before the deletion');

    const onSameBroker = assignedTopic(topic, [[0, [await client.leaderOf(topic)]]]);
    await client.deleteTopic(topic);
    // In ZooKeeper mode the name is taken until all replicas are deleted.
    await client.waitFor(
      promised('CMP-034', 'the creation of the new topic'),
      async () => await createTopics(client, client.version('CreateTopics', 7), [onSameBroker]),
      (results) => results.get(topic)?.errorCode === NONE,
    );
    const bytes = batch(records(1, await wallClock(client), 'new'));
    await client.waitFor(
      promised('CMP-034', 'an empty log of the new topic'),
      async () => await client.listOffset(topic, 0, offsetSpec.latest),
      ({ errorCode, offset }) => errorCode === NONE && offset === 0n,
    );
    await client.store(topic, 0, bytes);
    const values = dataRecords(await client.fetchAll(topic, 0)).map(({ value }) => value);
    expect('CMP-034', values, 'records of the new topic', 'log').equals(['new0']);
  },
});
