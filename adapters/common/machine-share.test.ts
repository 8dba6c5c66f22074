/** Goal: a container gets its own quota, load and memory. Method: the files of a host with 64 processors. */
import { expect, test } from 'vitest';
import { availableBytes, cpuShare, freeBytesOnMac, type Machine, usableProcessors } from './machine-share.ts';

const host = (groups: string, files: Record<string, string>, processors = 64): Machine => ({
  read: (path) => ({ '/proc/self/cgroup': groups, ...files })[path.replace('/sys/fs/cgroup/', '')] ?? '',
  processors: () => processors,
  busyMs: () => Array(64).fill(10),
  freeBytes: () => 9_000,
});

const version2 = {
  'cpu.max': '400000 100000\n',
  'cpu.stat': 'usage_usec 7000\nuser_usec 5000\n',
  'memory.max': '1000\n',
  'memory.current': '990\n',
  'memory.stat': 'anon 190\nfile 800\nshmem 100\ninactive_file 500\nactive_file 200\n',
};
const version1 = {
  'cpu/cpu.cfs_quota_us': '400000\n',
  'cpu/cpu.cfs_period_us': '100000\n',
  'cpuacct/cpuacct.usage': '7000000\n',
  'memory/memory.limit_in_bytes': '1000\n',
  'memory/memory.usage_in_bytes': '990\n',
  'memory/memory.stat': 'active_file 1\ntotal_cache 800\ntotal_inactive_file 500\ntotal_active_file 200\n',
};
const ofPod = Object.fromEntries(Object.entries(version2).map(([name, text]) => [`pod/${name}`, text]));

test.each([
  ['version 2', host('0::/\n', version2)],
  ['version 2, which Node.js has noticed', host('0::/\n', version2, 4)],
  ['version 1', host('5:cpuset:/\n4:memory:/docker/a\n2:cpu,cpuacct:/docker/a\n0::/\n', version1)],
  ['a stricter group above', host('0::/pod/a\n', { ...ofPod, 'pod/a/cpu.max': '800000 100000\n' })],
])('takes the limits of %s, and counts the file cache as free', (_, machine) => {
  expect(cpuShare(machine)).toEqual({ cores: 4, busyMs: 7 });
  expect(availableBytes(machine)).toBe(710);
});

test.each([
  ['no groups', host('', {})],
  ['no limits', host('0::/\n', { ...version2, 'cpu.max': 'max 100000\n', 'memory.max': 'max\n' })],
  ['no quota in version 1', host('1:cpu:/\n', { ...version1, 'cpu/cpu.cfs_quota_us': '-1\n' })],
  ['limits above its size', host('0::/\n', { 'cpu.max': '9900000 100000\n', 'memory.max': '99000\n' })],
])('takes the figures of a host with %s', (_, machine) => {
  expect(cpuShare(machine)).toEqual({ cores: 64, busyMs: 640 });
  expect(availableBytes(machine)).toBe(9_000);
});

test('ignores the load outside a cpuset', () => {
  const machine = host('0::/\n', { '/proc/self/status': 'Cpus_allowed:\t00000001,00000006\n' }, 3);
  expect(cpuShare(machine)).toEqual({ cores: 3, busyMs: 30 });
});

test('a small quota still gives one processor', () =>
  expect(usableProcessors(host('0::/\n', { 'cpu.max': '20000 100000\n' }))).toBe(1));

test('counts the inactive pages of macOS as free', () => {
  const pages = 'Pages free:   1.\nPages active:   50.\nPages inactive:   20.\nPages speculative:   3.\n';
  expect(freeBytesOnMac(`Mach Virtual Memory Statistics: (page size of 16384 bytes)\n${pages}`)).toBe(
    24 * 16384,
  );
});
