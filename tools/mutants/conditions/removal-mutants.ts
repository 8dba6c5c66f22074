/** Relates the removal of a condition, which has a position, to mutants, which have a unique text. */
import type { Mutant, Replacement } from '../../../conformance/mutants/source/format.ts';
import { sourceText } from '../../case-sources.ts';
import type { Mutation } from '../score/instrument.ts';
import type { Harm } from './harm.ts';

/** Whether the part in which `from` and `to` of the mutant differ touches the condition. */
export function isChangedBy({ file, start, end }: Mutation, mutant: Replacement): boolean {
  if (mutant.file !== file) return false;
  const { from, to } = mutant;
  const shorter = Math.min(from.length, to.length);
  let [before, after] = [0, 0];
  while (before < shorter && from[before] === to[before]) before++;
  while (after < shorter - before && from.at(-1 - after) === to.at(-1 - after)) after++;

  const position = sourceText(file).indexOf(from);
  return position + before <= end && position + from.length - after >= start;
}

/** Returns the entry for a list of mutants, without its `step`. */
export function mutantOf({ removal, test, requirement, endsNode }: Harm): Mutant {
  const [, killedBy, axis] = /^(.*?)(?:\[(.*)\])?$/.exec(test.caseId)!;
  return {
    id: `${requirement}-${removal.id}`,
    requirement,
    ...replacementOf(removal),
    killedBy: killedBy!,
    ...(axis !== undefined && { axis }),
    ...(test.mode === 'zk' && { release: test.release, mode: test.mode }),
    ...(endsNode && { endsNode }),
  };
}

/** Widens the condition by whole words, first to the left, until its text occurs only once in the file. */
export function replacementOf({ file, start, end, to }: Mutation, text = sourceText(file)): Replacement {
  let [left, right] = [start, end];
  for (let step = 0; text.split(text.slice(left, right)).length > 2; step++) {
    if (step % 2 === 0) left = text.slice(0, left).search(/\S*\s*$/);
    else right += /^\s*\S*/.exec(text.slice(right))![0].length;
  }
  return { file, from: text.slice(left, right), to: text.slice(left, start) + to + text.slice(end, right) };
}
