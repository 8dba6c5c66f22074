/**
 * Divides the selected cases among several runs, for example on several CI machines: `--shard 2/3`.
 *
 * The longest case goes to the shard with the least to do so far, so that all shards take about the same
 * time. Cases that share faults count as one. The same cases and durations give the same shards everywhere.
 */
import type { CaseDefinition, CaseOutline } from '../../case.ts';
import { digest } from '../../driver/chance.ts';
import { clusterKeyOf } from '../case-groups.ts';
import { type Durations, plannedMs } from '../durations.ts';

/** `index` counts from 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** Reads `2/3`; `undefined` for anything else. */
export function parseShard(text: string): Shard | undefined {
  const [, index, count] = /^(\d{1,6})\/(\d{1,6})$/.exec(text)?.map(Number) ?? [];
  return index !== undefined && count !== undefined && index >= 1 && index <= count
    ? { index, count }
    : undefined;
}

export const shardText = ({ index, count }: Shard): string => `${index}/${count}`;

/** Returns the cases of one shard, in their order. */
export function casesOfShard<Case extends CaseOutline>(
  cases: readonly Case[],
  { index, count }: Shard,
  durations: Durations,
): Case[] {
  const loads = Array.from({ length: count }, () => 0);
  const mine = new Set<string>();
  const longestFirst = [...Map.groupBy(cases, unitOf)]
    .map(([unit, members]) => ({ unit, ms: Math.max(...members.map((each) => plannedMs(each, durations))) }))
    .sort((a, b) => b.ms - a.ms || (a.unit < b.unit ? -1 : 1));
  for (const { unit, ms } of longestFirst) {
    const least = loads.indexOf(Math.min(...loads));
    loads[least]! += ms;
    if (least === index - 1) mine.add(unit);
  }
  return cases.filter((definition) => mine.has(unitOf(definition)));
}

/** Returns a key that is equal for cases that must be in one shard because they share faults. */
const unitOf = (facts: CaseOutline): string =>
  'sharesFaults' in facts && facts.sharesFaults ? clusterKeyOf(facts as CaseDefinition) : facts.id;

/** Returns a digest of the cases and their durations, which is equal for all shards that belong together. */
export const planDigest = (cases: readonly CaseOutline[], durations: Durations): string =>
  digest(JSON.stringify(cases.map((each) => [each.id, plannedMs(each, durations)]))).slice(0, 16);
