/**
 * The API versions that cases use: those that the subject advertises and that Kafka defines for the tested
 * release.
 *
 * Shape   ranges include both ends, as in Kafka. Unstable versions are left out.
 * Source  spec/protocol/api-keys.ts; OURS: for an unknown release, the versions of `knownRelease` apply.
 */
import { apis, type ReleaseName } from '../../../spec/protocol/api-keys.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';

/** A range of versions, both ends included. */
export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

const byName = new Map<string, (typeof apis)[number]>(apis.map((row) => [row.name, row]));
const byKey = new Map(apis.map((row) => [row.key, row]));

/** The API's name, or `undefined` for an unknown key. */
export const apiNameOf = (key: number): string | undefined => byKey.get(key)?.name;

/**
 * The known release that has all versions of this one: releases only add versions, except 4.0, which removed
 * old ones (KIP-896).
 */
export const knownRelease = (release: string): ReleaseName =>
  (Number.parseInt(release, 10) || 0) < 4 ? '3.9.2' : newestRelease;

/** The versions that the specification defines for this release. */
export function specifiedRange(api: string, release: string): VersionRange | undefined {
  const row = byName.get(api)?.releases[knownRelease(release)];
  if (!row || 'removed' in row) return undefined;
  return { min: row.min, max: row.maxStable };
}

/** The intersection of both ranges, or `undefined` if it is empty. */
export function commonRange(
  a: VersionRange | undefined,
  b: VersionRange | undefined,
): VersionRange | undefined {
  if (!a || !b) return undefined;
  const range = { min: Math.max(a.min, b.min), max: Math.min(a.max, b.max) };
  return range.min <= range.max ? range : undefined;
}

/** The newest version of the range up to `limit`, or its oldest where all are newer. */
export const versionUpTo = ({ min, max }: VersionRange, limit: number): number =>
  Math.max(min, Math.min(max, limit));

/**
 * The last versions without topic ids, which a client gets from Metadata v10 or CreateTopics v7 (KIP-516).
 */
const lastWithoutIds: Readonly<Record<string, number>> = {
  Fetch: 12,
  OffsetCommit: 9,
  OffsetFetch: 9,
  Produce: 12,
};

export const needsTopicIds = (api: string, version: number): boolean =>
  version > (lastWithoutIds[api] ?? version);

/** The part of the range that names topics, if there is one. */
export const withoutTopicIds = (api: string, range: VersionRange | undefined): VersionRange | undefined =>
  (range && commonRange(range, { min: 0, max: lastWithoutIds[api] ?? range.max })) ?? range;

/** By API, the advertised versions that get no readable response. */
export type UnservedVersions = Readonly<Record<string, readonly number[]>>;

/** The lowest versions that cases use of the APIs that nearly all of them need. */
export const lowestUsedVersion: Readonly<Record<string, number>> = { Metadata: 1, Produce: 3, Fetch: 4 };

/**
 * The longest part of the range without an unserved version. An API that nearly all cases need stays, so that
 * they fail.
 */
function servedPart(
  api: string,
  range: VersionRange | undefined,
  unserved: readonly number[] = [],
): VersionRange | undefined {
  if (!range || unserved.length === 0) return range;
  const [longest] = [-1, ...unserved]
    .flatMap(
      (before, at) => commonRange(range, { min: before + 1, max: (unserved[at] ?? range.max + 1) - 1 }) ?? [],
    )
    .filter(({ max }) => max >= (lowestUsedVersion[api] ?? 0))
    .sort((a, b) => b.max - b.min - (a.max - a.min));
  return longest ?? (api in lowestUsedVersion ? range : undefined);
}

/**
 * The advertised versions that the release specifies and that are served, without those whose topic ids a
 * client cannot get.
 */
export function usableRange(
  advertised: ReadonlyMap<string, VersionRange>,
  api: string,
  release: string,
  unserved: UnservedVersions = {},
): VersionRange | undefined {
  const specified = (name: string): VersionRange | undefined =>
    commonRange(advertised.get(name), specifiedRange(name, release));
  const highest = (name: string): number | undefined =>
    servedPart(name, specified(name), unserved[name])?.max;
  const range = specified(api);
  const lacksIds =
    api in lastWithoutIds && (highest('Metadata') ?? 10) < 10 && (highest('CreateTopics') ?? 0) < 7;
  return servedPart(api, lacksIds ? withoutTopicIds(api, range) : range, unserved[api]);
}

/**
 * Why no case uses an API that the subject advertises only in versions that the release has removed, and what
 * to change.
 */
export function onlyRemovedVersions(
  {
    advertised,
    release,
  }: { readonly advertised: ReadonlyMap<string, VersionRange>; readonly release: string },
  api: string,
): string | undefined {
  const offered = advertised.get(api);
  const specified = specifiedRange(api, release);
  if (!offered || !specified || offered.max < 0 || offered.max >= specified.min) return undefined;
  const orOlder = api in lowestUsedVersion ? '' : ', or set claims.release to 3.9.2 in the subject file';
  return `the subject offers ${api} only up to v${offered.max}, which Kafka ${release} no longer has; implement v${specified.min}${orOlder}`;
}

/** The versions that can carry zstd (KIP-110). Without them the planner leaves out the axis value `zstd`. */
export const zstdApis = { Produce: 7, Fetch: 10 };
