/**
 * Reads the services of the user's Compose project, as `docker compose config` resolves them. That needs no
 * Docker engine.
 *
 * Shape   Compose merges the files, replaces the variables, and prints each key in its long syntax.
 * Errors  `CommandError` 69 without Docker Compose; 65 for files that it refuses, or that use volumes,
 *         networks or containers from outside their project.
 */
import { spawnSync } from 'node:child_process';
import { dirname, resolve } from 'node:path';
import { parseProperties } from '../../reference/storage/directories/properties-file.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { contentOf } from '../io/schema-check.ts';
import { readText } from '../io/text-input.ts';
import { type Mount, mountedPropertiesFile, mountOf, type VolumeKeys, volumesOf } from './compose-mounts.ts';

interface ComposeFile {
  readonly services?: Record<string, ServiceKeys>;
  readonly volumes?: Record<string, NamedVolumeKeys | null>;
  readonly networks?: Record<string, ResourceKeys | null>;
}

interface ResourceKeys {
  readonly external?: unknown;
}

interface NamedVolumeKeys extends ResourceKeys {
  readonly driver_opts?: { readonly device?: string; readonly type?: string };
}

interface PortKeys {
  readonly host_ip?: string;
  readonly published?: string;
  readonly target: number;
  readonly protocol?: string;
}

interface ServiceKeys {
  readonly container_name?: string;
  readonly hostname?: string;
  readonly deploy?: { readonly restart_policy?: unknown };
  readonly networks?: Record<
    string,
    { readonly aliases?: readonly string[]; readonly ipv4_address?: string } | null
  >;
  readonly image?: string;
  readonly build?: { readonly context?: string; readonly dockerfile?: string; readonly target?: string };
  readonly profiles?: readonly string[];
  readonly command?: readonly string[] | null;
  readonly working_dir?: string;
  readonly environment?: Record<string, string | null>;
  readonly depends_on?: Record<string, { readonly condition?: string }>;
  readonly ports?: readonly PortKeys[];
  readonly volumes?: readonly VolumeKeys[];
  readonly tmpfs?: readonly string[];
  readonly links?: readonly string[];
  readonly extra_hosts?: readonly string[];
  readonly network_mode?: string;
  readonly external_links?: readonly string[];
  readonly volumes_from?: readonly string[];
}

export interface Port {
  /** The address on which the port is published. It is absent for all addresses. */
  readonly host: string | undefined;
  readonly published: string;
  readonly target: string;
}

/** The place of a service in a network. */
interface Attachment {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly ip?: string | undefined;
}

export interface Service {
  readonly name: string;
  /** A fixed name, which is the same in all projects. */
  readonly containerName: string | undefined;
  readonly hostname: string | undefined;
  /** The networks of the service. With a `network_mode` it has none. */
  readonly networks: readonly Attachment[];
  /** It has `deploy.restart_policy`, which wins over `restart`. */
  readonly hasRestartPolicy: boolean;
  readonly image: string | undefined;
  /** A key that is equal for services that are built from the same source, whatever their arguments. */
  readonly build: string | undefined;
  readonly profiles: readonly string[];
  /**
   * Its variables as `NAME=value`, the flags of its command, each with its value, and the advertised
   * listeners of a mounted `server.properties`.
   */
  readonly settings: readonly string[];
  /** The condition for each service on which it depends. */
  readonly dependsOn: ReadonlyMap<string, string | undefined>;
  readonly ports: readonly Port[];
  /** The names that `links` and `extra_hosts` give to other hosts. */
  readonly linkedNames: readonly string[];
  readonly workingDirectory: string;
  /** All entries of its `volumes`. */
  readonly volumeEntries: readonly VolumeKeys[];
  /** The paths in its container at which something is mounted. */
  readonly mountTargets: readonly string[];
  /** The writable mounts that have a source. */
  readonly mounts: readonly Mount[];
  /** Its volumes and paths of the type tmpfs, which Docker empties at each stop. */
  readonly inMemory: readonly string[];
  readonly usesHostNetwork: boolean;
}

