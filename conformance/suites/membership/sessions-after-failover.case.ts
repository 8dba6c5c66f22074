import { defineCase } from '../../case.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { listedBrokers, sortedIds } from '../../testkit/cluster/replicas.ts';

const sessionMs = 9_000;
/** This much of the silent broker's session has passed when the active controller is killed. */
const silenceMs = 7_000;
const afterwardsMs = 2_000;

export default defineCase({
  id: 'membership/sessions-after-failover',
  why: 'No heartbeat arrives while there is no active controller. Without new sessions, the next one would fence every broker.',
  checks: ['REG-017', 'REG-018'],
  nodes: 2,
  controllers: 3,
  config: { 'broker.session.timeout.ms': String(sessionMs) },
  needs: ['kill', 'time'],
  destructive: true,
  minEvidence: { looks: 1 },

  async run(context) {
    // Kill a broker, and shortly before its session would expire kill the active controller. The next
    // controller must give each broker a whole new session, and then fence only the dead one.
    const { client, cluster, expect, evidence } = context;
    const killedBroker = cluster.nodes[1]!;
    const before = await untilQuorumLeader(context);
    await cluster.stop(killedBroker, 'kill');
    await client.sleep(silenceMs);
    const killedAt = (await client.now()).monotonicMs;
    await cluster.stop(before.leader, 'kill');
    await untilQuorumLeader(
      context,
      cluster.controllers.filter((id) => id !== before.leader),
      promised('QUO-062', 'another active controller'),
    );

    // The next controller was not active before the kill, so no session ends earlier than this.
    const isInSession = async (): Promise<boolean> => (await client.now()).monotonicMs - killedAt < sessionMs;
    await client.waitFor(
      preparation('the end of the new session'),
      async () => {
        const listed = await listedBrokers(client);
        if (!(await isInSession())) return 'ended';
        expect('REG-017', listed, 'brokers in Metadata during the new session', 'cluster-state').equals(
          sortedIds(cluster.nodes),
        );
        evidence('looks');
        return 'running';
      },
      (session) => session === 'ended',
    );
    await client.waitFor(
      promised('REG-005', 'the fencing of the killed broker'),
      async () => await listedBrokers(client),
      (ids) => !ids.includes(killedBroker),
    );
    await client.sleep(afterwardsMs); // The session of the other broker would end at about the same time.
    const later = await listedBrokers(client);
    expect('REG-018', later, 'brokers in Metadata after the new session', 'cluster-state').equals(
      sortedIds(cluster.nodes.filter((node) => node !== killedBroker)),
    );
  },
});
