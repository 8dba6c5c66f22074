import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, codecs, concat, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'records/log-file',
  why: 'Other tools read the batches of a log file from the first byte to the last.',
  checks: ['BAT-006'],
  needs: ['dataDir'],
  minEvidence: { batches: 5 },

  async run({ client, cluster, expect, evidence, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    for (const [i, codec] of codecs.entries()) {
      const { errorCode } = await client.produce(
        topic,
        0,
        batch(records(3 + i, now, `${codec}-`), { codec }),
      );
      expect('BAT-006', errorCode, `error code of the ${codec} batch`).isError('NONE');
    }
    const fetched = await client.fetchAll(topic, 0);
    const file = await cluster.disk(cluster.nodes[0]!).read(`${topic}-0/00000000000000000000.log`);
    expect('BAT-006', file, 'bytes of the log file').equals(concat(...fetched.map(({ bytes }) => bytes)));
    evidence('batches', fetched.length);
  },
});
