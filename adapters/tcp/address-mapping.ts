/**
 * Maps the addresses that brokers advertise to addresses that this machine can reach, as curl's option
 * `--connect-to` does.
 *
 * Shape   pure functions. Only the socket goes elsewhere: cases and TLS still see the advertised address.
 */
import type { AdapterOptions, AddressMapping } from '../../conformance/driver/subject/subject.ts';
import type { Endpoint } from '../common/endpoint.ts';
import { hostAndPort, parseTcpAddress, type TcpAddress } from './tcp-address.ts';

/** Where the connections of a run go, and where they may go. */
export type Routing = Pick<AdapterOptions, 'allowRemote' | 'connectTo'>;

const side = String.raw`(\[[^\]\s]+\]|[\w.-]*):(\d*)`;
const mappingForm = new RegExp(`^${side}:${side}$`);

/**
 * Parses `HOST1:PORT1:HOST2:PORT2`, in which each part may be empty. Returns `undefined` if it is malformed.
 */
export function parseMapping(text: string): AddressMapping | undefined {
  const parts = mappingForm.exec(text);
  const from = parts && parseSide(parts[1]!, parts[2]!);
  const to = parts && parseSide(parts[3]!, parts[4]!);
  return from && to ? { from, to } : undefined;
}

function parseSide(host: string, port: string): Partial<TcpAddress> | undefined {
  const parsed = parseTcpAddress(`tcp:${host || 'any'}:${port || 1}`);
  return parsed && { ...(host && { host: parsed.host }), ...(port && { port: parsed.port }) };
}

/** Formats a mapping as the value of `--connect-to`. */
export const mappingText = ({ from, to }: AddressMapping): string =>
  [from, to]
    .map(({ host = '', port = '' }) => `${host.includes(':') ? `[${host}]` : host}:${port}`)
    .join(':');

const normalHost = (host: string): string => host.toLowerCase().replace(/^localhost$/, '127.0.0.1');

/** Finds the first mapping that matches the address. `localhost` and 127.0.0.1 count as one host. */
export const mappingOf = (
  { host, port }: TcpAddress,
  { connectTo = [] }: Routing,
): AddressMapping | undefined =>
  connectTo.find(
    ({ from }) => normalHost(from.host ?? host) === normalHost(host) && (from.port ?? port) === port,
  );

/** Returns the address at which the runner reaches an advertised address. */
export const targetOf = ({ host, port }: TcpAddress, routing: Routing): TcpAddress => ({
  host,
  port,
  ...mappingOf({ host, port }, routing)?.to,
});

/** Gives the endpoint the address of its socket, if a mapping matches it. */
export const routed = (endpoint: Endpoint, routing: Routing): Endpoint =>
  mappingOf(endpoint, routing) ? { ...endpoint, via: targetOf(endpoint, routing) } : endpoint;

/** Names an endpoint in a message, together with the address to which it is mapped. */
export const endpointText = ({ via, ...address }: Endpoint): string =>
  via ? `${hostAndPort(address)} (mapped to ${hostAndPort(via)})` : hostAndPort(address);

/** Says which two different addresses are mapped to the same one, or returns `undefined`. */
export function whyAmbiguous(advertised: readonly TcpAddress[], routing: Routing): string | undefined {
  const sources = new Map<string, string>();
  for (const address of advertised) {
    const source = hostAndPort(address);
    const target = hostAndPort(targetOf(address, routing));
    const other = sources.get(target) ?? source;
    if (other !== source) return `Both ${other} and ${source} would be reached at ${target}`;
    sources.set(target, source);
  }
  return undefined;
}
