/** The ids whose verdicts each limitation changes, from expected-verdicts.json. `npm run limited -- --write` corrects that file. */
import { readFileSync, writeFileSync } from 'node:fs';
import { jsonLines } from '../../../conformance/wire/json-lines.ts';

/** Requirements that fail, requirements that lose their verdict, and mutants that their case no longer finds. */
export type List = 'violated' | 'silent' | 'survivors';
export type ExpectedVerdicts = Record<string, Partial<Record<List, readonly string[]>>>;

/** An id that a list lacks, or has without a reason. */
export interface Correction {
  readonly list: List;
  readonly id: string;
  readonly isStale?: true;
}

const file = new URL('expected-verdicts.json', import.meta.url);

export const expectedVerdicts: ExpectedVerdicts = JSON.parse(readFileSync(file, 'utf8'));

export const violates = (name: string, id: string): boolean =>
  expectedVerdicts[name]?.violated?.includes(id) ?? false;

export function writeCorrections(name: string, corrections: readonly Correction[]): void {
  const lists = { ...expectedVerdicts[name] };
  for (const { list, id, isStale } of corrections) {
    const others = (lists[list] ?? []).filter((each) => each !== id);
    lists[list] = isStale ? others : [...others, id].sort();
  }
  expectedVerdicts[name] = Object.fromEntries(Object.entries(lists).filter(([, ids]) => ids.length > 0));
  writeFileSync(file, jsonLines(expectedVerdicts, 1));
}
