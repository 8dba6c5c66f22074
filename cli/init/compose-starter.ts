/**
 * Makes the files of `ktck init compose` from the user's Compose file, and the advice that goes with them.
 *
 * Errors  `CommandError` 64 if a wipe is wanted and not possible; those of reading the Compose file.
 */
import { CommandError, exitCodes } from '../exit.ts';
import { derivationError } from '../subjects/releases.ts';
import { type Broker, reachesHost } from './compose-brokers.ts';
import { nodeIdOf, valuesOf } from './compose-listeners.ts';
import { shownPath } from './compose-mounts.ts';
import { overrideName, overrideOf } from './compose-override.ts';
import { type ComposePlan, planCompose } from './compose-plan.ts';
import { commandsOf, namesOf, scriptOf } from './compose-script.ts';
import { headOf, type Starter } from './starter.ts';

/**
 * Returns the subject file, the script and the override file. `paths` are the Compose files, if the user has
 * named any. `named` has the values of `--services`, and `canWipe` is `--wipe`.
 */
export function composeStarter(
  paths: readonly string[],
  named: readonly string[] = [],
  canWipe = false,
): Starter {
  const plan = planCompose(paths, named);
  const obstacle = whyNoWipe(plan);
  if (canWipe && obstacle) throw new CommandError(exitCodes.usage, `${obstacle} Leave out --wipe.`);

  const commands = commandsOf(plan, canWipe);
  const wipeAdvice =
    obstacle ?? 'No disk is wiped. If a node may return with an empty disk and the same id, use --wipe.';
  const advice = [
    ...rolesText(plan),
    ...mountsText(plan),
    ...(canWipe ? [] : [wipeAdvice]),
    ...warningsOf(plan),
  ];
  return {
    subjectFile: subjectFileOf(
      plan,
      Object.keys(commands).filter((name) => name !== 'create'),
    ),
    scriptName: 'compose-node',
    script: scriptOf(plan, commands),
    otherFiles: { [overrideName]: overrideOf(plan) },
    advice: advice.join('\n'),
  };
}

const fromHere = (path: string): string => shownPath(path, process.cwd());

function whyNoWipe({ brokers, sharedMount }: ComposePlan): string | undefined {
  if (sharedMount !== undefined) {
    const { hostPath, volume } = sharedMount;
    return `Several services can write to ${hostPath ? fromHere(hostPath) : volume}. To wipe disks, mount it with :ro, or give each node its own.`;
  }
  return brokers.length === 1 ? 'The disk of a single broker is not wiped.' : undefined;
}

/** Says what each service is taken for. */
function rolesText({ brokers, controllers, stages, unused }: ComposePlan): string[] {
  const placed = brokers.map(
    ({ service, address, advertised = address }) => `${service.name} at ${advertised}`,
  );
  return [
    `Check that these are the brokers, and that they advertise these addresses: ${placed.join(', ')}. --services names others.`,
    controllers.length > 0 && `These are controllers, and get faults too: ${namesOf(controllers)}.`,
    stages.length > 0 && `These start before the brokers, and get no faults: ${namesOf(stages.flat())}.`,
    unused.length > 0 && `Not started, because they need a broker or seem to be one: ${namesOf(unused)}.`,
  ].filter((line) => line !== false);
}

/** Says which directories of the user the tests get as a copy, and which as an empty volume. */
function mountsText({ file, started, copies }: ComposePlan): string[] {
  const copied = copies.map(({ hostPath }) => fromHere(hostPath));
  const replaced = started
    .flatMap(({ mounts }) => mounts)
    .flatMap(
      ({ volume, hostPath }) => (volume && (hostPath ? fromHere(hostPath) : file.devices.get(volume))) || [],
    );
  const emptied = [...new Set(replaced).difference(new Set(copied))];

  return [
    copied.length > 0 &&
      `The tests get copies of: ${copied.join(', ')}. If one has data, delete its "copy" commands in compose-node.`,
    emptied.length > 0 &&
      `The tests get empty volumes in place of: ${emptied.join(', ')}. If a service only reads files there, mount that directory with :ro, and generate the files again.`,
  ].filter((line) => line !== false);
}

