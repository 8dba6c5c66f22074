/**
 * Finds words that only this project would understand, in pages, schemas and the sentences of programs. Names
 * in code may use them.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type TypeScript from 'typescript';
import { matchingFiles } from './matching-files.ts';

/** Where a word also has an ordinary meaning, only its typical phrases are listed. */
const replacements: Readonly<Record<string, string>> = {
  '(?<!time )ax[ie]s': 'parameter',
  '(a|the|with) quick runs?': 'npm start',
  '(too little|minimum) evidence': 'the tested condition occurred too rarely',
  '(harm|trigger):': 'what a violation causes, and when',
  'ambiguit(y|ies)': 'permitted difference',
  'challenge (a|the) verdict': 'dispute',
  inspector: 'ktck check',
  'crash images?': 'damaged directory',
  'the exchanges': 'requests and responses',
  ledger: 'the table of all requirements',
  'aborted ranges?': 'aborted transaction',
  '(un)?play(s|ed|ing)? (a|an|the|its|each) (case|test|step|scenario|round|fault)s?': 'run, or inject',
  'known faults?': 'known bug',
  'turn of an actor': 'step',
  '(disk|network) port': 'interface',
};

/** A part of a path, a flag or a link is not a word. */
const patterns = Object.entries(replacements).map(([words, replacement]) => ({
  pattern: new RegExp(`(?<![\\w/.#"-])${words}(?![\\w/"-]|\\.\\w)`, 'i'),
  replacement,
}));

const anyWord = new RegExp(Object.keys(replacements).join('|'), 'i');

/** String literals with a space or an initial capital. The others are names. */
function sentencesIn(source: string): string {
  // The parser is slow to load, and most changes do not need it.
  const ts: typeof TypeScript = createRequire(import.meta.url)('typescript');
  const found: string[] = [];
  const visit = (node: TypeScript.Node): void => {
    if (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node)) found.push(node.text);
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile('source.ts', source, ts.ScriptTarget.Latest));
  return found.filter((text) => /\s|^[A-Z]/.test(text)).join('\n');
}

export function retiredWordsIn(path: string, text: string): string[] {
  if (!anyWord.test(text)) return [];
  const prose = (path.endsWith('.ts') ? sentencesIn(text) : text).replace(/```.*?```|`[^`\n]*`/gs, '…');
  return patterns.flatMap(({ pattern, replacement }) => {
    const [found] = pattern.exec(prose) ?? [];
    return found ? [`${path}: instead of "${found}", write "${replacement}"`] : [];
  });
}

const checked = [
  '*.md',
  'spec/schemas/*.json',
  '{adapters,bench,cli,conformance,docs,examples,reference,spec,tools}/**/*.{md,ts}',
];
/**
 * A generated page is checked by its generator's source. `former-wording.ts` has the words of stored reports.
 */
const exclude = [
  '**/{node_modules,generated}/**',
  'docs/site/**',
  '**/*.test.ts',
  '**/{former-wording,retired-words}.ts',
];

export const retiredWords = (root: string, only?: readonly string[]): string[] =>
  matchingFiles(root, { include: checked, exclude }, only).flatMap((path) =>
    retiredWordsIn(path, readFileSync(join(root, path), 'utf8')),
  );
