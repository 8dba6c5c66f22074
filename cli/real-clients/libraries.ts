/**
 * Installs the real client libraries for `ktck smoke --real-clients` into a cache, and returns the command
 * that runs the test application of each.
 *
 * Errors  a missing toolchain is `SubjectUnavailable`, in a sentence that says what to install.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, readdirSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { resolveToolchain } from '../../adapters/apache-kafka/toolchain.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import type { ClientKey } from '../../conformance/testkit/emulated-clients/clients.ts';
import { cached, runTool } from './tool-cache.ts';

/** The command of an application. The feature, the server and the topic are appended to it. */
export type Command = readonly string[];
type Note = (line: string) => void;

type Installer = (note: Note) => Command;

const programs = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? 'programs/' : 'cli/real-clients/programs/', import.meta.url),
);
const program = (name: string): string => join(programs, name);

/** Throws `SubjectUnavailable` unless this tool runs. */
function need(what: string, tool: string, ...args: readonly string[]): void {
  if (spawnSync(tool, args).status !== 0) throw new SubjectUnavailable(`it needs ${what}`);
}

/**
 * Installs a program into the cache, and makes sure that the program starts: with the argument `check` it
 * only loads its libraries.
 */
function installed(
  name: string,
  files: readonly string[],
  commandIn: (folder: string) => Command,
  fill: (folder: string) => void,
): Command {
  const verify = (folder: string): void => {
    const [tool, ...args] = commandIn(folder);
    runTool(tool!, [...args, 'check', '', '', ''], folder);
  };
  return commandIn(cached(name, files.map(program), fill, verify));
}

const javaRelease = '4.3.1';

/** Compiles the applications for the Java client once, and returns their command. */
function java(note: Note): Command {
  const javac = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin', 'javac') : 'javac';
  need('a JDK 17 or newer, and Maven (Debian: apt install default-jdk maven)', javac, '-version');
  const toolchain = resolveToolchain(javaRelease, note);
  const jars = toolchain.classPath
    .split(delimiter)
    .filter((jar) => /^(kafka-clients|zstd-jni|lz4-java|snappy-java|slf4j-api)-/.test(basename(jar)));
  const source = 'Applications.java';
  const small = ['-Xmx128m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
  const commandIn = (classes: string): Command => [
    toolchain.java,
    ...small,
    '-cp',
    [classes, ...jars].join(delimiter),
    'Applications',
  ];
  return installed(`java-applications-${javaRelease}`, [source], commandIn, (target) => {
    note('Compiling the applications for Java (once) …');
    runTool(javac, ['-proc:none', '-cp', jars.join(delimiter), '-d', target, source], programs);
  });
}

/** Builds the applications in Go once, and returns their command. */
function go(note: Note): Command {
  need('Go 1.26 or newer (https://go.dev/dl)', 'go', 'version');
  const sources = readdirSync(programs).filter((name) => /\.go$|^go\./.test(name));
  const commandIn = (folder: string): Command => [join(folder, 'applications')];
  return installed('go-applications', sources.sort(), commandIn, (target) => {
    note('Compiling franz-go, sarama and kafka-go with Go 1.26 or newer (once) …');
    // The package may lie below a go.work of the user, and GOFLAGS may ask for a vendor folder.
    const flags = ['-buildvcs=false', '-mod=readonly'];
    runTool('go', ['build', ...flags, '-o', ...commandIn(target), '.'], programs, { GOWORK: 'off' });
  });
}

/** Installs the applications in Python once, and returns their command. */
function python(note: Note): Command {
  need('Python 3 with venv (Debian: apt install python3-venv)', 'python3', '-c', 'import ensurepip, venv');
  const commandIn = (folder: string): Command => [join(folder, 'bin/python'), program('applications.py')];
  return installed('python-applications', ['requirements.txt'], commandIn, (target) => {
    note('Installing confluent-kafka, kafka-python and aiokafka (once) …');
    runTool('python3', ['-m', 'venv', target], programs);
    const flags = ['-q', '--no-deps', '--no-user'];
    runTool(join(target, 'bin/pip'), ['install', ...flags, '-r', 'requirements.txt'], programs);
  });
}

/** npm leaves a package-lock.json out of a package, so it and its manifest have other names here. */
const npmFiles = {
  'applications.cjs': 'applications.cjs',
  'npm-package.json': 'package.json',
  'npm-lock.json': 'package-lock.json',
};

/** Installs the applications for kafkajs once, and returns their command. */
function kafkajs(note: Note): Command {
  need('npm', 'npm', '--version');
  const commandIn = (folder: string): Command => [process.execPath, join(folder, 'applications.cjs')];
  return installed('kafkajs-applications', Object.keys(npmFiles), commandIn, (target) => {
    note('Installing kafkajs (once) …');
    for (const [from, to] of Object.entries(npmFiles)) copyFileSync(program(from), join(target, to));
    runTool('npm', ['ci', '--prefix', target, '--ignore-scripts', '--no-audit'], target);
  });
}

/** Returns the command of the applications for kcat, which must be installed. */
function kcat(): Command {
  need('kcat (Debian: apt install kcat)', 'kcat', '-V');
  return ['sh', program('applications.sh')];
}

const installers: Readonly<Record<ClientKey, Installer>> = {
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

/** Several libraries share an installation, which is tried only once. */
const outcomes = new Map<Installer, Command | Error>();

/** Installs the library unless the cache has it. */
export function commandOf(client: ClientKey, note: Note = () => undefined): Command {
  const installer = installers[client];
  try {
    if (!outcomes.has(installer)) outcomes.set(installer, installer(note));
  } catch (error) {
    outcomes.set(installer, error as Error);
  }
  const outcome = outcomes.get(installer)!;
  if (outcome instanceof Error) throw outcome;
  return installer === go || installer === python ? [...outcome, client] : outcome;
}
