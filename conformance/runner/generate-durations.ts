/**
 * Writes `durations.json`, the recorded durations of all cases, from reports:
 *
 *     node conformance/runner/generate-durations.ts [--add] REPORT…
 *
 * If a case ran in several reports, the first one counts, so name a run of Apache Kafka first. `--add` keeps
 * the recorded durations, and adds those of new cases.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Report } from '../judging/report.ts';
import recorded from './durations.json' with { type: 'json' };
import { durationsByCase } from './durations.ts';

const { values, positionals } = parseArgs({ options: { add: { type: 'boolean' } }, allowPositionals: true });
const tables = positionals.map((folder) => {
  const report = JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8')) as Report;
  return Object.entries(durationsByCase(report.cases));
});
if (tables.length === 0) throw new Error('Name the folder of a report.');
if (values.add) tables.unshift(Object.entries(recorded));
const rows = [...new Map(tables.reverse().flat())].sort(([a], [b]) => (a < b ? -1 : 1));
const path = join(import.meta.dirname, 'durations.json');
writeFileSync(path, `${JSON.stringify(Object.fromEntries(rows), null, 1)}\n`);
