/**
 * Cuts the power of a broker with tiered storage at every change of its disk, while it copies and deletes
 * segments and its remote tier fails now and then. No record may be lost because its local segment went
 * before its copy was complete.
 *
 * Shape   `tryTieredHistory` lives one history. At each point another broker starts on an image of the disk
 *         and of the remote tier. With an odd seed each record is flushed; with an even one only those count
 *         as durable that have left the disk.
 * Units   offsets count records; ends are exclusive.
 * Errors  `BrokenPromise`; the message names the seed and the call.
 */
import { seededRandom } from '../../reference/testing/disk-random.ts';
import { BrokenPromise } from './check-recovery.ts';
import { type Remains, TieredNode } from './tiered-node.ts';

interface Promises {
  /** All that was sent. */
  readonly texts: readonly string[];
  readonly durableEnd: number;
  /** DeleteRecords was asked for up to here. */
  readonly deletableEnd: number;
}

interface Point extends Promises {
  readonly call: number;
  readonly remains: Remains;
}

const ROUNDS = 4;

/** With the seed of the history the next broker would draw the same ids again. */
const seedOf = (seed: number, call: number): number => seed * 100_000 + call;

/** Checks one of so many points, and returns how many it has checked. */
export function tryTieredHistory(seed: number, oneIn = 1): number {
  const points = liveHistory(seed, oneIn);
  for (const point of points)
    try {
      checkRecovery(seedOf(seed, point.call), point);
    } catch (error) {
      const where = `at call ${point.call} of the tiered history with seed ${seed}`;
      const command = `npm run crash-points -- --tiered 1 --seed ${seed}`;
      throw new BrokenPromise(`${(error as Error).message}\n${where}: ${command}`, { cause: error });
    }
  return points.length;
}

function liveHistory(seed: number, oneIn: number): Point[] {
  const random = seededRandom(seed);
  const isFlushed = seed % 2 === 1;
  const node = new TieredNode(seed);
  node.createTopic(isFlushed);
  const promises = { texts: [] as string[], durableEnd: 0, deletableEnd: 0 };
  const points: Point[] = [];
  let call = 0;
  node.disk.onChange = () => {
    call++;
    if (call % oneIn > 0) return;
    points.push({ ...promises, call, remains: node.remains(seededRandom(seedOf(seed, call))) });
  };
  for (let round = 0; round < ROUNDS; round++) {
    const isFailing = round < ROUNDS - 1 && random.draw('tier', 2) === 0;
    node.cluster.remote.set(isFailing ? { failPercent: 20, latePercent: 50, delayMs: 20 } : {});
    for (let left = 2 + random.draw('records', 4); left > 0; left--) {
      promises.texts = [...promises.texts, `record ${promises.texts.length}`];
      node.write(promises.texts.at(-1)!);
      if (isFlushed) promises.durableEnd = promises.texts.length;
    }
    node.rest();
    const localStart = node.offset('localStart');
    if (localStart > promises.deletableEnd) promises.durableEnd = Math.max(promises.durableEnd, localStart);
    if (round !== ROUNDS - 2) continue;
    promises.deletableEnd = random.draw('deleted', promises.texts.length);
    node.deleteRecords(promises.deletableEnd);
  }
  if (node.offset('localStart') <= promises.deletableEnd && promises.texts.length - promises.deletableEnd > 3)
    throw new BrokenPromise(`no local segment was deleted in the tiered history with seed ${seed}`);
  return points;
}

/** The records are there, and stay when later ones have gone to the remote tier, too. */
function checkRecovery(seed: number, { remains, texts, durableEnd, deletableEnd }: Point): void {
  const node = new TieredNode(seed, remains);
  node.rest();
  const [start, end] = [node.offset('start'), node.offset('end')];
  if (start > deletableEnd)
    throw new BrokenPromise(`the log starts at ${start}, and not at most at ${deletableEnd}`);
  if (end < durableEnd)
    throw new BrokenPromise(`the log ends at ${end}, and records up to ${durableEnd} were durable`);
  const from = Math.min(deletableEnd, end);
  expectRecords(node.read(from), texts.slice(from, end), from);
  const later = ['a', 'b', 'c', 'd'];
  for (const text of later) node.write(text);
  node.rest();
  if (node.offset('localStart') <= end)
    throw new BrokenPromise('the broker copies or deletes no segment any more');
  expectRecords(node.read(from), [...texts.slice(from, end), ...later], from);
}

function expectRecords(found: readonly string[], expected: readonly string[], from: number): void {
  if (found.join() !== expected.join())
    throw new BrokenPromise(
      `from offset ${from} the log has ${found.join(', ')}, and not ${expected.join(', ')}`,
    );
}
