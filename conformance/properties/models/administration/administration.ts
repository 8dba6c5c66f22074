/**
 * The model of an operator's work: administrative requests in any order, with writes and faults between them.
 * A request must change what it names and nothing else (`invariants.ts`).
 *
 * `administration` has three brokers, `administration-on-one-broker` any number. Changes of brokers and of
 * the whole cluster count as faults, because they need a cluster of their own.
 */
import { promised } from '../../../driver/waits.ts';
import { frequentWork } from '../../../faults/situation-cases.ts';
import {
  acceptedConfigs,
  createTopic,
  durableTopicSettings,
  untilTopicInSync,
} from '../../../testkit/cluster/durable-topics.ts';
import { partitionApis } from '../../../testkit/cluster/partition-requests.ts';
import { dayMs } from '../../../testkit/records/retention.ts';
import type { Model, ScenarioContext } from '../../scenarios/model.ts';
import { AdminState, type Topic, timeoutMs } from './admin-state.ts';
import { effects, probe } from './effects.ts';
import { clusterFaultSteps, repair, restartSteps } from './faults.ts';
import { checkInvariants, describe, invariants } from './invariants.ts';
import { directorySteps, replicaSteps } from './move-steps.ts';
import { nextRecord, tryWrite } from './records.ts';
import { Resource, type Values } from './resource.ts';
import { clusterSettingSteps, configure, topicSettingSteps } from './setting-steps.ts';
import { dynamicSettings, type Scope } from './setting-values.ts';
import { create, topicSteps } from './topic-steps.ts';

type Settings = Readonly<Record<string, string>>;

const unlimited = { 'retention.ms': '-1', 'retention.bytes': '-1' };

/** Keeps the settings that can be changed dynamically in this scope. */
const dynamicOf = (scope: Scope, values: Values = new Map()): Values =>
  new Map([...values].filter(([name]) => dynamicSettings[scope].has(name)));

/** Returns those of the topic settings that the subject accepts. */
async function accepted(
  { brokers, context, replicationFactor }: AdminState,
  configs: Settings,
): Promise<Settings> {
  return await acceptedConfigs(brokers, {
    name: context.topicName('settings'),
    partitions: 1,
    replicationFactor,
    configs,
  });
}

/** Creates a topic that no step changes, and adds it to the model. */
async function addBystander(
  admin: AdminState,
  label: string,
  partitions: number,
  own: Settings,
): Promise<Topic> {
  const { brokers, replicationFactor } = admin;
  const slot = admin.newSlot(label);
  const configs = { ...admin.neededSettings, ...own };
  await createTopic(brokers, { name: slot.name, partitions, replicationFactor, configs });
  const view = await untilTopicInSync(brokers, slot.name);
  admin.hasReplicas = view.partitions.every(({ replicas }) => replicas.length >= 3);
  admin.bystanders.push(slot);
  return admin.noteCreation(slot, partitions, new Map(Object.entries(configs)));
}

/**
 * Asks for the values that topics, and with a cluster of its own brokers and groups, have before any change.
 */
async function learnDefaults(admin: AdminState): Promise<void> {
  const { brokers, context, defaults, ofGroup, replicationFactor } = admin;
  const described = async (node: number, ...resources: Resource[]): Promise<Values[]> =>
    await brokers.waitFor(promised('CFG-016', 'a response to DescribeConfigs'), () =>
      describe(admin, node, resources),
    );
  const { name } = admin.newSlot('defaults');
  await createTopic(brokers, { name, partitions: 1, replicationFactor });
  await untilTopicInSync(brokers, name);
  const [ofTopic] = await described(brokers.running[0]!, new Resource('topic', name, ''));
  admin.topicDefaults = dynamicOf('topic', ofTopic);
  if (!context.hasFaults) return;
  for (const [node, resource] of admin.ofBrokers)
    resource.initial = dynamicOf('broker', (await described(node, resource))[0]);
  const [ofAll = []] = await described(brokers.running[0]!, defaults);
  defaults.initial = admin.ofBrokers.get(brokers.running[0]!)!.initial;
  defaults.apply(new Map(ofAll));
  for (const key of defaults.own.keys()) defaults.needed.add(key);
  // Older releases fail the whole request for a resource type that they do not know.
  if (brokers.client.versions('ConsumerGroupHeartbeat'))
    ofGroup.initial = dynamicOf('group', (await describe(admin, brokers.running[0]!, [ofGroup]))?.[0]);
  // A value that does not follow its default before any request says nothing about the requests.
  const anyTopic = admin.settingsOfNewTopic();
  for (const resource of [anyTopic, ofGroup, ...admin.ofBrokers.values()])
    resource.initial = new Map(
      [...resource.initial].filter(([key, value]) => resource.valueOf(key) === value),
    );
  admin.topicDefaults = anyTopic.initial;
}

