/**
 * Finds the settings of a subject file that its schema permits but that cannot work, such as a power loss
 * without a kill. It also converts the settings into the options with which the nodes are launched.
 */
import { dirname, resolve } from 'node:path';
import type { ExecOptions } from '../../adapters/exec/exec-adapter.ts';
import {
  type Control,
  defaultControl,
  type LaunchOptions,
  mostNodes,
  type NodeCommands,
  type Starter,
  statedNodes,
} from '../../adapters/launch/launch-options.ts';
import { upstreamBrokers } from '../../adapters/launch/upstream.ts';
import { providedZooKeeper } from '../../adapters/launch/zookeeper-server.ts';
import { tcpAddressError } from '../../adapters/tcp/tcp-address.ts';
import { asTyped } from '../../conformance/driver/as-typed.ts';
import { featureNamed, features } from '../../spec/features/index.ts';
import { didYouMean } from '../../spec/protocol/similar-name.ts';
import { derivationError, unknownRelease } from './releases.ts';
import type { ServiceKeys, SubjectFile } from './subject-keys.ts';

/** A setting that cannot be honoured: its place in the file, and the reason with the next step. */
export interface SettingError {
  readonly place: readonly string[];
  readonly reason: string;
}

/** The command that each control needs under `commands`. */
const commandOf = { kill: 'kill', restart: 'stop', pause: 'pause', wipe: 'wipe' } as const;

/** Finds the first setting of a subject file that the schema permits, but that cannot work. */
export function settingError(file: SubjectFile): SettingError | undefined {
  return (
    proxyError(file) ??
    sizeError(file) ??
    rolesError(file) ??
    membersError(file) ??
    servicesError(file) ??
    processError(file) ??
    commandsError(file) ??
    powerError(file) ??
    claimsError(file) ??
    featuresError(file) ??
    listenersError(file)
  );
}

const proxyControls: readonly string[] = ['restart', 'kill', 'pause', 'wipe'] satisfies Control[];

/** Finds a setting that is not possible for a proxy. */
function proxyError(file: SubjectFile): SettingError | undefined {
  const { upstream, launch, control = [], topology = { nodes: [1] } } = file;
  if (upstream === undefined) return undefined;
  if (launch === undefined) return { place: ['upstream'], reason: 'a proxy is started by launch: add it' };
  const release = upstreamRelease(file);
  const unknown = release && unknownRelease(release);
  if (unknown) return { place: ['upstream'], reason: unknown.slice(0, -1) };
  if (!['1', `${upstreamBrokers}`].includes(topology.nodes.join()))
    return { place: ['topology', 'nodes'], reason: `a proxy runs as [1] or [${upstreamBrokers}] processes` };
  const [place] = [
    ...['zookeeper', 'config', 'remoteTier'].filter((key) => key in file).map((key) => [key]),
    ...Object.keys(topology)
      .filter((key) => key !== 'nodes' && key !== 'members')
      .map((key) => ['topology', key]),
    ...control.filter((each) => !proxyControls.includes(each)).map((each) => ['control', each]),
  ];
  return place && { place, reason: `${place.at(-1)} is not available for a proxy: delete it` };
}

export const upstreamRelease = ({ upstream }: SubjectFile): string | undefined => upstream?.split('@')[1];

/** Finds a cluster size that is larger than ktck starts. */
function sizeError({ topology }: SubjectFile): SettingError | undefined {
  if (!topology?.nodes.some((size) => size > mostNodes)) return undefined;
  return {
    place: ['topology', 'nodes'],
    reason: `ktck starts at most ${mostNodes} nodes; most cases need 3`,
  };
}

/** Finds what keeps the subject from offering `powerLoss`. */
function powerError({ commands, control = [] }: SubjectFile): SettingError | undefined {
  if (!control.includes('powerLoss')) return undefined;
  const place = ['control'];
  if (commands) return { place, reason: 'powerLoss needs nodes that are started by launch: delete it' };
  return control.includes('kill')
    ? undefined
    : { place, reason: 'a power loss kills the node: add kill beside powerLoss' };
}

/** Finds a contradiction between the roles of the nodes, ZooKeeper and `control`. */
function rolesError({ topology, zookeeper, control = [] }: SubjectFile): SettingError | undefined {
  const at = (key: string, reason: string): SettingError => ({ place: ['topology', key], reason });
  const hasControllers = topology?.controllers?.some((count) => count > 0) ?? false;
  if (topology?.kraft && !hasControllers)
    return at(
      'kraft',
      'cases send the requests of KRaft to nodes that are only controllers: add topology.controllers, like [1, 3]',
    );
  if (zookeeper !== undefined && hasControllers && !(topology?.kraft && control.includes('config')))
    return at(
      'controllers',
      'with zookeeper the controllers are those of a migration to KRaft: add topology.kraft: true, and config under control',
    );
  if (topology?.oneAddress && (hasControllers || zookeeper !== undefined))
    return at('oneAddress', 'cases see only one broker: start controllers and ZooKeeper as services');
  if (control.includes('remoteDir') && !control.includes('config'))
    return {
      place: ['control'],
      reason: 'cases ask for the remote tier by a configuration: add config beside remoteDir',
    };
  return undefined;
}

