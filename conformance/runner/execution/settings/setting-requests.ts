/**
 * Sends the requests by which changed-settings.ts reads the settings of a resource, and gives them their
 * former values. Nothing throws: a request without a readable response has failed.
 */
import { asList } from '../../../driver/client/destinations.ts';
import { perform } from '../../../driver/subject/perform.ts';
import { versionUpTo } from '../../../driver/subject/ranges.ts';
import { askOnce, flexibleApiVersions, type Session } from '../../../driver/subject/session.ts';
import { decodeResponse } from '../../../wire/request.ts';
import type { Tree } from '../../../wire/tree.ts';
import { type Change, type Resource, resourceTypes } from './setting-changes.ts';

/** The values that the resource itself has, by name. The value of a password is `null`. */
export type Settings = ReadonlyMap<string, string | null>;

const [setOperation, deleteOperation] = [0, 1];
const [upgrade, safeDowngrade] = [1, 2];
const pollMs = 50;

/**
 * Returns the `config_source` by which DescribeConfigs marks the values that the resource itself has, such as
 * 3 (DYNAMIC_DEFAULT_BROKER_CONFIG) for the defaults of all brokers.
 */
function ownSourceOf({ type, name }: Resource): number | undefined {
  if (type === resourceTypes.broker) return name === '' ? 3 : 2;
  const { topic, loggers, clientMetrics, group } = resourceTypes;
  return { [topic]: 1, [loggers]: 6, [clientMetrics]: 7, [group]: 8 }[Number(type)];
}

/** Returns the brokers to ask: the one whose settings these are, or else all. */
function nodesFor({ nodes }: Session, { type, name }: Resource): number[] {
  const ids = nodes.map(({ id }) => id);
  const isOfBroker = type === resourceTypes.broker || type === resourceTypes.loggers;
  const own = ids.filter((id) => isOfBroker && String(id) === name);
  return own.length > 0 ? own : ids;
}

/** Sends a request in the offered version nearest to `preferred`, and returns the body of its response. */
async function ask(
  { subject, deadlines, common }: Session,
  node: number,
  [api, preferred, body]: readonly [api: string, version: number, body: Tree],
): Promise<Tree | undefined> {
  const range = common(api);
  if (!range) return undefined;
  const version = versionUpTo(range, preferred);
  try {
    const reply = await askOnce(subject, node, deadlines.probeMs, [api, version, body]);
    return typeof reply === 'string' ? undefined : decodeResponse(api, version, reply).body;
  } catch {
    return undefined;
  }
}

/** Reads the settings, if possible at the broker `preferred`. Returns `undefined` if that fails. */
export async function readSettings(
  session: Session,
  resource: Resource,
  preferred: number,
): Promise<Settings | undefined> {
  const nodes = nodesFor(session, resource);
  const node = nodes.includes(preferred) ? preferred : nodes[0]!;
  if (resource.type === 'features') {
    const features = (await ask(session, node, flexibleApiVersions))?.finalizedFeatures;
    const levels = asList(features).map(({ name, maxVersionLevel }) => [
      String(name),
      String(maxVersionLevel),
    ]);
    return features ? new Map(levels as [string, string][]) : undefined;
  }

  const resources = [{ resourceType: resource.type, resourceName: resource.name, configurationKeys: null }];
  const [result] = asList((await ask(session, node, ['DescribeConfigs', 1, { resources }]))?.results);
  if (result?.errorCode !== 0) return undefined;
  const own = asList(result.configs).filter(({ configSource }) => configSource === ownSourceOf(resource));
  return new Map(own.map(({ name, value }) => [String(name), value as string | null]));
}

/**
 * Undoes the changes, and waits until the brokers describe the former values. Returns the names of the
 * settings that are not known to have them. If the former values are unknown, it removes the changed ones.
 */
