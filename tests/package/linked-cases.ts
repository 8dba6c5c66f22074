/**
 * Copies the cases that the manual and the specification link to, as a user would, and runs them with the
 * installed package. They can only pass if they use nothing but its exports.
 */
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Report } from '../../conformance/judging/report.ts';
import { clone, run, typeCheck } from './installed-package.ts';

const pages = ['README.md', 'docs/tutorial.md', 'docs/guides/*.md', 'spec/text/*.md'];
const linkToCase = /(?<=\]\([./]*conformance\/suites\/)[\w/-]+(?=\.case\.ts)/g;

/** Returns the ids of the cases whose files these pages link to. */
export function linkedCases(): string[] {
  const texts = globSync(pages, { cwd: clone }).map((page) => readFileSync(join(clone, page), 'utf8'));
  return [...new Set(texts.flatMap((text) => text.match(linkToCase) ?? []))];
}

/** Returns the id that the copy of a case has. */
export const ownIdOf = (id: string): string => `own/${id.replace('/', '-')}`;

/** Returns the source of the case with its imports and its id changed. */
const copyOf = (id: string): string =>
  readFileSync(join(clone, `conformance/suites/${id}.case.ts`), 'utf8')
    .replaceAll(/^import \* as (\w+)/gm, 'import { $1 }')
    .replaceAll(/ from '\.[^']*';$/gm, " from 'kafka-tck';")
    .replace(`id: '${id}'`, `id: '${ownIdOf(id)}'`);

/**
 * Checks the types of the copies, runs them on the reference in both modes, and returns the ids that pass.
 */
export function runCopies(project: string, ids: readonly string[]): Set<string> {
  mkdirSync(join(project, 'own'));
  for (const id of ids) writeFileSync(join(project, `${ownIdOf(id)}.ts`), copyOf(id));
  const imports = ids.map((id, index) => `import case${index} from './${ownIdOf(id)}.ts';`);
  const list = `export default defineCases({ cases: [${ids.map((_, index) => `case${index}`)}] });`;
  writeFileSync(
    join(project, 'cases.ts'),
    ["import { defineCases } from 'kafka-tck';", ...imports, list].join('\n'),
  );
  typeCheck(project, '--module nodenext --lib es2023 --allowImportingTsExtensions --noEmit cases.ts');

  const results = ['builtin:reference', 'builtin:reference?mode=zk'].flatMap((subject) => {
    run(project, 'npx', [
      'ktck',
      'run',
      subject,
      '--cases',
      'cases.ts',
      '--select',
      'own/*',
      '--out',
      'report',
    ]);
    return (JSON.parse(readFileSync(join(project, 'report/report.json'), 'utf8')) as Report).cases;
  });
  return new Set(results.filter(({ verdict }) => verdict === 'pass').map(({ caseId }) => caseId));
}
