/**
 * The steps of the model `administration` that change the settings of topics, brokers and groups, with either
 * API, and those that change quotas, credentials and ACLs. A step's `manner` says whether its request is
 * valid, only validated, or has a flaw.
 */
import type { Api } from '../../../wire/messages.ts';
import { between, distinct, listOf, oneOf, recordOf } from '../../scenarios/fields.ts';
import { type StepKind, type StepKinds, stepKind } from '../../scenarios/model.ts';
import { servesStep } from '../../scenarios/served-steps.ts';
import type { AdminState, Manner } from './admin-state.ts';
import { effects } from './effects.ts';
import { entries, refusedRequests } from './entries.ts';
import { settingText } from './invariants.ts';
import { operation } from './operation.ts';
import type { Resource, Values } from './resource.ts';
import { dynamicSettings, harmlessValue, isConstant, topicSettingOf } from './setting-values.ts';

/** `value` chooses one of two harmless values; null deletes the setting. */
type Change = { readonly name: string; readonly value: number | null };

/** Returns the field that draws up to four changes of these settings. */
const changesOf = (names: readonly string[]) =>
  listOf(recordOf({ name: oneOf(...names), value: oneOf(0, 0, 1, null) }), 1, 4);

/** The topic settings whose effect a Produce shows at once. */
const withEffect = effects.map(({ setting }) => setting);
const ofBrokers = [...dynamicSettings.broker.values()];
const topicDefaults = ofBrokers.map(({ name }) => name).filter((name) => topicSettingOf.has(name));
const defaultsWithEffect = topicDefaults.filter((name) => withEffect.includes(topicSettingOf.get(name)!));
/** Repeats the names `count` times, so that they are drawn more often. */
const times = (count: number, names: readonly string[]): string[] =>
  Array.from({ length: count }, () => names).flat();

export const topicChanges = changesOf([...times(4, withEffect), ...dynamicSettings.topic.keys()]);

/** For each scope, a setting with a value that no release accepts. */
export const flaws = {
  topic: ['segment.ms', 'no-number'],
  broker: ['log.cleaner.io.buffer.size', 'no-number'],
  group: ['consumer.session.timeout.ms', 'no-number'],
} as const;

/**
 * Converts drawn changes into harmless values of the settings. The settings that the subject does not
 * describe are left out.
 */
export function valuesOf({ scope, initial, own, needed }: Resource, changes: readonly Change[]): Values {
  return new Map(
    distinct(changes, ({ name }) => name)
      .filter(({ name }) => initial.has(name))
      .map(({ name, value }) => {
        const which = value ?? (needed.has(name) || isConstant(name) ? 0 : null);
        const present = (needed.has(name) ? own.get(name) : undefined) ?? initial.get(name)!;
        return [name, which === null ? null : harmlessValue(scope, name, which, present)];
      }),
  );
}

/** Changes the settings of a resource with this API, and updates the model by the outcome. */
export async function configure(
  admin: AdminState,
  resource: Resource,
  changes: Values,
  { api, manner }: { readonly api: Api; readonly manner: Manner },
): Promise<void> {
  const node = resource.scope === 'broker' && resource.name !== '' ? Number(resource.name) : undefined;
  if (changes.size === 0 || (node !== undefined && !admin.brokers.running.includes(node))) return;
  // AlterConfigs deletes the settings that it does not name.
  const replaces = api === 'AlterConfigs';
  const all = new Map([...(replaces ? resource.own : []), ...changes]);
  const configs = [...new Map([...all, ...(manner === 'refused' ? [flaws[resource.scope]] : [])])]
    .filter(([, value]) => !replaces || value !== null)
    .map(([name, value]) => ({ name, value, ...(!replaces && { configOperation: value === null ? 1 : 0 }) }));
  const resources = [{ resourceType: resource.type, resourceName: resource.name, configs }];
  const body = { resources, validateOnly: manner === 'validated' };
  const outcome = await admin.send(replaces ? 'AlterConfigs' : 'IncrementalAlterConfigs', body, {
    manner,
    node,
  });
  if (outcome === 'accepted') resource.apply(changes);
  if (outcome === 'refused')
    for (const [name, value] of changes) admin.refused.add(`${settingText(name)}=${value}`);
  if (outcome !== 'unknown') return;
  for (const name of replaces ? resource.initial.keys() : [...all.keys(), flaws[resource.scope][0]])
    resource.unknown.add(name);
}

