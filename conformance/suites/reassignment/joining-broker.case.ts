import { defineCase } from '../../case.ts';
import { eventualIsr, listedBrokers, partitionState } from '../../testkit/cluster/replicas.ts';

/** How long the cluster gets to move a replica by itself. */
const watchMs = 3000;

export default defineCase({
  id: 'reassignment/joining-broker',
  why: 'Operators add a broker first, and decide later which partitions move to it.',
  checks: ['RAS-012'],
  nodes: 3,
  needs: ['restart'],
  destructive: true,

  async run({ client, cluster, expect, topicName, untestable, eachExample }) {
    const [first, second, joining] = cluster.nodes as [number, number, number];
    const comesToBeListed = async (wanted: boolean): Promise<boolean> => {
      const isListed = async (): Promise<boolean> => (await listedBrokers(client)).includes(joining);
      return (await client.eventually(isListed, (listed) => listed === wanted)) === wanted;
    };
    await cluster.stop(joining, 'clean');
    if (!(await comesToBeListed(false))) untestable('Metadata still lists the stopped broker');

    // Each running broker has two replicas, so a cluster that balances them would move one.
    const topics = [topicName('a'), topicName('b')];
    for (const topic of topics) {
      await client.createTopic(topic, { replicas: [first, second] });
      const { replicas } = await eventualIsr(client, topic, [first, second]);
      if (replicas.join() !== [first, second].join())
        untestable('Metadata does not show the replicas that were assigned');
    }

    await cluster.start(joining);
    if (!(await comesToBeListed(true))) untestable('Metadata does not list the started broker');
    await client.sleep(watchMs);
    await eachExample(topics, async (topic) => {
      const { replicas } = await partitionState(client, topic);
      expect('RAS-012', replicas, 'replicas after another broker has joined').equals([first, second]);
    });
  },
});
