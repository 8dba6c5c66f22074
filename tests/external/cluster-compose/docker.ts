/**
 * A stand-in for the `docker` commands of subject files. It contacts no daemon.
 *
 * Shape   config.json is the output of `docker-compose config`. A container is the script images/SERVICE,
 *         with its volume and its published port as arguments. Containers and volumes are entries of state/.
 *         A network only has members.
 * Errors  throws for any other command or flag, and for a state in which the command is not allowed.
 * Source  the help texts of Docker Compose 5.5.1
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

interface Project {
  readonly name: string;
  readonly services: Record<
    string,
    {
      container_name?: string;
      ports?: { published?: string }[];
      depends_on?: object;
      networks: object;
      volumes: [{ source: string; target: string }];
    }
  >;
}

export interface Container {
  readonly pid?: number | undefined;
  readonly published?: string | undefined;
  /** The name by which others reach it, in each of its networks. */
  readonly networks: Record<string, string | undefined>;
}

// These need no daemon, so the real program answers.
if (process.argv.includes('version') || process.argv.includes('config'))
  process.exit(spawnSync('docker-compose', process.argv.slice(3), { stdio: 'inherit' }).status ?? 1);

const project = JSON.parse(readFileSync('config.json', 'utf8')) as Project;
const [flag, text] = [{ type: 'boolean' }, { type: 'string' }] as const;
const options = {
  all: flag,
  detach: flag,
  follow: flag,
  force: flag,
  'no-deps': flag,
  'no-log-prefix': flag,
  quiet: flag,
  rm: flag,
  volumes: flag,
  A: flag,
  alias: { ...text, multiple: true } as const,
  format: text,
  ip: text,
  entrypoint: text,
  since: text,
  timeout: text,
};
const { values: flags, positionals } = parseArgs({ options, allowPositionals: true });

const volumeOf = (service: string): string =>
  resolve('state', `${project.name}_${project.services[service]!.volumes[0].source}`);
const fileOf = (service: string): string => `state/${service}.json`;
const exists = (service: string): boolean => existsSync(fileOf(service));
const load = (service: string): Container => JSON.parse(readFileSync(fileOf(service), 'utf8'));

/** Replaces the file at once, because other commands read it at the same time. */
function save(service: string, container: Container): void {
  writeFileSync(`state/${process.pid}`, JSON.stringify(container));
  renameSync(`state/${process.pid}`, fileOf(service));
}

const logOf = (service: string): string => `state/${service}.log`;
const exitFileOf = (service: string): string => `state/${service}.exit`;
/** Empty while the container runs. */
const exitCodeOf = (service: string): string => readFileSync(exitFileOf(service), 'utf8');
const isRunning = (service: string): boolean =>
  exists(service) && load(service).pid !== undefined && exitCodeOf(service) === '';

/** Finds the service of a container, whose id is the name of the service. */
const serviceOf = (container: string): string =>
  services.find((name) => project.services[name]!.container_name === container) ?? container;

async function untilEnded(service: string): Promise<void> {
  while (isRunning(service)) await sleep(50);
}

function remove(service: string): void {
  for (const path of [fileOf, logOf, exitFileOf]) rmSync(path(service), { force: true });
}

function create(service: string): void {
  mkdirSync(volumeOf(service), { recursive: true });
  const networks = Object.keys(project.services[service]!.networks).map((name) => [
    `${project.name}_${name}`,
    service,
  ]);
  if (!exists(service)) save(service, { networks: Object.fromEntries(networks) });
}

/** A dependency is awaited until it has printed its ready line, as with the condition `service_healthy`. */
async function up(service: string, isDependency = false): Promise<void> {
  assert(flags.detach, 'without --detach the command does not return');
  if (!flags['no-deps'])
    for (const other of Object.keys(project.services[service]!.depends_on ?? {})) await up(other, true);
  create(service);
  if (isRunning(service)) return;

  // The variables of this command may choose the port.
  const current: Project = JSON.parse(
    execFileSync('docker-compose', ['config', '--format', 'json'], { encoding: 'utf8' }),
  );
  save(service, { ...load(service), published: current.services[service]!.ports?.[0]?.published });
  await start(service);
  while (isDependency && isRunning(service) && !readFileSync(logOf(service), 'utf8').includes('"ready"'))
    await sleep(50);
}

