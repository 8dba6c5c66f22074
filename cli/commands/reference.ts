/** `ktck reference`: runs the reference broker until it is stopped. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { freePort } from '../../reference/hosts/node/launch/free-port.ts';
import { withProvidedValues } from '../../reference/hosts/node/launch/settings.ts';
import { type RefusalKind, StartRefused } from '../../reference/hosts/node/launch/start-refused.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import { CommandError, exitCodes } from '../exit.ts';
import {
  addresses,
  clusterId,
  paths,
  portNumber,
  type ReferenceFlags,
  releaseName,
  setting,
  wholeNumber,
} from '../reference/flags.ts';
import { runNodes } from '../reference/run-nodes.ts';
import { usageError } from '../reference/usage-errors.ts';

/** The flags as commander has parsed them, before a `server.properties` and the defaults are applied. */
type AskedFlags = Omit<ReferenceFlags, 'data'> & { readonly data?: string[]; readonly settings?: string };

const examples = `
Examples:
  ktck reference
  ktck reference config/server.properties
  ktck reference --data /tmp/kafka
  ktck reference --data /tmp/disk-1 --data /tmp/disk-2
  ktck reference --data /tmp/kafka --release 3.9
  ktck reference --data /tmp/kafka --port 9092 --config num.partitions=3 --config auto.create.topics.enable=false
  ktck reference --config listeners=INSIDE://:9092,OUTSIDE://0.0.0.0:9094 \\
    --config advertised.listeners=INSIDE://:9092,OUTSIDE://kafka.example:9094
  ktck reference --data /tmp/kafka --remote /tmp/remote
  AWS_ENDPOINT_URL=http://127.0.0.1:9000 AWS_ACCESS_KEY_ID=<id> AWS_SECRET_ACCESS_KEY=<secret> \\
    ktck reference --data /tmp/cluster --brokers 3 --remote s3://bucket/prefix
  ktck reference --data /tmp/kafka --remote webhdfs://127.0.0.1:9870/kafka
  ktck reference --data /tmp/cluster --brokers 3 --port 9092
  ktck reference --data /tmp/cluster --brokers 3 --controllers 3
  ktck reference --data /tmp/cluster --brokers 3 --controllers 3 --combined
  ktck reference --data /tmp/c1 --controller 1@127.0.0.1:9093 --standalone
  ktck reference --data /tmp/c2 --node-id 2 --controller 2@127.0.0.1:9094 --cluster-id <id> \\
    --config controller.quorum.bootstrap.servers=127.0.0.1:9093
  ktck reference --data /tmp/cluster --mode zk --brokers 3
  ktck reference --data /tmp/kafka --mode zk --node-id 4 --zookeeper 127.0.0.1:2181/kafka
  ktck reference --data /tmp/controller --release 3.9 --node-id 9 --controller 9@127.0.0.1:9099 --zookeeper 127.0.0.1:2181 \\
    --cluster-id ZnJvbS16ay10by1rcmFmdA --config zookeeper.metadata.migration.enable=true

A server.properties of Apache Kafka gives the settings, and with log.dirs, node.id, process.roles, controller.quorum.voters
and zookeeper.connect also the options; the command line overrides it. A node listens on 127.0.0.1, unless listeners names other
addresses; it can have several, and advertised.listeners says how clients reach each.
TLS, SASL, ACLs and quotas have Kafka's settings. Kerberos, Java plug-ins, stored ACLs without an authorizer, and tiered topics
without tiered storage prevent startup. Settings that are ignored get a warning.
With --remote the closed segments of topics with remote.storage.enable=true are copied to the remote tier, and local.retention.ms and
local.retention.bytes say how long they also stay local. S3 takes AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN, AWS_REGION
and AWS_ENDPOINT_URL from the environment, HDFS takes HADOOP_USER_NAME: docs/guides/run-the-reference.md has the settings for them.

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
gives the broker an id. A killed broker cannot register again until its ZooKeeper session expires.
With zookeeper.metadata.migration.enable=true a controller migrates a cluster to KRaft: docs/guides/run-the-reference.md has all steps.
Stops on SIGTERM, on SIGINT, and when standard input is a pipe that closes, also while it starts.

Exit codes:
  0    stopped on request
  64   wrong usage or configuration, also wrong credentials or a missing bucket
  65   the directory holds data that this node cannot read or does not support
  69   a port, directory or disk that cannot be used, or other nodes that do not respond
  70   a bug in the reference`;

const EXIT_CODES: Readonly<Record<RefusalKind, number>> = {
  config: exitCodes.usage,
  data: exitCodes.badData,
  unavailable: exitCodes.unavailable,
};

const TEMPORARY = 'Note: the data is deleted at the end. --data <dir> keeps it.\n';

