/**
 * `npm run update` writes the generated files. `--check` only lists those that are out of date;
 * `--relock ID…` accepts a changed requirement after its code and cases were reviewed.
 */
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { resolveSourcesQuickly } from '../adapters/common/resolve-sources.ts';
import { flagsOf, refuse, toggle } from './flags.ts';
import { renewFiles } from './generated-files.ts';

const root = join(import.meta.dirname, '..');
const help = `Writes the generated files of the project, except measurements, and the texts of the requirements in the chapters.
It also wraps comments that are wider than the code, shortens the texts of new and edited mutants, and corrects
the file of a mutant whose text has moved to another file since the branch main.

  npm run update                              writes the files that are out of date
  npm run update -- --check                   only lists them
  npm run update -- --relock PRD-012 FET-016  accepts changed requirements after a review of code and cases
`;
const { values, positionals } = flagsOf(help, {
  allowPositionals: true,
  options: { check: toggle, relock: toggle },
});
if (positionals.length > 0 && !values.relock)
  refuse(
    help,
    `${positionals.join(', ')} without --relock: to accept these requirements, put --relock before them.`,
  );
if (values.relock && positionals.length === 0)
  refuse(help, '--relock needs the ids of the requirements that were reviewed.');
const { check } = values;
const relock = positionals;

enableCompileCache();
resolveSourcesQuickly();

const stale = await renewFiles(root, { check, relock });
for (const path of stale) process.stdout.write(`${check ? 'out of date' : 'wrote'}: ${path}\n`);
if (check && stale.length > 0) process.stdout.write('Run npm run update.\n');
if (stale.length === 0) process.stdout.write('All generated files are up to date.\n');
process.exitCode = check && stale.length > 0 ? 1 : 0;
