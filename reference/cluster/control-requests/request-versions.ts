/**
 * The versions of the controller's requests, by `inter.broker.protocol.version`: a broker of that release
 * must understand them.
 *
 * Shape   a table, the newest first.
 * Units   `3.4-IV0` is read as [3, 4, 0]; a release without `-IV` is its last version.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/ControllerChannelManager.scala#AbstractControllerBrokerRequestBatch
 */
export interface RequestVersions {
  readonly leaderAndIsr: number;
  readonly updateMetadata: number;
  readonly stopReplica: number;
}

const VERSIONS: readonly (readonly [since: string, versions: RequestVersions])[] = [
  ['3.4-IV0', { leaderAndIsr: 7, updateMetadata: 8, stopReplica: 4 }],
  ['3.2-IV0', { leaderAndIsr: 6, updateMetadata: 7, stopReplica: 3 }],
  ['2.8-IV1', { leaderAndIsr: 5, updateMetadata: 7, stopReplica: 3 }],
  ['2.6-IV0', { leaderAndIsr: 4, updateMetadata: 6, stopReplica: 3 }],
  ['2.4-IV1', { leaderAndIsr: 4, updateMetadata: 6, stopReplica: 2 }],
  ['2.4-IV0', { leaderAndIsr: 3, updateMetadata: 5, stopReplica: 1 }],
  ['2.2-IV0', { leaderAndIsr: 2, updateMetadata: 5, stopReplica: 1 }],
  ['1.0-IV0', { leaderAndIsr: 1, updateMetadata: 4, stopReplica: 0 }],
  ['0.10.2-IV0', { leaderAndIsr: 0, updateMetadata: 3, stopReplica: 0 }],
  ['0.10.0-IV1', { leaderAndIsr: 0, updateMetadata: 2, stopReplica: 0 }],
  ['0.9.0', { leaderAndIsr: 0, updateMetadata: 1, stopReplica: 0 }],
];
const OLDEST: RequestVersions = { leaderAndIsr: 0, updateMetadata: 0, stopReplica: 0 };

export const requestVersions = (protocolVersion: string): RequestVersions =>
  VERSIONS.find(([since]) => isAtLeast(protocolVersion, since))?.[1] ?? OLDEST;

/** The metadata versions that a broker in ZooKeeper mode reports to KRaft controllers, from level 8 on. */
const METADATA_LEVELS = [
  '3.4-IV0',
  '3.5-IV0',
  '3.5-IV1',
  '3.5-IV2',
  '3.6-IV0',
  '3.6-IV1',
  '3.6-IV2',
  '3.7-IV0',
  '3.7-IV1',
  '3.7-IV2',
  '3.7-IV3',
  '3.7-IV4',
  '3.8-IV0',
  '3.9-IV0',
];
const FIRST_LEVEL = 8;

/** The level of metadata.version that belongs to the protocol version; 0 before 3.4. */
export function protocolLevel(protocolVersion: string): number {
  const at = METADATA_LEVELS.findLastIndex((since) => isAtLeast(protocolVersion, since));
  return at < 0 ? 0 : FIRST_LEVEL + at;
}

export function isAtLeast(protocolVersion: string, since: string): boolean {
  const [own, other] = [numbersOf(protocolVersion), numbersOf(since)];
  const at = own.findIndex((number, index) => number !== other[index]);
  return at === -1 || own[at]! > (other[at] ?? -1);
}

function numbersOf(protocolVersion: string): number[] {
  const [release = '', internal] = protocolVersion.split('-IV');
  return [...release.split('.'), internal ?? Number.POSITIVE_INFINITY].map(Number);
}