export async function restoreSettings(
  session: Session,
  resource: Resource,
  former: Settings | undefined,
  changes: readonly Change[],
): Promise<string[]> {
  // A broker may describe an accepted change late, and one with a bug may apply a change that it refuses.
  const changed = changes.flatMap(({ api, names }) =>
    api === 'AlterConfigs' ? [...names, ...(former?.keys() ?? [])] : names,
  );
  const now = former && (await readSettings(session, resource, nodesFor(session, resource)[0]!));
  const names = [...new Set([...changed, ...(now ? differing(former, now) : [])])];
  if (names.length === 0) return [];
  if (former === undefined && resource.type === 'features') return names;

  const wanted = former ?? new Map();
  const settable = names.filter((name) => wanted.get(name) !== null);
  const send = async (some: readonly string[]): Promise<boolean> =>
    await isAccepted(session, resource, requestFor(session, resource, wanted, now, some));

  // One setting that cannot be restored makes the broker refuse the whole request.
  const refused: string[] = [];
  if (!(await send(settable)) && now)
    for (const name of settable) if (!(await send([name]))) refused.push(name);
  if (!now) return names;

  const accepted = settable.filter((name) => !refused.includes(name));
  const unapplied = await untilDescribed(session, resource, wanted, accepted);
  const unchanged = (name: string): boolean => refused.includes(name) && now.get(name) === wanted.get(name);
  return names.filter((name) => (accepted.includes(name) ? unapplied.includes(name) : !unchanged(name)));
}

/** Returns the names of the settings whose values differ. */
const differing = (one: Settings, other: Settings): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter((name) => one.get(name) !== other.get(name));

/** Builds the request that gives these settings the wanted values, or removes those that have none. */
function requestFor(
  { common, deadlines }: Session,
  { type, name: resourceName }: Resource,
  wanted: Settings,
  now: Settings | undefined,
  names: readonly string[],
): Parameters<typeof ask>[2] {
  if (type === 'features') {
    const featureUpdates = names.map((feature) => {
      const maxVersionLevel = Number(wanted.get(feature) ?? 0);
      const isUpgrade = maxVersionLevel > Number(now?.get(feature) ?? 0);
      return { feature, maxVersionLevel, upgradeType: isUpgrade ? upgrade : safeDowngrade };
    });
    return ['UpdateFeatures', 1, { timeoutMs: deadlines.probeMs, featureUpdates }];
  }

  const resource = { resourceType: type, resourceName };
  if (!common('IncrementalAlterConfigs')) {
    const configs = [...wanted].flatMap(([name, value]) => (value === null ? [] : { name, value }));
    return ['AlterConfigs', 1, { resources: [{ ...resource, configs }] }];
  }
  const configs = names.map((name) => ({
    name,
    value: wanted.get(name) ?? null,
    configOperation: wanted.has(name) ? setOperation : deleteOperation,
  }));
  return ['IncrementalAlterConfigs', 0, { resources: [{ ...resource, configs }] }];
}

/** Sends the request to one broker after the other, and returns whether one has accepted it. */
async function isAccepted(
  session: Session,
  resource: Resource,
  request: Parameters<typeof ask>[2],
): Promise<boolean> {
  for (const node of nodesFor(session, resource)) {
    const body = await ask(session, node, request);
    if (body && ![body, ...asList(body.responses ?? body.results)].some(({ errorCode }) => errorCode))
      return true;
  }
  return false;
}

/** Waits until each broker describes the wanted values, and returns the names for which one does not. */
async function untilDescribed(
  session: Session,
  resource: Resource,
  wanted: Settings,
  names: readonly string[],
): Promise<string[]> {
  const deadline = performance.now() + session.deadlines.probeMs;
  for (const node of nodesFor(session, resource))
    for (;;) {
      const now = await readSettings(session, resource, node);
      const open = names.filter((name) => !now || differing(wanted, now).includes(name));
      if (open.length === 0) break;
      if (performance.now() > deadline) return open;
      await perform(session.subject, 'time.advance', { ms: pollMs }).catch(() => undefined);
    }
  return [];
}
