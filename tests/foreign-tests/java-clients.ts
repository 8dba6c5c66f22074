/**
 * The integration tests of Apache Kafka's Java clients, from the test jar on Maven Central, with reference
 * brokers as their cluster.
 *
 * Shape   `java/` has the classes that stand in place of Apache Kafka's own cluster; everything else is used
 *         as it is published.
 * Errors  a missing tool is `SubjectUnavailable`.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { cached, runTool } from '../../cli/real-clients/tool-cache.ts';
import { isMissingFeature, lacking, missingFeature, type Outcome } from './outcome.ts';

const here = import.meta.dirname;
const clients = 'org.apache.kafka.clients';

/** The classes with tests that the reference can pass. */
const classes = [
  'ClientRebootstrapTest',
  'MetadataVersionIntegrationTest',
  'TransactionsExpirationTest',
  'TransactionsWithMaxInFlightOneTest',
  'admin.AdminFenceProducersTest',
  'admin.AutoTopicCreationTest',
  'admin.ClientTelemetryTest',
  'admin.ConcurrentListOffsetsRequestTest',
  'admin.DeleteTopicTest',
  'admin.DescribeFeaturesTest',
  'admin.DescribeProducersWithBrokerIdTest',
  'admin.DynamicGroupConfigIntegrationTest',
  'admin.ListOffsetsIntegrationTest',
  'admin.RackAwareAutoTopicCreationTest',
  'admin.StaticBrokerConfigTest',
  'consumer.ConsumerBounceTest',
  'consumer.ConsumerIntegrationTest',
  'consumer.ConsumerTopicCreationTest',
  'consumer.ConsumerWithLegacyMessageFormatIntegrationTest',
  'consumer.PlaintextConsumerAssignTest',
  'consumer.PlaintextConsumerCallbackTest',
  'consumer.PlaintextConsumerCloseTest',
  'consumer.PlaintextConsumerCommitTest',
  'consumer.PlaintextConsumerFetchTest',
  'consumer.PlaintextConsumerPollTest',
  'consumer.PlaintextConsumerSubscriptionTest',
  'consumer.PlaintextConsumerTest',
  'producer.ProducerCompressionTest',
  'producer.ProducerFailureHandlingTest',
  'producer.ProducerIdExpirationTest',
  'producer.ProducerIntegrationTest',
  'producer.ProducerSendWhileDeletionTest',
];

/** The other classes. */
const notRun: Readonly<Record<string, string>> = {
  AdminClientWithPoliciesIntegrationTest: lacking.policies,
  CreateTopicsRequestWithPolicyTest: lacking.policies,
  CustomQuotaCallbackTest: lacking.quotas,
  DescribeAuthorizedOperationsTest: lacking.authorisation,
  GroupAuthorizerIntegrationTest: lacking.authorisation,
  MetricsDuringTopicCreationDeletionTest: lacking.javaObjects,
  SaslPlainPlaintextConsumerTest: lacking.authentication,
  ShareConsumerRackAwareTest: lacking.shareGroups,
  ShareConsumerTest: lacking.shareGroups,
  SocketServerMemoryPoolTest: lacking.javaObjects,
};

/** The class path of the tests, with our cluster before theirs. */
export function prepareJavaClients(): string {
  const sources = globSync('java/**/*.java', { cwd: here }).sort();
  const folder = cached(
    'java-tests',
    ['pom.xml', ...sources].map((file) => join(here, file)),
    (target) => {
      const draft = `${target}.draft-${process.pid}`;
      const goal = ['dependency:copy-dependencies', '-DincludeScope=runtime', `-DoutputDirectory=${draft}`];
      runTool('mvn', ['-q', '-B', '-f', join(here, 'pom.xml'), ...goal], here);
      renameSync(draft, join(target, 'libs'));
      runTool('javac', ['-d', join(target, 'classes'), '-cp', join(target, 'libs', '*'), ...sources], here);
    },
  );
  return [join(folder, 'classes'), join(folder, 'libs', '*')].join(delimiter);
}

export interface JavaRunOptions {
  /** Classes that run at the same time: their tests mostly wait. */
  readonly jobs: number;
  /**
   * A directory that keeps the results of each class. A later run repeats only the tests that failed there
   * without a known reason.
   */
  readonly results?: string | undefined;
}

/**
 * Some tests depend on when the members of a group meet, and Apache Kafka's own build repeats failed tests
 * too.
 */
const attempts = 3;

