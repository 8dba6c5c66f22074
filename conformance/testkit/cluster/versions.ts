/**
 * A few versions of an API instead of all of them, for rules that do not depend on the version: the oldest,
 * the one in daily use, and the newest.
 */

import type { Client } from '../../driver/client/client.ts';
import { CaseEnded } from '../../driver/endings.ts';

export const fewVersions = ['lowest', 'usual', 'highest'] as const;

/**
 * For each API: the first version that the requirements cover, and the last one that has topic names or is
 * not yet flexible.
 */
const known = {
  Fetch: { from: 4, usual: 12 },
  ListOffsets: { from: 1, usual: 5 },
  OffsetForLeaderEpoch: { from: 1, usual: 3 },
} as const;

/** The version at this position in the range that the subject offers; never below `from`. */
export function versionAt(client: Client, api: keyof typeof known, place: unknown, from = 0): number {
  const range = client.versions(api) ?? { min: 0, max: client.version(api) };
  const lowest = Math.max(range.min, known[api].from, from);
  if (place === 'lowest') return Math.min(lowest, range.max);
  return place === 'highest' ? range.max : Math.min(Math.max(known[api].usual, lowest), range.max);
}

/** Ends the case as inapplicable unless the subject has each API from this version on. */
export function requireApis(client: Client, apis: Readonly<Record<string, number>>): void {
  for (const [api, least] of Object.entries(apis))
    if (client.version(api) < least)
      throw new CaseEnded({ kind: 'inapplicable', reason: `the subject does not offer ${api} v${least}` });
}
