/**
 * Reads the *ledger*, which has all links of the requirements, from the clone: chapters, the comments in the
 * code that name a requirement (*marks*), cases, mutants, exemptions, the hashes of the texts (the *lock*)
 * and published verdicts. It only reads files, and runs no case.
 *
 * Errors  a file that cannot be read or imported throws.
 */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { exemptions } from '../../../spec/requirements/exemptions.ts';
import { requirements } from '../../../spec/requirements/index.ts';
import type { CaseDefinition } from '../../case.ts';
import { readMutants } from '../../mutants/source/catalogue.ts';
import type { Ambiguity, CaseEntry, Ledger, Product, VerdictEntry } from './model.ts';
import { productName } from './product-page.ts';
import { linesOf, readChapters, readMarks } from './sources.ts';
import { hasResult, staleResults } from './stale-results.ts';
import { fromStored } from './stored-verdicts.ts';

export const lockPath = 'spec/requirements/lock.json';
export const verdictsPath = 'docs/generated/verdicts';
export const clientVerdictsPath = 'docs/generated/client-verdicts';

const files = (root: string, pattern: string): string[] => globSync(pattern, { cwd: root }).sort();

/** Every exported array of the modules that match, flattened: how ambiguities are registered. */
async function exportedArrays<Entry>(root: string, pattern: string): Promise<Entry[]> {
  const found: Entry[] = [];
  for (const path of files(root, pattern)) {
    const module: Record<string, unknown> = await import(pathToFileURL(join(root, path)).href);
    for (const value of Object.values(module)) if (Array.isArray(value)) found.push(...(value as Entry[]));
  }
  return found;
}

/** Reads the cases of the files that each export a list of them. */
async function casesIn(root: string, pattern: string): Promise<CaseEntry[]> {
  const cases: CaseEntry[] = [];
  for (const path of files(root, pattern)) {
    const lines = linesOf(root, path);
    for (const { id, why, checks } of await exportedArrays<CaseEntry>(root, path)) {
      const line = lines.findIndex((each) => each.includes(`'${id}'`)) + 1;
      cases.push({ id, path, ...(line > 0 && { line }), why, checks });
    }
  }
  return cases;
}

async function readCases(root: string): Promise<CaseEntry[]> {
  const cases = await casesIn(root, 'conformance/properties/property-cases.ts');
  cases.sort((a, b) => (a.id < b.id ? -1 : 1));
  for (const path of files(root, 'conformance/suites/*/*.case.ts')) {
    const module: { default: CaseDefinition } = await import(pathToFileURL(join(root, path)).href);
    const { id, why, checks, mayCrash } = module.default;
    const frozen = path.replace(/^conformance\/suites\//, '').replace(/\.case\.ts$/, '');
    if (id !== frozen) throw new Error(`${path} has the id ${id}: a case id must match its path`);
    cases.push({ id, path, why, checks, mayCrash });
  }
  const ofClients = 'conformance/other-subjects/client-cases/{cases/*-cases.ts,fuzz/mixed-faults.ts}';
  return [...cases, ...(await casesIn(root, ofClients))];
}

/** The committed verdicts of all products. */
function readProducts(root: string, folder: string): Product[] {
  return files(root, `${folder}/*.json`).map((path) => ({
    file: basename(path, '.json'),
    verdicts: fromStored(JSON.parse(readFileSync(join(root, path), 'utf8'))),
  }));
}

const verdictsOf = ({ verdicts, stale }: Product): VerdictEntry[] =>
  Object.entries(verdicts.requirements).map(([requirement, state]) => ({
    subject: productName(verdicts),
    requirement,
    state,
    isStale: hasResult(state) && stale?.requirements.has(requirement) === true,
  }));

/**
 * Collects the whole ledger of the clone at `root`. Given the digests of today's cases, it also finds the
 * stale results of each product.
 */
export async function collectLedger(root: string, digests?: ReadonlyMap<string, string>): Promise<Ledger> {
  const cases = await readCases(root);
  const products = readProducts(root, verdictsPath).map((product) => ({
    ...product,
    ...(digests && { stale: staleResults(product, cases, digests) }),
  }));
  const clients = readProducts(root, clientVerdictsPath);
  const lock = existsSync(join(root, lockPath)) ? JSON.parse(readFileSync(join(root, lockPath), 'utf8')) : {};
  return {
    requirements: new Map(Object.entries(requirements)),
    chapters: readChapters(root),
    marks: readMarks(root),
    cases,
    libraryCases: await casesIn(root, 'conformance/other-subjects/library-cases/cases/*-cases.ts'),
    vectors: JSON.parse(readFileSync(join(root, 'spec/vectors/evidence.json'), 'utf8')),
    mutants: readMutants(),
    exemptions: new Map(Object.entries(exemptions)),
    lock: new Map(Object.entries(lock)),
    products,
    clients,
    verdicts: [...products, ...clients].flatMap(verdictsOf),
    ambiguities: await exportedArrays<Ambiguity>(root, 'spec/ambiguities/*.ts'),
    challenges: JSON.parse(readFileSync(join(root, 'spec/challenges.json'), 'utf8')),
    exists: (path) => existsSync(join(root, path)),
    source: (path) => (existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : undefined),
  };
}
