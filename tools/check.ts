/** `npm run check`: runs all steps of check-steps.ts. The exit code is 1 if one of them failed. */
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { resolveSourcesQuickly } from '../adapters/common/resolve-sources.ts';
import { changedNeedsGit, changesIn } from './changed-files.ts';
import { checkSteps } from './check-steps.ts';
import { flagsOf, refuse, toggle } from './flags.ts';

const help = `Checks that every requirement has its code, case and mutant. Also checks generated files, the width of comments,
the schemas of data files, wording, format, types, import rules and dead code. Changes no file.

  npm run check                 checks everything, as CI does
  npm run check -- --changed    checks what you have changed since the branch main, committed or not;
                                it does not look for dead code and import cycles
`;
const { values: flags } = flagsOf(help, { options: { changed: toggle } });

const root = join(import.meta.dirname, '..');
const changed = flags.changed ? [...(changesIn(root) ?? refuse(help, changedNeedsGit)).paths] : undefined;
const say = (line: string): void => void process.stdout.write(`${line}\n`);

enableCompileCache();
resolveSourcesQuickly();

for (const { name, faults, next } of checkSteps(root, changed)) {
  const beganMs = performance.now();
  // A source that cannot be loaded fails this step, and the type checker then says more.
  const found = await faults().catch((error: Error) => [error.stack ?? error.message]);
  const seconds = ((performance.now() - beganMs) / 1000).toFixed(1);
  say(`${found.length === 0 ? 'ok    ' : 'FAILED'} ${name} (${seconds} s)`);
  if (found.length === 0) continue;

  say([...found, next ?? []].flat().join('\n').replace(/^/gm, '  '));
  process.exitCode = 1;
}
if (changed)
  say(
    `Changed files: ${changed.length}. Without --changed, the check also finds dead code and import cycles.`,
  );
