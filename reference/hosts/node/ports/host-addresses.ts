/**
 * Addresses in the one form in which they compare, and the addresses of host names.
 *
 * Shape   `canonicalAddress` is a pure function; `HostAddresses` remembers what was looked up.
 * Errors  a name that cannot be looked up has no address; the next question asks again.
 */
import { lookup } from 'node:dns';
import { isIP, isIPv6, SocketAddress } from 'node:net';

const IPV4_IN_IPV6 = '::ffff:';

/** `::FFFF:127.0.0.1` → `127.0.0.1`, `0:0:0:0:0:0:0:1` → `::1`. */
export function canonicalAddress(address: string): string {
  if (!address.includes(':')) return address;
  const [plain = ''] = address.split('%'); // An IPv6 address can name its network interface.
  const short = isIPv6(plain) ? new SocketAddress({ address: plain, family: 'ipv6' }).address : plain;
  return short.startsWith(IPV4_IN_IPV6) ? short.slice(IPV4_IN_IPV6.length) : short;
}

export class HostAddresses {
  readonly #known = new Map<string, string | undefined>();

  /** The address of the host; `undefined` while its name is looked up. */
  addressOf(host: string): string | undefined {
    if (isIP(host) !== 0) return canonicalAddress(host);
    if (!this.#known.has(host)) this.#ask(host);
    return this.#known.get(host);
  }

  #ask(host: string): void {
    this.#known.set(host, undefined);
    lookup(host, (error, address) => {
      if (error === null) this.#known.set(host, canonicalAddress(address));
      else this.#known.delete(host);
    });
  }
}
