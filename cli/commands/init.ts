/**
 * `ktck init`: writes a subject file with its script, or an adapter for a library or a client, into the
 * current folder.
 *
 * Errors  `CommandError` 64 if the file exists already.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { Argument, Command, Option } from 'commander';
import { asTyped, commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { composeStarter } from '../init/compose-starter.ts';
import {
  brokerStarter,
  clusterStarter,
  exampleProxy,
  proxyStarter,
  type Starter,
  sharedStorageStarter,
  zookeeperStarter,
} from '../init/starter.ts';
import { usualName } from '../subjects/subject-flags.ts';

/** An example adapter, the name of its copy, and the arguments with which ktck uses that copy. */
interface Template {
  readonly example: string;
  readonly file: string;
  readonly subject: string;
  /** The commands that install or compile what the adapter of a client needs. */
  readonly prepare?: readonly string[];
  /** A second example that these commands need, and the name that it gets. */
  readonly buildFile?: { readonly example: string; readonly file: string };
}

const languages = {
  python: { example: 'python/adapter.py', file: 'adapter.py', subject: "'stdio:python3 adapter.py'" },
  go: { example: 'go/adapter.go', file: 'adapter.go', subject: "'stdio:go run adapter.go'" },
  java: { example: 'java/Adapter.java', file: 'Adapter.java', subject: "'stdio:java Adapter.java'" },
  rust: {
    example: 'rust/adapter.rs',
    file: 'adapter.rs',
    subject: "'stdio:rustc -O adapter.rs && exec ./adapter'",
  },
  typescript: {
    example: 'typescript/library-adapter.ts',
    file: 'adapter.ts',
    subject: '--adapter ./adapter.ts',
  },
  javascript: {
    example: 'javascript/library-adapter.mjs',
    file: 'adapter.mjs',
    subject: '--adapter ./adapter.mjs',
  },
} as const satisfies Readonly<Record<string, Template>>;

/** In a Cargo project the adapter is an example, which can use the crate. */
const cargoExample: Template = {
  example: 'rust/adapter.rs',
  file: 'examples/ktck.rs',
  subject: "'stdio:cargo run -q --example ktck'",
};

/** In a CommonJS project Node.js takes only this extension for an ES module. */
const inCommonJs: Template = {
  ...languages.typescript,
  file: 'adapter.mts',
  subject: '--adapter ./adapter.mts',
};

/**
 * Finds the nearest file of this name, in the current folder or above it, where Go and Node.js look for it.
 */
function nearest(name: string, folder = process.cwd()): string | undefined {
  if (existsSync(join(folder, name))) return join(folder, name);
  return dirname(folder) === folder ? undefined : nearest(name, dirname(folder));
}

/** Defines the template of a client's adapter that is one script. */
const script = (program: string, file: string, ...prepare: string[]): Template => ({
  example: `clients/${file}`,
  file,
  subject: `'client:${program} ${file}'`,
  prepare,
});

/**
 * Defines the template of an adapter in Python, with a virtual environment. The Python of most systems lets
 * pip install only into a virtual environment.
 */
const inPython = (file: string, requirement: string): Template =>
  process.env.VIRTUAL_ENV
    ? script('python3', file, `pip install ${requirement}`)
    : script('.venv/bin/python', file, 'python3 -m venv .venv', `.venv/bin/pip install ${requirement}`);

/** Defines the template of an adapter in Go. Each case starts the adapter, so it is compiled once before. */
const inGo = (library: string): Template => ({
  example: `clients/${library}/main.go`,
  file: 'ktck-adapter/main.go',
  subject: "'client:./ktck-adapter/adapter'",
  prepare: [
    ...(nearest('go.mod') === undefined ? ['go mod init adapter'] : []),
    'go mod tidy',
    'go build -o ktck-adapter/adapter ./ktck-adapter',
  ],
});

