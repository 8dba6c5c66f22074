/**
 * A `docker` for the tests that have no Docker Compose.
 *
 * Shape   `compose config` prints the project of the last `writeComposeFile`, and keeps its arguments in the
 *         file `arguments`. `wait` prints the variable CODE. Each other command prints itself, and
 *         `compose cp` also lists the archive that it gets.
 */
import { writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parse } from 'yaml';

const docker = `#!/bin/sh
here=$(dirname "$0")
case "$*" in
  *' config '*) echo "$*" >"$here/arguments"; cat "$here/resolved.json" ;;
  wait*) echo $CODE ;;
  'compose cp'*) echo "$*"; tar -t -f - | LC_ALL=C sort ;;
  *) echo "$*" ;;
esac
`;

/** Writes the stand-in into the folder of the Compose files, which a test then puts first on the PATH. */
export const installComposeStandIn = (folder: string): void =>
  writeFileSync(join(folder, 'docker'), docker, { mode: 0o755 });

/** The keys of a service, in the forms of the short syntax that the tests use. */
interface ShortService {
  readonly build?: string | { readonly context: string };
  readonly command?: string | string[];
  readonly environment?: string[] | object;
  readonly depends_on?: string[] | object;
  readonly ports?: (string | { readonly published: number })[];
  readonly volumes?: (string | object)[];
  readonly tmpfs?: string;
  readonly network_mode?: string;
}

/** Writes a Compose file, and the project in the long syntax, as Compose would print it. */
export function writeComposeFile(path: string, text: string): void {
  writeFileSync(path, text);
  const folder = dirname(path);
  const file: { services: Record<string, ShortService> } = parse(text, { merge: true });
  const services = Object.entries(file.services).map(([name, keys]) => [name, longSyntax(keys, folder)]);
  writeFileSync(
    join(folder, 'resolved.json'),
    JSON.stringify({ ...file, services: Object.fromEntries(services) }),
  );
}

function longSyntax(keys: ShortService, folder: string): object {
  const { build, command, environment, depends_on: needed, ports, volumes, tmpfs } = keys;
  return {
    ...keys,
    build: typeof build === 'string' ? { context: build } : build,
    command: command && [command].flat(),
    environment: Array.isArray(environment)
      ? Object.fromEntries(environment.map((pair) => pair.split(/=(.*)/s)))
      : environment,
    depends_on: Array.isArray(needed) ? Object.fromEntries(needed.map((name) => [name, {}])) : needed,
    networks: keys.network_mode === undefined ? { default: null } : undefined,
    ports: ports?.map((port) =>
      typeof port === 'string' ? longPort(port) : { ...port, published: String(port.published) },
    ),
    volumes: volumes?.map((volume) => (typeof volume === 'string' ? longVolume(volume, folder) : volume)),
    tmpfs: tmpfs && [tmpfs],
  };
}

function longPort(port: string): object {
  const [target, published, host] = port.split(':').reverse();
  return { host_ip: host, published, target: Number.parseInt(target!, 10) };
}

function longVolume(volume: string, folder: string): object {
  const [source = '', target, mode] = volume.split(':');
  const origin = /^[./]/.test(source)
    ? { type: 'bind', source: resolve(folder, source) }
    : { type: 'volume', source };
  return { ...origin, target, ...(mode === 'ro' && { read_only: true }) };
}