export function referenceCommand(): Command {
  return new Command('reference')
    .description('run the reference broker')
    .argument('[server.properties]', 'settings of one node, in the file that Apache Kafka reads')
    .optionsGroup('Storage:')
    .option('--data <dir>', 'log directory, created if missing (repeatable; default: a temporary one)', paths)
    .option(
      '--remote <tier>',
      'turn tiered storage on, with a directory, s3://bucket/prefix or webhdfs://host:port/path as remote tier',
    )
    .optionsGroup('Cluster:')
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
    .optionsGroup('One node:')
    .option('--port <p>', 'port; 0 chooses a free one', portNumber, 0)
    .option('--node-id <n>', 'node id', wholeNumber, 1)
    .option('--cluster-id <id>', 'cluster id for a new directory: 22 characters of base64url', clusterId)
    .option(
      '--controller <id@host:port>',
      'run one node of a cluster: a controller, if the id is that of the node (repeatable: name all controllers)',
      addresses,
    )
    .option(
      '--standalone',
      'a new directory starts a quorum with this controller as its only voter; others can be added',
    )
    .option(
      '--peer-port <p>',
      'port at which other brokers reach this one, if it is behind a proxy',
      portNumber,
    )
    .option('--mutant <id>', 'give the node one deliberate bug; `ktck list mutants` has their ids')
    .optionsGroup('Configuration:')
    .option('--config <k=v>', 'broker configuration of Kafka (repeatable)', setting, {})
    .option(
      '--settings <file>',
      'more configuration as a JSON object; this is how the nodes of a cluster get their secrets',
    )
    .addHelpText('after', commandsAsTyped(examples))
    .action((file: string | undefined, asked: AskedFlags, command: Command) =>
      referenceAction(file, asked, command).catch(refused),
    );
}

/** Combines the options of a `server.properties` with those of the command line, which take precedence. */
async function withFile(path: string, asked: AskedFlags, command: Command): Promise<AskedFlags> {
  const { optionsOfFile } = await import('../io/server-properties.ts');

  const given = Object.entries(asked).filter(([name]) => command.getOptionValueSource(name) === 'cli');
  const { config, ...options } = optionsOfFile(path, asked.config);
  const flags: AskedFlags = { ...asked, ...options, ...Object.fromEntries(given), config };
  const hasPeers = flags.mode === 'kraft' && (flags.controller ?? []).some(({ id }) => id !== flags.nodeId);
  const isFormatted = flags.data?.some((directory) => existsSync(join(directory, 'meta.properties')));
  if (hasPeers && !isFormatted && flags.clusterId === undefined)
    throw new CommandError(
      exitCodes.usage,
      'The directory is new, and all nodes of a cluster need one cluster id: add --cluster-id with 22 characters of base64url.',
    );
  // `--port 0` asks for a free port, but the node would take 0 to mean the port in its `listeners`.
  const isBroker = flags.combined || !flags.controller?.some(({ id }) => id === flags.nodeId);
  const takesFreePort = isBroker && flags.port === 0 && command.getOptionValueSource('port') === 'cli';
  return takesFreePort ? { ...flags, port: await freePort('127.0.0.1') } : flags;
}

/** Reads a file of settings, and reports a wrong one as a usage error. */
async function settingsIn(path: string): Promise<Readonly<Record<string, string>>> {
  const { readSettingsFile } = await import('../../reference/hosts/node/launch/settings-file.ts');
  try {
    return readSettingsFile(path);
  } catch (error) {
    throw error instanceof StartRefused ? new CommandError(exitCodes.usage, error.message) : error;
  }
}

/** Performs `ktck reference`. Without `--data` the nodes get a temporary directory. */
async function referenceAction(file: string | undefined, asked: AskedFlags, command: Command): Promise<void> {
  const { data, settings, ...given } =
    file === undefined
      ? { ...asked, config: withProvidedValues(asked.config) }
      : await withFile(file, asked, command);
  const flags = {
    ...given,
    config: { ...(settings !== undefined && (await settingsIn(settings))), ...given.config },
    hasPrivateSettings: file !== undefined || settings !== undefined || 'config.providers' in asked.config,
  };
  if (data !== undefined) return await runAsAsked({ ...flags, data });
  const temporary = temporaryDirectory('ktck-reference-');
  try {
    process.stderr.write(TEMPORARY);
    await runAsAsked({ ...flags, data: [temporary.path] });
  } finally {
    await temporary.remove();
  }
}

async function runAsAsked(flags: ReferenceFlags): Promise<void> {
  const complaint = usageError(flags);
  if (complaint !== undefined) throw new CommandError(exitCodes.usage, complaint);
  try {
    const end = await runNodes(flags);
    if ('failed' in end) throw failure(end.failed);
  } catch (error) {
    throw error instanceof Error ? failure(error) : error; // The last flush of an orderly stop can fail, too.
  }
}

/**
 * Whether a node has refused to start. It goes by the name, because a mutant has its own copy of the class.
 */
const isRefusal = (error: unknown): error is StartRefused =>
  error instanceof Error && error.name === 'StartRefused';

/** Rethrows an error, and gives a refused start its exit code. */
function refused(error: unknown): never {
  throw isRefusal(error) ? new CommandError(EXIT_CODES[error.kind], error.message) : error;
}

/**
 * Converts the error with which a node has ended: a failed disk is reported as unavailable, everything else
 * is a bug.
 */
function failure(error: Error): Error {
  if (error.name !== 'DiskFault') return error;
  return new CommandError(
    exitCodes.unavailable,
    `The node has stopped, because its disk failed: ${error.message}.`,
  );
}