export async function runJavaClients(
  classPath: string,
  { jobs, results }: JavaRunOptions,
): Promise<Outcome[]> {
  const byClass = new Map<string, readonly Outcome[]>(results === undefined ? [] : keptIn(results));
  const note = (name: string, outcomes: readonly Outcome[]): void => {
    byClass.set(name, outcomes);
    if (results !== undefined) writeFileSync(join(results, `${name}.json`), JSON.stringify(outcomes));
    const failed = outcomes.filter(isUnexplained).length;
    process.stderr.write(`${name}: ${outcomes.length} tests, ${failed} fail without a known reason\n`);
  };
  const waiting = classes.filter((name) => !byClass.has(name));
  const work = async (): Promise<void> => {
    for (let name = waiting.shift(); name !== undefined; name = waiting.shift())
      note(name, worstOfEach(await runClass(classPath, name, '.*')));
  };
  await Promise.all(Array.from({ length: jobs }, work));
  // One class at a time: some tests need most of their 60 seconds on any broker.
  for (let attempt = 2; attempt <= attempts; attempt++)
    for (const [name, outcomes] of byClass)
      if (outcomes.some(isUnexplained)) note(name, await repeated(classPath, name, outcomes));
  const others = Object.entries(notRun).map(
    ([name, reason]): Outcome => ({ name, result: 'not run', reason }),
  );
  return [...[...byClass.values()].flat(), ...others].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** The results of an earlier run, by class. */
function keptIn(directory: string): [string, Outcome[]][] {
  mkdirSync(directory, { recursive: true });
  return classes.flatMap((name) => {
    const file = join(directory, `${name}.json`);
    return existsSync(file) ? [[name, JSON.parse(readFileSync(file, 'utf8'))]] : [];
  });
}

const isUnexplained = ({ result, reason }: Outcome): boolean =>
  result === 'fails' && !isMissingFeature(reason);

/** Runs the tests of a class again that failed without a known reason. */
async function repeated(
  classPath: string,
  className: string,
  outcomes: readonly Outcome[],
): Promise<Outcome[]> {
  const methods = outcomes.filter(isUnexplained).map(({ name }) => name.split('.')[1]);
  const again = await runClass(classPath, className, `(${methods.join('|')})`);
  return [...outcomes.filter((one) => !isUnexplained(one)), ...worstOfEach(again)];
}

/** Apache Kafka runs some tests with several forms of cluster. */
function worstOfEach(outcomes: readonly Outcome[]): Outcome[] {
  const byName = new Map<string, Outcome>();
  for (const one of outcomes) if (one.result === 'fails' || !byName.has(one.name)) byName.set(one.name, one);
  return [...byName.values()];
}

/** Runs the methods of a class that match a pattern. */
async function runClass(classPath: string, name: string, methods: string): Promise<Outcome[]> {
  const reports = mkdtempSync(join(tmpdir(), 'ktck-junit-'));
  const java = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/java') : 'java';
  const properties = {
    // The tests find their cluster by a service file.
    'junit.jupiter.extensions.autodetection.enabled': 'true',
    'java.io.tmpdir': reports, // Codecs unpack native libraries and leave them there.
    'ktck.node': process.execPath,
    'ktck.host': join(here, 'cluster-host.ts'),
  };
  const args = [
    ...['-Xmx300m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', classPath],
    ...Object.entries(properties).map(([key, value]) => `-D${key}=${value}`),
    ...[
      'org.junit.platform.console.ConsoleLauncher',
      'execute',
      '--details=none',
      `--reports-dir=${reports}`,
    ],
    ...[`--include-methodname=.*#${methods}`, '-c', `${clients}.${name}`],
  ];
  const child = spawn(java, args, { stdio: 'ignore' });
  const end = (): void => void child.kill();
  process.once('SIGTERM', end);
  try {
    await once(child, 'exit');
    return outcomesIn(readFileSync(join(reports, 'TEST-junit-jupiter.xml'), 'utf8'));
  } finally {
    process.off('SIGTERM', end);
    rmSync(reports, { recursive: true, force: true });
  }
}

/**
 * The report has `<testcase name="testX()[1]" classname="…">`, with an element inside if the test did not
 * pass.
 */
function outcomesIn(xml: string): Outcome[] {
  const cases = [...xml.matchAll(/<testcase name="([^"]+)" classname="([^"]+)"[^>]*>(.*?)<\/testcase>/gs)];
  return cases.map(([, method, className, body]): Outcome => {
    const name = `${className!.split('.').at(-1)}.${method!.replace(/\(.*$/, '')}`;
    const [, kind, words] = /<(failure|error|skipped)(?: message="([^"]*)")?/.exec(body!) ?? [];
    if (kind === undefined) return { name, result: 'passes', reason: '' };
    const causes = (body!.match(/Caused by: .*/g) ?? []).join(' ');
    const reason = missingFeature(`${name} ${words} ${causes}`) ?? `${words}`.split('\n')[0]!.slice(0, 160);
    return { name, result: kind === 'skipped' ? 'not run' : 'fails', reason };
  });
}
