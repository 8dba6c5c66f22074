/**
 * The client libraries whose verdicts are committed, in their pinned versions.
 *
 * Shape   each installs or compiles what it needs on its first use, and returns the command of its adapter
 *         from `examples/clients`. Given a release, it uses that one.
 * Errors  a missing tool is `SubjectUnavailable`.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { cached, runTool } from '../../cli/real-clients/tool-cache.ts';

const here = import.meta.dirname;
const examples = join(here, '../../examples/clients');

type Command = (release?: string) => readonly string[];

const inJavaScript =
  (file: string, name: string): Command =>
  (release) => {
    if (release === undefined) return [process.execPath, join(examples, file)];
    const folder = cached(`${file}-${release}`, [join(examples, file)], (target) => {
      copyFileSync(join(examples, file), join(target, file));
      runTool('npm', ['install', '--prefix', target, '--no-audit', `${name}@${release}`], target);
    });
    return [process.execPath, join(folder, file)];
  };

const inPython =
  (file: string, name: string): Command =>
  (release) => {
    const requirements = join(here, 'requirements.txt');
    const pinned = cached('python-adapters', [requirements], (target) => {
      runTool('python3', ['-m', 'venv', target], here);
      runTool(join(target, 'bin/pip'), ['install', '-q', '-r', requirements], here);
    });
    const command = [join(pinned, 'bin/python'), join(examples, file)];
    if (release === undefined) return command;
    // The other release comes first on the path, and uses the codecs of the pinned ones.
    const folder = cached(`${file}-${release}`, [requirements], (target) =>
      runTool(
        join(pinned, 'bin/pip'),
        ['install', '-q', '--no-deps', '--target', target, `${name}==${release}`],
        here,
      ),
    );
    return ['env', `PYTHONPATH=${folder}`, ...command];
  };

const inGo =
  (name: string, module: string): Command =>
  (release) => {
    const sources = ['go.mod', `${name}/main.go`].map((file) => join(examples, file));
    const folder = cached(release ? `${name}-${release}` : name, sources, (target) => {
      const modfile = `-modfile=${join(target, 'go.mod')}`;
      for (const file of ['go.mod', 'go.sum']) copyFileSync(join(examples, file), join(target, file));
      if (release !== undefined) runTool('go', ['get', modfile, `${module}@v${release}`], examples);
      runTool('go', ['build', modfile, '-o', `${target}/`, `./${name}`], examples);
    });
    return [join(folder, name)];
  };

const inJava: Command = (release) => {
  const [pom, source] = [join(examples, 'pom.xml'), join(examples, 'ClientAdapter.java')];
  const tool = (name: string): string =>
    process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin', name) : name;
  const options = (folder: string): string[] => [
    ...['-Xmx64m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Xlog:disable'],
    ...['-cp', globSync(join(folder, '*.jar')).sort().join(delimiter), 'ClientAdapter'],
  ];
  const folder = cached(release ? `java-${release}` : 'java-adapter', [pom, source], (target) => {
    const version = /(?<=kafka-clients<\/artifactId><version>)[^<]+/;
    writeFileSync(
      join(target, 'pom.xml'),
      readFileSync(pom, 'utf8').replace(version, (pinned) => release ?? pinned),
    );
    runTool(
      'mvn',
      [
        '-q',
        '-B',
        '-f',
        join(target, 'pom.xml'),
        'dependency:copy-dependencies',
        '-DincludeScope=runtime',
        `-DoutputDirectory=${target}`,
      ],
      here,
    );
    runTool(tool('javac'), ['-cp', join(target, '*'), '-d', 'classes', source], target);
    runTool(tool('jar'), ['cf', 'adapter.jar', '-C', 'classes', '.'], target);
    // Each case starts a JVM, and an archive of the classes halves that time. No broker is needed to load
    // them.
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
  librdkafka: inPython('librdkafka_adapter.py', 'confluent-kafka'),
  'franz-go': inGo('franz-go', 'github.com/twmb/franz-go'),
  sarama: inGo('sarama', 'github.com/IBM/sarama'),
  'kafka-go': inGo('kafka-go', 'github.com/segmentio/kafka-go'),
  kafkajs: inJavaScript('kafkajs-adapter.mjs', 'kafkajs'),
  platformatic: inJavaScript('platformatic-adapter.mjs', '@platformatic/kafka'),
  'kafka-python': inPython('kafka_python_adapter.py', 'kafka-python[snappy,lz4,zstd]'),
  aiokafka: inPython('aiokafka_adapter.py', 'aiokafka[snappy,lz4,zstd]'),
};