/** Finds a malformed address in a list. */
function addressError(place: readonly string[], addresses: readonly string[] = []): SettingError | undefined {
  const wrong = addresses.find((each) => each.includes(',') || tcpAddressError(`tcp:${each}`) !== undefined);
  return wrong === undefined
    ? undefined
    : { place, reason: `"${wrong}" is not an address: write it like 127.0.0.1:9092` };
}

function membersError({ topology, commands }: SubjectFile): SettingError | undefined {
  if (topology?.members === undefined) return undefined;
  const { members } = topology;
  const place = ['topology', 'members'];
  for (const [role, key] of [
    ['brokers', 'nodes'],
    ['controllers', 'controllers'],
  ] as const) {
    const largest = Math.max(0, ...(topology[key] ?? []));
    if ((members[role]?.length ?? largest) !== largest)
      return {
        place: [...place, role],
        reason: `the largest cluster has ${largest} ${role}: list each once, or change topology.${key}`,
      };
  }
  if (members.controllers?.some(({ advertised }) => advertised !== undefined))
    return { place: [...place, 'controllers'], reason: 'only a broker has "advertised": delete it' };
  const nodes = statedNodes(members);
  for (const key of ['id', 'name', 'address', 'advertised'] as const) {
    const repeated = nodes
      .flatMap((node) => node[key] ?? [])
      .find((value, at, all) => all.indexOf(value) < at);
    if (repeated !== undefined)
      return {
        place,
        reason: `two nodes have the ${key} ${repeated}: list a broker that is also a controller only under brokers`,
      };
  }
  if (commands?.addresses && members.brokers?.some(({ address }) => address !== undefined))
    return { place, reason: 'commands.addresses has the addresses of the brokers too: delete it' };
  return addressError(
    place,
    nodes.flatMap(({ address, advertised }) => [address ?? [], advertised ?? []].flat()),
  );
}

function servicesError({ services = {}, zookeeper }: SubjectFile): SettingError | undefined {
  const placed = Object.entries(services).map(([name, keys]) => ({ place: ['services', name], keys }));
  if (typeof zookeeper === 'object') placed.push({ place: ['zookeeper'], keys: zookeeper });
  for (const { place, keys } of placed) {
    if ('argv' in keys === 'start' in keys)
      return { place, reason: `${place.join('.')} needs either argv, or start and stop` };
    if ('argv' in keys && keys.argv[0] === '') return { place, reason: 'the name of the program is empty' };
    if (keys.control && (keys === zookeeper || 'start' in keys))
      return {
        place: [...place, 'control'],
        reason: 'only an entry of services with argv has control: delete it',
      };
    const wrong = addressError([...place, 'addresses'], keys.addresses);
    if (wrong !== undefined) return wrong;
  }
  return undefined;
}

const hasNul = (value: unknown): boolean =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flat().some(hasNul)
    : String(value).includes('\0');

/** Finds a command with which the operating system starts no process. */
function processError(file: SubjectFile): SettingError | undefined {
  if (file.launch?.argv[0] === '')
    return { place: ['launch', 'argv'], reason: 'the name of the program is empty' };
  const key = (['launch', 'commands', 'services', 'zookeeper'] as const).find((each) => hasNul(file[each]));
  return key && { place: [key], reason: `${key} has a NUL character (\\0): delete it` };
}

function commandsError({ commands, launch, control = [], topology }: SubjectFile): SettingError | undefined {
  if (commands === undefined) return undefined;
  const at = (reason: string, ...place: string[]): SettingError => ({
    place: ['commands', ...place],
    reason,
  });
  if (launch !== undefined) return at('launch and commands both start the nodes: delete one of them');
  if (commands.stop === undefined && commands.kill === undefined)
    return at('no command stops a node: add commands.stop or commands.kill');
  for (const [name, command] of Object.entries(commandOf)) {
    if (control.includes(name) && commands[command] === undefined)
      return at(`control lists "${name}": add commands.${command}, or delete it there`);
  }
  const { addresses } = commands;
  if (addresses === undefined) return undefined;
  const wrong = addressError(['commands', 'addresses'], addresses);
  if (wrong !== undefined) return wrong;
  const largest = Math.max(...(topology?.nodes ?? [addresses.length]));
  if (largest === addresses.length) return undefined;
  return at(`the largest cluster has ${largest} nodes: name one address for each`, 'addresses');
}

