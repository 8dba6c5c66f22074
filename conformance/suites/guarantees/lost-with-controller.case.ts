import { type CaseContext, defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { metadataTopic } from '../../testkit/cluster/controllers.ts';
import { createDurableTopic, type View } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { missingIn, Traffic } from '../../testkit/records/traffic.ts';

/** The broker that controls the cluster. In KRaft mode Metadata names any broker, and DescribeQuorum the right one. */
async function controllingBroker({ client }: CaseContext, brokers: Brokers, view: View): Promise<number> {
  const topics = [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }];
  const quorum = client.versions('DescribeQuorum') && (await brokers.askAny('DescribeQuorum', 0, { topics }));
  const named = [quorum?.topics[0]?.partitions[0]?.leaderId, view.controllerId];
  return named.find((id) => id !== undefined && brokers.running.includes(id)) ?? brokers.running[0]!;
}

export default defineCase({
  id: 'guarantees/lost-with-controller',
  why: 'A new controller has never heard from a broker that was lost before its election, and must still replace it.',
  checks: ['GUA-063', 'GUA-014'],
  nodes: 3,
  needs: ['crash'],
  apis: partitionApis,
  destructive: true,

  async run(context) {
    const { cluster, expect, topicName, untestable } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    const view = await createDurableTopic(brokers, topic, { partitions: 3 });
    const controllers =
      cluster.controllers.length > 0
        ? cluster.controllers
        : [await controllingBroker(context, brokers, view)];
    const chosen = view.partitions.find(({ leader }) => !controllers.includes(leader));
    if (chosen === undefined) return untestable('the controller leads every partition');
    const traffic = await Traffic.begin(new Partition(brokers, topic, chosen.partition));
    const lost = traffic.leader;
    if (controllers.includes(lost)) untestable('the controller has become the leader of the partition');

    await brokers.kill(lost, ...controllers);
    await brokers.start(...controllers);
    const record = await brokers.eventually(traffic.tryWrite);
    expect('GUA-063', record, `an acknowledged record without broker ${lost}`).isPresent().orStop();
    const missing = missingIn(await traffic.finalLog(), traffic.acknowledged);
    expect('GUA-014', missing, 'acknowledged records that are lost').equals([]);
  },
});