/**
 * Prepares a scenario: learns the subject's defaults, and creates the clients, the two topics that the steps
 * name, and three *bystanders*, which no step may affect. `plain` has the default settings, `strict` has
 * settings whose effect a Produce shows, and `old` has a record that the default retention would delete.
 */
async function begin(
  context: ScenarioContext,
  replicationFactor: number,
  needed: Settings,
): Promise<AdminState> {
  const admin = new AdminState(context, replicationFactor);
  await learnDefaults(admin);
  const keepsRecords =
    admin.topicDefaults.get('retention.ms') === '604800000' &&
    admin.topicDefaults.get('retention.bytes') === '-1';
  admin.neededSettings = await accepted(admin, { ...needed, ...(!keepsRecords && unlimited) });
  await addBystander(admin, 'plain', 4, {});
  const examples = Object.fromEntries(effects.map(({ setting, example }) => [setting, example]));
  const strict = await addBystander(admin, 'strict', 1, await accepted(admin, examples));
  for (const effect of effects) {
    const isShown = async () => (await probe(strict.logs[0]!.partition, strict.prefix, effect)) || undefined;
    if (strict.settings.own.has(effect.setting) && (await admin.brokers.firstUse(isShown)))
      admin.effects = [...admin.effects, effect];
    else
      context.noteGap('not-offered', `the effect of ${effect.setting}, which a new topic does not show`, []);
  }
  // The topic `old` loses its record if a request resets its retention.
  const retention = await accepted(admin, unlimited);
  if ('retention.ms' in retention) {
    const old = await addBystander(admin, 'old', 1, retention);
    const record = await nextRecord(old, old.logs[0]!);
    await tryWrite(old.logs[0]!, { ...record, timestamp: record.timestamp! - 10n * dayMs });
    old.isSealed = true;
  }
  await admin.clients.open();
  for (const at of admin.slots.keys()) await create(admin, at, new Map());
  await checkInvariants(admin);
  return admin;
}

/** Ends the fault, and gives the brokers the settings that they had, because a cluster may be used again. */
async function restore(admin: AdminState): Promise<void> {
  await repair(admin);
  if (!admin.brokers.client.versions('IncrementalAlterConfigs')) return;
  for (const resource of [admin.defaults, ...admin.ofBrokers.values()]) {
    const changed = [...resource.own.keys()].filter((name) => !resource.needed.has(name));
    const deletions = new Map(changed.map((name) => [name, null]));
    await configure(admin, resource, deletions, { api: 'IncrementalAlterConfigs', manner: 'once' });
  }
}

const common = {
  apis: { ...partitionApis, Metadata: 4 },
  since: '2.4',
  limits: { attempts: 24, newStarts: 1, lastStepMs: 100_000 },
  attemptsOnNewClusters: 16,
  async end(admin: AdminState): Promise<void> {
    await repair(admin);
    // What a request has left under a name shows in the next topic.
    for (const [at, { topic }] of admin.slots.entries()) if (!topic) await create(admin, at, new Map());
    admin.hasRecovered = false;
    for (const [api, hasSucceeded] of admin.succeeded)
      if (!hasSucceeded)
        admin.context.noteGap(
          'not-offered',
          `the effects of ${api}, because it was always refused in this sequence`,
          [],
        );
    await checkInvariants(admin);
    if (!admin.context.hasFaults) return;
    await restore(admin);
    await checkInvariants(admin);
  },
  restore,
  async discard(admin: AdminState): Promise<void> {
    if (admin.brokers.client.versions('DeleteTopics'))
      await admin.send('DeleteTopics', { topicNames: admin.names, timeoutMs }, { upTo: 5 });
  },
} satisfies Partial<Model<AdminState>>;

const checks = [...Object.values(invariants), 'CFG-038'] as const;

export const administration: Model<AdminState> = {
  ...common,
  name: 'administration',
  why: 'Whatever an operator does, each request changes what it names and nothing else, and all replicas catch up.',
  checks,
  nodes: 3,
  steps: { ...topicSteps, ...topicSettingSteps, ...replicaSteps },
  faults: {
    checks: [],
    steps: { ...clusterSettingSteps, ...clusterFaultSteps },
    optionalConfig: frequentWork,
  },
  begin: async (context) => await begin(context, 3, durableTopicSettings),
};

export const administrationOnOneBroker: Model<AdminState> = {
  ...common,
  name: 'administration-on-one-broker',
  why: 'Whatever an operator does, each request changes what it names and nothing else, also after a restart.',
  checks,
  steps: { ...topicSteps, ...topicSettingSteps, ...directorySteps },
  faults: {
    checks: [],
    steps: { ...clusterSettingSteps, ...restartSteps },
    needsFlush: true,
    optionalConfig: { ...frequentWork, 'log.dirs': 'data,data-2' },
  },
  begin: async (context) => await begin(context, context.client.replicationFactor, context.durable),
};