/**
 * Defines the two steps that change the settings of a resource. The pair of numbers says how many steps of a
 * scenario use IncrementalAlterConfigs, and how many AlterConfigs.
 */
function changing(
  name: string,
  [incremental, replacing]: readonly [number, number],
  changes: ReturnType<typeof changesOf>,
  resourceOf: (admin: AdminState, target: number) => Resource | undefined,
): StepKinds<AdminState> {
  const kind = (api: Api, count: number): StepKind<AdminState> =>
    operation(
      api,
      count,
      { target: between(0, 2), changes },
      async (admin, { target, changes: drawn, manner }) => {
        const resource = resourceOf(admin, target);
        if (resource === undefined) return;
        await configure(admin, resource, valuesOf(resource, drawn), { api, manner });
        const slot = admin.slots.find(({ topic }) => topic?.settings === resource);
        for (const [key, value] of valuesOf(resource, drawn)) slot?.everSet.add(`${key}=${value}`);
      },
    );
  return {
    [`configure-${name}`]: kind('IncrementalAlterConfigs', incremental),
    [`replace-settings-of-${name}`]: kind('AlterConfigs', replacing),
  };
}

export const topicSettingSteps: StepKinds<AdminState> = changing(
  'topic',
  [6, 2],
  topicChanges,
  ({ slots }, target) => slots[target % slots.length]!.topic?.settings,
);

/** The steps that change what all cases on a cluster would share. */
export const clusterSettingSteps: StepKinds<AdminState> = {
  ...changing('defaults', [4, 1], changesOf(defaultsWithEffect), ({ defaults }) => defaults),
  ...changing(
    'brokers',
    [3, 1],
    changesOf([
      ...topicDefaults,
      ...ofBrokers.filter(({ dynamic }) => dynamic === 'cluster-wide').map(({ name }) => name),
    ]),
    ({ defaults }) => defaults,
  ),
  // With its own defaults for topics or groups, their settings would depend on the broker.
  ...changing(
    'broker',
    [3, 1],
    changesOf(
      ofBrokers
        .map(({ name }) => name)
        .filter((name) => !topicSettingOf.has(name) && !name.startsWith('group.')),
    ),
    ({ ofBrokers: resources }, target) => [...resources.values()][target % resources.size],
  ),
  ...changing('group', [1, 1], changesOf([...dynamicSettings.group.keys()]), ({ ofGroup }) => ofGroup),
  'set-entry': operation(
    'Metadata',
    4,
    { entry: oneOf(...Object.keys(entries)), value: oneOf(0, 1, null) },
    async (admin, { entry, value: which, manner }) => {
      const { apis, values, send } = entries[entry]!;
      if (!apis.every((api) => servesStep(admin.context, api))) return;
      const value = which === null ? null : values[which % values.length]!;
      const before = admin.entries.has(entry) ? admin.entries.get(entry) : null;
      const outcome = await send(admin, value, manner);
      if (outcome === 'refused') admin.refused.add(`${entry}=${value}`);
      const after = { accepted: value, refused: before, unknown: undefined }[outcome];
      admin.entries.set(entry, before === undefined ? undefined : after);
    },
  ),
  'send-refused': stepKind(
    2,
    { api: oneOf(...(Object.keys(refusedRequests) as Api[])) },
    async (admin: AdminState, { api }) => {
      if (servesStep(admin.context, api)) await admin.send(api, refusedRequests[api]!);
    },
  ),
};
