/** Where a search keeps the results of its trials. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { currentCommit } from '../../../conformance/reports/traceability/measured-commit.ts';

/** The path of the journal, which is emptied unless the search is continued. Each commit has its own. */
export function openJournal(name: string, isContinued: boolean): string {
  const path = join(import.meta.dirname, '../../../.ktck/mutants', `${currentCommit()}-${name}.ndjson`);
  if (!isContinued) rmSync(path, { force: true });
  return path;
}

export const progress = (line: string): void => void process.stderr.write(`${line}\n`);
