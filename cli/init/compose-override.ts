/**
 * Writes the Compose file that the tests merge with the user's files.
 *
 * Shape   it changes no setting of a broker. The tags `!reset` and `!override` need Docker Compose 2.24.4.
 */
import { reachesHost } from './compose-brokers.ts';
import { advertisesHostname, namesOfHost } from './compose-listeners.ts';
import { mountOf, shownPath, volumesOf } from './compose-mounts.ts';
import { type ComposePlan, ipOf, publishesBroker, sharedNetworks } from './compose-plan.ts';
import type { Service } from './compose-project.ts';

export const overrideName = 'compose.ktck.yaml';

const heading = `# The changes that the tests make to your Compose file:
# - Containers, networks and volumes get names of their own, so that yours are not touched.
# - Each writable directory of this machine is replaced by a volume, and each file is read-only. The volume
#   is empty, unless compose-node copies the directory into it.
# - No node restarts by itself, so that ktck sees a crash.
# - A node whose listener has no host gets the name of its service as its host name.
# - A broker without a fixed address publishes its listener on a free port, which ktck chooses.
# - A node that can be cut off has a fixed IP address, and a network of its own for clients.`;

/** Quotes a value for YAML. */
const text = (value: unknown): string => JSON.stringify(value);

/** Returns the lines of a YAML map, or none if it is empty. */
const block = (key: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`${key}:`, ...lines.map((line) => `  ${line}`)];

/**
 * Names the network through which clients reach a node. Docker publishes a port in the network whose name
 * sorts first, so a cut leaves clients connected.
 */
const clientNetwork = ({ name }: Service): string => `0-clients-${name}`;

/** Renders the Compose override file that gives the tests their own containers, networks and volumes. */
export function overrideOf(plan: ComposePlan): string {
  const { project, file, nodes, started, subnets, whyNoCuts } = plan;
  const ownName = (key: string): string => `name: ${text(`${project}_${key}`)}`;
  const hasFixedAddresses = (key: string): boolean =>
    started.some(({ networks }) => networks.some(({ name, ip }) => name === key && ip));

  const networks = [...new Set([...file.networks, ...subnets.keys()])].flatMap((key) => {
    const ipam = subnets.has(key)
      ? `!override { config: [{ subnet: ${subnets.get(key)}.0/24 }] }`
      : '!reset {}';
    return block(text(key), [ownName(key), ...(hasFixedAddresses(key) ? [] : [`ipam: ${ipam}`])]);
  });
  const forClients = whyNoCuts === undefined ? nodes.map((node) => `${clientNetwork(node)}: {}`) : [];
  const volumes = [...new Set([...file.volumes, ...started.flatMap(({ mounts }) => volumesOf(mounts))])];
  const local = ['driver: local', 'driver_opts: !reset {}'];

  return [
    heading,
    ...block(
      'services',
      started.flatMap((service) => block(text(service.name), changesOf(service, plan))),
    ),
    ...block('networks', [...networks, ...forClients]),
    ...block(
      'volumes',
      volumes.flatMap((key) => block(text(key), [ownName(key), ...(file.devices.has(key) ? local : [])])),
    ),
    '',
  ].join('\n');
}

/** Returns the lines of the override file for one service. */
function changesOf(service: Service, plan: ComposePlan): string[] {
  const isNode = plan.nodes.includes(service);
  const lines: string[] = [];
  if (isNode || service.containerName) lines.push(`container_name: ${plan.project}-${service.name}`);
  // Without a host name Docker uses the id of the container, which the subject file cannot know in advance.
  if (isNode && service.hostname === undefined && service.networks.length > 0 && advertisesHostname(service))
    lines.push(`hostname: ${text(service.name)}`);
  if (isNode) lines.push('restart: "no"');
  if (isNode && service.hasRestartPolicy) lines.push('deploy: { restart_policy: !reset {} }');
  return [...lines, ...portsOf(service, plan), ...networksOf(service, plan), ...hostMountsOf(service, plan)];
}

/**
 * Replaces the writable mounts of the host. It states all mounts of the service anew, because Compose merges
 * two of them only if their targets are spelled the same.
 */
function hostMountsOf({ mounts, volumeEntries }: Service, { file: { folder } }: ComposePlan): string[] {
  if (mounts.every(({ hostPath }) => hostPath === undefined)) return [];

  const entries = volumeEntries.map((entry) => {
    if (entry.type !== 'bind') return entry;
    const volume = mountOf(entry, folder)?.volume;
    if (volume !== undefined) return { type: 'volume', source: volume, target: entry.target };
    return { ...entry, source: shownPath(entry.source!, folder), read_only: true };
  });
  return ['volumes: !override', ...entries.map((entry) => `  - ${text(entry)}`)];
}

/** Publishes a broker on the port that the runner chooses, and removes the ports that nothing needs. */
function portsOf(service: Service, { brokers, started }: ComposePlan): string[] {
  const broker = brokers.find((each) => each.service === service);
  if (broker && broker.address === undefined)
    return [`ports: !override ["127.0.0.1:\${KTCK_PORT_CLIENT:-}:${broker.target}"]`];

  const mayBeUsed = broker || publishesBroker(service, brokers) || started.some(reachesHost);
  return mayBeUsed || service.ports.length === 0 ? [] : ['ports: !reset []'];
}

/**
 * Keeps the former name of the container as an alias, and gives a node that may be cut off from the others a
 * fixed address and its network for clients.
 */
function networksOf(service: Service, plan: ComposePlan): string[] {
  const { containerName } = service;
  const isCut = plan.whyNoCuts === undefined && plan.nodes.includes(service);
  const entries = service.networks.map(({ name }) => {
    const ip = isCut ? ipOf(service, name, plan) : undefined;
    const keys = [containerName && `aliases: [${text(containerName)}]`, ip && `ipv4_address: ${ip}`];
    return `${text(name)}: { ${keys.filter(Boolean).join(', ')} }`;
  });
  if (!isCut) return containerName ? block('networks', entries) : [];

  // A listener that is bound to the node's name must not end up in the network for clients.
  const [shared, ...further] = sharedNetworks(service, plan.started);
  const ownIp = shared && further.length === 0 && ipOf(service, shared, plan);
  return [
    ...block('networks', [...entries, `${clientNetwork(service)}: {}`]),
    ...(ownIp ? [`extra_hosts: ${text(namesOfHost(service).map((name) => `${name}:${ownIp}`))}`] : []),
  ];
}
