import { NONE, NOT_COORDINATOR } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { producerIdRequest, tryProducerId } from '../../testkit/producers/producer-ids.ts';

export default defineCase({
  id: 'guarantees/producer-ids',
  why: 'An idempotent producer has no coordinator, and asks any broker for its id.',
  checks: ['GUA-098'],
  nodes: 3,
  apis: { InitProducerId: 0 },

  async run(context) {
    // Ask each broker for a producer id until it returns one. Once another broker gives out ids
    // (`hasIssuer`), it may answer NOT_COORDINATOR only for the time of a failover.
    const { client, cluster, expect } = context;
    const brokers = new Brokers(context);
    let hasIssuer = false;
    const ask = async (node: number): Promise<number | undefined> => {
      const errorCode = (await brokers.ask(node, ...producerIdRequest(client)))?.errorCode;
      if (errorCode !== NOT_COORDINATOR || hasIssuer || !(await tryProducerId(brokers, node)))
        return errorCode;
      hasIssuer = true;
      // The broker may still have to learn of a leader that has just been elected.
      return await client.within(
        brokers.failoverMs,
        () => ask(node),
        (code) => code !== NOT_COORDINATOR,
      );
    };
    await context.eachRequiredExample(cluster.nodes, async (node) => {
      hasIssuer = false; // Each broker gets the whole time.
      const errorCode = await brokers.eventually(
        () => ask(node),
        (code) => code === NONE || (code === NOT_COORDINATOR && hasIssuer),
      );
      expect('GUA-098', errorCode, `error code at broker ${node}`).isError('NONE').orStop();
    });
  },
});
