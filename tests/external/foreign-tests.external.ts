/**
 * Tests that other projects wrote for their Kafka clients, pointed at the reference broker: each has the
 * committed result.
 *
 * Shape   Exit 0 as committed, 1 different. `--write` renews docs/generated/foreign-tests.md; `--only franz`
 *         runs one project and prints its results, or with `--write` renews its table. `--jobs N` runs N
 *         classes of Java tests at a time; `--results DIR` keeps their results, so that an interrupted run
 *         can go on.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { withCommit, withoutCommit } from '../../conformance/reports/traceability/measured-commit.ts';
import { table } from '../../conformance/reports/traceability/render.ts';
import { prepareFranzGo, runFranzGo } from '../foreign-tests/franz-go.ts';
import { prepareJavaClients, runJavaClients } from '../foreign-tests/java-clients.ts';
import type { Outcome } from '../foreign-tests/outcome.ts';
import { withBroker } from '../support/client-brokers.ts';
import { conclude } from '../support/external-session.ts';

const page = join(import.meta.dirname, '../../docs/generated/foreign-tests.md');
const { values } = parseArgs({
  options: {
    write: { type: 'boolean', default: false },
    only: { type: 'string' },
    jobs: { type: 'string', default: '3' },
    results: { type: 'string' },
  },
});

const apache = 'apache-kafka@4.3.1';

interface Project {
  readonly name: string;
  readonly run: () => Promise<Outcome[]>;
  /** The same tests on Apache Kafka. Its own tests are known to pass there. */
  readonly runOnApache?: () => Promise<Outcome[]>;
}

const franzGoOn = async (address: string): Promise<Outcome[]> => {
  const program = prepareFranzGo();
  return await withBroker(address, ({ bootstrap }) => runFranzGo(program, bootstrap));
};

const projects: readonly Project[] = [
  {
    name: 'franz-go 1.22.3, package kgo',
    run: () => franzGoOn('reference-process'),
    runOnApache: () => franzGoOn(apache),
  },
  {
    name: 'Apache Kafka 4.3.1, kafka-clients-integration-tests',
    run: async () =>
      await runJavaClients(prepareJavaClients(), { jobs: Number(values.jobs), results: values.results }),
  },
];

function tableOf(
  name: string,
  outcomes: readonly Outcome[],
  onApache: readonly Outcome[] | undefined,
): string {
  const count = (result: Outcome['result']): number => outcomes.filter((one) => one.result === result).length;
  const expected = new Map(onApache?.map((one) => [one.name, one.result]));
  const head = ['test', 'result', ...(onApache ? [`on ${apache}`] : []), 'needs'];
  const rows = outcomes.map((one) => [
    one.name,
    one.result,
    ...(onApache ? [expected.get(one.name) ?? 'not run'] : []),
    one.reason.replaceAll('|', '\\|'),
  ]);
  return [
    `## ${name}`,
    `${count('passes')} pass, ${count('fails')} fail, ${count('not run')} are not run.`,
    '',
    table([head, ...rows]),
    '',
  ].join('\n');
}

/** The table of a project as the page has it. */
const committedTable = (name: string): string =>
  withoutCommit(readFileSync(page, 'utf8'))
    .split(/\n(?=## )/)
    .find((section) => section.startsWith(`## ${name}\n`)) ?? '';

async function session(): Promise<string> {
  const chosen = projects.filter(({ name }) => name.includes(values.only ?? ''));
  const tables: string[] = [];
  for (const project of projects) {
    const { name, run, runOnApache } = project;
    if (chosen.includes(project)) tables.push(tableOf(name, await run(), await runOnApache?.()));
    else if (values.write) tables.push(committedTable(name));
  }
  if (values.only !== undefined && !values.write) {
    process.stdout.write(tables.join('\n'));
    return `${chosen.length} of ${projects.length} projects`;
  }
  const text = [
    '# Tests of other projects',
    '',
    'Tests that were written for Kafka clients, run against the reference broker. Written by `node tests/external/foreign-tests.external.ts --write`.',
    'The Java tests stop and start the reference brokers. Some also look inside the broker, at objects that exist only in Apache Kafka: these cannot pass.',
    '',
    ...tables,
  ].join('\n');
  if (values.write) writeFileSync(page, withCommit(text));
  else if (withoutCommit(readFileSync(page, 'utf8')) !== text)
    throw new Error('the results differ from docs/generated/foreign-tests.md');
  return 'the tests of other projects have their committed results';
}

await conclude(session);
