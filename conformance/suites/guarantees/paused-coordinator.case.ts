import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { createDurableTopic } from '../../testkit/cluster/durable-topics.ts';
import { followerFetchMs } from '../../testkit/cluster/held-followers.ts';
import { Commits, commitApis } from '../../testkit/groups/commits.ts';
import { loseBrokers } from './minority.ts';

const partitions = 3;
const aloneMs = 300;

export default defineCase({
  id: 'guarantees/paused-coordinator',
  why: 'A coordinator that is cut off from the cluster must not acknowledge a commit that only it has stored.',
  checks: ['GUA-031'],
  nodes: 3,
  needs: ['kill', 'pause'],
  apis: commitApis,
  axes: { paused: ['others', 'coordinator'] },
  destructive: true,
  minEvidence: { commitsOutOfTouch: partitions },

  async run(context) {
    // Send commits to a coordinator that is out of touch: either it was paused and has been replaced, or all
    // other brokers are paused. No commit that it acknowledges may be lost.
    const { client, axis, expect, evidence, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    await createDurableTopic(brokers, topic, { partitions });
    const coordinator = new Coordinator(brokers, 'group', topicName('group'));
    const commits = new Commits(coordinator, topic, partitions);
    await commits.commitAll();
    const isReadable = await commits.areReadable(expect);
    await coordinator.untilReplicated();
    const node = await commits.commitAll();
    const connections = await brokers.acceptedConnections(node, partitions);

    if (axis.paused === 'coordinator') {
      await brokers.pause(node);
      await coordinator.successor();
      await commits.commitAll();
      await commits.send(connections);
      await brokers.resume(node);
      await commits.collect();
    } else {
      const before = commits.acknowledged;
      const bringBack = await loseBrokers(brokers, brokers.others(node), 'pause');
      await client.sleep(followerFetchMs);
      await commits.send(connections);
      await commits.collect(aloneMs);
      // A coordinator that has acknowledged nothing has nothing to lose.
      const hasAcknowledged = commits.acknowledged > before;
      if (hasAcknowledged) await brokers.kill(node);
      await bringBack();
      if (hasAcknowledged) {
        // The cluster may wait for the broker that has the commits.
        await brokers.within(2 * brokers.failoverMs, async () => await commits.tryFetch());
        await brokers.start(node);
      }
    }
    evidence('commitsOutOfTouch', partitions);
    if (isReadable) commits.expectIn(await commits.fetch(), expect, 'GUA-031', 'at the coordinator');
  },
});
