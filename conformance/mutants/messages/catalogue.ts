/**
 * A *limitation* makes a correct broker wrong, unfinished or different on purpose. This finds one by the name
 * that `builtin:limited/NAME` gives it, and draws combinations of names from a seed. A limitation that has a
 * state, or that only one test needs, has no name: the test builds it, often with struct-changes.ts or
 * wrong-data.ts.
 *
 * Shape   a name is `kind` or `kind:what`, or `kind:what:number`; see `limitationForms`. Where requests are
 *         not served, the API `others` stands for all except ApiVersions.
 */

import { apis } from '../../../spec/protocol/api-keys.ts';
import { configDefinition } from '../../../spec/protocol/configs.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { chanceOf } from '../../driver/chance.ts';
import { specifiedRange } from '../../driver/subject/ranges.ts';
import { seriousBugs, smallBugs } from './bugs.ts';
import { namedDefects } from './defects.ts';
import { designs } from './designs.ts';
import { brokerOfStage, ignoredFeatures } from './features.ts';
import type { Limitation } from './limitation.ts';
import {
  forcedFactor,
  hiddenReplicas,
  ignoredAssignments,
  otherNodeIds,
  refusedAssignments,
} from './placement.ts';
import { clampedSetting, ignoredSetting, refusedBrokerSettings, refusedSetting } from './settings.ts';
import { wrongResponseForms, wrongResponseNamed } from './wrong-responses.ts';

const release = newestRelease;
const afterApiVersions = apis.map(({ name }) => name).filter((name) => name !== 'ApiVersions');

const placements: Readonly<Record<string, Limitation>> = {
  'refuses-assignments': refusedAssignments,
  'ignores-assignments': ignoredAssignments,
  'forces-factor': forcedFactor,
  'hides-replicas': hiddenReplicas,
};
const bugs = Object.entries({ ...smallBugs, ...seriousBugs, ...namedDefects }).map(
  ([name, bug]) => [`fault:${name}`, bug] as const,
);
const ids: Readonly<Record<string, Limitation>> = {
  'other-ids': otherNodeIds,
  'other-client-ids': { apis: [], hasOtherClientIds: true },
};
const fixed = new Map<string, Limitation>([
  ['lists-missing-apis', { apis: [], listsMissingApis: true }],
  [
    'no-feature-levels',
    {
      apis: ['ApiVersions'],
      response: (body) => ('finalizedFeatures' in body ? { ...body, finalizedFeatures: [] } : body),
    },
  ],
  ['refuses-broker-settings', refusedBrokerSettings],
  ...Object.entries(placements),
  ...Object.entries(ids),
  ...Object.entries(designs),
  ...bugs,
  ...Object.entries(ignoredFeatures).map(([id, ignored]) => [`ignores-feature:${id}`, ignored] as const),
]);

export const limitationForms: readonly string[] = [
  ...['hides:API', 'min:API:VERSION', 'max:API:VERSION'],
  ...['drops:API:VERSION', 'closes:API:VERSION', 'truncates:API:VERSION', 'echoes:API:VERSION'],
  ...['refuses:SETTING', 'ignores:SETTING', 'clamps:SETTING:MINIMUM'],
  'stage:NUMBER',
  ...wrongResponseForms,
  ...fixed.keys(),
];

/** Returns the limitation with this name, or `undefined`. */
export function limitationNamed(name: string): Limitation | undefined {
  const [, kind, what = '', number] = /^(\w+):([\w.]+)(?::(\d+))?$/.exec(name) ?? [];
  const form = number === undefined ? kind : `${kind} number`;
  const within = (min: number, max: number): Limitation => ({ apis: [], versions: { [what]: { min, max } } });
  if (form === 'stage') return brokerOfStage(Number(what));
  if (specifiedRange(what, release)) {
    if (form === 'hides') return within(0, -1);
    if (form === 'min number') return within(Number(number), Number.POSITIVE_INFINITY);
    if (form === 'max number') return within(0, Number(number));
  }
  if (kind === 'drops' || kind === 'closes' || kind === 'truncates' || kind === 'echoes') {
    const unserved = { from: Number(number ?? 0), how: kind } as const;
    if (what === 'others') return { apis: afterApiVersions, unserved };
    if (specifiedRange(what, release)) return { apis: [what], unserved };
  }
  if (configDefinition(release, 'topic', what)) {
    if (form === 'refuses') return refusedSetting(what);
    if (form === 'ignores') return ignoredSetting(what);
    if (form === 'clamps number') return clampedSetting(what, Number(number));
  }
  return fixed.get(name) ?? wrongResponseNamed(name, release);
}

