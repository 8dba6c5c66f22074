import { defineCase } from '../../case.ts';
import { untilLed } from '../../testkit/cluster/controllers.ts';
import { listedBrokers, sorted } from '../../testkit/cluster/replicas.ts';

const sessionMs = 9_000;
/** When the active controller is killed, so much of the silent broker's session is over. */
const silenceMs = 7_000;
const afterwardsMs = 2_000;

export default defineCase({
  id: 'membership/sessions-after-failover',
  why: 'Nobody sends heartbeats while there is no controller. The next one would fence the whole cluster.',
  checks: ['REG-017', 'REG-018'],
  nodes: 2,
  controllers: 3,
  config: { 'broker.session.timeout.ms': String(sessionMs) },
  needs: ['crash', 'time'],
  destructive: true,
  minEvidence: { looks: 1 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    const second = cluster.nodes[1]!;
    const before = await untilLed(context);
    await cluster.stop(second, 'kill');
    await client.sleep(silenceMs);
    const killedAt = (await client.now()).monotonicMs;
    await cluster.stop(before.leader, 'kill');
    await untilLed(
      context,
      cluster.controllers.filter((id) => id !== before.leader),
    );

    // The next controller was not active before the kill, so no session ends earlier than this.
    const isInSession = async (): Promise<boolean> => (await client.now()).monotonicMs - killedAt < sessionMs;
    await client.eventually(
      async () => {
        const listed = await listedBrokers(client);
        if (!(await isInSession())) return false;
        expect('REG-017', listed, 'brokers in Metadata during the new session').equals(sorted(cluster.nodes));
        evidence('looks');
        return true;
      },
      (goesOn) => !goesOn,
    );
    await client.eventually(
      async () => await listedBrokers(client),
      (ids) => !ids.includes(second),
    );
    await client.sleep(afterwardsMs); // The session of the other broker would end at about the same time.
    const later = await listedBrokers(client);
    expect('REG-018', later, 'brokers in Metadata after the new session').equals(
      sorted(cluster.nodes.filter((node) => node !== second)),
    );
  },
});
