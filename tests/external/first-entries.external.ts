/**
 * The first entries of the reports on unfinished brokers matter to real clients.
 *
 * Shape   Each application of symptoms.py has to work on the reference, and to fail on the brokers that are
 *         named beside it. With `--reports DIR` it takes the first ten entries of DIR/NAME/report.json
 *         instead, and eight have to be confirmed: by an application, or by a cell that
 *         client-table.external.ts compares. `--only tansu` takes the brokers whose name contains the word,
 *         and leaves out the reference.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { readReportSoFar } from '../../cli/io/read-report.ts';
import { adapterFor } from '../../cli/subjects/subjects.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import type { ExternalSubject } from '../../tools/products/external-subjects.ts';
import { pythonWithClients } from '../group-clients/clients.ts';
import { withSubject, youngBrokers } from '../real-clients/features/young-brokers.ts';
import { conclude } from '../support/external-session.ts';

/** The application, the requirement or title of its entry, and the brokers on which it fails. */
const applications: readonly (readonly [name: string, entry: RegExp, brokers: RegExp])[] = [
  ['acks_zero', /PRD-001/, /tansu|mock/],
  ['log_append_time', /VAL-008/, /tansu|kfake|krafka/],
  ['lost_response', /IDM-001/, /mock/],
  ['offset_out_of_range', /FET-001/, /tansu/],
  ['waiting_consumer', /FET-021|PURG-004/, /tansu|mock/],
  ['min_bytes', /FET-007/, /mock/],
  ['end_offset', /LOF-001/, /tansu/],
  ['offset_by_time', /LOF-003/, /tansu|mock/],
  ['largest_timestamp', /LOF-005/, /krafka/],
  ['time_in_transaction', /MARK-005/, /krafka/],
  ['open_transaction', /MARK-003/, /mock/],
  ['transaction_timeout', /TXN-010/, /tansu|krafka|mock/],
  ['fenced_producer', /TXN-002/, /mock/],
  ['two_transactions', /TXN-012/, /tansu/],
  ['two_members', /GRP-004/, /krafka/],
  ['slow_member', /GRP-028|JoinGroup is not answered/, /kfake/],
  ['commit_on_revoke', /GOF-022/, /krafka|mock/],
  ['reset_active_group', /GOF-005/, /krafka/],
  ['unknown_group', /GOF-002/, /kfake/],
  ['all_offsets', /OffsetFetch cannot be read/, /mock/],
  ['delete_records', /answering DeleteRecords/, /tansu/],
  ['retention_bytes', /RET-002/, /kfake/],
  ['compacted_retention', /RET-011/, /kfake/],
  ['compacted_start', /CMP-002/, /kfake/],
  ['compaction_lag', /CMP-003/, /kfake/],
  ['aborted_update', /CMP-006/, /kfake/],
];
const least = 8;

const { values } = parseArgs({ options: { only: { type: 'string' }, reports: { type: 'string' } } });

/** The applications that do not work on the broker. */
async function failing(
  broker: Pick<ExternalSubject, 'name' | 'connect'>,
  names: string[],
): Promise<string[]> {
  const program = join(import.meta.dirname, '../real-clients/features/symptoms.py');
  const { stdout } = await withSubject(broker, async (subject) => {
    const { nodes } = await startCluster(subject, { config: {}, brokers: 1, release: newestRelease });
    const args = [program, `${nodes[0]!.host}:${nodes[0]!.port}`, ...names];
    return await promisify(execFile)(pythonWithClients(), args, { timeout: 900_000 });
  });
  const outcomes = stdout.trim().split('\n');
  for (const [at, name] of names.entries())
    process.stdout.write(`${broker.name}, ${name}: ${outcomes[at]}\n`);
  return names.filter((_, at) => outcomes[at] !== 'works');
}

/** How many of the first ten entries are confirmed. */
async function confirmedOn(broker: ExternalSubject, reports: string): Promise<number> {
  const first = entriesOf(readReportSoFar(join(reports, broker.name))).slice(0, 10);
  const entries = first
    .filter(({ cells }) => cells.length === 0)
    .map((each) => each.requirement ?? each.title);
  const wanted = applications.filter(([, entry]) => entries.some((each) => entry.test(each)));
  const failed = await failing(
    broker,
    wanted.map(([name]) => name),
  );
  const open = entries.filter(
    (each) => !wanted.some(([name, entry]) => failed.includes(name) && entry.test(each)),
  );
  process.stdout.write(`${broker.name}, not confirmed: ${open.join('; ') || 'none'}\n`);
  return first.length - open.length;
}

async function expectFailures(
  broker: Pick<ExternalSubject, 'name' | 'connect'>,
  names: string[],
  wanted: string[],
): Promise<void> {
  const failed = await failing(broker, names);
  if (failed.join() !== wanted.join())
    throw new Error(
      `on ${broker.name} these fail: ${failed.join(', ') || 'none'}; expected: ${wanted.join(', ') || 'none'}`,
    );
}

await conclude(async () => {
  const chosen = youngBrokers(values.only);
  if (values.only === undefined && values.reports === undefined) {
    const name = 'reference-process';
    const connect = async () => ({ address: name, adapter: await adapterFor(name) });
    await expectFailures(
      { name, connect },
      applications.map(([each]) => each),
      [],
    );
  }
  const figures: [name: string, confirmed: number][] = [];
  for (const broker of chosen) {
    const names = applications.filter(([, , brokers]) => brokers.test(broker.name)).map(([name]) => name);
    if (values.reports === undefined) await expectFailures(broker, names, names);
    figures.push([
      broker.name,
      values.reports === undefined ? names.length : await confirmedOn(broker, values.reports),
    ]);
  }
  const verdict = `confirmed by real clients: ${figures.map((each) => each.join(' ')).join(', ') || 'no broker has this name'}`;
  if (
    chosen.length === 0 ||
    (values.reports !== undefined && figures.some(([, confirmed]) => confirmed < least))
  )
    throw new Error(verdict);
  return verdict;
});