/**
 * The names of `builtin:self/NAME`, with their limitations. All but the first two answer ApiVersions v0, so
 * that a run begins.
 */
export const selfTests: ReadonlyMap<string, readonly string[]> = new Map([
  ['mute', ['drops:ApiVersions', 'drops:others']],
  ['parrot', ['echoes:ApiVersions', 'echoes:others']],
  ['null', ['drops:ApiVersions:1', 'drops:others']],
  ['echo', ['echoes:ApiVersions:1', 'echoes:others']],
  ['lying-apiversions', ['closes:ApiVersions:1', 'closes:others']],
  ['out-of-order', ['fault:reversed-responses']],
]);

/** No client works without these APIs, so a limitation removes only some of their versions. */
const basicApis = ['Metadata', 'Produce', 'Fetch', 'ListOffsets'];
const otherApis = [
  ...['CreateTopics', 'DeleteTopics', 'CreatePartitions', 'DeleteRecords', 'OffsetForLeaderEpoch'],
  ...['DescribeConfigs', 'AlterConfigs', 'IncrementalAlterConfigs', 'DescribeCluster', 'DescribeLogDirs'],
  ...['ElectLeaders', 'AlterPartitionReassignments', 'ListPartitionReassignments', 'DescribeTopicPartitions'],
  ...['FindCoordinator', 'JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup', 'OffsetCommit', 'OffsetFetch'],
  ...['DescribeGroups', 'ListGroups', 'DeleteGroups', 'OffsetDelete'],
  ...['ConsumerGroupHeartbeat', 'ConsumerGroupDescribe'],
  ...['InitProducerId', 'AddPartitionsToTxn', 'AddOffsetsToTxn', 'TxnOffsetCommit', 'EndTxn'],
  ...['WriteTxnMarkers', 'DescribeProducers', 'DescribeTransactions', 'ListTransactions'],
];
const settings = [
  ...['segment.bytes', 'segment.ms', 'flush.messages', 'index.interval.bytes', 'min.cleanable.dirty.ratio'],
  ...['retention.ms', 'retention.bytes', 'cleanup.policy', 'delete.retention.ms', 'compression.type'],
  ...['max.message.bytes', 'message.timestamp.type', 'min.insync.replicas', 'unclean.leader.election.enable'],
];

/** Returns the names of all limitations that remove the lowest or the highest versions of this API. */
function narrowed(api: string): string[] {
  const { min, max } = specifiedRange(api, release)!;
  return Array.from({ length: max - min }, (_, at) => [
    `max:${api}:${min + at}`,
    `min:${api}:${min + at + 1}`,
  ]).flat();
}

/** A combination has at most one limitation of each family. */
const families: readonly (readonly string[])[] = [
  otherApis.map((api) => `hides:${api}`),
  basicApis.flatMap(narrowed),
  otherApis.flatMap(narrowed),
  settings.flatMap((setting) => [`refuses:${setting}`, `ignores:${setting}`]),
  ['clamps:segment.bytes:1048576', 'clamps:segment.ms:600000'],
  Object.keys(placements),
  Object.keys(ids),
  ['admits-at-once', 'no-log-start', 'null-metadata', 'refused-at-zero', 'no-cleaner', 'no-retention'].map(
    (name) => `fault:${name}`,
  ),
];

export const drawableLimitations: readonly string[] = families.flat();

/** Draws the names of two to four limitations. */
export function drawLimitations(seed: number): string[] {
  const random = chanceOf(seed, 'limitations');
  const chosen = [...families];
  for (const count = 2 + random(3); chosen.length > count;) chosen.splice(random(chosen.length), 1);
  return chosen.map((family) => family[random(family.length)]!);
}
