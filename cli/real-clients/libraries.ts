/**
 * The real libraries of the known clients: how each is installed into the cache, and the command of its applications.
 *
 * Errors  a missing toolchain is `SubjectUnavailable`, in a sentence that says what to install.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, readdirSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { resolveToolchain } from '../../adapters/apache-kafka/toolchain.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/operations.ts';
import type { ClientKey } from '../../conformance/emulated-clients/clients.ts';
import { cached, runTool } from './tool-cache.ts';

/** Feature, server and topic follow it. */
export type Command = readonly string[];
type Note = (line: string) => void;

const programs = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? 'programs/' : 'cli/real-clients/programs/', import.meta.url),
);
const program = (name: string): string => join(programs, name);

function need(what: string, tool: string, ...args: readonly string[]): void {
  if (spawnSync(tool, args).status !== 0) throw new SubjectUnavailable(`it needs ${what}`);
}

function java(note: Note): Command {
  const javac = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin', 'javac') : 'javac';
  need('a JDK 17 or newer, and Maven (Debian: apt install default-jdk maven)', javac, '-version');
  const toolchain = resolveToolchain('4.3.1', note);
  const jars = toolchain.classPath
    .split(delimiter)
    .filter((jar) => /^(kafka-clients|zstd-jni|lz4-java|snappy-java|slf4j-api)-/.test(basename(jar)));
  const source = program('Applications.java');
  const classes = cached('java-applications', [source], (target) => {
    note('Compiling the applications for Java (once) …');
    runTool(javac, ['-proc:none', '-cp', jars.join(delimiter), '-d', target, source], programs);
  });
  const small = ['-Xmx128m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
  return [toolchain.java, ...small, '-cp', [classes, ...jars].join(delimiter), 'Applications'];
}

function go(note: Note, client: ClientKey): Command {
  need('Go (https://go.dev/dl)', 'go', 'version');
  const sources = readdirSync(programs).filter((name) => /\.go$|^go\./.test(name));
  const folder = cached('go-applications', sources.sort().map(program), (target) => {
    note('Compiling franz-go, sarama and kafka-go (once) …');
    runTool('go', ['build', '-buildvcs=false', '-o', join(target, 'applications'), '.'], programs);
  });
  return [join(folder, 'applications'), client];
}

function python(note: Note, client: ClientKey): Command {
  need('Python 3 with venv (Debian: apt install python3-venv)', 'python3', '-c', 'import ensurepip, venv');
  const requirements = program('requirements.txt');
  const folder = cached('python-applications', [requirements], (target) => {
    note('Installing confluent-kafka, kafka-python and aiokafka (once) …');
    runTool('python3', ['-m', 'venv', target], programs);
    runTool(join(target, 'bin/pip'), ['install', '-q', '-r', requirements], programs);
  });
  return [join(folder, 'bin/python'), program('applications.py'), client];
}

function kafkajs(note: Note): Command {
  need('npm', 'npm', '--version');
  const source = program('applications.cjs');
  const folder = cached('kafkajs-applications', [source], (target) => {
    note('Installing kafkajs (once) …');
    const packages = ['kafkajs@2.2.4', 'kafkajs-snappy@1.1.0'];
    runTool('npm', ['install', '--prefix', target, '--ignore-scripts', '--no-audit', ...packages], target);
    copyFileSync(source, join(target, basename(source)));
  });
  return [process.execPath, join(folder, basename(source))];
}

function kcat(): Command {
  need('kcat (Debian: apt install kcat)', 'kcat', '-V');
  return ['sh', program('applications.sh')];
}

const installers: Readonly<Record<ClientKey, (note: Note, client: ClientKey) => Command>> = {
  java,
  librdkafka: python,
  kcat,
  'franz-go': go,
  sarama: go,
  'kafka-python': python,
  aiokafka: python,
  kafkajs,
  'kafka-go': go,
};

/** Installs the library unless the cache has it. */
export const commandOf = (client: ClientKey, note: Note = () => undefined): Command =>
  installers[client](note, client);
