/**
 * `tcp:host:port`, or a bootstrap list: a broker that is already running. The adapter only sends requests; it
 * never stops or configures the broker.
 *
 * Errors  remote hosts need `--allow-remote`; a broker whose advertised listeners cannot be reached is
 *         refused with the listener.
 */

import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import {
  type Adapter,
  type AdapterOptions,
  type Subject,
  SubjectUnavailable,
} from '../../conformance/driver/subject/subject.ts';
import type { Endpoint } from '../common/endpoint.ts';
import { type SocketOperations, socketOperations } from '../common/sockets.ts';
import { type PlacedNode, StatedAccess } from '../common/stated-security.ts';
import { Refused, subjectOf, Unsupported } from '../common/subject.ts';
import { type Routing, routed, targetOf } from './address-mapping.ts';
import { discoverNodes, unusedMappings } from './discover.ts';
import {
  hostAndPort,
  isPermitted,
  parseTcpAddresses,
  type TcpAddress,
  tcpAddressError,
} from './tcp-address.ts';

/** A service may limit the new connections per second. */
const connectionAttempts = 8;

/** Reads the bootstrap list and checks that the run may talk to the hosts at which it is reached. */
export function permittedAddresses(address: string, routing: Routing): TcpAddress[] {
  const error = tcpAddressError(address);
  if (error !== undefined) throw new SubjectUnavailable(error);
  const addresses = parseTcpAddresses(address);
  const remote = addresses
    .map((each) => targetOf(each, routing).host)
    .find((host) => !isPermitted(host, routing.allowRemote));
  if (remote === undefined) return addresses;
  throw new SubjectUnavailable(
    `${remote} is not on this machine. The run creates and deletes topics; to allow that, add --allow-remote ${remote}.`,
  );
}

/**
 * Creates the handlers for connections to the nodes. The address of a node is looked up for each new
 * connection. `otherNode` finds the nodes that are no brokers, and have no login.
 */
export const operationsOn = (
  cluster: () => { readonly brokers: readonly NodeAddress[]; readonly routing: Routing },
  access: StatedAccess,
  detailsOf: (node: number) => Pick<PlacedNode, 'namedPorts'> & Pick<Endpoint, 'isPaused' | 'attempts'>,
  otherNode?: (node: number) => NodeAddress | undefined,
): SocketOperations =>
  socketOperations(async (node, opening) => {
    const other = otherNode?.(node);
    if (other) return other;

    const { brokers, routing } = cluster();
    const position = brokers.findIndex((each) => each.id === node);
    if (position < 0) throw new Refused('NO_SUCH_NODE', `there is no node ${node}`);
    const { namedPorts = {}, ...patience } = detailsOf(node);
    const endpoint = await access.endpoint({ ...brokers[position]!, namedPorts, position }, opening);

    // The mapping of a node need not cover the ports of its other listeners.
    const { host } = targetOf(endpoint, routing);
    if (!isPermitted(host, routing.allowRemote)) {
      const next = `map it with --connect-to, or add --allow-remote ${host}`;
      throw new Unsupported('security', `the case needs the listener ${hostAndPort(endpoint)}: ${next}`);
    }
    return routed({ ...endpoint, ...patience }, routing);
  });

export const tcpAdapter: Adapter = {
  scheme: 'tcp',
  open: async (address: string, options: AdapterOptions): Promise<Subject> => {
    const bootstrap = permittedAddresses(address, options);
    const access = new StatedAccess(options.access);
    const endpoints = bootstrap.map((each) => routed({ ...each, ...options.access?.login }, options));
    const nodes = await discoverNodes(endpoints, options);
    for (const note of unusedMappings([...bootstrap, ...nodes], options)) options.progress(note);

    const sockets = operationsOn(
      () => ({ brokers: nodes, routing: options }),
      access,
      () => ({ attempts: connectionAttempts }),
    );
    return subjectOf({
      name: bootstrap.map(hostAndPort).join(),
      version: 'unknown',
      address,
      capabilities: ['wire', 'time', 'nodes', ...access.capabilities],
      clock: 'real',
      mostBrokers: nodes.length,
      handlers: {
        ...sockets.handlers,
        ...access.handlers,
        'cluster.start': async ({ config }) => {
          if (Object.keys(config).length > 0)
            throw new Refused('CONFIG_REFUSED', 'a running broker cannot be configured');
          return { nodes };
        },
        'cluster.stop': async () => {
          sockets.closeAll();
          return {};
        },
        'node.alive': async () => ({ alive: true }),
      },
      diagnostics: () => '',
      stop: async () => sockets.closeAll(),
    });
  },
};
