/**
 * The results of a sample of generated mutants, and the labels of its survivors, which are model-labelled.
 *
 * Shape   the labels are a file of their own, because no command writes them. A survivor without a label
 *         counts as observable.
 */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { Bug } from '../../../conformance/mutants/source/format.ts';
import { jsonLines } from '../../../conformance/wire/json-lines.ts';
import type { Profile } from '../../../spec/requirements/define.ts';
import type { Score } from './scores.ts';
import type { Finding } from './search.ts';

export interface ScoredMutant extends Bug {
  /** The name of its file in `spec/text`; `null` for code that belongs to none. */
  readonly chapter: string | null;
  readonly line: number;
  readonly operator: string;
  readonly result: Finding['result'];
  /** The case that gave the result, with release and mode. */
  readonly by?: string;
  /** Through a subject file: the first profile with which it is found. */
  readonly profile?: Profile;
}

export interface ScoreRecord {
  readonly commit: string;
  readonly seed: number;
  /** The number of mutations from which the sample was drawn. */
  readonly population: number;
  /** The number of cases that could find a mutant; each mode counts. */
  readonly caseRuns: number;
  /** Cases that did not pass without mutants. */
  readonly unusable: readonly string[];
  readonly mutants: readonly ScoredMutant[];
}

export interface Label {
  /**
   * It differs from the reference by more than speed, memory or a free choice. With `--subject-file`, only
   * what a client sees counts.
   */
  readonly observable: boolean;
  readonly reason: string;
}

export type Labels = Readonly<Record<string, Label>>;

export const readLabels = ({ labels }: Score): Labels =>
  JSON.parse(readFileSync(new URL(labels, import.meta.url), 'utf8')) as Labels;

/** Returns the path of the file. */
export function writeScore({ name }: Score, record: ScoreRecord): string {
  const path = `.ktck/${name}.json`;
  mkdirSync('.ktck', { recursive: true });
  writeFileSync(path, jsonLines(record, 2));
  return path;
}
