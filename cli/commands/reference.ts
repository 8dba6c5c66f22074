/** `ktck reference`: runs the reference broker until it is stopped. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import type { BrokerConfig } from '../../reference/core/config/broker-config.ts';
import { type RefusalKind, StartRefused } from '../../reference/hosts/node/start-refused.ts';
import type { End } from '../../reference/hosts/node/until-asked.ts';
import type { ControllerAddress } from '../../reference/node/server/node.ts';
import type { ReleaseName } from '../../spec/protocol/api-keys.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { helpText } from '../help.ts';

interface ReferenceFlags {
  mode: string;
  brokers: number;
  controllers: number;
  combined?: boolean;
  port: number;
  nodeId: number;
  data: string[];
  release?: ReleaseName;
  zookeeper?: string;
  clusterId?: string;
  config: Record<string, string>;
  controller?: readonly ControllerAddress[];
  standalone?: boolean;
  peerPort?: number;
}

/** As commander gives them. */
type AskedFlags = Omit<ReferenceFlags, 'data'> & { readonly data?: string[] };

const examples = `
Examples:
  ktck reference
  ktck reference config/server.properties
  ktck reference --data /tmp/kafka
  ktck reference --data /tmp/disk-1 --data /tmp/disk-2
  ktck reference --data /tmp/kafka --release 3.9
  ktck reference --data /tmp/kafka --port 9092 --config num.partitions=3 --config auto.create.topics.enable=false
  ktck reference --data /tmp/cluster --brokers 3 --port 9092
  ktck reference --data /tmp/cluster --brokers 3 --controllers 3
  ktck reference --data /tmp/cluster --brokers 3 --controllers 3 --combined
  ktck reference --data /tmp/c1 --controller 1@127.0.0.1:9093 --standalone
  ktck reference --data /tmp/c2 --node-id 2 --controller 2@127.0.0.1:9094 --cluster-id <id> \
    --config controller.quorum.bootstrap.servers=127.0.0.1:9093
  ktck reference --data /tmp/cluster --mode zk --brokers 3
  ktck reference --data /tmp/kafka --mode zk --node-id 4 --zookeeper 127.0.0.1:2181/kafka
  ktck reference --data /tmp/controller --release 3.9 --node-id 9 --controller 9@127.0.0.1:9099 --zookeeper 127.0.0.1:2181 \
    --cluster-id ZnJvbS16ay10by1rcmFmdA --config zookeeper.metadata.migration.enable=true

A server.properties of Apache Kafka gives the settings, and with log.dirs, node.id, process.roles, listeners, controller.quorum.voters
and zookeeper.connect also the options; the command line counts before it. The node listens on 127.0.0.1 only.
An authorizer, SASL, TLS, stored ACLs or credentials, and tiered topics stop the start. Other settings without effect get a warning.

Prints one line of JSON when it is ready, that is when there is a controller and all brokers know each other:
  {"ready":true,"bootstrap":["127.0.0.1:9092"],"nodes":[{"id":1,"port":9092,"pid":4711,"dataDir":"/tmp/kafka"}]}
With several brokers each is a process with its files in <dir>/node-<id>, and so is their controller. The line then names, for each
node, the command that starts it again alone, for example after a kill. With three controllers, which the line has in "controllers", one
can be killed at any time: another one takes over.
With --standalone, or after kafka-features has set kraft.version to 1, the voters of the quorum can change. A node with
controller.quorum.bootstrap.servers joins such a quorum; --controller then has only the node itself, and a broker leaves it out. A new
controller follows the log until kafka-metadata-quorum add-controller makes it a voter.
In ZooKeeper mode every broker is a process. Without --zookeeper there is also a ZooKeeper server with its files in <dir>/zookeeper, and
the line names its address: "zookeeper":"127.0.0.1:2181". Only a ZooKeeper on this machine can be used. With --config broker.id=-1 it
gives the broker an id. A broker that was killed is refused its id until zookeeper.session.timeout.ms is over.
The last example is the controller of a migration from ZooKeeper to KRaft: docs/guides/migrate-from-zookeeper.md has all steps.
Stops on SIGTERM, on SIGINT, and when standard input is a pipe that closes, also while it starts.

Exit codes:
  0    stopped as asked
  64   wrong usage or configuration
  65   the directory holds data that this node cannot read or honour
  69   a port, directory or disk that cannot be used, or other nodes that do not answer
  70   a bug in the reference`;

