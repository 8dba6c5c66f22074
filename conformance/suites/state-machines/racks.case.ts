import { defineCase } from '../../case.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { joinFakeBroker, storedReplicas } from '../../testkit/peers/fake-zk-brokers.ts';
import { errorOfPlacement } from './placing.ts';

const fakeBrokers: readonly (readonly [id: number, rack: string])[] = [
  [904, 'a'],
  [903, 'c'],
  [902, 'a'],
  [901, 'a'],
  [905, 'c'],
];
const racks = 3;

export default defineCase({
  id: 'state-machines/racks',
  why: 'Racks have different numbers of brokers, and the loss of the largest must not take all replicas of a partition.',
  checks: ['STM-025', 'STM-026'],
  needs: ['zookeeper', 'listen'],
  config: { 'broker.rack': 'b' },
  destructive: true,

  async run(context) {
    // Racks a, b and c have different numbers of brokers; the real ones are in b. Each new partition must use
    // as many racks as it can. When a broker without a rack has registered, no topic can be placed.
    const { client, cluster, expect, topicName } = context;
    for (const [id, rack] of fakeBrokers.slice(1)) await joinFakeBroker(context, id, rack);
    const { zookeeper } = await joinFakeBroker(context, ...fakeBrokers[0]!);
    const rackOf = new Map([...fakeBrokers, ...cluster.nodes.map((node) => [node, 'b'] as const)]);
    // The racks take turns, each with its next broker by id.
    const byRack = [[901, 902, 904], sortedIds(cluster.nodes), [903, 905]];
    const turns = Math.max(...byRack.map(({ length }) => length));
    const order = Array.from({ length: turns }, (_, turn) => byRack.flatMap((ids) => ids[turn] ?? [])).flat();

    await context.eachExample([2, 3, 5], async (factor) => {
      const topic = topicName(String(factor));
      const what = `with ${factor} replicas`;
      const errorCode = await errorOfPlacement(client, topic, 2 * order.length, factor);
      expect('STM-025', errorCode, `error code ${what}`).isError('NONE').orStop();
      const partitions = await storedReplicas(zookeeper, topic);
      const spread = partitions.map((ids) => [
        new Set(ids).size,
        new Set(ids.map((id) => rackOf.get(id))).size,
      ]);
      expect('STM-025', spread, `brokers and racks of each partition ${what}`).equals(
        partitions.map(() => [factor, Math.min(factor, racks)]),
      );
      const leaders = partitions.map(([first]) => first!);
      const start = order.indexOf(leaders[0]!);
      expect('STM-025', leaders, `first replicas ${what}`).equals(
        [...order, ...order, ...order].slice(start, start + 2 * order.length),
      );
    });

    await joinFakeBroker(context, 906, null);
    const refused = topicName('refused');
    const errorCode = await errorOfPlacement(client, refused, 1, 1);
    expect('STM-026', errorCode, 'error code while one broker has no rack').isError('UNKNOWN_SERVER_ERROR');
    expect('STM-026', await storedReplicas(zookeeper, refused), 'partitions of this topic').equals([]);
  },
});
