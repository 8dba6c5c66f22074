/** Reads and writes the committed verdicts of a product, `docs/generated/verdicts/<file>.json`. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromStored, toStored } from '../../conformance/reports/traceability/stored-verdicts.ts';
import {
  type CommittedVerdicts,
  withKnownFacts,
} from '../../conformance/reports/traceability/verdict-file.ts';
import { canonical } from '../../conformance/runner/canonical.ts';
import { jsonLines } from '../../conformance/wire/json-lines.ts';

/** Where they are in the clone. */
export const verdictsFolder = (root: string): string => join(root, 'docs/generated/verdicts');

export function readVerdicts(folder: string, file: string): CommittedVerdicts | undefined {
  const path = join(folder, `${file}.json`);
  return existsSync(path) ? fromStored(JSON.parse(readFileSync(path, 'utf8'))) : undefined;
}

/** Keeps the examples of failures that are still the same, and what repeated runs have shown. */
export function writeVerdicts(folder: string, file: string, found: CommittedVerdicts): void {
  const committed = readVerdicts(folder, file);
  mkdirSync(folder, { recursive: true });
  const content = committed ? withKnownFacts(found, committed) : found;
  writeFileSync(join(folder, `${file}.json`), jsonLines(JSON.parse(canonical(toStored(content))), 2));
}
