import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/same-partition-twice',
  why: 'The response must contain one result for a partition that the request names twice.',
  checks: ['PRD-028'],
  axes: { entries: ['in one topic', 'in two topics of one name'] },
  minEvidence: { appended: 1 },

  async run({ client, expect, evidence, axis, topicName }) {
    // Send two batches for one partition in one request. There is one result, and only the second batch is
    // stored.
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    const entry = (prefix: string) => ({ index: 0, records: batch(records(1, now, prefix)) });
    const [first, second] = [entry('first'), entry('second')];
    const lists = axis.entries === 'in one topic' ? [[first, second]] : [[first], [second]];
    const answer = await client.call('Produce', client.version('Produce', 12), {
      transactionalId: null,
      acks: -1,
      timeoutMs: 15_000,
      topicData: lists.map((partitionData) => ({ name: topic, partitionData })),
    });
    const entries = answer.responses.flatMap((one) => one.partitionResponses);
    expect('PRD-028', entries.length, 'entries in the response').equals(1);
    expect('PRD-028', entries[0]?.errorCode, 'error code').isError('NONE');
    const values = contents(await client.fetchAll(topic, 0)).map(({ value }) => value);
    expect('PRD-028', values, 'values in the log').equals(['second0']);
    evidence('appended', values.length);
    await client.expectAlive();
  },
});
