/**
 * Goal: one address has one form, and a host name has an address once it was looked up. Method: loopback
 * only.
 */
import { expect, test, vi } from 'vitest';
import { canonicalAddress, HostAddresses } from './host-addresses.ts';

test.each([
  ['127.0.0.1', '127.0.0.1'],
  ['::FFFF:127.0.0.1', '127.0.0.1'],
  ['0:0:0:0:0:0:0:1', '::1'],
  ['FE80::1%eth0', 'fe80::1'],
  ['', ''],
])('%s is %s', (address, canonical) => {
  expect(canonicalAddress(address)).toBe(canonical);
});

test('resolves a host name in the background', async () => {
  const hosts = new HostAddresses();
  expect(hosts.addressOf('0:0::1')).toBe('::1');
  expect(hosts.addressOf('localhost')).toBeUndefined();
  await vi.waitUntil(() => hosts.addressOf('localhost') !== undefined, 30_000);
  expect(['127.0.0.1', '::1']).toContain(hosts.addressOf('localhost'));
});
