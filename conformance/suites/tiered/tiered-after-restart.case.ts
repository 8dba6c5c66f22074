import { defineCase } from '../../case.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { expectCommitted, writeTransactions } from './transactions.ts';

export default defineCase({
  id: 'tiered/tiered-after-restart',
  why: 'After a restart the indexes of a segment come from files: those that are copied, and those of the remote tier.',
  checks: ['TIR-026', 'TIR-031'],
  since: '3.9',
  needs: ['remote', 'restart'],
  apis: { Fetch: 4, ListOffsets: 1, InitProducerId: 0, IncrementalAlterConfigs: 0 },
  destructive: true,

  async run(context) {
    // Two topics have aborted transactions. `early` is copied before a restart, and `late` after it. In both,
    // read_committed consumers and lookups by time must get the right remote records.
    const { client, cluster, expect } = context;
    const early = await TieredTopic.create(context, { suffix: 'early' });
    const ofEarly = await writeTransactions(context, early, 'early');
    const late = await TieredTopic.create(context, { suffix: 'late', tiering: 'off' });
    const ofLate = await writeTransactions(context, late, 'late');
    await early.untilRemote(ofEarly.end);
    await expectCommitted(context, early, ofEarly, 0n, 'before the restart');

    for (const node of new Set([await client.leaderOf(early.name), await client.leaderOf(late.name)]))
      await cluster.restart(node, 'clean');
    for (const { name } of [early, late]) await untilServed(client, name);
    await late.evict();
    await late.untilRemote(ofLate.end);
    await context.eachRequiredExample(
      [
        [early, ofEarly, 'in segments that were copied before the restart'],
        [late, ofLate, 'in segments that were copied after the restart'],
      ] as const,
      async ([topic, transactions, what]) => {
        await context.eachExample([0n, 8n, transactions.end - 2n], async (from) => {
          await expectCommitted(context, topic, transactions, from, what);
        });
        // The records of the transactions are later than all others, so only those before the first one can
        // be found.
        expect(
          'TIR-031',
          await topic.offset(topic.timestampOf(1)),
          `offset of a lookup by time ${what}`,
        ).equals(topic.written()[1]?.offset);
      },
    );
  },
});
