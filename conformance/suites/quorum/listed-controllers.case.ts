import { defineCase } from '../../case.ts';
import { ControllerConnection, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';

const [brokers, controllers] = [1, 2];

export default defineCase({
  id: 'quorum/listed-controllers',
  why: 'An administrator must be able to reach the controllers when no broker is available.',
  checks: ['QUO-068'],
  controllers: 3,
  config: longQuorumTimeouts,
  minEvidence: { asked: 3 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    await untilQuorumLeader(context);
    await context.eachExample(cluster.controllers, async (node) => {
      const controller = await ControllerConnection.open(context, node);
      const describe = async (endpointType: number): Promise<Tree> =>
        await controller.call('DescribeCluster', {
          includeClusterAuthorizedOperations: false,
          endpointType,
          includeFencedBrokers: false,
        });
      const idsIn = ({ brokers: nodes }: Tree): number[] =>
        (nodes as readonly Tree[]).map(({ brokerId }) => brokerId as number).sort((a, b) => a - b);
      const answer = await client.eventually(
        async () => await describe(controllers),
        (found) => idsIn(found).length === cluster.controllers.length && found.controllerId !== -1,
      );
      expect('QUO-068', idsIn(answer), `controllers listed by controller ${node}`, 'cluster-state').equals([
        ...cluster.controllers,
      ]);
      const { leader } = await untilQuorumLeader(context);
      expect(
        'QUO-068',
        answer.controllerId,
        `active controller according to node ${node}`,
        'cluster-state',
      ).equals(leader);
      const { errorCode } = await describe(brokers);
      expect('QUO-068', errorCode, 'error code for the brokers').isError('MISMATCHED_ENDPOINT_TYPE');
      await controller.close();
      evidence('asked');
    });
  },
});