export interface ComposeProject {
  /** The files, in the order in which they are merged. */
  readonly paths: readonly string[];
  /** The absolute path of the first file's folder, from which relative paths start. */
  readonly folder: string;
  readonly networks: readonly string[];
  /** The services of the active profiles. `inactive` has the services of the other profiles. */
  readonly services: readonly Service[];
  readonly inactive: readonly Service[];
  readonly volumes: readonly string[];
  /** For each volume whose files are in a directory of the user or on a server, that place. */
  readonly devices: ReadonlyMap<string, string>;
}

/** Lets Docker Compose resolve the files of a project. `names` may be of inactive services. */
export function readComposeProject(
  paths: readonly string[],
  project: string,
  names: readonly string[],
): ComposeProject {
  if (spawnSync('docker', ['compose', 'version']).status !== 0)
    throw new CommandError(
      exitCodes.unavailable,
      'Docker Compose reads your files, and was not found. Install it, so that "docker compose version" works.',
    );

  const refusal = (why: string): CommandError =>
    new CommandError(exitCodes.badData, `${paths.join(', ')}: ${why}.`);
  const flags = ['--project-name', project, ...paths.flatMap((each) => ['--file', each])];
  const active = resolved(flags, refusal);
  const needsProfiles = names.some((name) => !active.services?.[name]);
  const file = needsProfiles ? resolved([...flags, '--profile', '*'], refusal) : active;

  const folder = resolve(dirname(paths[0]!));
  const volumes = Object.entries(file.volumes ?? {});
  const all = Object.entries(file.services ?? {}).map(([name, keys]) => serviceOf(name, keys, file, folder));
  const shared = sharedPart(file);
  if (shared !== undefined) throw refusal(shared);
  const services = all.filter(({ name }) => active.services?.[name]);
  return {
    paths,
    folder,
    networks: Object.keys(file.networks ?? {}),
    services,
    inactive: all.filter((each) => !services.includes(each)),
    volumes: volumes.map(([key]) => key),
    devices: new Map(
      volumes.flatMap(([key, volume]) => {
        const { device, type } = volume?.driver_opts ?? {};
        return device && type !== 'tmpfs' ? [[key, device]] : [];
      }),
    ),
  };
}

/** Says why the tests would not stay within their own project, if that is so. */
function sharedPart({ volumes, networks, services }: ComposeFile): string | undefined {
  const firstExternal = (resources: ComposeFile['networks']): string | undefined =>
    Object.entries(resources ?? {}).find(([, keys]) => keys?.external)?.[0];
  const advice = 'use a copy of the file without its';
  const volume = firstExternal(volumes);
  if (volume) return `the tests would change or delete your volume ${volume}: ${advice} "external"`;
  const network = firstExternal(networks);
  if (network)
    return `the tests could reach your own containers in the network ${network}: ${advice} "external"`;
  for (const [name, keys] of Object.entries(services ?? {})) {
    const mode = keys?.network_mode;
    // Docker takes any other word as the name of an existing network.
    if (mode && !/^(host|none|bridge|default|(service|container):.*)$/.test(mode))
      return `the tests could reach your own containers in the network ${mode}: ${advice} "network_mode"`;
    const key = keys?.external_links?.length
      ? 'external_links'
      : (['network_mode', 'volumes_from'] as const).find((each) =>
          /(^|,)container:/.test(String(keys?.[each])),
        );
    if (key) return `the service ${name} would use one of your own containers: ${advice} "${key}"`;
  }
  return undefined;
}

/** Removes repeated lines from the output of Compose, which warns for each use of an unset variable. */
const withoutRepeats = (output: string): string =>
  [
    ...new Set(
      output
        .replace(/^time=\S+ /gm, '')
        .trim()
        .split('\n'),
    ),
  ].join('\n');

