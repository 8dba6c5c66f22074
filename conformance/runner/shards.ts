/**
 * Divides the selected cases among several runs: `--shard 2/3`.
 *
 * Shape   pure functions. The longest case goes to the shard with the least to do so far, so that all shards take about the same time. The
 *         same cases and durations give the same shards everywhere.
 */
import type { CaseFacts } from '../case.ts';
import { digest } from '../driver/chance.ts';
import type { Durations } from './durations.ts';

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

/** The cases of one shard, in their order. */
export function casesOfShard<Case extends CaseFacts>(
  cases: readonly Case[],
  { index, count }: Shard,
  durations: Durations,
): Case[] {
  const loads = Array.from({ length: count }, () => 0);
  const mine = new Set<string>();
  const longestFirst = cases
    .map(({ id }) => ({ id, ms: durations.of(id) }))
    .sort((a, b) => b.ms - a.ms || (a.id < b.id ? -1 : 1));
  for (const { id, ms } of longestFirst) {
    const least = loads.indexOf(Math.min(...loads));
    loads[least]! += ms;
    if (least === index - 1) mine.add(id);
  }
  return cases.filter(({ id }) => mine.has(id));
}

/** The same for all shards that belong together. */
export const planDigest = (cases: readonly CaseFacts[], durations: Durations): string =>
  digest(JSON.stringify(cases.map(({ id }) => [id, durations.of(id)]))).slice(0, 16);
