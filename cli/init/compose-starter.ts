/**
 * The files of `ktck init compose`, made from the user's Compose file.
 *
 * Shape   the tests run in a Compose project of their own, because they delete its volumes. Each service
 *         starts with --no-deps, so that none starts a broker that a case has stopped. The script waits for
 *         `depends_on` itself.
 */
import { basename, dirname, resolve } from 'node:path';
import { quoted } from '../../conformance/runner/command-line.ts';
import { addressOf, type Broker, brokersOf, likelyBrokers } from './compose-brokers.ts';
import { type ComposeProject, readComposeProject, type Service } from './compose-project.ts';
import { clusterClaims, headOf, type Starter, waits, waitsAdvice } from './starter.ts';

interface ScriptParts {
  readonly path: string | undefined;
  readonly project: string;
  readonly nodes: readonly Service[];
  readonly canWipe: boolean;
  /** The services that start before the brokers. Each stage depends only on those before it. */
  readonly stages: readonly (readonly Service[])[];
}

/** `named`: the values of `--services`. */
export function composeStarter(path: string | undefined, named: readonly string[] = []): Starter {
  const folder = basename(resolve(dirname(path ?? '.')));
  const project = `ktck-${folder.toLowerCase().replace(/[^a-z0-9]+/g, '-')}`;
  const names = named.map((word) => word.split('=')[0]!);
  const file = readComposeProject(path, project, names);
  const services = withProfilesOf(names, file);
  const brokers = brokersOf(services, named);
  const nodes = brokers.map(({ service }) => service);
  const stages = stagesBefore(brokers, services);
  const started = [...nodes, ...stages.flat()];
  const unused = services.filter((each) => !started.includes(each));
  const isOwnVolume = (mount: string): boolean =>
    file.volumes.includes(mount) &&
    !file.devices.has(mount) &&
    started.filter(({ mounts }) => mounts.includes(mount)).length === 1;
  const lasting = nodes.flatMap(({ mounts }) => mounts).find((mount) => !isOwnVolume(mount));
  const canWipe = lasting === undefined && brokers.length > 1;
  const advice = [
    `Check that these are the brokers, and that they advertise these addresses: ${brokers.map(({ service, address }) => `${service.name} at ${address}`).join(', ')}. --services names others.`,
    unused.length > 0 && `Not started, because they need a broker or seem to be one: ${namesOf(unused)}.`,
    lasting &&
      `The tests write to ${file.devices.get(lasting) ?? lasting}, and do not empty it. With a named volume for each broker they can wipe disks.`,
    ...warningsOf(nodes, started),
    waitsAdvice,
  ];
  return {
    subjectFile: subjectFileOf(brokers, canWipe),
    scriptName: 'compose-node',
    script: scriptOf({ path, project, nodes, canWipe, stages }),
    advice: advice.filter(Boolean).join('\n'),
  };
}

function warningsOf(nodes: readonly Service[], started: readonly Service[]): string[] {
  const fixedNames = started.filter(({ containerName }) => containerName !== undefined);
  const inMemory = new Set(nodes.flatMap((each) => each.inMemory));
  const reachingHost = started.filter(
    ({ usesHostNetwork, settings }) =>
      usesHostNetwork || settings.some((setting) => setting.includes('host.docker.internal')),
  );
  return [
    fixedNames.length > 0 &&
      `A container_name is the same in all projects, so the tests cannot start while your own container exists. Remove it from: ${namesOf(fixedNames)}.`,
    inMemory.size > 0 &&
      `Docker empties a tmpfs at each stop, and ktck then reports lost records. Keep the brokers' data out of: ${[...inMemory].join(', ')}.`,
    reachingHost.length > 0 &&
      `Stop your own cluster and its services before a test, because these services connect to ports of this machine: ${namesOf(reachingHost)}.`,
  ].filter((warning) => warning !== false);
}

const namesOf = (services: readonly Service[]): string => services.map(({ name }) => quoted(name)).join(' ');

/** Naming a service activates its profiles. */
function withProfilesOf(names: readonly string[], { services, inactive }: ComposeProject): Service[] {
  const wanted = inactive.filter(({ name }) => names.includes(name)).flatMap(({ profiles }) => profiles);
  return [...services, ...inactive.filter(({ profiles }) => profiles.some((each) => wanted.includes(each)))];
}

