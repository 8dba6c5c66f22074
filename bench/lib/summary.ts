/** The first table of docs/generated/bench.md: one row for each kind of work, taken from the sections. */
import { anchorOf } from '../../conformance/reports/traceability/product-page.ts';
import { table } from './report.ts';

type Headline = readonly [section: string, rowStart: string, work: string, unit: string];

const headlines: readonly Headline[] = [
  ['One broker', 'produce 100-byte', 'produce a million records', 'CPU-seconds'],
  ['One broker', 'consume', 'consume a million records', 'CPU-seconds'],
  ['One broker', 'one small Produce', 'produce on one connection', 'requests/s'],
  ['One broker', '100 connections', 'produce on 100 connections', 'requests/s'],
  ['Replication', 'produce 100-byte', 'replicate a million records', 'CPU-seconds'],
  ['Replication', 'from the kill', 'replace a killed leader', 'ms'],
  ['Security', 'produce a million', 'produce a million records over TLS', 'CPU-seconds'],
  ['Storage', 'append batches of 100', 'append to a log', 'MB per CPU-second'],
  ['Storage', 'compact', 'compact a log', 'MB per CPU-second'],
  ['One broker', 'resident memory when idle', 'memory when idle', 'MB'],
  ['One broker', 'from the start', 'start a broker', 'seconds'],
];

const withoutRange = (figure: string): string => figure.replace(/ \(.*\)$/, '');

/** `rowsIn` returns the rows of a section, or none if the page lacks it. */
export function summaryTable(rowsIn: (section: string) => readonly (readonly string[])[]): string {
  const rows = headlines.map(([section, rowStart, work, unit]) => {
    const row = rowsIn(section).find(([title]) => title!.startsWith(rowStart));
    const figures = row?.slice(1).map(withoutRange) ?? ['–', '–', '–'];
    return [`[${work}](#${anchorOf(section)})`, unit, ...figures];
  });
  return table(['work', 'unit', 'Apache Kafka 4.3.1', 'reference', 'ratio'], rows);
}
