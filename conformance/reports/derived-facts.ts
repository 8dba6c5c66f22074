/** Caches what is derived from all results of a report, because several pages and formats need it. */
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
