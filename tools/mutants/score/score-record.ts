/**
 * The published sample: `docs/generated/mutation-score.json`, and the labels of its survivors.
 *
 * Shape   the labels are a file of their own, because no command writes them. A survivor without a label counts as observable.
 */
import { readFileSync, writeFileSync } from 'node:fs';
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
  /** Whether a client, another node or a reader of the data directory can tell the mutant from the reference. */
  readonly observable: boolean;
  readonly reason: string;
}

export type Labels = Readonly<Record<string, Label>>;

const recordFile = new URL('../../../docs/generated/mutation-score.json', import.meta.url);
const labelsFile = new URL('./survivor-labels.json', import.meta.url);

export const readScore = (): ScoreRecord => JSON.parse(readFileSync(recordFile, 'utf8')) as ScoreRecord;

export const readLabels = (): Labels => JSON.parse(readFileSync(labelsFile, 'utf8')) as Labels;

export const writeScore = (record: ScoreRecord): void =>
  writeFileSync(recordFile, `${JSON.stringify(record, null, 1)}\n`);
