/**
 * `npm run check`: format, types, import rules, dead code, the ledger, generated files and the schemas of
 * data files. All steps run; the exit code is 1 if one failed.
 */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { collectLedger } from '../conformance/ledger/collect.ts';
import { audit } from '../conformance/ledger/gates.ts';
import { flagsOf } from './flags.ts';
import { faultsOfMeasuredPages } from './measured-pages.ts';
import { faultsOfBugs } from './mutants/score/bug-lists.ts';
import { retiredWords } from './retired-words.ts';
import { faultsOfDataFiles } from './schemas/data-files.ts';

const help = `Checks format, wording, types, import rules, dead code, generated files, the schemas of data files and the links of requirements. Changes no file.

  npm run check
`;
flagsOf(help, { options: {} });

const root = join(import.meta.dirname, '..');
/**
 * The native compiler is several times faster. TypeDoc and the build need the API of the package
 * `typescript`.
 */
const tsc = 'node_modules/typescript-native/bin/tsc';
const commands: readonly (readonly [step: string, command: string, ...args: string[]])[] = [
  ['format and lint', 'biome', 'check', '--error-on-warnings', '.'],
  ['types', process.execPath, tsc, '--noEmit'],
  ['types of the scripts of the site', process.execPath, tsc, '--noEmit', '--project', 'docs/browser'],
  [
    'import rules',
    'depcruise',
    '--config',
    '.dependency-cruiser.cjs',
    'spec',
    'reference',
    'conformance',
    'adapters',
    'cli',
    'tools',
    'bench',
    'docs',
    'tests',
  ],
  ['dead code', 'knip', '--no-progress'],
  ['generated files and width of comments', process.execPath, 'tools/update.ts', '--check'],
];

let failed = 0;
function conclude(step: string, passed: boolean, output: string): void {
  process.stdout.write(`${passed ? 'ok    ' : 'FAILED'} ${step}\n`);
  if (passed) return;
  failed += 1;
  process.stdout.write(`${output.trimEnd()}\n`);
}

for (const [step, command, ...args] of commands) {
  const path = `${join(root, 'node_modules/.bin')}:${process.env.PATH ?? ''}`;
  const run = spawnSync(command, args, { cwd: root, encoding: 'utf8', env: { ...process.env, PATH: path } });
  conclude(step, run.status === 0, run.error ? run.error.message : `${run.stdout}${run.stderr}`);
}
const findings = audit(await collectLedger(root));
conclude(
  'links of requirements',
  findings.length === 0,
  findings.map((one) => `  ${one.gate}: ${one.message}`).join('\n'),
);
const stale = faultsOfMeasuredPages(root);
conclude('measured pages', stale.length === 0, stale.join('\n'));
const invalid = faultsOfDataFiles(root);
conclude('schemas of data files', invalid.length === 0, invalid.join('\n'));
const outdated = faultsOfBugs();
conclude('lists of bugs', outdated.length === 0, outdated.join('\n'));
const retired = retiredWords(root);
conclude('wording', retired.length === 0, retired.join('\n'));
process.exitCode = failed === 0 ? 0 : 1;
