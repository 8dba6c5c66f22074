/**
 * Draws a sample from all mutations of the reference broker, or of a part of its code. Each mutation has the
 * same chance.
 *
 * Shape   the sample is the mutations with the lowest digest of seed and id, so a seed draws nearly the same
 *         ones at the next commit. The mutations of a file are cached by its text.
 */
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { digest } from '../../../conformance/driver/chance.ts';
import { requirements } from '../../../spec/requirements/index.ts';
import { type Chapter, chapterOf } from './chapters.ts';
import type { Mutation } from './instrument.ts';

const root = join(import.meta.dirname, '../../..');
const cache = join(root, 'node_modules/.cache/mutations');

/** No part of a broker: hosts, test code, generated schemas, and the server that stands in for ZooKeeper. */
const leftOut =
  /^reference\/(hosts|simulation|testing|zookeeper\/(server|tree))\/|\/generated\/|(\.test|\/generate|arbitraries)\.ts$/;

export interface SampledMutation extends Mutation {
  readonly chapter: Chapter | undefined;
  /** The requirements that its file names, the nearest first. */
  readonly requirements: readonly string[];
}

const read = (file: string): string => readFileSync(join(root, file), 'utf8');

export const brokerFiles = (): string[] =>
  globSync('reference/*/**/*.ts', { cwd: root })
    .filter((file) => !leftOut.test(file))
    .sort();

export async function drawSample(
  size: number,
  seed: number,
  changes: (file: string) => boolean,
): Promise<{ readonly population: number; readonly sample: SampledMutation[] }> {
  const all: Mutation[] = [];
  for (const file of brokerFiles().filter(changes)) all.push(...(await cachedMutationsOf(file)));
  const sample = all
    .map((mutation) => ({ mutation, lot: digest(`${seed} ${mutation.id}`) }))
    .sort((a, b) => (a.lot < b.lot ? -1 : 1))
    .slice(0, size)
    .map(({ mutation }) => placed(mutation));
  return { population: all.length, sample };
}

async function cachedMutationsOf(file: string): Promise<Mutation[]> {
  const text = read(file);
  const path = join(cache, `${digest(file + text + read('tools/mutants/score/mutations.ts'))}.json`);
  if (existsSync(path)) return JSON.parse(readFileSync(path, 'utf8')) as Mutation[];
  const mutations = await (await import('./mutations.ts')).mutationsOf(file, text);
  mkdirSync(cache, { recursive: true });
  writeFileSync(path, JSON.stringify(mutations));
  return mutations;
}

/** Adds the chapter and the nearby requirements to a mutation. */
export function placed(mutation: Mutation): SampledMutation {
  const distance = ({ index }: RegExpExecArray): number => Math.abs(index - mutation.start);
  const nearestFirst = [...read(mutation.file).matchAll(/\b[A-Z]{3,4}-\d{3}\b/g)]
    .sort((a, b) => distance(a) - distance(b))
    .map(([id]) => id);
  const named = [...new Set(nearestFirst)].filter((id) => id in requirements);
  return { ...mutation, chapter: chapterOf(mutation.file, named), requirements: named };
}
