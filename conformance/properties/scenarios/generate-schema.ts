/**
 * Writes `spec/schemas/scenario.schema.json` from the fields of the models.
 *
 * Errors  with `--check`, which writes nothing, exit code 1 if the file is out of date.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { jsonLines } from '../../wire/json-lines.ts';
import { scenarioSchema } from './models.ts';

const target = new URL('../../../spec/schemas/scenario.schema.json', import.meta.url);
/** allOf, a model, then, properties, steps, items, allOf, a kind of step. */
const depthOfSteps = 8;
const wanted = jsonLines(scenarioSchema(), depthOfSteps);

if (!parseArgs({ options: { check: { type: 'boolean' } } }).values.check) writeFileSync(target, wanted);
else if (!existsSync(target) || readFileSync(target, 'utf8') !== wanted) {
  process.stderr.write('spec/schemas/scenario.schema.json is stale: run npm run update.\n');
  process.exitCode = 1;
}
