import { defineCase } from '../case.ts';
import { type Row, Table } from '../suites/compaction/table.ts';
import { codecs } from '../suites/support/batches.ts';
import { untilServed } from '../suites/support/offsets.ts';

const steps = 30;
/** Some readings are not left to chance. */
const stepsPerReading = 10;

/**
 * Writes, overwrites and deletes random rows in random batches, and stops or kills the broker in between. A consumer must always find
 * the last record of every key unchanged, and in the end no other record below the active segment.
 */
export default defineCase({
  id: 'properties/compaction',
  why: 'Random sequences of writes, rolls, cleanings and restarts find errors that single cases miss.',
  checks: ['CMP-001', 'CMP-002', 'CMP-010', 'CMP-019'],
  needs: ['lifecycle', 'crash'],
  waitsFor: ['compaction'],
  axes: { history: [1, 2, 3] },
  destructive: true,
  minEvidence: { batches: 10, readings: 3 },

  async run(context) {
    const { client, cluster, expect, evidence, random, topicName } = context;
    const table = await Table.create(context, topicName(), { 'flush.messages': '1' });
    const row = (): Row => {
      const value = 'v'.repeat(1 + random(120));
      return [`k${random(12)}`, random(5) === 0 ? null : `${table.sent.length}-${value}`];
    };
    for (let step = 0; step < steps; step++) {
      const what = step % stepsPerReading === stepsPerReading - 1 ? 2 : random(12);
      if (what === 0) {
        await cluster.restart(await client.leaderOf(table.topic), random(2) === 0 ? 'kill' : 'clean');
        await untilServed(client, table.topic);
      } else if (what === 1) await table.close();
      else if (what === 2) {
        table.expectWhole(await table.read(), `at step ${step}`);
        evidence('readings');
      } else {
        const rows = Array.from({ length: 1 + random(12) }, row);
        await table.send(rows, { codec: codecs[random(codecs.length)]! });
        evidence('batches');
      }
      if (random(3) === 0) await client.sleep(random(400));
    }
    await table.close();
    const batches = await table.cleaned('CMP-019');
    table.expectWhole(batches, 'in the end');
    const end = (await client.listOffset(table.topic, 0, -1n)).offset;
    expect('CMP-010', end, 'log end offset').equals(BigInt(table.sent.length));
    evidence('readings', 2);
  },
});
