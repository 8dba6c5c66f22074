/**
 * The API versions that cases use: those that the subject advertises and that Kafka defines for the tested release.
 *
 * Shape   ranges include both ends, as in Kafka. Unstable versions are left out.
 * Source  spec/protocol/api-keys.ts; OURS: for an unknown release, the versions of the newest known release before it apply.
 */
import { apis } from '../../spec/protocol/api-keys.ts';
import { compareReleases } from './releases.ts';

/** A range of versions, both ends included. */
export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

const byName = new Map<string, (typeof apis)[number]>(apis.map((row) => [row.name, row]));
const byKey = new Map(apis.map((row) => [row.key, row]));
const releases = ['3.9.2', '4.3.1'] as const;

/** The API's name, or `undefined` for an unknown key. */
export const apiNameOf = (key: number): string | undefined => byKey.get(key)?.name;

/** The newest known release that is not newer than `release`, or else the oldest known one. */
export function knownRelease(release: string): (typeof releases)[number] {
  return releases.findLast((candidate) => compareReleases(candidate, release) <= 0) ?? releases[0];
}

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

/** The last versions without topic ids, which a client gets from Metadata v10 or CreateTopics v7 (KIP-516). */
const lastWithoutIds: Readonly<Record<string, number>> = {
  Fetch: 12,
  OffsetCommit: 9,
  OffsetFetch: 9,
  Produce: 12,
};

/** The advertised versions that the release specifies, without those whose topic ids a client cannot get. */
export function usableRange(
  advertised: ReadonlyMap<string, VersionRange>,
  api: string,
  release: string,
): VersionRange | undefined {
  const range = commonRange(advertised.get(api), specifiedRange(api, release));
  const max = lastWithoutIds[api];
  const hasIds =
    (advertised.get('Metadata')?.max ?? 10) >= 10 || (advertised.get('CreateTopics')?.max ?? 0) >= 7;
  if (max === undefined || hasIds) return range;
  return commonRange(range, { min: 0, max }) ?? range;
}
