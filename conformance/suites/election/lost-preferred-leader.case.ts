import { errorCodes } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic, type PartitionView, topicApis } from '../../testkit/cluster/durable-topics.ts';
import { requireListedReplicas } from '../../testkit/cluster/listed-replicas.ts';
import { Partition } from '../../testkit/cluster/partition-requests.ts';

export default defineCase({
  id: 'election/lost-preferred-leader',
  why: 'Tools that balance leaders request elections all the time, even while a broker is down.',
  checks: ['ELE-020', 'ELE-021'],
  nodes: 3,
  apis: { ...topicApis, ElectLeaders: 1 },
  needs: ['kill'],
  destructive: true,
  sharesFaults: true,
  minEvidence: { lostLeaders: 1 },

  async run(context) {
    // While the preferred replica leads, ElectLeaders must return ELECTION_NOT_NEEDED. After that replica is
    // killed, a preferred election must fail and leave the new leader in place.
    const { client, expect, evidence, topicName, untestable } = context;
    await requireListedReplicas(context);
    const brokers = new Brokers(context);
    const topic = topicName();
    const [{ leader, replicas }] = (await createDurableTopic(brokers, topic)).partitions as [PartitionView];
    const preferred = replicas[0]!;
    const partition = new Partition(brokers, topic);
    if (leader !== preferred) {
      await errorOfElection(client, topic, 'preferred');
      await brokers.waitFor(
        preparation('the preferred leader'),
        async () => (await partition.led())?.leader === preferred || undefined,
      );
    }
    await context.eachExample(['preferred', 'unclean'] as const, async (type) => {
      const errorCode = await errorOfElection(client, topic, type);
      expect(
        'ELE-020',
        errorCode,
        `error code of the ${type} election while the preferred replica leads`,
      ).isError('ELECTION_NOT_NEEDED');
    });

    await brokers.kill(preferred);
    const elected = await brokers.waitFor(
      promised('GUA-013', 'a new leader'),
      async () => await partition.led(),
    );
    if (elected.replicas[0] !== preferred) untestable('the cluster has chosen another preferred replica');
    evidence('lostLeaders');
    // The lost broker may have been the controller.
    const errorCode = await brokers.waitFor(
      preparation('a controller that responds to ElectLeaders'),
      async () => {
        const found = await errorOfElection(client, topic, 'preferred');
        return found === errorCodes.NOT_CONTROLLER || found === errorCodes.REQUEST_TIMED_OUT
          ? undefined
          : found;
      },
    );
    expect('ELE-021', errorCode, 'error code while the preferred replica is lost').isError(
      'PREFERRED_LEADER_NOT_AVAILABLE',
    );
    const kept = await partition.untilLed();
    expect('ELE-021', kept.leader, 'leader after the refused election', 'cluster-state').equals(
      elected.leader,
    );
  },
});
