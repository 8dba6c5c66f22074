/**
 * The page docs/generated/bench.md. Each benchmark renews its own sections and keeps the others.
 *
 * Shape   a section ends with the machine, the command and the commit.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { withCommit } from '../../conformance/ledger/measured-commit.ts';
import { machineLine } from './report.ts';

const titles = [
  'One broker',
  'Security',
  'Transactions',
  'Replication',
  'Consumer groups',
  'Storage',
  'Lookups against the number of segments',
  'Tiered storage',
  'Codec',
  'Failover of the active controller',
  'One change of the metadata',
  'Loading a snapshot',
  'Elections in ZooKeeper mode',
  'Requests for one failure',
  'Start of the embedded broker',
  'Idle partitions',
  'Simulator',
  'Model',
  'All cases on the reference',
] as const;

export interface Section {
  readonly title: (typeof titles)[number];
  readonly text: string;
}

const introduction = `# Benchmarks

Each section is one run on one machine, which clients and brokers share: compare figures within a section. CPU time of a broker says more than a rate.
`;

const file = new URL('../../docs/generated/bench.md', import.meta.url);
const loadBefore = loadavg()[0]!;

/** The page with these sections in place of the earlier ones. */
export function withSections(page: string, sections: readonly string[]): string {
  const all = [...sections, ...page.split(/\n(?=## )/)];
  const kept = titles.flatMap((title) => all.find((section) => section.startsWith(`## ${title}\n`)) ?? []);
  return [introduction, ...kept].join('\n');
}

/** Prints the sections, and with `--write` puts them into the page. */
export function publish(script: string, sections: readonly Section[], write: boolean): void {
  const command = ['npm run', script, '--', ...process.argv.slice(2)].join(' ');
  const how = `${machineLine()}; load average before the run: ${loadBefore.toFixed(1)}. Made by \`${command}\`.`;
  const texts = sections.map(({ title, text }) => withCommit(`## ${title}\n${text.trim()}\n\n${how}`));
  process.stdout.write(texts.join('\n'));
  if (write) writeFileSync(file, withSections(readFileSync(file, 'utf8'), texts));
}
