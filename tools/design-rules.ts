/**
 * The last section of a chapter: the rules that every broker with an ISR needs, each with
 * the tests that a broker with its own protocol between nodes can run.
 *
 * Errors  throws if a rule has no such test.
 */
import type { CaseOutline } from '../conformance/case.ts';
import type { Bug } from '../conformance/mutants/source/format.ts';
import { libraryCases } from '../conformance/other-subjects/library-cases/library-cases.ts';
import type { Ledger } from '../conformance/reports/traceability/model.ts';
import { flowed, type Page, table } from '../conformance/reports/traceability/render.ts';
import { loadSuite } from '../conformance/runner/suite.ts';
import { bugsOfList } from './mutants/score/bug-lists.ts';

const heading = '## Rules for every broker with an ISR';
const formerSection = new RegExp(`\\n${heading}\\n.*?(?=\\n## |$)`, 's');

const introduction = `<!-- Generated from the field designRule of the requirements. -->
A port needs these rules whatever its protocol between nodes and its files are. Run a test with \`ktck run --select TEST\`, on [a cluster](../../docs/tutorial.md) or on [single functions](../../docs/guides/write-an-adapter.md).`;

const mostTests = 3;
const knownBugs = bugsOfList('known');

/** What a cluster of equal nodes lacks if it has its own protocol and files. */
const ofApacheKafka: ReadonlySet<string> = new Set([
  'listen',
  'dataDir',
  'zookeeper',
  'partition',
  'controllers',
]);

/** Whether the case or its fallback checks the requirement on such a cluster. */
function checksOnAnyCluster(definition: CaseOutline, id: string): boolean {
  const forms = [definition, ...(definition.fallback ? [definition.fallback] : [])];
  return forms.some(({ checks = definition.checks, needs = [], config, controllers, ...form }) => {
    const cannotMeet: readonly string[] = ('cannotMeet' in form && form.cannotMeet) || [];
    const isPortable = !config && !controllers && !needs.some((need) => ofApacheKafka.has(need));
    return isPortable && checks.some((each) => each === id) && !cannotMeet.includes(id);
  });
}

/** The text of the mutant's file with its change. */
const changed = (ledger: Ledger, { file, from, to }: Bug): string | undefined =>
  ledger.source(file)?.replace(from, () => to);

/**
 * The cases that fail on such a cluster if the rule is broken: those of its mutants, or else one that checks
 * it, or else those that find the same change as a violation of another requirement.
 */
function clusterTests(ledger: Ledger, suite: readonly CaseOutline[], id: string): string[] {
  const checking = (requirement: string): string[] =>
    suite.filter((each) => checksOnAnyCluster(each, requirement)).map((each) => each.id);
  const killerOf = ({ requirement, killedBy, secondCase, foundBy }: Bug): string | string[] => {
    const portable = requirement === undefined ? [] : checking(requirement);
    return (
      [killedBy, secondCase].find((each) => each && portable.includes(each)) ?? foundBy?.equalNodes ?? []
    );
  };

  const own = ledger.mutants.filter(({ requirement }) => requirement === id);
  const same = [...ledger.mutants, ...knownBugs].filter((other) =>
    own.some((mutant) => mutant.file === other.file && changed(ledger, mutant) === changed(ledger, other)),
  );
  const candidates = [own.flatMap(killerOf), checking(id).slice(0, 1), same.flatMap(killerOf)];
  return [...new Set(candidates.find(({ length }) => length > 0))].slice(0, mostTests);
}

/** The case for libraries that checks the requirement together with the fewest others. */
const functionTests = (id: string): string[] =>
  libraryCases
    .filter(({ checks }) => checks.some((each) => each === id))
    .toSorted((a, b) => a.checks.length - b.checks.length)
    .slice(0, 1)
    .map((each) => each.id);

const withoutTest = (id: string): string =>
  `${id} has a designRule, but no test that a port can run: check it in a case for libraries, or give it a mutant whose change also fails a case on equal nodes.`;

const cell = (tests: readonly string[]): string => tests.map((test) => `\`${test}\``).join(', ');

/** Returns the chapters with that section, which is new, renewed or removed. */
export async function withDesignRules(pages: readonly Page[], ledger: Ledger): Promise<Page[]> {
  const suite = await loadSuite();
  return pages.map(({ path, text }) => {
    const { splices } = ledger.chapters.find((chapter) => chapter.path === path)!;
    const rows = splices.flatMap(({ id }) => {
      const rule = ledger.requirements.get(id)?.designRule;
      if (rule === undefined) return [];
      const tests = [clusterTests(ledger, suite, id), functionTests(id)];
      if (tests.flat().length === 0) throw new Error(withoutTest(id));
      return [[`[${id}](#${id})`, flowed(rule), ...tests.map(cell)]];
    });

    const without = text.replace(formerSection, '');
    if (rows.length === 0) return { path, text: without };
    const head = ['requirement', 'rule', 'test of a cluster', 'test of functions'];
    return { path, text: `${without}\n${heading}\n${introduction}\n\n${table([head, ...rows])}\n` };
  });
}
