import { type CaseContext, defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { producerIdRequest, tryProducerId } from '../../testkit/producers/producer-ids.ts';

/** The broker asks for its first block of ids, and the controllers are killed before they respond. */
async function loseRequestForIds(context: CaseContext): Promise<void> {
  const { client, cluster } = context;
  const connection = await client.connect(cluster.nodes[0]!);
  for (const node of cluster.controllers) await cluster.cut(cluster.nodes[0]!, node);
  await connection.tryRequest(...producerIdRequest(client), { timeoutMs: 200 });
  await Promise.all(cluster.controllers.map((node) => cluster.restart(node, 'kill')));
  for (const node of cluster.controllers) await cluster.mend(cluster.nodes[0]!, node);
  const brokers = new Brokers(context);
  await brokers.waitFor(
    promised('TOP-024', 'a producer id after the return of the controllers'),
    async () => await tryProducerId(brokers, cluster.nodes[0]!),
  );
}

export default defineCase({
  id: 'controller/producer-ids-after-restart',
  why: 'After a restart the broker must not return producer ids that are already in use.',
  checks: ['TOP-024'],
  needs: ['restart'],
  apis: { InitProducerId: 0 },
  destructive: true,
  axes: { how: ['clean', 'kill'] },
  minEvidence: { ids: 9 },

  async run(context) {
    const { client, cluster, expect, evidence, axis, offers } = context;
    const losesControllers = axis.how === 'kill' && cluster.controllers.length > 0 && offers('partition');
    const given = new Set<bigint>();
    for (let life = 0; life < 3; life++) {
      if (life > 0) await cluster.restart(cluster.nodes[0]!, axis.how === 'kill' ? 'kill' : 'clean');
      if (life === 2 && losesControllers) await loseRequestForIds(context);
      for (let i = 0; i < 3; i++) {
        const { producerId } = await client.initProducerId();
        expect(
          'TOP-024',
          given.has(producerId),
          `producer id ${producerId}, from start ${life + 1}, was returned before`,
        ).equals(false);
        given.add(producerId);
        evidence('ids');
      }
    }
  },
});
