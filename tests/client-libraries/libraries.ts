/**
 * The client libraries whose verdicts are committed, in their pinned versions.
 *
 * Shape   each installs or compiles what it needs on its first use, and returns the command of its adapter from `examples/clients`.
 * Errors  a missing tool is `SubjectUnavailable`.
 */
import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { cached, runTool } from '../support/tool-cache.ts';

const here = import.meta.dirname;
const examples = join(here, '../../examples/clients');

type Command = () => readonly string[];

const inJavaScript =
  (file: string): Command =>
  () => [process.execPath, join(examples, file)];

const inPython =
  (file: string): Command =>
  () => {
    const requirements = join(here, 'requirements.txt');
    const folder = cached('python-adapters', [requirements], (target) => {
      runTool('python3', ['-m', 'venv', target], here);
      runTool(join(target, 'bin/pip'), ['install', '-q', '-r', requirements], here);
    });
    return [join(folder, 'bin/python'), join(examples, file)];
  };

const inGo =
  (name: string): Command =>
  () => {
    const sources = ['go.mod', `${name}/main.go`].map((file) => join(examples, file));
    const folder = cached(name, sources, (target) =>
      runTool('go', ['build', '-o', `${target}/`, `./${name}`], examples),
    );
    return [join(folder, name)];
  };

const inJava: Command = () => {
  const [pom, source] = [join(examples, 'pom.xml'), join(examples, 'ClientAdapter.java')];
  const tool = (name: string): string =>
    process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin', name) : name;
  const options = (folder: string): string[] => [
    ...['-Xmx64m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Xlog:disable'],
    ...['-cp', globSync(join(folder, '*.jar')).sort().join(delimiter), 'ClientAdapter'],
  ];
  const folder = cached('java-adapter', [pom, source], (target) => {
    runTool(
      'mvn',
      [
        '-q',
        '-B',
        '-f',
        pom,
        'dependency:copy-dependencies',
        '-DincludeScope=runtime',
        `-DoutputDirectory=${target}`,
      ],
      here,
    );
    runTool(tool('javac'), ['-cp', join(target, '*'), '-d', 'classes', source], target);
    runTool(tool('jar'), ['cf', 'adapter.jar', '-C', 'classes', '.'], target);
    // Each case starts a JVM, and an archive of the classes halves that time. No broker is needed to load them.
    const args = { bootstrap: '127.0.0.1:0', retryBackoffMs: 100, metadataMaxAgeMs: 1_000 };
    const settings = {
      ...args,
      idempotent: true,
      requestTimeoutMs: 1_000,
      deliveryTimeoutMs: 2_000,
      group: 'g',
      topic: 't',
      isolation: 'read_committed',
      reset: 'none',
    };
    const lines = ['hello', 'producer.open', 'consumer.open', 'events'].map((operation, id) =>
      JSON.stringify({ id, operation, args: settings }),
    );
    spawnSync(
      'sh',
      [
        '-c',
        '(cat; sleep 5) | "$@"',
        'sh',
        tool('java'),
        '-XX:ArchiveClassesAtExit=classes.jsa',
        ...options(target),
      ],
      { cwd: target, input: `${lines.join('\n')}\n` },
    );
  });
  return [tool('java'), `-XX:SharedArchiveFile=${join(folder, 'classes.jsa')}`, ...options(folder)];
};

/** By the name of their verdict file, and of `ktck init --client`. */
export const clientLibraries: Readonly<Record<string, Command>> = {
  java: inJava,
  librdkafka: inPython('librdkafka_adapter.py'),
  'franz-go': inGo('franz-go'),
  sarama: inGo('sarama'),
  'kafka-go': inGo('kafka-go'),
  kafkajs: inJavaScript('kafkajs-adapter.mjs'),
  platformatic: inJavaScript('platformatic-adapter.mjs'),
  'kafka-python': inPython('kafka_python_adapter.py'),
  aiokafka: inPython('aiokafka_adapter.py'),
};
