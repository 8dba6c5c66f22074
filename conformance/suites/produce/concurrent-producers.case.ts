import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';

const producers = 4;
const rounds = 10;

export default defineCase({
  id: 'produce/concurrent-producers',
  why: 'Concurrent producers get offsets without gaps and overlaps.',
  checks: ['PRD-007'],
  minEvidence: { appended: producers * rounds },

  async run({ client, expect, evidence, random, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    const connections: Connection[] = [];
    for (let i = 0; i < producers; i++) connections.push(await client.connect());
    const sizes = connections.map(() => Array.from({ length: rounds }, () => 1 + random(5)));

    const answers = await Promise.all(
      connections.map(async (connection, who) => {
        const mine: { first: bigint; values: string[] }[] = [];
        for (const [round, count] of sizes[who]!.entries()) {
          const values = Array.from({ length: count }, (_, i) => `p${who}-${round}-${i}`);
          const sent = records(count, now).map((record, i) => ({ ...record, value: values[i]! }));
          const result = await client.produce(topic, 0, batch(sent), { connection });
          expect('PRD-007.2', result.errorCode, `error code of producer ${who}, batch ${round}`).isError(
            'NONE',
          );
          evidence('appended');
          mine.push({ first: result.baseOffset, values });
        }
        return mine;
      }),
    );

    const promised = new Map(
      answers
        .flat()
        .flatMap(({ first, values }) => values.map((value, i) => [first + BigInt(i), value] as const)),
    );
    const total = sizes.flat().reduce((sum, count) => sum + count, 0);
    expect('PRD-007.2', promised.size, 'number of different returned offsets', 'offset').equals(total);
    const stored = contents(await client.fetchAll(topic, 0));
    expect('PRD-007.2', stored.length, 'records stored', 'log').equals(total);
    const wrong = stored.filter(({ offset, value }) => promised.get(offset) !== value);
    expect('PRD-007.2', wrong, 'records at an offset other than the returned one', 'offset').equals([]);
  },
});
