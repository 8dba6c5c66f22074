/**
 * Reads the ledger from the clone: requirements, chapters, marks in the reference's code, cases, mutants, exemptions, lock and
 * verdicts. Files only; nothing is run.
 *
 * Errors  a file that cannot be read or imported throws.
 */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { exemptions } from '../../spec/requirements/exemptions.ts';
import { requirements } from '../../spec/requirements/index.ts';
import type { CaseDefinition } from '../case.ts';
import type {
  Ambiguity,
  CaseEntry,
  Chapter,
  Ledger,
  Mark,
  MutantEntry,
  Product,
  VerdictEntry,
} from './model.ts';
import { productName } from './product-page.ts';
import type { CommittedVerdicts } from './verdict-file.ts';

export const lockPath = 'spec/requirements/lock.json';
export const verdictsPath = 'docs/generated/verdicts';
export const clientVerdictsPath = 'docs/generated/client-verdicts';
const anId = /\b[A-Z]{3,5}-\d{3}\b/g;

const lines = (root: string, path: string): string[] => readFileSync(join(root, path), 'utf8').split('\n');
const files = (root: string, pattern: string): string[] => globSync(pattern, { cwd: root }).sort();

/** Every exported array of the modules that match, flattened: how mutants and ambiguities are registered. */
async function exportedArrays<Entry>(root: string, pattern: string): Promise<Entry[]> {
  const found: Entry[] = [];
  for (const path of files(root, pattern)) {
    const module: Record<string, unknown> = await import(pathToFileURL(join(root, path)).href);
    for (const value of Object.values(module)) if (Array.isArray(value)) found.push(...(value as Entry[]));
  }
  return found;
}

function readChapter(root: string, path: string): Chapter {
  const text = lines(root, path);
  const splices = text.flatMap((line, index) =>
    [...line.matchAll(/\{\{([A-Z]{3,5}-\d{3})\}\}/g)].map((found) => ({
      id: found[1]!,
      path,
      line: index + 1,
    })),
  );
  const title = text.find((line) => line.startsWith('# '))?.slice(2) ?? path;
  return { path, slug: basename(path, '.md').replace(/^\d+-/, ''), title, splices };
}

/** Marks of one source file: ids after `@requirement` up to the end of the line, and ids in a `//` comment. */
export function marksOf(path: string, text: readonly string[]): Mark[] {
  return text.flatMap((line, index) => {
    const declared = /@requirement\s+(.*)$/.exec(line)?.[1];
    const atLine = /\/\/.*$/.exec(line)?.[0];
    const place = { path, line: index + 1 };
    if (declared !== undefined) {
      return (declared.match(anId) ?? []).map((id): Mark => ({ ...place, id, kind: 'declaration' }));
    }
    return (atLine?.match(anId) ?? []).map((id): Mark => ({ ...place, id, kind: 'line' }));
  });
}

async function readCases(root: string): Promise<CaseEntry[]> {
  const cases: CaseEntry[] = [];
  for (const path of files(root, 'conformance/{suites/*/*.case.ts,properties/*.property.ts}')) {
    const module: { default: CaseDefinition } = await import(pathToFileURL(join(root, path)).href);
    const { id, why, checks, mayCrash } = module.default;
    const frozen = path.replace(/^conformance\/(suites\/)?/, '').replace(/\.(case|property)\.ts$/, '');
    if (id !== frozen) throw new Error(`${path} has the id ${id}: a case id must match its path`);
    cases.push({ id, path, why, checks, mayCrash });
  }
  for (const path of files(root, 'conformance/client/{cases/*-cases.ts,fuzz/mixed-faults.ts}'))
    for (const { id, why, checks } of await exportedArrays<CaseEntry>(root, path))
      cases.push({ id, path, why, checks });
  return cases;
}

/** The committed verdicts of all products. */
function readProducts(root: string, folder: string): Product[] {
  return files(root, `${folder}/*.json`).map((path) => ({
    file: basename(path, '.json'),
    verdicts: JSON.parse(readFileSync(join(root, path), 'utf8')) as CommittedVerdicts,
  }));
}

const verdictsOf = ({ verdicts }: Product): VerdictEntry[] =>
  Object.entries(verdicts.requirements).map(([requirement, state]) => ({
    subject: productName(verdicts),
    requirement,
    state,
  }));

/** Every place in the reference and in the example client that names a requirement. */
export const readMarks = (root: string): Mark[] =>
  files(root, '{reference,conformance/client/example}/**/*.ts')
    .filter((path) => !/\.test\.ts$|\/generated\//.test(path))
    .flatMap((path) => marksOf(path, lines(root, path)));

export const readMutants = (root: string): Promise<MutantEntry[]> =>
  exportedArrays(root, 'conformance/mutants/*.ts');

/** Collects the whole ledger of the clone at `root`. */
export async function collectLedger(root: string): Promise<Ledger> {
  const products = readProducts(root, verdictsPath);
  const clients = readProducts(root, clientVerdictsPath);
  const lock = existsSync(join(root, lockPath)) ? JSON.parse(readFileSync(join(root, lockPath), 'utf8')) : {};
  return {
    requirements: new Map(Object.entries(requirements)),
    chapters: files(root, 'spec/text/[0-9]*.md').map((path) => readChapter(root, path)),
    marks: readMarks(root),
    cases: await readCases(root),
    vectors: JSON.parse(readFileSync(join(root, 'spec/vectors/evidence.json'), 'utf8')),
    mutants: await readMutants(root),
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
