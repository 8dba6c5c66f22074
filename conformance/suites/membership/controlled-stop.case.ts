import { defineCase } from '../../case.ts';
import { partitionState, readUpTo, recordValues } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic } from '../../testkit/cluster/replicated-topic.ts';

/** The time for the metadata to reach another broker. It is shorter than usual sessions. */
const propagationMs = 2_000;

export default defineCase({
  id: 'membership/controlled-stop',
  why: 'A planned restart must not leave partitions without a leader until a session ends.',
  checks: ['REG-006', 'ELE-005'],
  nodes: 3,
  destructive: true,
  // With a session this long, only the stopping broker itself can have handed over its partitions.
  optionalConfig: { 'broker.session.timeout.ms': '600000' },
  minEvidence: { stopped: 1 },

  async run(context) {
    const { client, cluster, config, expect, evidence } = context;
    const [stopping, ...others] = cluster.nodes as [number, number, number];
    const { topic, producer, before } = await createReplicatedTopic(context, { count: 2, minInSync: 2 });

    await cluster.stop(stopping, 'clean');
    const isSessionLong = 'broker.session.timeout.ms' in config;
    const after = await client.eventually(
      async () => await partitionState(client, topic),
      ({ leader }) => others.includes(leader),
      isSessionLong ? {} : { timeoutMs: propagationMs },
    );
    expect('REG-006', after.leader, 'leader after an orderly stop', 'cluster-state').oneOf(others);
    expect('ELE-005', after.leaderEpoch, 'leader epoch after an orderly stop', 'cluster-state').atLeast(
      before.leaderEpoch + 1,
    );
    const { baseOffset } = await producer.write(1, 'b');
    const read = recordValues(await readUpTo(client, topic, baseOffset + 1n));
    expect('REG-006', read, 'records at the new leader', 'log').equals(producer.acknowledged);
    evidence('stopped');
  },
});