const EXIT_CODES: Readonly<Record<RefusalKind, number>> = {
  config: exitCodes.usage,
  data: exitCodes.badData,
  unavailable: exitCodes.unavailable,
};

const MOST_BROKERS = 9;
const NEWEST: ReleaseName = '4.3.1';
/** When a whole cluster stops, nobody can take over from the last broker. By Kafka's default it would ask three times in 10 seconds. */
const QUICK_STOP = { 'controlled.shutdown.retry.backoff.ms': '200' };
const BOOTSTRAP_SERVERS = 'controller.quorum.bootstrap.servers';
const INTERNAL_REPLICAS = 'offsets.topic.replication.factor';
const ONE_REPLICA =
  'Note: with one broker internal topics such as __consumer_offsets have one replica, not the three of a cluster.\n';
const TEMPORARY = 'Note: the data is deleted at the end. --data <dir> keeps it.\n';

/** The command. */
export function referenceCommand(): Command {
  return new Command('reference')
    .description('run the reference broker')
    .argument('[server.properties]', 'settings of one node, in the file that Apache Kafka reads')
    .option(
      '--data <dir>',
      'log directory, created if missing (repeatable; default: one until the end)',
      paths,
    )
    .option('--mode <mode>', 'kraft, or zk for ZooKeeper mode', 'kraft')
    .option(
      '--brokers <n>',
      'number of brokers, 1 to 9; each is a process. 0 with --mode zk runs only ZooKeeper',
      wholeNumber,
      1,
    )
    .option(
      '--controllers <n>',
      'number of controllers, 1 to 9; each is a process. 3 survive the loss of one',
      wholeNumber,
      1,
    )
    .option('--combined', 'the first brokers are the controllers, too')
    .option(
      '--zookeeper <address>',
      'host:port/chroot of a ZooKeeper on this machine; needs --mode zk, or a controller that migrates',
    )
    .option(
      '--release <version>',
      'Kafka release whose APIs it serves: 4.3 or 3.9 (default: "4.3", in ZooKeeper mode "3.9")',
      releaseName,
    )
    .option('--port <p>', 'port; 0 takes a free one', portNumber, 0)
    .option('--node-id <n>', 'node id', wholeNumber, 1)
    .option('--cluster-id <id>', 'cluster id for a new directory: 22 characters of base64url', clusterId)
    .option(
      '--controller <id@host:port>',
      'run one node of a cluster: a controller, if the id is that of the node (repeatable: name all controllers)',
      addresses,
    )
    .option(
      '--standalone',
      'a new directory begins a quorum with this controller as its only voter; others can be added',
    )
    .option(
      '--peer-port <p>',
      'port at which other brokers reach this one, if a proxy stands there',
      portNumber,
    )
    .option('--config <k=v>', 'broker configuration of Kafka (repeatable)', setting, {})
    .addHelpText('after', helpText(examples))
    .action(referenceAction);
}

/** The options of the file, and over them those of the command line. */
async function withFile(path: string, asked: AskedFlags, command: Command): Promise<AskedFlags> {
  const { optionsOfFile } = await import('../io/server-properties.ts');
  const { warnOnce } = await import('../../reference/hosts/node/prepare-node.ts');
  const given = Object.entries(asked).filter(([name]) => command.getOptionValueSource(name) === 'cli');
  const { config, ...options } = optionsOfFile(path, asked.config, warnOnce);
  const flags: AskedFlags = { ...asked, ...options, ...Object.fromEntries(given), config };
  const hasPeers = flags.mode === 'kraft' && (flags.controller ?? []).some(({ id }) => id !== flags.nodeId);
  const isFormatted = flags.data?.some((directory) => existsSync(join(directory, 'meta.properties')));
  if (hasPeers && !isFormatted && flags.clusterId === undefined)
    throw new CommandError(
      exitCodes.usage,
      'The directory is new, and all nodes of a cluster need one cluster id: add --cluster-id with 22 characters of base64url.',
    );
  return flags;
}

