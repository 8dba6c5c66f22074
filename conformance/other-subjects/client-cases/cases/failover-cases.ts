/**
 * Cases for a client library in which a leader or a coordinator stays down, and another broker takes over. A
 * proxy imitates the outage. The client (`subject`) must go on working with the successor.
 */

import { asList } from '../../../driver/client/destinations.ts';
import type { ClientCase, ClientContext } from '../client-case.ts';
import { coordinatorAt } from '../coordinator-at.ts';
import { expectRecovery, longFaultMs } from '../recovery/application.ts';
import { type Role, roles } from '../recovery/roles.ts';
import { Topic } from '../topic.ts';

/** The first two brokers go down in turn. Metadata names each until its successor has taken over. */
const takeovers = [
  { name: 'brief', afterMs: 500 },
  { name: 'long', afterMs: longFaultMs },
];

/** Makes Metadata leave out the brokers that are added to the returned set. */
function fencedBrokers({ proxy }: ClientContext, controllerId: number): Set<unknown> {
  const fenced = new Set<unknown>();
  proxy.on(
    'Metadata',
    async ({ forward }) => {
      if (fenced.size === 0) return undefined;
      const answer = await forward();
      const brokers = asList(answer.brokers).filter(({ nodeId }) => !fenced.has(nodeId));
      return { ...answer, brokers, ...('controllerId' in answer && { controllerId }) };
    },
    { isOptional: true },
  );
  return fenced;
}

/** Defines the case in which brokers stay down, and a client in this role must move to the others. */
function failoverCase(role: Role): ClientCase {
  const checks =
    role.name === 'consumer' ? (['CLT-095', 'CLT-001'] as const) : (['CLT-096', 'CLT-002'] as const);
  return role.define({
    id: `clients/failover-under-${role.name}`,
    why: 'A broker stays down, and another takes over soon. Then that one stays down, and the third takes over after the timeouts of the client.',
    checks,
    axes: {
      down: role.coordinator ? ['leader', 'coordinator'] : ['leader'],
      connections: ['refused', 'silent'],
    },
    async run(context) {
      const { axis, client, proxy, subject } = context;
      const topic = await Topic.create(context, 2);
      const [first, , survivor] = topic.brokers;
      const isSilent = axis.connections === 'silent';
      subject.getsFullTime = isSilent;
      // Only the role that is to fail, leader of partition 0 or coordinator, stays on the first broker.
      await topic.moveTo(survivor, 1);
      if (axis.down === 'coordinator') await topic.moveTo(survivor, 0);
      let coordinator = axis.down === 'coordinator' ? first : survivor;
      if (role.coordinator) await coordinatorAt(context, role.coordinator, () => coordinator);
      const fenced = fencedBrokers(context, survivor);
      const application = role.application(context, topic);
      await application.open();
      await application.warmUp();

      for (const [at, { name, afterMs }] of takeovers.entries()) {
        const [down, successor] = [topic.brokers[at]!, topic.brokers[at + 1]!];
        const takeOver = async (): Promise<void> => {
          await client.sleep(afterMs);
          if (axis.down === 'leader') await topic.moveTo(successor);
          else coordinator = successor;
          fenced.add(down);
          proxy.note(`broker ${successor} has taken over as ${axis.down}`);
        };
        subject.beginEvidence();
        await proxy.takeDown(down, isSilent ? 'silence' : 'close');
        const working = application.work();
        // The records for a consumer are written by the same client of the runner that moves the partition.
        if (role.name === 'consumer') await working;
        await Promise.all([takeOver(), working]);
        const outcome = await application.recover(isSilent || name === 'long');
        if (!expectRecovery(context, checks, `no ${axis.down} (${name})`, outcome)) return;
        // After an error, the transactional producer is not given the second failover.
        if (role.coordinator === 'transaction' && subject.allErrors.length > 0) return;
      }
    },
  });
}

export const failoverCases: readonly ClientCase[] = roles.map(failoverCase);
