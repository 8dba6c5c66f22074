import { defineCase } from '../../case.ts';
import { coordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { createDurableTopic, topicApis } from '../../testkit/cluster/durable-topics.ts';
import { otherSettings } from '../../testkit/cluster/other-settings.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumers,
  sharedPartitions,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';

const partitions = 4;
/** Below the default of group.consumer.session.timeout.ms, which a client cannot choose. */
const sessionMs = 40_000;
/** Longer than a coordinator waits between two assignments by default. */
const [newcomerBeats, betweenBeatsMs] = [8, 250];

export default defineCase({
  id: 'guarantees/consumer-group',
  why: 'A new coordinator that has lost the state of a member reassigns partitions that the member still reads.',
  checks: ['GUA-033'],
  since: consumerProtocolRelease,
  nodes: 3,
  needs: ['kill'],
  apis: { ...consumerApis, ...topicApis },
  optionalConfig: otherSettings,
  destructive: true,
  minEvidence: { beatsOfANewMember: 2 },

  async run(context) {
    // Two members share all partitions, and their coordinator is killed. A new member joins at the next
    // coordinator before they return. It must get none of their partitions, and their heartbeats must
    // succeed.
    const { client, expect, evidence, topicName, untestable } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    await createDurableTopic(brokers, topic, { partitions });
    const all = await openConsumers(context, 3, { topics: [topic] });
    const [newcomer, ...members] = all as [Consumer, ...Consumer[]];
    const coordinator = new Coordinator(brokers, 'group', newcomer.groupId);
    await coordinator.untilReplicated();
    await untilAssigned(context, members, partitions);

    const lastBeat = await client.now();
    await brokers.kill(await coordinator.node());
    await coordinator.successor();
    const beat = async (consumer: Consumer): Promise<unknown> =>
      await brokers.waitFor(coordinator.awaited('a coordinator that answers a heartbeat'), async () => {
        consumer.connection = await client.connect(await coordinator.node());
        const { errorCode } = await consumer.beat();
        await consumer.connection.close();
        return coordinatorErrors.has(errorCode) ? undefined : errorCode;
      });

    // The members have not been told to give up anything.
    for (let count = 0; count < newcomerBeats; count++) {
      if ((await beat(newcomer)) === 0) evidence('beatsOfANewMember');
      await client.sleep(betweenBeatsMs);
    }
    const shared = sharedPartitions(all);
    const errorCodes: unknown[] = [];
    for (const member of members) errorCodes.push(await beat(member));
    const isForgotten = errorCodes.some((errorCode) => errorCode !== 0);
    if (isForgotten && (await client.now()).monotonicMs - lastBeat.monotonicMs > sessionMs)
      untestable('the failover took as long as the session of a member may last');
    expect('GUA-033', shared, 'partitions that a new member shares with their owners').equals([]);
    for (const errorCode of errorCodes)
      expect('GUA-033', errorCode, 'error code of a heartbeat').isError('NONE');
  },
});
