/**
 * Writes `durations.json`, the recorded durations of all cases, from reports. Of a case that ran in several, the first report counts.
 *
 * Shape   `node conformance/runner/generate-durations.ts REPORT…`, best with a run of Apache Kafka first
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tableOf } from './durations.ts';
import type { Report } from './result.ts';

const tables = process.argv.slice(2).map((folder) => {
  const report = JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8')) as Report;
  return Object.entries(tableOf(report.cases));
});
if (tables.length === 0) throw new Error('Name the folder of a report.');
const rows = [...new Map(tables.reverse().flat())].sort(([a], [b]) => (a < b ? -1 : 1));
const path = join(import.meta.dirname, 'durations.json');
writeFileSync(path, `${JSON.stringify(Object.fromEntries(rows), null, 1)}\n`);
