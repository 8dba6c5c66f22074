/**
 * Compares the results that a client has printed on two brokers.
 *
 * Shape   each value has a path, such as `describeTopics.orders.partitions.0.leader`. An entry of a list is
 *         named by its topic, partition or group, because no list has a prescribed order.
 */
import { type Difference, isPermitted } from './permitted-differences.ts';

const hourMs = 3_600_000;
const nameField =
  /^(name|key|config_?names?|topic|group(_?id)?|partition(_?(id|index))?|transactional_?id|id)$/i;
/** Each cluster has other addresses, directories, free space and random ids. */
const ofCluster =
  /\.(port|cluster(_?id)?|topic_?id|uuid|member_?id|consumerId|id|(log_?)?dir|usableBytes)(\.|$)/i;
/** A directory or a member id as the key of a map. */
const keyOfCluster = /^\/.*|.*-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
/** Lists have the topics and groups of the other programs, which run at the same time. */
const ofPrograms = /\b(own|ktck)-/;

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

function nameOf(entry: unknown, position: number): string {
  if (!isObject(entry)) return String(entry);
  if (Array.isArray(entry)) return String(entry[0]);
  const named = Object.entries(entry).filter(([key, value]) => nameField.test(key) && !isObject(value));
  const names = named.filter(([key, value]) => !/^id$/i.test(key) || typeof value === 'number');
  return names.map(([, value]) => value).join('-') || String(position);
}

function* valuesIn(path: string, value: unknown, nowMs: number): Iterable<[string, string]> {
  if (Array.isArray(value))
    for (const [position, entry] of value.entries())
      yield* valuesIn(`${path}.${nameOf(entry, position)}`, entry, nowMs);
  else if (isObject(value))
    for (const [key, inner] of Object.entries(value))
      yield* valuesIn(`${path}.${key.replace(keyOfCluster, 'any')}`, inner, nowMs);
  else yield [path, JSON.stringify(Math.abs(Number(value) - nowMs) < hourMs ? 'now' : value)];
}

function valuesOf(lines: readonly string[], nowMs: number): Map<string, string> {
  const values = lines.flatMap((line) => {
    const [, call, json] = /^(\w+) (.*)$/.exec(line) ?? [];
    return call ? [...valuesIn(call, JSON.parse(json!), nowMs)] : [];
  });
  return new Map(
    values.filter(([path]) => !ofCluster.test(path) && !(path.startsWith('list') && ofPrograms.test(path))),
  );
}

const callOf = (path: string): string => path.split('.')[0]!;

/** Returns the calls that have failed, each with its error. */
export const failuresIn = (lines: readonly string[]): string[] =>
  lines.filter((line) => /^\w+ \{"failure"/.test(line));

/** Returns the differences that harm the application. A call that has failed is one difference. */
export function harmfulDifferences(
  onReference: readonly string[],
  found: readonly string[],
  broker: string,
  nowMs: number,
): Difference[] {
  const [expected, actual] = [valuesOf(onReference, nowMs), valuesOf(found, nowMs)];
  const hasFailed = (path: string): boolean => actual.has(`${callOf(path)}.failure`);
  return [...new Set([...expected.keys(), ...actual.keys()])]
    .filter((path) => !hasFailed(path) || path === `${callOf(path)}.failure`)
    .map((path) => ({ path, onReference: expected.get(path), found: actual.get(path) }))
    .filter((each) => each.onReference !== each.found && !isPermitted(each, broker));
}