const clients = {
  java: {
    example: 'clients/ClientAdapter.java',
    file: 'ClientAdapter.java',
    subject: '\'client:java -XX:TieredStopAtLevel=1 -cp "libs/*:." ClientAdapter\'',
    prepare: [
      'mvn -q -f ktck-pom.xml dependency:copy-dependencies -DoutputDirectory=libs',
      "javac -cp 'libs/*' ClientAdapter.java",
    ],
    buildFile: { example: 'clients/pom.xml', file: 'ktck-pom.xml' },
  },
  librdkafka: inPython('librdkafka_adapter.py', 'confluent-kafka'),
  'franz-go': inGo('franz-go'),
  sarama: inGo('sarama'),
  'kafka-go': inGo('kafka-go'),
  kafkajs: script('node', 'kafkajs-adapter.mjs', 'npm install kafkajs'),
  platformatic: script('node', 'platformatic-adapter.mjs', 'npm install @platformatic/kafka'),
  'kafka-python': inPython('kafka_python_adapter.py', "'kafka-python[snappy,lz4,zstd]'"),
  aiokafka: inPython('aiokafka_adapter.py', "'aiokafka[snappy,lz4,zstd]'"),
} as const satisfies Readonly<Record<string, Template>>;

interface InitFlags {
  readonly services?: string[];
  readonly wipe?: boolean;
  readonly lang?: keyof typeof languages;
  readonly client?: keyof typeof clients;
}

const examples = `
With --lang the adapter tests a small library that is part of the file. With --client it tests that client library. Replace these calls
by calls to yours.

Examples:
  ktck init cluster
  ktck init zookeeper
  ktck init shared-storage
  ktck init proxy
  ktck init compose zookeeper.yaml brokers.yaml
  ktck init compose --services kafka-1,kafka-2,kafka-3 --wipe
  ktck init --lang go
  ktck doctor 'stdio:go run adapter.go'
  ktck init --client kafkajs`;

export const initCommand = (): Command =>
  new Command('init')
    .description('write a subject file and a start script, or an adapter for a library or a client')
    .addArgument(
      new Argument(
        '[kind]',
        'one broker, three nodes with disks, with ZooKeeper or on shared storage, the services of a Compose file, or a proxy',
      ).choices(['broker', 'cluster', 'zookeeper', 'shared-storage', 'compose', 'proxy']),
    )
    .argument(
      '[files...]',
      'the Compose files, merged in this order (default: those that Docker Compose finds here)',
    )
    .addOption(
      new Option('--lang <language>', 'language of the adapter')
        .choices(Object.keys(languages))
        .conflicts('client'),
    )
    .addOption(
      new Option('--client <library>', 'client library whose adapter is nearest to yours').choices(
        Object.keys(clients),
      ),
    )
    .option('--services <list>', 'for compose: the brokers, each as NAME or NAME=HOST:PORT', (text) =>
      text.split(','),
    )
    .option('--wipe', 'for compose: a node may lose its disk, and returns with the same id')
    .addHelpText('after', commandsAsTyped(examples))
    .action((kind: string | undefined, files: string[], flags: InitFlags) => {
      const { lang, client, services, wipe } = flags;
      if (kind !== undefined && (lang ?? client) !== undefined)
        throw new CommandError(exitCodes.usage, 'A broker needs no adapter: leave out --lang and --client.');
      if (kind === 'compose')
        return writeStarter(
          composeStarter(
            files.map((file) => relative('.', file)),
            services,
            wipe,
          ),
        );
      if (wipe) throw new CommandError(exitCodes.usage, 'Only "compose" takes --wipe: leave it out.');
      if (services !== undefined)
        throw new CommandError(exitCodes.usage, 'Only "compose" takes --services: leave it out.');
      if (files.length > 0)
        throw new CommandError(exitCodes.usage, `Only "compose" takes a file: leave out ${files.join(' ')}.`);
      if (kind === 'zookeeper') return writeStarter(zookeeperStarter);
      if (kind === 'shared-storage') return writeStarter(sharedStorageStarter);
      if (kind === 'proxy') return writeProxyStarter();
      if (kind !== undefined) return writeStarter(kind === 'broker' ? brokerStarter : clusterStarter);
      if (client !== undefined) return write(clients[client]);
      if (lang !== undefined) return write(templateOf(lang));
      throw new CommandError(
        exitCodes.usage,
        'Say what you test: broker, cluster, zookeeper, shared-storage, compose or proxy; --lang for a codec, an index or a log; --client for a client library.',
      );
    });

