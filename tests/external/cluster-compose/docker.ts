/**
 * A stand-in for the `docker` commands of cluster-setups.md. It contacts no daemon.
 *
 * Shape   config.json is the output of `docker-compose config`. A container is the script images/SERVICE,
 *         with its volume as the argument. Containers and volumes are entries of state/. A network only has
 *         members.
 * Errors  throws for any other command or flag, and for a state in which the command is not allowed.
 * Source  the help texts of Docker Compose 5.5.1
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { livingStates } from '../../../adapters/common/process-states.ts';

interface Project {
  readonly name: string;
  readonly services: Record<
    string,
    { depends_on?: object; networks: object; volumes: [{ source: string; target: string }] }
  >;
}

export interface Container {
  readonly pid?: number | undefined;
  readonly exitCode?: number;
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
  alias: text,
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
const save = (service: string, container: Container): void =>
  writeFileSync(fileOf(service), JSON.stringify(container));

async function isRunning(service: string): Promise<boolean> {
  const pid = exists(service) ? load(service).pid : undefined;
  return pid !== undefined && (await livingStates('pid', pid))!.length > 0;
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
  if (await isRunning(service)) return;
  const child = spawn(`images/${service}`, [volumeOf(service)], {
    detached: true,
    stdio: ['ignore', isDependency ? 'pipe' : 'ignore', 'ignore'],
  });
  child.unref();
  save(service, { ...load(service), pid: child.pid });
  if (child.stdout) await once(child.stdout, 'data');
  child.stdout?.destroy();
}

async function end(service: string, graceSeconds: number): Promise<void> {
  if (!(await isRunning(service))) return;
  const deadline = performance.now() + graceSeconds * 1000;
  if (graceSeconds > 0) process.kill(load(service).pid!, 'SIGTERM');
  while (performance.now() < deadline && (await isRunning(service))) await sleep(50);
  const mustKill = await isRunning(service);
  if (mustKill) process.kill(load(service).pid!, 'SIGKILL');
  while (await isRunning(service)) await sleep(50);
  save(service, { ...load(service), pid: undefined, exitCode: mustKill ? 137 : 0 });
}

function setAlias(network: string, service: string, alias: string | undefined): void {
  const container = load(service);
  assert.equal(network in container.networks, alias === undefined, `${service} and the network ${network}`);
  save(service, { ...container, networks: { ...container.networks, [network]: alias } });
}

const services = Object.keys(project.services);
const commands: Record<string, (first: string, second: string) => unknown> = {
  'compose build': () => undefined,
  'compose create': () => services.map(create),
  'compose up': async (service) => await up(service),
  'compose stop': async (service) => await end(service, Number(flags.timeout ?? 10)),
  'compose kill': async (service) => await end(service, 0),
  'compose pause': (service) => process.kill(load(service).pid!, 'SIGSTOP'),
  'compose unpause': (service) => process.kill(load(service).pid!, 'SIGCONT'),
  'compose logs': load, // The stand-in keeps no output.
  'compose ps': (service) => process.stdout.write(exists(service) ? `${service}\n` : ''),
  // A named volume stays, also with --volumes.
  'compose rm': async (service) => {
    if (flags.force && !(await isRunning(service))) rmSync(fileOf(service), { force: true });
  },
  'compose run': (service, path) => {
    assert(flags.rm && flags['no-deps'] && path === project.services[service]!.volumes[0].target);
    mkdirSync(volumeOf(service), { recursive: true });
    execFileSync(flags.entrypoint!, ['-A', volumeOf(service)], { stdio: 'inherit' });
  },
  'compose down': async () => {
    for (const service of services) {
      await end(service, Number(flags.timeout ?? 10));
      rmSync(fileOf(service), { force: true });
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
  'network connect': (network, container) => setAlias(network, container, flags.alias ?? ''),
};

const [group, command, first, second] = positionals;
// With --help the real program only parses the flags.
if (group === 'compose') execFileSync('docker-compose', [command!, '--help', ...process.argv.slice(4)]);
if (group === 'wait') process.stdout.write(`${load(command!).exitCode ?? 0}\n`);
else await commands[`${group} ${command}`]!(first!, second!);
