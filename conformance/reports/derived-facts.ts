/** What the pages and formats of a finished report derive from all its results. Each is computed once. */
import type { Report } from '../judging/report.ts';
import { assess } from '../judging/verdict/assessment.ts';
import { durabilityOf } from './durability.ts';
import { entriesOf } from './entries.ts';

function oncePerReport<Facts>(derive: (report: Report) => Facts): (report: Report) => Readonly<Facts> {
  const known = new WeakMap<Report, Facts>();
  return (report) => known.getOrInsertComputed(report, derive);
}

export const assessmentOfReport = oncePerReport(assess);
export const entriesOfReport = oncePerReport(entriesOf);
export const durabilityOfReport = oncePerReport(durabilityOf);