/** Writes a subject file and its start script, and prints the next commands. It replaces no file. */
function writeStarter({ subjectFile, scriptName, script, otherFiles = {}, advice }: Starter): void {
  const files = { [usualName]: subjectFile, ...otherFiles };
  const existing = [...Object.keys(files), scriptName].find(existsSync);
  if (existing !== undefined) throw new CommandError(exitCodes.usage, `${existing} exists already.`);
  for (const [name, text] of Object.entries(files)) writeFileSync(name, text);
  writeFileSync(scriptName, script, { mode: 0o755 });
  const commands = [asTyped('ktck doctor'), asTyped('ktck run --quick')].join('\n  ');
  process.stdout.write(
    `Wrote ${Object.keys(files).join(', ')} and ${scriptName}.\n${advice}\n\n  ${commands}\n`,
  );
}

/** Writes the starter for a proxy, and the example proxy unless it exists. */
function writeProxyStarter(): void {
  writeStarter(proxyStarter);
  if (!existsSync(exampleProxy)) copy(`proxy/${exampleProxy}`, exampleProxy);
}

/** Chooses the template of a library's adapter by the language and by the project in the current folder. */
function templateOf(lang: keyof typeof languages): Template {
  if (lang === 'rust' && existsSync('Cargo.toml')) return cargoExample;
  return lang === 'typescript' && isCommonJs() ? inCommonJs : languages[lang];
}

/**
 * Whether the nearest `package.json` lacks `"type": "module"`. Node.js then refuses `import` in a `.ts` file,
 * or warns about it.
 */
function isCommonJs(): boolean {
  const project = nearest('package.json');
  return project !== undefined && !/"type"\s*:\s*"module"/.test(readFileSync(project, 'utf8'));
}

/**
 * Writes an example of the package to a new file, with its command as the user types it. It refuses to
 * replace a file.
 */
function copy(example: string, file: string): void {
  const folder = import.meta.url.endsWith('.ts') ? '../../examples/' : 'examples/';
  const text = readFileSync(new URL(`${folder}${example}`, import.meta.url), 'utf8');
  try {
    mkdirSync(dirname(file), { recursive: true });
    // A copy would keep the mode of a read-only installation.
    writeFileSync(file, commandsAsTyped(text), { flag: 'wx' });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why = code === 'EEXIST' ? 'exists already' : `cannot be written: ${message}`;
    throw new CommandError(exitCodes.usage, `${file} ${why}.`);
  }
}

/** Writes the files of an adapter's template, and prints the next commands. */
function write({ example, file, subject, prepare, buildFile }: Template): void {
  copy(example, file);
  if (buildFile !== undefined && !existsSync(buildFile.file)) copy(buildFile.example, buildFile.file);
  const written = buildFile === undefined ? file : `${file} and ${buildFile.file}`;
  const commands = [asTyped(`ktck doctor ${subject}`), asTyped(`ktck run ${subject}`)];
  const [first, last] = prepare
    ? ['Run it as it is:', 'Then replace the calls to the library by calls to yours.']
    : [
        'It has a small library of its own, so it runs as it is:',
        'Then replace the first part of the file by calls to your library.',
      ];
  process.stdout.write(
    `Wrote ${written}. ${first}\n\n  ${[prepare ?? [], commands].flat().join('\n  ')}\n\n${last}\n`,
  );
}