/** Leaves out the brokers of other clusters, and services that depend on a broker, except its proxy. */
function stagesBefore(brokers: readonly Broker[], all: readonly Service[]): Service[][] {
  const nodes = brokers.map(({ service }) => service);
  const isProxy = ({ ports }: Service): boolean =>
    ports.some((port) => brokers.some(({ address }) => address === addressOf(port)));
  const needed = new Set([...nodes, ...all.filter(isProxy)]);
  for (const { dependsOn } of needed)
    for (const other of all) if (dependsOn.has(other.name)) needed.add(other);
  const leftOut = [...nodes, ...likelyBrokers(all).filter((each) => !needed.has(each))];
  const stages: Service[][] = [];
  for (;;) {
    const stopped = all.filter((each) => !stages.flat().includes(each));
    const isBlocked = (service: Service): boolean =>
      stopped.some(
        (other) => service.dependsOn.has(other.name) && !(isProxy(service) && nodes.includes(other)),
      );
    const next = stopped.filter((each) => !leftOut.includes(each) && !isBlocked(each));
    if (next.length === 0) return stages;
    stages.push(next);
  }
}

function subjectFileOf(brokers: readonly Broker[], canWipe: boolean): string {
  const commands = [
    'build',
    'start',
    'stop',
    'kill',
    'pause',
    'resume',
    ...(canWipe ? ['wipe'] : []),
    'logs',
    'reset',
  ];
  return `${headOf('my-cluster')}
commands:
${commands.map((command) => `  ${command}: ./compose-node ${command}`).join('\n')}
  readyTimeoutMs: 120000
services:
  project:
    start: ./compose-node create
    stop: ./compose-node reset
    readyTimeoutMs: 600000
topology:
  nodes: [${brokers.length}]
  reuse: true
  members:
    brokers:
${brokers.map((each) => `      - { name: ${JSON.stringify(each.service.name)}, address: ${JSON.stringify(each.address)} }`).join('\n')}
${waits}
${brokers.length > 1 ? `${clusterClaims}\n` : ''}`;
}

/** The commands that start one stage, and wait for the conditions that other services have on it. */
function startOf(stage: readonly Service[], started: readonly Service[]): string[] {
  const awaited = (condition: string): Service[] =>
    stage.filter(({ name }) => started.some(({ dependsOn }) => dependsOn.get(name) === condition));
  const healthy = awaited('service_healthy');
  return [
    `docker compose up --detach --no-deps ${namesOf(stage)}`,
    ...(healthy.length > 0 ? [`docker compose up --detach --no-deps --wait ${namesOf(healthy)}`] : []),
    ...awaited('service_completed_successfully').map(({ name }) => `await_success ${quoted(name)}`),
  ];
}

function scriptOf({ path, project, nodes, canWipe, stages }: ScriptParts): string {
  const started = [...nodes, ...stages.flat()];
  const removals = nodes
    .filter(({ mounts }) => canWipe && mounts.length > 0)
    .map(({ name, mounts }) => {
      const names = mounts.map((mount) => quoted(`${project}_${mount}`)).join(' ');
      return `\n    if [ "$KTCK_NODE_NAME" = ${quoted(name)} ]; then docker volume rm ${names}; fi`;
    });
  const creation = [
    `docker compose create ${namesOf(started)}`,
    ...stages.flatMap((stage) => startOf(stage, started)),
  ];
  const profiles = new Set(started.flatMap((each) => each.profiles));
  const variables = [
    ...(path === undefined ? [] : [`COMPOSE_FILE=${quoted(path)}`]),
    ...(profiles.size > 0 ? [`COMPOSE_PROFILES=${quoted([...profiles].join())}`] : []),
    `COMPOSE_PROJECT_NAME=${project}`,
  ];
  return `#!/bin/sh
# Acts on the service KTCK_NODE_NAME. The tests have a project of their own, because they delete its volumes.
set -e
export ${variables.join(' ')}
await_success() {
  code=$(docker wait $(docker compose ps --all --quiet "$1") | sort -u)
  [ "$code" = 0 ] || { docker compose logs "$1"; echo "The service $1 has ended with code $code." >&2; exit 1; }
}
case $1 in
  build) docker compose build ;;
  create)
    ${creation.join('\n    ')} ;;
  start) docker compose up --detach --no-deps "$KTCK_NODE_NAME" ;;
  stop)
    docker compose stop --timeout 60 "$KTCK_NODE_NAME"
    # 137 tells ktck that Compose had to kill the container.
    [ "$(docker wait $(docker compose ps --all --quiet "$KTCK_NODE_NAME"))" != 137 ] || exit 137 ;;
  kill | pause) docker compose "$1" "$KTCK_NODE_NAME" ;;
  resume) docker compose unpause "$KTCK_NODE_NAME" ;;
  wipe)
    docker compose rm --force --volumes "$KTCK_NODE_NAME"${removals.join('')} ;;
  logs) exec docker compose logs --follow --since 2s --no-log-prefix "$KTCK_NODE_NAME" ;;
  reset) docker compose down --volumes --timeout 0 ;;
  *) echo "compose-node: unknown command $1" >&2; exit 64 ;;
esac
`;
}