function warningsOf({ brokers, nodes, started, whyNoCuts }: ComposePlan): string[] {
  const inMemory = new Set(nodes.flatMap((each) => each.inMemory));
  const reachingHost = started.filter(reachesHost);
  const hasSetting = (name: RegExp, value: string): boolean =>
    nodes.some((node) => valuesOf(node, name).includes(value));
  const isDevContainer = hasSetting(/^--mode$/, 'dev-container');

  return [
    nodes.length > 1 && whyNoCuts !== undefined && `No node is cut off, because ${whyNoCuts}.`,
    inMemory.size > 0 &&
      `Docker empties a tmpfs at each stop, and ktck then reports lost records. Keep the brokers' data out of: ${[...inMemory].join(', ')}.`,
    reachingHost.length > 0 &&
      `Stop your own cluster and its services before a test, because these services connect to ports of this machine: ${namesOf(reachingHost)}.`,
    isDevContainer &&
      'In the mode dev-container Redpanda acknowledges records before it writes them, so kills may lose them. Remove that mode.',
    (isDevContainer || nodes.some(({ image }) => image?.includes('redpanda'))) &&
      !nodes.every(({ settings }) => settings.some((setting) => setting.includes('crash_loop_limit'))) &&
      'Outside the mode dev-container Redpanda refuses to start after five kills in a row. Raise crash_loop_limit.',
    brokers.length > 1 &&
      hasSetting(/(offsets.topic|transaction.state.log).replication.factor$/i, '1') &&
      'With one replica of the internal topics, groups and transactions cannot fail over. Raise their replication factors.',
  ].filter((warning) => warning !== false);
}

function topologyOf({ brokers, controllers, nodes }: ComposePlan): string {
  const hasIds = new Set(nodes.flatMap((node) => nodeIdOf(node) ?? [])).size === nodes.length;
  const entryOf = ({ service, address, advertised }: Broker): string => {
    const keys = { id: hasIds ? nodeIdOf(service) : undefined, name: service.name, address, advertised };
    const stated = Object.entries(keys).filter(([, value]) => value !== undefined);
    return `      - { ${stated.map(([key, value]) => `${key}: ${JSON.stringify(value)}`).join(', ')} }`;
  };

  const hasControllers = controllers.length > 0;
  return [
    'topology:',
    `  nodes: [${brokers.length}]`,
    ...(hasControllers ? [`  controllers: [${controllers.length}]`] : []),
    '  reuse: true',
    '  members:',
    '    brokers:',
    ...brokers.map(entryOf),
    ...(hasControllers ? ['    controllers:', ...controllers.map((service) => entryOf({ service }))] : []),
  ].join('\n');
}

/**
 * Offers `derivedFrom` as a comment if the image of every node is one of Apache Kafka. That key accepts the
 * known bugs of the release, including lost records, so only the user may turn it on.
 */
function derivationOf({ nodes }: ComposePlan): string {
  const image = /(?:^|\/)(?:apache|bitnami|bitnamilegacy)\/kafka(?:-native)?:(\d+\.\d+\.\d+)/;
  const [release, ...others] = new Set(
    nodes.map((node) => (node.build ? undefined : image.exec(node.image ?? '')?.[1])),
  );
  if (release === undefined || others.length > 0 || derivationError(release) !== undefined) return '';
  return `# Uncomment to accept the known bugs of this release of Apache Kafka, including those that lose data.\n# derivedFrom: ${release}\n`;
}

const subjectFileOf = (plan: ComposePlan, commands: readonly string[]): string => `${headOf('my-cluster')}
${derivationOf(plan)}commands:
${commands.map((command) => `  ${command}: ./compose-node ${command}`).join('\n')}
  readyTimeoutMs: 120000
services:
  project:
    start: ./compose-node create
    stop: ./compose-node reset
    readyTimeoutMs: 600000
${topologyOf(plan)}
claims:
  # Add isr if your broker removes slow replicas from the in-sync replicas, as Apache Kafka does.
  profiles: [protocol]
# The longest times until your broker has applied retention to a log, and has compacted it.
# waits: { retentionMs: 10000, compactionMs: 10000 }
`;
