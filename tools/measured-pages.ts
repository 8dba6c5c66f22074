/**
 * Checks the pages in `docs/generated` that `npm run update` cannot renew, because they take brokers or
 * hours.
 */
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { namesCommit } from '../conformance/reports/traceability/measured-commit.ts';
import { catalogue } from '../conformance/testkit/corruption/catalogue.ts';

/**
 * `npm run check` or a test compares these with the code beside them, so they describe the commit that they
 * are in.
 */
const alwaysCurrent = ['adapter-operations.md', 'ambiguities.md', 'bit-flips.md', 'faults.md', 'README.md'];
/** It names the commits of all its runs in a table. */
const matrix = 'matrix.md';

/** A sentence for each page without a commit, or with another count than the code has. */
export function faultsOfMeasuredPages(root: string): string[] {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const faults = globSync('docs/generated/*.md', { cwd: root })
    .filter((path) => ![...alwaysCurrent, matrix].includes(basename(path)) && !namesCommit(read(path)))
    .map((path) => `${path} does not name the commit that it measured`);
  if (!read('docs/generated/crash-images.md').includes(` ${catalogue.length} damaged directories`))
    faults.push(`there are ${catalogue.length} damaged directories: run npm run crash-images -- --write`);
  return faults;
}
