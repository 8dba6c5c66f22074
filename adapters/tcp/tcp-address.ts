/**
 * Parses the address of a broker that listens on TCP, and decides whether ktck may connect to it. The address
 * is `tcp:host:port`, with an IPv6 address in brackets, and a bootstrap list has commas.
 *
 * Errors  `tcpAddressError` returns a message with the correct form.
 */

/** The address of a broker. */
export interface TcpAddress {
  readonly host: string;
  readonly port: number;
}

const largestPort = 65_535;

/** Parses the address; `undefined` if it is malformed. */
export function parseTcpAddress(address: string): TcpAddress | undefined {
  const [, bracketed, plain, digits] = /^tcp:(?:\[([^\]\s]+)\]|([^:\s/]+)):(\d{1,5})$/.exec(address) ?? [];
  const port = Number(digits);
  return port >= 1 && port <= largestPort ? { host: (bracketed ?? plain)!, port } : undefined;
}

/** The entries of a bootstrap list, each in the form of an address. */
const entriesOf = (list: string): string[] =>
  list.split(',').map((entry, at) => (at === 0 ? entry : `tcp:${entry.trim()}`));

/** Parses a bootstrap list that is well-formed. */
export const parseTcpAddresses = (list: string): TcpAddress[] =>
  entriesOf(list).map((entry) => parseTcpAddress(entry)!);

export const hostAndPort = ({ host, port }: TcpAddress): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;

/** Says why an address or a bootstrap list is malformed, and how to write it. */
export function tcpAddressError(list: string): string | undefined {
  const entries = entriesOf(list);
  if (entries.length === 1) return entryError(list);
  if (entries.every((entry) => parseTcpAddress(entry))) return undefined;
  return `"${list}" is not a bootstrap list: write it like tcp:127.0.0.1:9092,127.0.0.1:9093.`;
}

function entryError(address: string): string | undefined {
  if (parseTcpAddress(address)) return undefined;
  const rest = address.replace(/^(tcp:)?(\/\/)?/, '').replace(/\/$/, '');
  const lacksPort = parseTcpAddress(`tcp:${rest}:9092`) !== undefined;
  const repaired = lacksPort ? `tcp:${rest}:9092` : `tcp:${rest}`;
  const example = parseTcpAddress(repaired) ? repaired : 'tcp:127.0.0.1:9092';
  const why = lacksPort ? 'has no port' : 'is not of the form tcp:host:port';
  return `"${address}" ${why}: write it like ${example}.`;
}

/** Whether the host is this machine by its name or address. */
export const isLoopback = (host: string): boolean => /^(127(\.\d+){3}|localhost|::1)$/.test(host);

/** Whether the run may connect to the host. `*.example.com` allows all hosts of a domain. */
export const isPermitted = (host: string, allowRemote: readonly string[]): boolean =>
  isLoopback(host) ||
  allowRemote.some((each) => (each.startsWith('*.') ? host.endsWith(each.slice(1)) : host === each));
