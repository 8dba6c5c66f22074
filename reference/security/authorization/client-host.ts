/**
 * The address of a client as bytes, and as the text that the host of an ACL is compared with.
 *
 * Units   an address has 4 or 16 bytes.
 * Source  java.net.InetAddress#getHostAddress
 */

/** An IPv4 client of a socket that listens on IPv6. */
const MAPPED = /^::ffff:(?=\d+\.)/i;

/** `127.0.0.1` → 4 bytes, `::1` → 16 bytes. */
export function addressBytes(given: string): Uint8Array {
  const address = given.replace(MAPPED, '');
  if (!address.includes(':')) return new Uint8Array(address.split('.').map(Number));
  const [before = [], after = []] = address.split('::').map((half) => half.split(':').filter(Boolean));
  const zeros = Array.from({ length: 8 - before.length - after.length }, () => '0');
  const groups = [...before, ...zeros, ...after].map((group) => Number.parseInt(group, 16));
  return new Uint8Array(groups.flatMap((group) => [group >>> 8, group & 0xff]));
}

/** As Java writes it: `127.0.0.1`, `0:0:0:0:0:0:0:1`. */
export function addressIn(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join('.');
  const groups = Array.from({ length: 8 }, (_, at) => (bytes[2 * at]! << 8) | bytes[2 * at + 1]!);
  return groups.map((group) => group.toString(16)).join(':');
}

export const hostText = (address: string): string =>
  address.includes(':') ? addressIn(addressBytes(address)) : address;