/** Finds a claim that is unknown or cannot be tested. */
function claimsError({ claims, derivedFrom, commands, control = [] }: SubjectFile): SettingError | undefined {
  const offersWipe = control.includes('wipe') || commands?.wipe !== undefined;
  if (claims?.survivesWipedVoter && !offersWipe)
    return {
      place: ['claims', 'survivesWipedVoter'],
      reason: 'its test wipes a node: add wipe under control',
    };
  if (claims?.syncsEveryWrite && !control.includes('powerLoss'))
    return {
      place: ['claims', 'syncsEveryWrite'],
      reason: 'its tests cut the power of nodes: add powerLoss under control',
    };

  const wrong = derivedFrom && derivationError(derivedFrom);
  if (wrong) return { place: ['derivedFrom'], reason: wrong.slice(0, -1) };

  const unknown = claims?.release === undefined ? undefined : unknownRelease(claims.release);
  return unknown === undefined ? undefined : { place: ['claims', 'release'], reason: unknown.slice(0, -1) };
}

/** Finds a claimed feature that does not exist, or a list that claims none. */
function featuresError({ claims }: SubjectFile): SettingError | undefined {
  const place = ['claims', 'features'];
  if (claims?.features?.length === 0)
    return { place, reason: 'claims.features is empty: name a feature, or delete the key to test all' };

  const unknown = claims?.features?.find((name) => featureNamed(name) === undefined);
  if (unknown === undefined) return undefined;
  const ids = features.map(({ id }) => id);
  return {
    place,
    reason: `there is no feature "${unknown}"${didYouMean(unknown, ids)}: take the names from ${asTyped('ktck list features')}`,
  };
}

/** Finds a listener that names a port which the nodes do not have. */
function listenersError({ security, launch, commands }: SubjectFile): SettingError | undefined {
  const { ports = [] } = launch ?? commands ?? {};
  const [protocol, name] =
    Object.entries(security?.listeners ?? {}).find(
      ([, port]) => typeof port === 'string' && !ports.includes(port),
    ) ?? [];
  if (protocol === undefined) return undefined;
  const reason = `"${name}" is not among the ports of launch or commands: add it there, or list the port of each node, like [9094]`;
  return { place: ['security', 'listeners', protocol], reason };
}

/**
 * Returns the options with which the nodes of a subject file are launched, if it starts any. A relative `cwd`
 * begins at its folder.
 */
export function launchOf(path: string, file: SubjectFile): LaunchOptions | undefined {
  const { launch, commands, upstream } = file;
  const cwd = resolve(dirname(path), (launch ?? commands)?.cwd ?? '.');
  if (launch !== undefined)
    return { launch: { ...launch, cwd }, ...supportOf(path, file), ...(upstream && { upstream }) };
  if (commands === undefined) return undefined;
  return {
    commands: { ...commands, cwd },
    ...(commands.addresses && { sizes: [commands.addresses.length] }),
    ...supportOf(path, file),
    control: [...((file.control ?? []) as Control[]), ...controlOf(commands)],
  };
}

/** Returns the options for a broker whose command stands in an `exec:` address. */
export function execOptionsOf(path: string, file: SubjectFile): ExecOptions {
  const { argv: _argv, cwd: _cwd, build: _build, ...settings } = file.launch ?? {};
  return { ...supportOf(path, file), settings };
}

/** Converts what a file says about control, topology and services into options of the launcher. */
function supportOf(path: string, file: SubjectFile): ExecOptions {
  const { control = defaultControl, topology, config, zookeeper, services } = file;
  const { nodes: sizes, ...roles } = topology ?? {};
  const starterOf = (keys: ServiceKeys): Starter => {
    const cwd = resolve(dirname(path), keys.cwd ?? '.');
    return 'argv' in keys ? { launch: { ...keys, cwd } } : { commands: { ...keys, cwd } };
  };
  const starters = Object.entries(services ?? {}).map(([name, keys]) => [
    name,
    { ...starterOf(keys), ...(keys.control && { control: keys.control }) },
  ]);
  return {
    control: control as readonly Control[],
    ...(sizes && { sizes }),
    ...roles,
    ...(config && { configNames: config }),
    ...(zookeeper && {
      zookeeper: starterOf(zookeeper === 'builtin' ? { argv: providedZooKeeper } : zookeeper),
    }),
    ...(services && { services: Object.fromEntries(starters) }),
  };
}

/** Lists the kinds of control for which the file has a command. */
const controlOf = (commands: Omit<NodeCommands, 'cwd'>): Control[] =>
  Object.entries(commandOf).flatMap(([name, command]) => (commands[command] ? [name as Control] : []));
