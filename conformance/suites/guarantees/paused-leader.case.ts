import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic, untilTopicInSync } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { recordsOf, Traffic } from '../../testkit/records/traffic.ts';

const waiting = 4;
/** Where Metadata lists no followers, it does not tell when the former leader has caught up. */
const catchUpMs = 3_000;

export default defineCase({
  id: 'guarantees/paused-leader',
  why: 'A leader that resumes after a long pause still acts as leader, and has Produce requests waiting in its sockets.',
  checks: ['GUA-017', 'GUA-019'],
  nodes: 3,
  needs: ['pause'],
  apis: partitionApis,
  destructive: true,
  minEvidence: { replacedLeaders: 1 },

  async run(context) {
    // Pause the leader with Produce requests in its sockets, write to its successor, and resume it. Every
    // record that either of them acknowledges, or that the former leader serves, must be in the final log.
    const { expect, evidence, topicName } = context;
    const brokers = new Brokers(context);
    const partition = new Partition(brokers, topicName());
    await createDurableTopic(brokers, partition.topic);
    const traffic = await Traffic.begin(partition);
    const former = traffic.leader;
    const connections = await brokers.acceptedConnections(former, waiting + 1);

    await traffic.send(connections.slice(waiting));
    await brokers.pause(former);
    await traffic.send(connections.slice(0, waiting));
    // The new leader uses the offsets that the former one would give out next.
    await traffic.write(waiting + 1);
    evidence('replacedLeaders');
    await brokers.resume(former);
    await traffic.collect();
    await traffic.writeAt(former);
    const served = recordsOf(await partition.fetch(former, 0n));

    await untilTopicInSync(brokers, partition.topic);
    const last = await traffic.write();
    const hasCaughtUp = async (): Promise<true | undefined> => {
      served.push(...recordsOf(await partition.fetch(former, 0n)));
      return served.some(({ offset }) => offset >= last.offset) || undefined;
    };
    await brokers.within(catchUpMs, hasCaughtUp);
    const log = await traffic.finalLog();
    expect('GUA-017', log, 'acknowledged records').containsRecords(traffic.acknowledged);
    expect('GUA-019', log, `records that only broker ${former} returns`).containsRecords(served);
  },
});
