/**
 * The clients that consume in groups, with their pinned versions, and how each is installed and started.
 *
 * Shape   `prepare` installs into `$XDG_CACHE_HOME/kafka-tck/clients` on the first use and returns the
 *         command of a member.
 * Errors  a missing tool is `SubjectUnavailable`.
 */
import { spawnSync } from 'node:child_process';
import { renameSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { cached, runTool } from '../../cli/real-clients/tool-cache.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import type { Feature } from './features.ts';
import type { MemberProgram } from './running-member.ts';

export interface MemberArguments {
  readonly server: string;
  readonly topic: string;
  readonly group: string;
  /** `group.instance.id` of a static member. */
  readonly instance?: string;
}

export type StartMember = (member: MemberArguments) => MemberProgram;

export interface GroupClient {
  readonly name: string;
  readonly version: string;
  /** What the client cannot do, on any broker. */
  readonly lacks?: readonly Feature[];
  /** `group.protocol`; otherwise the classic one. */
  readonly protocol?: 'consumer';
  prepare(): StartMember;
}

const here = import.meta.dirname;
const javaRelease = '4.3.1';

const positional = ({ server, topic, group, instance }: MemberArguments): string[] =>
  instance === undefined ? [server, topic, group] : [server, topic, group, instance];

type GroupProtocol = 'classic' | 'consumer';
const protocolIn = (protocol: GroupProtocol) => ({ GROUP_PROTOCOL: protocol });

function inJavaScript(program: string, protocol: GroupProtocol = 'classic'): () => StartMember {
  const path = join(here, 'javascript', `${program}.ts`);
  return () => (member) => ({
    command: [process.execPath, path, ...positional(member)],
    env: protocolIn(protocol),
    leaves: 'stdin',
  });
}

/** A Python that has the clients. */
export function pythonWithClients(): string {
  const folder = cached('python', [join(here, 'python/requirements.txt')], (target) => {
    runTool('python3', ['-m', 'venv', target], here);
    runTool(join(target, 'bin/pip'), ['install', '-q', '-r', join(here, 'python/requirements.txt')], here);
  });
  return join(folder, 'bin/python');
}

function inPython(program: string, protocol: GroupProtocol = 'classic'): () => StartMember {
  return () => {
    const python = pythonWithClients();
    const path = join(here, 'python', `${program}.py`);
    return (member) => ({
      command: [python, path, ...positional(member)],
      env: protocolIn(protocol),
      leaves: 'stdin',
    });
  };
}

const goSources = [
  'go.mod',
  'go.sum',
  'member/member.go',
  'franz/main.go',
  'sarama/main.go',
  'segmentio/main.go',
];

function inGo(program: string): () => StartMember {
  return () => {
    const folder = cached(
      'go',
      goSources.map((file) => join(here, 'go', file)),
      (target) => {
        runTool('go', ['build', '-o', `${target}/`, './franz', './sarama', './segmentio'], join(here, 'go'));
      },
    );
    return (member) => ({ command: [join(folder, program), ...positional(member)], leaves: 'stdin' });
  };
}

/**
 * The settings of the clients that take Kafka's names. With the consumer protocol the broker decides about
 * timeouts.
 */
const settingsOf = (
  instance?: string,
  protocol: GroupProtocol = 'classic',
): Readonly<Record<string, string>> => ({
  'auto.offset.reset': 'earliest',
  'auto.commit.interval.ms': '100',
  ...(instance === undefined ? {} : { 'group.instance.id': instance }),
  ...(protocol === 'consumer'
    ? { 'group.protocol': protocol }
    : { 'heartbeat.interval.ms': '500', 'session.timeout.ms': instance === undefined ? '6000' : '45000' }),
});

/** The class path of the command line tools of Apache Kafka. */
export function javaTools(): string {
  const folder = cached('java', [join(here, 'pom.xml')], (target) => {
    const draft = `${target}.draft-${process.pid}`;
    const goal = ['dependency:copy-dependencies', '-DincludeScope=runtime', `-DoutputDirectory=${draft}`];
    runTool('mvn', ['-q', '-B', '-f', join(here, 'pom.xml'), ...goal], here);
    renameSync(draft, join(target, 'libs'));
  });
  return join(folder, 'libs', '*');
}

function consoleConsumer(protocol: GroupProtocol): StartMember {
  const classPath = javaTools();
  return ({ server, topic, group, instance }) => {
    const settings = settingsOf(instance, protocol);
    const java = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/java') : 'java';
    return {
      command: [
        ...[java, '-Xmx64m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', classPath],
        ...['org.apache.kafka.tools.consumer.ConsoleConsumer', '--bootstrap-server', server],
        ...['--topic', topic, '--group', group],
        ...['--formatter-property', 'print.partition=true', '--formatter-property', 'print.offset=true'],
        ...Object.entries(settings).flatMap(([name, value]) => ['--command-property', `${name}=${value}`]),
      ],
      leaves: 'SIGTERM',
    };
  };
}

function kcat(): StartMember {
  if (spawnSync('kcat', ['-V']).error) throw new SubjectUnavailable('There is no kcat (apt install kcat).');
  return ({ server, topic, group, instance }) => {
    const settings = settingsOf(instance);
    const flags = Object.entries(settings).flatMap(([name, value]) => ['-X', `${name}=${value}`]);
    return {
      command: ['kcat', '-b', server, '-q', '-u', '-f', '%p %o %s\n', ...flags, '-G', group, topic],
      leaves: 'SIGTERM',
    };
  };
}

const versionOf = (name: string): string =>
  (createRequire(import.meta.url)(`${name}/package.json`) as { version: string }).version;

const staticMember: Feature = 'static member returns without a rebalance';

export const groupClients: readonly GroupClient[] = [
  // It ends when it cannot reach any broker.
  { name: 'kcat', version: '1.7.1', lacks: ['continues after a restart of the broker'], prepare: kcat },
  { name: 'Java console consumer', version: javaRelease, prepare: () => consoleConsumer('classic') },
  {
    name: 'kafkajs',
    version: versionOf('kafkajs'),
    lacks: [staticMember],
    prepare: inJavaScript('kafkajs'),
  },
  {
    name: '@platformatic/kafka',
    version: '2.12.1',
    prepare: inJavaScript('platformatic'),
  },
  { name: 'kafka-python', version: '3.0.12', prepare: inPython('kafka_python') },
  { name: 'aiokafka', version: '0.14.0', prepare: inPython('aio') },
  { name: 'confluent-kafka', version: '2.16.2', prepare: inPython('confluent') },
  { name: 'franz-go', version: '1.22.3', prepare: inGo('franz') },
  { name: 'sarama', version: '1.62.0', prepare: inGo('sarama') },
  { name: 'kafka-go', version: '0.4.51', lacks: [staticMember], prepare: inGo('segmentio') },
  {
    name: 'Java console consumer (consumer protocol)',
    version: javaRelease,
    protocol: 'consumer',
    prepare: () => consoleConsumer('consumer'),
  },
  {
    name: 'confluent-kafka (consumer protocol)',
    version: '2.16.2',
    protocol: 'consumer',
    prepare: inPython('confluent', 'consumer'),
  },
  {
    name: '@platformatic/kafka (consumer protocol)',
    version: '2.12.1',
    protocol: 'consumer',
    lacks: [staticMember],
    prepare: inJavaScript('platformatic', 'consumer'),
  },
];