/** Lets `docker compose config` resolve the files. */
function resolved(flags: readonly string[], refusal: (why: string) => CommandError): ComposeFile {
  const words = ['compose', ...flags, 'config', '--format', 'json'];
  const { status, stdout, stderr, error } = spawnSync('docker', words, {
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  });
  if (status !== 0)
    throw refusal(`docker compose config has failed: ${error?.message ?? withoutRepeats(stderr)}`);
  return contentOf(() => JSON.parse(stdout), refusal) as ComposeFile;
}

function serviceOf(name: string, keys: ServiceKeys, file: ComposeFile, folder: string): Service {
  const { image, build, profiles = [], depends_on: needed = {}, ports = [], volumes = [], tmpfs = [] } = keys;
  const mounts = volumes.flatMap((entry) => mountOf(entry, folder) ?? []);
  return {
    name,
    containerName: keys.container_name,
    hostname: keys.hostname,
    networks: attachmentsOf(keys),
    hasRestartPolicy: keys.deploy?.restart_policy !== undefined,
    image,
    build: build && [build.context, build.dockerfile, build.target].join(),
    profiles,
    settings: settingsOf(keys),
    dependsOn: new Map(Object.entries(needed).map(([other, { condition }]) => [other, condition])),
    ports: ports.flatMap(portOf),
    linkedNames: [
      ...(keys.links ?? []).map((link) => link.split(':').at(-1)!),
      ...(keys.extra_hosts ?? []).map((entry) => entry.split(/[=:]/)[0]!),
    ],
    workingDirectory: keys.working_dir ?? '/',
    volumeEntries: volumes,
    mountTargets: [...volumes.map(({ target }) => target), ...tmpfs.map((entry) => entry.split(':')[0]!)],
    mounts,
    inMemory: inMemoryOf(keys, mounts, file),
    usesHostNetwork: keys.network_mode === 'host',
  };
}

/**
 * Lists the settings of a service. A setting in the Compose file replaces the same one in
 * `server.properties`.
 */
function settingsOf({ environment = {}, command, volumes = [] }: ServiceKeys): string[] {
  const variables = Object.entries(environment).map((pair) => pair.join('='));
  const stated = [...variables, ...(command ?? []).join(' ').split(/\s(?=-)/)];
  if (stated.some((setting) => /advertised.listeners/i.test(setting))) return stated;

  const path = mountedPropertiesFile(volumes);
  const listeners = path && parseProperties(readText(path, 'The mounted file')).get('advertised.listeners');
  return listeners ? [...stated, `advertised.listeners=${listeners}`] : stated;
}

/** Lists the networks of a service, each with its aliases and fixed address. */
const attachmentsOf = ({ networks = {} }: ServiceKeys): Attachment[] =>
  Object.entries(networks).map(([name, keys]) => ({
    name,
    aliases: keys?.aliases ?? [],
    ip: keys?.ipv4_address,
  }));

/** Lists the mounts of a service that are kept in memory. */
const inMemoryOf = (
  { tmpfs = [], volumes = [] }: ServiceKeys,
  mounts: readonly Mount[],
  file: ComposeFile,
): string[] => [
  ...tmpfs,
  ...volumes.filter(({ type }) => type === 'tmpfs').map(({ target }) => target),
  ...volumesOf(mounts).filter((name) => file.volumes?.[name]?.driver_opts?.type === 'tmpfs'),
];

/** Converts a port; nothing unless it is published on a fixed TCP port. */
function portOf({ host_ip: host = '', published = '', target, protocol = 'tcp' }: PortKeys): Port[] {
  if (protocol !== 'tcp' || !/^[1-9]\d*$/.test(published)) return [];
  return [
    { host: ['', '0.0.0.0', '::'].includes(host) ? undefined : host, published, target: String(target) },
  ];
}
