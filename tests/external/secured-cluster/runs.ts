/**
 * Runs the cases over SASL_SSL, as a user does: with an address, a subject file and client configurations.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { runSubject } from '../../../cli/run/run-subject.ts';
import { chosenAdapter } from '../../../cli/subjects/chosen-adapter.ts';
import { choiceOf } from '../../../cli/subjects/subject-flags.ts';
import { asList } from '../../../conformance/driver/client/destinations.ts';
import { hasRequiredGap } from '../../../conformance/judging/attempts.ts';
import type { CaseResult } from '../../../conformance/judging/result.ts';
import { caseName } from '../../../conformance/judging/result.ts';
import { Progress } from '../../../conformance/reports/progress.ts';
import { standardScreen } from '../../../conformance/reports/terminal.ts';
import { eventually } from '../../support/logins.ts';
import type { Secured } from './apache.ts';

export interface RunChoice {
  readonly release: string;
  readonly select: readonly string[];
  readonly timeoutScale: number;
}

const prefix = 'team-a.';
const anyAcl = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

/** Writes the file, and returns its name. */
function configFor(user: string, { home }: Secured): string {
  const lines = [
    'security.protocol=SASL_SSL',
    'ssl.truststore.type=PEM',
    'ssl.truststore.location=authority.pem',
    'sasl.mechanism=PLAIN',
    `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="password-of-${user}";`,
  ];
  writeFileSync(join(home, `${user}.properties`), lines.join('\n'));
  return `${user}.properties`;
}

/** What a run must leave as it was. */
async function stateOf({ operator }: Secured): Promise<unknown> {
  const names = asList((await operator.call('Metadata', 1, { topics: null })).topics).map(({ name }) =>
    String(name),
  );
  const sorted = (rows: unknown): string[] =>
    asList(rows as never)
      .map((row) => JSON.stringify(row))
      .sort();
  return {
    topics: names.filter((name) => !name.startsWith('__')).sort(),
    acls: sorted((await operator.call('DescribeAcls', 2, anyAcl)).resources),
    quotas: sorted((await operator.call('DescribeClientQuotas', 1, { components: [] })).entries),
    credentials: sorted((await operator.call('DescribeUserScramCredentials', 0, { users: null })).results),
  };
}

async function run(
  secured: Secured,
  name: string,
  keys: object,
  { release, select, timeoutScale }: RunChoice,
): Promise<{ results: readonly CaseResult[]; problems: string[] }> {
  const subject = join(secured.home, 'ktck.subject.yaml');
  writeFileSync(subject, stringify({ schemaVersion: 1, name, version: release, kind: 'broker', ...keys }));
  // A topic of somebody else, with the prefix of the run.
  const other = { name: `${prefix}orders`, numPartitions: 1, replicationFactor: -1 };
  await secured.operator.call('CreateTopics', 5, { topics: [other], timeoutMs: 30_000 });
  await eventually(async () => JSON.stringify(await stateOf(secured)).includes(other.name));
  const before = await stateOf(secured);
  const address = `tcp:127.0.0.1:${secured.ports.SASL_SSL}`;
  const screen = standardScreen();
  const { report, summary, exitCode, folder } = await runSubject({
    ...(await chosenAdapter(choiceOf(address, { subject }))),
    release,
    timeoutScale,
    profiles: ['protocol', 'disk', 'apache'],
    selection: { select, skip: [], reqs: [], levels: [] },
    briefly: true,
    jobs: 3,
    out: join('.ktck/secured-cluster', name),
    progress: new Progress(screen),
    argv: ['run', address],
  });
  screen.write(`${name}: exit ${summary.exitCode}; report: ${folder}/report.html\n`);
  const results = report?.cases ?? [];
  const unsound = results.filter(
    ({ verdict, gaps = [] }) =>
      hasRequiredGap({ gaps }) || !['pass', 'warn', 'inapplicable', 'untestable'].includes(verdict),
  );
  const problems =
    exitCode === 0
      ? []
      : [
          `${name}: exit ${exitCode}: ${unsound.map(({ caseId, axes }) => caseName(caseId, axes)).join(', ')}`,
        ];
  if (summary.counts.pass === 0) problems.push(`${name}: no case has passed`);
  await eventually(async () => isDeepStrictEqual(await stateOf(secured), before)).catch(async () => {
    problems.push(
      `${name}: the run has changed ${JSON.stringify(before)} to ${JSON.stringify(await stateOf(secured))}`,
    );
  });
  return { results, problems };
}

/** With the accounts and listeners that the cases about security need. */
export async function runAsAdministrator(secured: Secured, choice: RunChoice): Promise<string[]> {
  const { ports, home, authority } = secured;
  writeFileSync(join(home, 'signer.pem'), authority.withKey());
  const users = Array.from({ length: 8 }, (_, at) => ({
    commandConfig: configFor(`user${at + 1}`, secured),
    mechanisms: ['PLAIN', 'OAUTHBEARER'],
  }));
  const security = {
    users,
    authorizer: true,
    setScramCredentials: true,
    listeners: { SASL_PLAINTEXT: [ports.SASL_PLAINTEXT], SSL: [ports.SSL] },
    certificateAuthority: 'signer.pem',
  };
  return (
    await run(secured, 'administrator', { commandConfig: configFor('admin', secured), security }, choice)
  ).problems;
}

/** With every permission on one prefix and no other, and with quotas on bytes and on created partitions. */
export async function runAsTenant(secured: Secured, choice: RunChoice): Promise<string[]> {
  const { operator } = secured;
  const [topic, group, transactionalId] = [2, 3, 5];
  const allowed = {
    resourceName: prefix,
    resourcePatternType: 4,
    principal: 'User:user1',
    host: '*',
    operation: 2,
    permissionType: 3,
  };
  await operator.call('CreateAcls', 2, {
    creations: [topic, group, transactionalId].map((resourceType) => ({ ...allowed, resourceType })),
  });
  const rates = { producer_byte_rate: 250_000, consumer_byte_rate: 250_000, controller_mutation_rate: 5 };
  const ops = Object.entries(rates).map(([key, value]) => ({ key, value, remove: false }));
  await operator.call('AlterClientQuotas', 1, {
    entries: [{ entity: [{ entityType: 'user', entityName: 'user1' }], ops }],
  });
  const limits = {
    prefix,
    replicationFactor: 3,
    maxTopics: 10,
    maxRecordBytes: 1_000_000,
    maxConnectionsPerSecond: 20,
  };
  const { results, problems } = await run(
    secured,
    'tenant',
    { commandConfig: configFor('user1', secured), limits },
    choice,
  );
  const isNamed = results.some(({ reason }) => reason?.startsWith('the account lacks the permission'));
  return isNamed || choice.select.length > 0
    ? problems
    : [...problems, 'tenant: no case names a missing permission'];
}
