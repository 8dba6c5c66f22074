/**
 * Writes a scenario that `ktck fuzz` has saved, and one of each model with every kind of step. Run it once
 * for a release, with a clone of that release; these files are never written again.
 *
 *     node tests/stored-data/write-scenarios.ts 3 ../release
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';

const [version, clone] = process.argv.slice(2);
if (!/^\d+$/.test(version ?? '') || clone === undefined)
  throw new Error('Say the version and its clone, for example: write-scenarios.ts 3 ../release');

const cwd = mkdtempSync(join(tmpdir(), 'ktck-stored-'));
try {
  const fuzz = 'fuzz builtin:mutant/GOF-004-a --select properties/committed-offsets --seed 11';
  spawnSync(process.execPath, [resolve(clone, 'cli/ktck.ts'), ...fuzz.split(' ')], { cwd });
  const [saved] = globSync('.ktck/fuzz/scenarios/*.json', { cwd });
  if (saved === undefined) throw new Error(`ktck ${fuzz} has saved no scenario`);
  copyFileSync(join(cwd, saved), join(import.meta.dirname, `scenario-${version}.json`));
} finally {
  rmSync(cwd, { recursive: true, force: true });
}

const ofClone = (name: string) => import(resolve(clone, `conformance/properties/scenarios/${name}.ts`));
const [{ models }, { drawSteps }, { scenarioOf }] = await Promise.all(
  ['models', 'draw', 'model'].map(ofClone),
);
const scenarios = [];
for (const model of models) {
  const steps: { do: string }[] = await drawSteps(model, 1, true);
  scenarios.push(scenarioOf(model, [...new Map(steps.map((step) => [step.do, step])).values()]));
}
writeFileSync(join(import.meta.dirname, `scenarios-${version}.json.gz`), gzipSync(JSON.stringify(scenarios)));
