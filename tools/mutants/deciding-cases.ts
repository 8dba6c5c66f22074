/**
 * Writes the table of the cases that can meet each requirement
 * (conformance/judging/verdict/deciding-cases.ts).
 */
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { casesWithoutMutant } from '../../conformance/mutants/source/named-cases.ts';
import { clientCases } from '../../conformance/other-subjects/client-cases/client-cases.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { featureOfCase } from '../../spec/features/index.ts';
import { type RequirementId, requirementIds } from '../../spec/requirements/index.ts';

const namesPath = 'conformance/mutants/source/named-cases.ts';

function namedCases(id: RequirementId, checking: readonly string[]): string[][] {
  const named = casesWithoutMutant[id];
  if (named === undefined && checking.length > 1)
    throw new Error(`${id} has several cases and no mutant: add a mutant, or name its case in ${namesPath}`);
  return (named ?? checking).map((caseId) => [caseId]);
}

const linesOf = (entries: readonly (readonly [string, unknown])[]): string =>
  entries
    .map(([key, value]) => `    "${key}": ${JSON.stringify(value)}`)
    .sort()
    .join(',\n');

export async function decidingCasesFile(): Promise<ReadonlyMap<string, string>> {
  const cases = [...(await loadSuite()), ...clientCases];
  const mutants = await loadMutants();
  const deciding = requirementIds.flatMap((id) => {
    const checking = cases.filter(({ checks }) => checks.includes(id)).map((each) => each.id);
    const ofMutants = mutants
      .filter(({ requirement, killedBy }) => requirement === id && checking.includes(killedBy))
      .map((mutant) => [mutant.killedBy, mutant.secondCase ?? []].flat());
    const all = ofMutants.length > 0 ? ofMutants : namedCases(id, checking);
    const wrong = all.flat().find((caseId) => !checking.includes(caseId));
    if (wrong) throw new Error(`A secondCase or ${namesPath} names ${wrong}, which does not check ${id}`);
    const distinct = [...new Map(all.map((each) => [`${each}`, each])).values()];
    return distinct.length > 0 ? [[id, distinct] as const] : [];
  });
  const features = cases.map(({ id, checks }) => [id, featureOfCase(checks)?.id ?? 'none'] as const);
  const text = `{\n  "requirements": {\n${linesOf(deciding)}\n  },\n  "features": {\n${linesOf(features)}\n  }\n}\n`;
  return new Map([['conformance/judging/verdict/deciding-cases.json', text]]);
}
