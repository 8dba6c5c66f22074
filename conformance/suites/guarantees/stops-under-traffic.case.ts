import { defineCase } from '../../case.ts';
import { Pile } from './amounts/pile.ts';
import { usualTasks } from './amounts/resources.ts';
import { Sender } from './amounts/sender.ts';
import { type Amount, amounts } from './amounts/table.ts';

const mostStops = 8;
/** After this time no further stop begins, and no further resource is added. */
const trafficMs = 10_000;
/** The checker of acknowledged data remembers 15,000 records of a partition. */
const mostBatchesPerStop = 1_500;

/**
 * Starts adding resources to the piles. As soon as the cluster has acknowledged the first ones, it returns a
 * promise for the end of each pile's growth.
 */
async function underWay(
  piles: readonly Pile[],
  mostOf: (amount: Amount) => number,
  mayGoOn: () => Promise<boolean>,
): Promise<Promise<void>[]> {
  const size = (): number => piles.reduce((sum, { added }) => sum + added.length, 0);
  const wanted = size() + 2 * usualTasks;

  return await new Promise((resolve) => {
    const growths: Promise<void>[] = piles.map((pile) =>
      pile.grow(mostOf(pile.amount), () => {
        if (size() >= wanted) resolve(growths);
        return mayGoOn();
      }),
    );
    void Promise.allSettled(growths).then(() => resolve(growths));
  });
}

/** Stops and starts a leader while all piles grow. Returns the growth of each pile, once all have ended. */
async function stopUnderTraffic(
  sender: Sender,
  piles: readonly Pile[],
  hasTime: () => Promise<boolean>,
): Promise<Promise<void>[]> {
  const continuous = piles.filter(({ amount }) => amount.acrossStops === 'continuously');
  const others = piles.filter((pile) => !continuous.includes(pile));
  let hasStopped = false;
  const growths = [
    ...(await underWay(
      continuous,
      () => mostBatchesPerStop,
      async () => !hasStopped,
    )),
    ...(await underWay(others, ({ count }) => Math.ceil(count / mostStops), hasTime)),
  ];

  const { cluster } = sender.context;
  const node = sender.lastLeader;
  await sender.whileAway(node, async () => {
    await cluster.stop(node, 'clean');
    hasStopped = true;
    await cluster.start(node);
  });

  await Promise.allSettled(growths);
  return growths;
}

/**
 * Stops and starts a leader up to eight times while clients create topics, produce and commit offsets. A
 * `Pile` creates the resources of one kind. Every request must succeed in the end, and after the case ktck
 * reads back the acknowledged topics, records and offsets.
 */
export default defineCase({
  id: 'guarantees/stops-under-traffic',
  why: 'A broker that saves its state at a clean stop may still be handling requests that change it.',
  checks: ['GUA-099', 'ACK-001', 'ACK-002', 'ACK-003', 'ACK-004'],
  needs: ['restart'],
  apis: { Metadata: 1, Produce: 3, Fetch: 4 },
  minEvidence: { counts: 1 },
  destructive: true,

  async run(context) {
    const { eachExample, evidence, noteGap } = context;
    const sender = new Sender(context);
    const rows = Object.values(amounts).filter(({ acrossStops }) => acrossStops);
    const piles = await Pile.openAll(sender, rows);
    const hasTime = await sender.timeLimit(trafficMs);

    try {
      let stops = 0;
      do {
        await eachExample(await stopUnderTraffic(sender, piles, hasTime), (growth) => growth);
        evidence('stops');
      } while (++stops < mostStops && (await hasTime()));

      if (stops < mostStops)
        noteGap('time', `some of the ${mostStops} stops and of their traffic, for lack of time`, []);
      for (const { amount, added } of piles) evidence(amount.noun, added.length);
      await eachExample(piles, (pile) => pile.expectOneMore('GUA-099.2'));
    } finally {
      await sender.tasks.close();
    }
  },
});
