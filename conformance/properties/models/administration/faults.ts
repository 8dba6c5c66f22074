/**
 * The faults between the administrative requests in a scenario of the model `administration`: restarts, a
 * lost broker, and leaders that alternate.
 *
 * They come one at a time, and only after all replicas have caught up with the last one. A lost broker stays
 * away until `repair` or the next fault.
 */
import { isListed, readTopicView } from '../../../testkit/cluster/durable-topics.ts';
import { between, oneOf } from '../../scenarios/fields.ts';
import { type StepKinds, stepKind } from '../../scenarios/model.ts';
import { notePausesAsKills, servesStep } from '../../scenarios/served-steps.ts';
import type { AdminState, Topic } from './admin-state.ts';
import { checkInvariants } from './invariants.ts';
import { elect, reassign } from './move-steps.ts';
import { nextRecord, tryWrite } from './records.ts';

/** A cluster may elect whom it likes, so an election is given up after this time. */
const electionMs = 5_000;

/** Ends the current fault, if there is one. */
export async function repair({ brokers, context, cutLinks }: AdminState): Promise<void> {
  await brokers.bringBack();
  for (const link of cutLinks.splice(0)) await context.cluster.mend(...link);
}

/** Repairs the previous fault, and checks the invariants if they have not been checked since. */
async function beginFault(admin: AdminState): Promise<void> {
  await repair(admin);
  // Also wait after the deletion of a topic, because the deletion of its committed offsets must have ended
  // too.
  if (!admin.hasRecovered || admin.slots.some(({ topic, deletions }) => deletions > 0 && !topic?.isUsed)) {
    await checkInvariants(admin);
    for (const { name, topic } of admin.slots) if (!topic) admin.clients.offsets.delete(name);
  }
  admin.hasHadFault = true;
  admin.hasRecovered = false;
}

/** Kills, stops or pauses a broker until the next repair, and returns its id. */
async function lose(admin: AdminState, wanted: 'kill' | 'clean' | 'pause', broker: number): Promise<number> {
  const { brokers, context } = admin;
  const node = context.cluster.nodes[broker % context.cluster.nodes.length]!;
  const how = wanted === 'clean' ? 'stop' : wanted === 'pause' && context.offers('pause') ? 'pause' : 'kill';
  if (wanted === 'pause' && how === 'kill') notePausesAsKills(context);
  await beginFault(admin);
  // Before 4.0, a coordinator of Apache Kafka does not wait until a deletion is replicated.
  const { offsets } = admin.clients;
  if (admin.hasReplicas) for (const [name, offset] of offsets) if (offset === -1n) offsets.delete(name);
  await brokers[how](node);
  return node;
}

export const restartSteps: StepKinds<AdminState> = {
  restart: stepKind(
    2,
    { how: oneOf('clean', 'kill'), broker: between(0, 2) },
    async (admin: AdminState, step) => {
      await lose(admin, step.how, step.broker);
      await repair(admin);
      await checkInvariants(admin);
    },
  ),
};

/**
 * Makes the logs of two replicas diverge in several leader epochs. They lead a topic that no step names in
 * turn, if possible without a link between them, and get records with acks=1. The bits of `pattern` choose
 * the partitions that are written in each epoch.
 */
async function alternateLeaders(admin: AdminState, epochs: number, pattern: number): Promise<void> {
  const { brokers, context } = admin;
  const { cluster } = context;
  const topic = admin.bystanders[0]!.topic as Topic;
  if (
    !admin.hasReplicas ||
    !servesStep(context, 'AlterPartitionReassignments') ||
    !servesStep(context, 'ElectLeaders')
  )
    return;
  const isCut = context.offers('partition') && !cluster.linksCarryMetadata;
  await beginFault(admin);

  // Keep the controller out of the pair, because it must reach both of them.
  const { controllerId, partitions } = await brokers.waitFor(brokers.topicChange('Metadata'), () =>
    readTopicView(brokers, topic.settings.name),
  );
  const { replicas } = partitions[0]!;
  const third = replicas.find((node) => node === controllerId) ?? replicas[0]!;
  const pair = replicas.filter((node) => node !== third).slice(0, 2);
  if (isCut && pair.length === 2) admin.cutLinks.push([pair[0]!, pair[1]!], [pair[1]!, pair[0]!]);
  for (const link of admin.cutLinks) await cluster.cut(...link);

  for (let epoch = 0; epoch < epochs; epoch++) {
    const leader = pair[epoch % 2]!;
    await reassign(admin, topic, [leader, pair[1 - (epoch % 2)]!, third]);
    const leads = await brokers.within(electionMs, async () => {
      await elect(admin, topic);
      const view = await readTopicView(brokers, topic.settings.name, leader);
      return view?.partitions.every((each) => each.leader === leader) || undefined;
    });
    if (!leads) break;
    for (const log of topic.logs.filter((_, at) => ((at + pattern) >> epoch) % 2 === 1))
      await brokers.within(
        electionMs,
        async () => (await tryWrite(log, await nextRecord(topic, log), { acks: 1 })) === 0 || undefined,
      );
  }
  await repair(admin);
  await checkInvariants(admin);
}

export const clusterFaultSteps: StepKinds<AdminState> = {
  ...restartSteps,
  lose: stepKind(
    2,
    { how: oneOf('clean', 'kill', 'pause'), broker: between(0, 2) },
    async (admin: AdminState, step) => {
      const { brokers } = admin;
      const node = await lose(admin, step.how, step.broker);
      await brokers.within(brokers.failoverMs, async () => {
        const view = await readTopicView(brokers, admin.bystanders[0]!.name);
        return (view && !isListed(view, node)) || undefined;
      });
    },
  ),
  repair: stepKind(1, { waits: oneOf(true, false) }, async (admin: AdminState, { waits }) => {
    await repair(admin);
    if (waits) await checkInvariants(admin);
  }),
  'alternate-leaders': stepKind(
    1,
    { epochs: between(3, 4), pattern: between(0, 15) },
    async (admin: AdminState, step) => {
      await alternateLeaders(admin, step.epochs, step.pattern);
    },
  ),
};