/** Starts the image below a shell that records its output and its exit code. */
async function start(service: string): Promise<void> {
  if (isRunning(service)) return;
  for (const path of [logOf, exitFileOf]) writeFileSync(path(service), '');
  const script = `"$@" >${logOf(service)} 2>&1 & echo $!; wait $!; echo $? >${exitFileOf(service)}`;
  const image = [`images/${service}`, volumeOf(service), load(service).published ?? ''];
  const shell = spawn('sh', ['-c', script, 'sh', ...image], {
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
  });

  const [pid] = await once(shell.stdout, 'data');
  save(service, { ...load(service), pid: Number(pid) });
  shell.stdout.destroy();
  shell.unref();
}

async function end(service: string, graceSeconds: number): Promise<void> {
  const signal = (name: string): unknown =>
    isRunning(service) && spawnSync('kill', [name, `${load(service).pid}`]);
  const deadline = performance.now() + graceSeconds * 1000;
  if (graceSeconds > 0) signal('-TERM');
  while (performance.now() < deadline && isRunning(service)) await sleep(50);
  signal('-KILL');
  await untilEnded(service);
}

/** Prints the output of the container's last start until it ends. */
async function followLog(service: string): Promise<void> {
  let printedBytes = 0;
  for (;;) {
    const hasEnded = !isRunning(service);
    const log = readFileSync(logOf(service));
    process.stdout.write(log.subarray(printedBytes));
    printedBytes = log.length;
    if (hasEnded) return;
    await sleep(100);
  }
}

function setAlias(network: string, service: string, alias: string | undefined): void {
  const container = load(service);
  assert.equal(network in container.networks, alias === undefined, `${service} and the network ${network}`);
  save(service, { ...container, networks: { ...container.networks, [network]: alias } });
}

const services = Object.keys(project.services);
const commands: Record<string, (first: string, second: string) => unknown> = {
  start,
  logs: followLog,
  wait: async (service) => {
    await untilEnded(service);
    process.stdout.write(exitCodeOf(service));
  },
  'container inspect': (service) => process.stdout.write(statSync(fileOf(service)).mtime.toISOString()),
  'volume inspect': (name) => statSync(resolve('state', name)),
  'compose build': () => undefined,
  'compose create': () => services.map(create),
  'compose up': async (service) => await up(service),
  'compose stop': async (service) => await end(service, Number(flags.timeout ?? 10)),
  'compose kill': async (service) => await end(service, 0),
  'compose pause': (service) => process.kill(load(service).pid!, 'SIGSTOP'),
  'compose unpause': (service) => process.kill(load(service).pid!, 'SIGCONT'),
  'compose logs': followLog,
  'compose ps': (service) => process.stdout.write(exists(service) ? `${service}\n` : ''),
  // A named volume stays, also with --volumes.
  'compose rm': async (service) => {
    if (flags.force && !isRunning(service)) remove(service);
  },
  'compose run': (service, path) => {
    assert(flags.rm && flags['no-deps'] && path === project.services[service]!.volumes[0].target);
    mkdirSync(volumeOf(service), { recursive: true });
    execFileSync(flags.entrypoint!, ['-A', volumeOf(service)], { stdio: 'inherit' });
  },
  'compose down': async () => {
    for (const service of services) {
      await end(service, Number(flags.timeout ?? 10));
      remove(service);
      if (flags.volumes) rmSync(volumeOf(service), { recursive: true, force: true });
    }
  },
  'volume rm': (name) => {
    const path = resolve('state', name);
    assert(
      !services.some((service) => exists(service) && volumeOf(service) === path),
      'the volume is in use',
    );
    rmSync(path, { recursive: true });
  },
  'network disconnect': (network, container) => setAlias(network, container, undefined),
  'network connect': (network, container) => setAlias(network, container, flags.alias?.[0] ?? ''),
};

const [group, command, first, second] = positionals;
// With --help the real program only parses the flags.
if (group === 'compose') execFileSync('docker-compose', [command!, '--help', ...process.argv.slice(4)]);
if (group! in commands) await commands[group!]!(serviceOf(command!), '');
else await commands[`${group} ${command}`]!(serviceOf(first!), serviceOf(second!));
