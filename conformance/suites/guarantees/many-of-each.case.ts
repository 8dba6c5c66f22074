import { defineCase } from '../../case.ts';
import { Pile } from './amounts/pile.ts';
import { Sender } from './amounts/sender.ts';
import { amounts } from './amounts/table.ts';

/** A slow broker gets as many resources of one kind as it creates in this time. */
const growthMs = (count: number): number => 4_000 + 15 * count;

export default defineCase({
  id: 'guarantees/many-of-each',
  why: 'A pool, a cache or a page of fixed size works in every test that needs only a few resources.',
  checks: ['GUA-099'],
  apis: { Metadata: 0 },
  optionalAxes: { of: Object.keys(amounts) },
  optionalConfig: { 'group.initial.rebalance.delay.ms': '0' },
  minEvidence: { counts: 1 },
  mayDamage: true,

  async run(context) {
    // Create hundreds of topics, producers, groups and each other kind of resource in `amounts`. A `Pile`
    // holds those of one kind. The cluster must serve them all, and accept one more of each kind.
    const { axis, eachExample } = context;
    const sender = new Sender(context);
    const piles = await Pile.openAll(sender, axis.of ? [amounts[String(axis.of)]!] : Object.values(amounts));

    await eachExample(piles, async (pile) => {
      const { count } = pile.amount;
      await pile.grow(count, await sender.timeLimit(growthMs(count)));
      pile.reportSize();
      await pile.expectAll();
    });
    await eachExample(piles, (pile) => pile.expectOneMore('GUA-099.1'));
  },
});
