/**
 * The published sample of a score, in `docs/generated`, and the labels of its survivors.
 *
 * Shape   the labels are a file of their own, because no command writes them. A survivor without a label counts as observable.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { jsonLines } from '../../../conformance/wire/json-lines.ts';
import type { Profile } from '../../../spec/requirements/define.ts';
import type { Score } from './scores.ts';
import type { Finding } from './search.ts';

export interface ScoredMutant {
  readonly id: string;
  /** The name of its file in `spec/text`; `null` for code that belongs to none. */
  readonly chapter: string | null;
  readonly file: string;
  readonly line: number;
  readonly operator: string;
  readonly from: string;
  readonly to: string;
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
  /** In the sense of the score's `observable`. */
  readonly observable: boolean;
  readonly reason: string;
}

export type Labels = Readonly<Record<string, Label>>;

const recordFile = ({ name }: Score): URL => new URL(`../../../docs/generated/${name}.json`, import.meta.url);

export const readScore = (score: Score): ScoreRecord =>
  JSON.parse(readFileSync(recordFile(score), 'utf8')) as ScoreRecord;

export const readLabels = ({ labels }: Score): Labels =>
  JSON.parse(readFileSync(new URL(labels, import.meta.url), 'utf8')) as Labels;

export const writeScore = (score: Score, record: ScoreRecord): void =>
  writeFileSync(recordFile(score), jsonLines(record, 2));
