/**
 * Writes the script `compose-node`, with which ktck starts, stops, isolates and wipes the containers of a
 * Compose project. Each command of the subject file calls it.
 *
 * Shape   each service starts with --no-deps, so that none starts a broker that a case has stopped. The
 *         script waits for `depends_on` itself.
 */
import { quoted } from '../../spec/protocol/shell-word.ts';
import type { Copy } from './compose-copies.ts';
import { namesOfHost } from './compose-listeners.ts';
import { shownPath, volumesOf } from './compose-mounts.ts';
import { overrideName } from './compose-override.ts';
import { type ComposePlan, ipOf, sharedNetworks } from './compose-plan.ts';
import type { Service } from './compose-project.ts';

/** Joins the quoted names of the services for a shell. */
export const namesOf = (services: readonly Service[]): string =>
  services.map(({ name }) => quoted(name)).join(' ');

/** Returns the shell lines of each command that the script offers. */
export function commandsOf(plan: ComposePlan, canWipe: boolean): Record<string, string[]> {
  const { nodes, started, stages, copies, whyNoCuts } = plan;
  return {
    build: ['docker compose build'],
    create: [
      `docker compose create ${namesOf(started)}`,
      ...copies.map(copyCommand),
      ...stages.flatMap((stage) => startOf(stage, started)),
    ],
    start: [
      'if [ "$KTCK_IS_NEW" = false ]; then exec docker start "$container"; fi',
      ...(canWipe ? forEachNode(nodes, (node) => refillCommands(node, copies)) : []),
      'docker compose up --detach --no-deps "$KTCK_NODE_NAME"',
    ],
    stop: [
      'docker compose stop --timeout 60 "$KTCK_NODE_NAME"',
      '# 137 tells ktck that Compose had to kill the container.',
      '[ "$(docker wait "$container")" != 137 ] || exit 137',
    ],
    kill: ['docker compose kill "$KTCK_NODE_NAME"'],
    pause: ['docker compose pause "$KTCK_NODE_NAME"'],
    resume: ['docker compose unpause "$KTCK_NODE_NAME"'],
    ...(whyNoCuts === undefined && cutCommands(plan)),
    ...(canWipe && wipeCommands(plan)),
    logs: [
      `started=$(docker container inspect --format '{{.State.StartedAt}}' "$container")`,
      'exec docker logs --follow --since "$started" "$container"',
    ],
    wait: ['exec docker wait "$container"'],
    reset: ['docker compose down --volumes --timeout 0'],
  };
}

/** Defines the shell function that fills a volume. The archive keeps the owners and modes of the files. */
const copyFunction = `# Copies a directory of this machine into a container: copy DIRECTORY SERVICE:PATH [EXCLUSIONS FOR find]
copy() (
  directory=$1 target=$2 scratch=$(mktemp -d)
  shift 2
  trap 'rm -rf "$scratch"' EXIT
  (cd "$directory" && find . "$@" -print0) >"$scratch/list"
  COPYFILE_DISABLE=1 tar -c -f "$scratch/tar" -C "$directory" --no-xattrs --no-recursion --null -T "$scratch/list"
  docker compose cp --archive - "$target" <"$scratch/tar"
)
`;

function copyCommand({ hostPath, service, target, leftOut }: Copy): string {
  const exclusions = leftOut.flatMap((path) => [
    '-path',
    `./${path.replace(/[*?[\\]/g, '\\$&')}`,
    '-prune',
    '-o',
  ]);
  return ['copy', shownPath(hostPath, process.cwd()), `${service.name}:${target}`, ...exclusions]
    .map(quoted)
    .join(' ');
}

/** Returns the commands that give a node its copies again, which a wipe removes with its other volumes. */
function refillCommands(node: Service, copies: readonly Copy[]): string[] {
  const own = copies.filter(({ service }) => service === node);
  return own.length === 0
    ? []
    : [`docker compose up --no-start --no-deps ${namesOf([node])}`, ...own.map(copyCommand)];
}

/** Returns shell lines that run other commands for each node, and fail if one of them does. */
function forEachNode(nodes: readonly Service[], commandsFor: (node: Service) => string[]): string[] {
  const branches = nodes
    .filter((node) => commandsFor(node).length > 0)
    .map((node) => `  ${quoted(node.name)}) ${commandsFor(node).join('; ')} ;;`);
  return branches.length === 0 ? [] : ['case $KTCK_NODE_NAME in', ...branches, 'esac'];
}

/** Returns the shell commands that disconnect a node from its networks, and connect it again. */
function cutCommands(plan: ComposePlan): Record<string, string[]> {
  const inEachNetwork = (verb: string, flagsOf: (node: Service, network: string) => string[]): string[] =>
    forEachNode(plan.nodes, (node) =>
      sharedNetworks(node, plan.started).map((network) => {
        const words = [verb, ...flagsOf(node, network), `${plan.project}_${network}`];
        return `docker network ${words.map(quoted).join(' ')} "$container"`;
      }),
    );

  return {
    isolate: inEachNetwork('disconnect', () => []),
    rejoin: inEachNetwork('connect', (node, network) => {
      const ip = ipOf(node, network, plan);
      return [...(ip ? ['--ip', ip] : []), ...namesOfHost(node).flatMap((name) => ['--alias', name])];
    }),
  };
}

/**
 * Returns the shell commands that wipe a node, and that say whether it has data. A node keeps all its data in
 * its container and in volumes of its own, so it has data while one exists.
 */
function wipeCommands({ project, nodes }: ComposePlan): Record<string, string[]> {
  const forEachVolume = (commandFor: (volume: string) => string): string[] =>
    forEachNode(nodes, ({ mounts }) =>
      volumesOf(mounts).map((volume) => commandFor(quoted(`${project}_${volume}`))),
    );

  return {
    wipe: [
      'docker compose rm --force --volumes "$KTCK_NODE_NAME"',
      ...forEachVolume((volume) => `docker volume rm ${volume}`),
    ],
    hasData: [
      ...forEachVolume((volume) => `if docker volume inspect ${volume}; then exit 0; fi`),
      'docker container inspect "$container"',
    ],
  };
}

/** Renders the shell script `compose-node` with these commands. */
export function scriptOf(
  { project, file, started, copies }: ComposePlan,
  commands: Record<string, string[]>,
): string {
  const profiles = new Set(started.flatMap((each) => each.profiles));
  const variables = [
    `COMPOSE_FILE=${quoted([...file.paths, overrideName].join(':'))}`,
    ...(profiles.size > 0 ? [`COMPOSE_PROFILES=${quoted([...profiles].join())}`] : []),
    `COMPOSE_PROJECT_NAME=${project}`,
  ];
  const branches = Object.entries(commands).map(
    ([name, lines]) => `  ${[`${name})`, ...lines].join(lines.length === 1 ? ' ' : '\n    ')} ;;`,
  );

  return `#!/bin/sh
# Acts on the service KTCK_NODE_NAME. The tests have a project of their own, because they delete its volumes.
set -e
export ${variables.join(' ')}
container=$COMPOSE_PROJECT_NAME-$KTCK_NODE_NAME
await_success() {
  code=$(docker wait $(docker compose ps --all --quiet "$1") | sort -u)
  [ "$code" = 0 ] || { docker compose logs "$1"; echo "The service $1 has ended with code $code." >&2; exit 1; }
}
${copies.length > 0 ? copyFunction : ''}case $1 in
${branches.join('\n')}
  *) echo "compose-node: unknown command $1" >&2; exit 64 ;;
esac
`;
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