async function referenceAction(file: string | undefined, asked: AskedFlags, command: Command): Promise<void> {
  const { data, ...flags } = file === undefined ? asked : await withFile(file, asked, command);
  if (data !== undefined) return await runAsAsked({ ...flags, data });
  const temporary = mkdtempSync(join(tmpdir(), 'ktck-reference-'));
  try {
    process.stderr.write(TEMPORARY);
    await runAsAsked({ ...flags, data: [temporary] });
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

async function runAsAsked(flags: ReferenceFlags): Promise<void> {
  const fault = flags.mode === 'zk' ? zkUsageFault(flags) : usageFault(flags);
  if (fault !== undefined) throw new CommandError(exitCodes.usage, fault);
  try {
    const end = await run(flags);
    if ('failed' in end) throw failure(end.failed);
  } catch (error) {
    if (error instanceof StartRefused) throw new CommandError(EXIT_CODES[error.kind], error.message);
    throw error instanceof Error ? failure(error) : error; // The last flush of an orderly stop can fail, too.
  }
}

function usageFault(flags: ReferenceFlags): string | undefined {
  const { mode, brokers, controllers, controller, data, nodeId, zookeeper } = flags;
  if (mode !== 'kraft') return `There is no mode ${mode}: use --mode kraft or --mode zk.`;
  if (migrates(flags)) return migrationFault(flags);
  if (zookeeper !== undefined) return `--zookeeper needs --mode zk, or ${MIGRATION}=true.`;
  if (brokers < 1 || brokers > MOST_BROKERS)
    return `There can be 1 to ${MOST_BROKERS} brokers, not ${brokers}.`;
  if (controllers < 1 || controllers > MOST_BROKERS)
    return `There can be 1 to ${MOST_BROKERS} controllers, not ${controllers}.`;
  const isCluster = brokers > 1 || controllers > 1;
  if (isCluster && data.length > 1)
    return 'Each node of a cluster has its directory below the given one: name --data once.';
  if (isCluster && (controller !== undefined || nodeId !== 1))
    return 'With --brokers and --controllers the node ids count from 1: leave out --node-id and --controller.';
  const ids = controller?.map(({ id }) => id) ?? [];
  if (new Set(ids).size < ids.length) return 'Each --controller needs an id of its own.';
  return voterFault(flags, isCluster);
}

/** The quorum keeps its voters in the log, and this node finds it by the addresses of other controllers. */
const joins = ({ config }: ReferenceFlags): boolean => Boolean(config[BOOTSTRAP_SERVERS]?.trim());

function voterFault(flags: ReferenceFlags, isCluster: boolean): string | undefined {
  const { controller = [], nodeId, standalone = false } = flags;
  if (!standalone && !joins(flags)) return undefined;
  if (isCluster)
    return `With --brokers and --controllers the voters are known: leave out --standalone and ${BOOTSTRAP_SERVERS}.`;
  if (controller.some(({ id }) => id !== nodeId))
    return 'The voters are in the log: --controller can only have the id and the address of this node.';
  return standalone && controller.length === 0
    ? '--standalone needs --controller with the id and the address of this node.'
    : undefined;
}

/** Kafka's setting for the controllers, and for the brokers in ZooKeeper mode, of a migration to KRaft. */
const MIGRATION = 'zookeeper.metadata.migration.enable';
const migrates = ({ config }: ReferenceFlags): boolean => /^\s*true\s*$/i.test(config[MIGRATION] ?? '');

/** Of a controller. A broker in KRaft mode does not have the setting any more. */
function migrationFault({
  combined,
  controller,
  nodeId,
  release,
  zookeeper,
}: ReferenceFlags): string | undefined {
  if (release !== '3.9.2') return `Only release 3.9 can migrate from ZooKeeper: use --release 3.9.`;
  if (controller?.some(({ id }) => id === nodeId) !== true || combined === true)
    return `${MIGRATION} is for a controller that is no broker: name it with --controller, and its id with --node-id.`;
  return zookeeper === undefined ? `${MIGRATION} needs --zookeeper.` : undefined;
}

function zkUsageFault(flags: ReferenceFlags): string | undefined {
  const { brokers, controllers, controller, combined, data, nodeId, release, zookeeper } = flags;
  const isOne = brokers === 1 && zookeeper !== undefined;
  if (migrates(flags) && (!isOne || controller === undefined))
    return `${MIGRATION} needs the address of ZooKeeper and those of the KRaft controllers: use --zookeeper and --controller.`;
  if ((controller !== undefined && !migrates(flags)) || controllers !== 1 || combined === true)
    return 'In ZooKeeper mode the brokers elect their controller: leave out --controller, --controllers and --combined.';
  if (release === '4.3.1') return 'Release 4.3 has no ZooKeeper mode: use --release 3.9.';
  if (brokers > MOST_BROKERS) return `There can be 1 to ${MOST_BROKERS} brokers, not ${brokers}.`;
  if (!isOne && data.length > 1) return 'A cluster has one directory: name --data once.';
  if (!isOne && nodeId !== 1) return 'Without --zookeeper the node ids count from 1: leave out --node-id.';
  return undefined;
}

async function run(flags: ReferenceFlags): Promise<End> {
  if (flags.mode === 'zk') return await runInZooKeeperMode(flags);
  const { brokers, controllers, controller, combined } = flags;
  const isOne =
    brokers === 1 && controllers === 1 && controller === undefined && combined !== true && !joins(flags);
  return await (isOne ? runOne(flags) : runInCluster(flags));
}

async function runOne({
  port,
  nodeId,
  data,
  config,
  release = NEWEST,
  ...flags
}: ReferenceFlags): Promise<End> {
  const { runReference } = await import('../../reference/hosts/node/run-reference.ts');
  const identity = flags.clusterId === undefined ? {} : { clusterId: flags.clusterId };
  const options = { dataDirectory: data, port, nodeId, config, release, ...identity };
  return await runReference(options, (line) => {
    process.stdout.write(line);
    if (config[INTERNAL_REPLICAS] !== '1') process.stderr.write(ONE_REPLICA);
  });
}

/** All nodes, each in a process; or this process as one of them. */
async function runInCluster(flags: ReferenceFlags): Promise<End> {
  const { port, nodeId, config, release = NEWEST, brokers, controllers, clusterId: id, peerPort } = flags;
  const { zookeeper } = flags;
  const isCombined = flags.combined === true;
  const shared = { dataDirectory: flags.data[0]!, port, ...(id === undefined ? {} : { clusterId: id }) };
  if (flags.controller !== undefined || joins(flags)) {
    const { runMember } = await import('../../reference/hosts/node/run-member.ts');
    const peer = peerPort === undefined ? {} : { peerPort };
    const place = { controllers: flags.controller ?? [], isCombined, isNewQuorum: flags.standalone === true };
    const migrationEntered = (state: string): void => void process.stderr.write(`Migration: ${state}\n`);
    const migration = { zookeeper, migrationEntered };
    const member = { ...shared, ...place, dataDirectory: flags.data, nodeId, config, release, ...peer };
    return await runMember({ ...member, ...migration }, write);
  }
  const { runMembers } = await import('../../reference/hosts/node/run-members.ts');
  const command = thisCommand();
  return await runMembers(
    {
      ...shared,
      brokers,
      controllers,
      isCombined,
      config: await parsed(config, release),
      command,
      shared: ['--release', release, ...settingArgs(config)],
    },
    write,
  );
}

/** One broker of a ZooKeeper that runs already, ZooKeeper alone, or a cluster whose nodes are processes. */
async function runInZooKeeperMode(flags: ReferenceFlags): Promise<End> {
  const { port, nodeId, config, brokers, zookeeper, clusterId: id, peerPort, data } = flags;
  const { controller: kraftControllers } = flags;
  const { runZkBroker, runZkCluster, runZooKeeper } = await import(
    '../../reference/hosts/node/run-zk-cluster.ts'
  );
  const dataDirectory = data[0]!;
  const identity = id === undefined ? {} : { clusterId: id };
  if (brokers === 0)
    return await runZooKeeper({ dataDirectory, port, config: await parsed(config, '3.9.2') }, write);
  if (brokers === 1 && zookeeper !== undefined)
    return await runZkBroker(
      { nodeId, directories: data, port, zookeeper, kraftControllers, config, peerPort, ...identity },
      write,
    );
  const command = [...thisCommand(), '--mode', 'zk'];
  const shared = settingArgs({ ...QUICK_STOP, ...config });
  const { 'broker.id': _, ...ofAll } = config; // Each broker checks its id.
  const cluster = {
    brokers,
    dataDirectory,
    port,
    zookeeper,
    command,
    shared,
    config: await parsed(ofAll, '3.9.2'),
  };
  return await runZkCluster({ ...cluster, ...identity }, write);
}

/** Refuses wrong settings before any node of a cluster has started. */
async function parsed(config: Readonly<Record<string, string>>, release: ReleaseName): Promise<BrokerConfig> {
  const { parseConfig } = await import('../../reference/hosts/node/prepare-node.ts');
  return parseConfig(config, release);
}

const write = (line: string): void => void process.stdout.write(line);
const thisCommand = (): string[] => [process.execPath, ...process.execArgv, process.argv[1]!, 'reference'];
const settingArgs = (config: Readonly<Record<string, string>>): string[] =>
  Object.entries(config).flatMap(([name, value]) => ['--config', `${name}=${value}`]);

/** The node ended by itself: a failed disk is reported as unavailable, everything else is a bug. */
function failure(error: Error): Error {
  if (error.name !== 'DiskFault') return error;
  return new CommandError(
    exitCodes.unavailable,
    `The node has stopped, because its disk failed: ${error.message}.`,
  );
}

const paths = (path: string, before: string[] = []): string[] => [...before, path];

const RELEASES: Readonly<Record<string, ReleaseName>> = {
  '4.3': '4.3.1',
  '4.3.1': '4.3.1',
  '3.9': '3.9.2',
  '3.9.2': '3.9.2',
};

function releaseName(text: string): ReleaseName {
  const release = RELEASES[text];
  if (release === undefined) throw new InvalidArgumentError('Use 4.3 or 3.9.');
  return release;
}

function wholeNumber(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('It must be a whole number.');
  return Number(text);
}

function portNumber(text: string): number {
  const port = wholeNumber(text);
  if (port > 65_535) throw new InvalidArgumentError('A port is at most 65535.');
  return port;
}

function addresses(text: string, before: readonly ControllerAddress[] = []): ControllerAddress[] {
  const [, id, host, port] = /^(\d{1,9})@(.+):(\d{1,5})$/.exec(text) ?? [];
  if (id === undefined || host === undefined || port === undefined)
    throw new InvalidArgumentError('Write it as id@host:port, for example 4@127.0.0.1:9095.');
  return [...before, { id: Number(id), host, port: portNumber(port) }];
}

function clusterId(text: string): string {
  if (!/^[A-Za-z0-9_][A-Za-z0-9_-]{21}$/.test(text)) {
    throw new InvalidArgumentError('It must be 22 characters of base64url that do not begin with a hyphen.');
  }
  return text;
}

function setting(text: string, settings: Record<string, string>): Record<string, string> {
  const equals = text.indexOf('=');
  if (equals < 1) throw new InvalidArgumentError('Write it as name=value.');
  return { ...settings, [text.slice(0, equals)]: text.slice(equals + 1) };
}
