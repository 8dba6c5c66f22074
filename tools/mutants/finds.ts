/**
 * Counts the known bugs and the mutants that each case finds, for the order of a run. The held-out bugs
 * measure that order, and stay out.
 */
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { bugsOfList } from './score/bug-lists.ts';

export async function findsFile(): Promise<ReadonlyMap<string, string>> {
  const ofBugs = bugsOfList('known').flatMap(
    ({ foundBy }) => foundBy?.equalNodes ?? foundBy?.exampleCluster ?? [],
  );
  const ofMutants = (await loadMutants()).map(({ killedBy }) => killedBy);
  const lines = [...new Set([...ofBugs, ...ofMutants])].sort().map((name) => {
    const [bugs, mutants] = [ofBugs, ofMutants].map((names) => names.filter((each) => each === name).length);
    return `  ${JSON.stringify(name)}: { "bugs": ${bugs}, "mutants": ${mutants} }`;
  });
  return new Map([['conformance/runner/scheduling/finds.json', `{\n${lines.join(',\n')}\n}\n`]]);
}
