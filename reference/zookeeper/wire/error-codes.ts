/**
 * Errors and their codes in a reply header.
 *
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/KeeperException.java#Code
 */
import type { ZkErrorName } from '../api/zookeeper.ts';

/** The errors of the API, and those that the client of a broker never gets. */
export type WireErrorName = ZkErrorName | 'marshalling-error' | 'auth-failed' | 'no-watcher';

const codes: Readonly<Record<WireErrorName, number>> = {
  'system-error': -1,
  'runtime-inconsistency': -2,
  'connection-loss': -4,
  'marshalling-error': -5,
  unimplemented: -6,
  'bad-arguments': -8,
  'no-node': -101,
  'no-auth': -102,
  'bad-version': -103,
  'no-children-for-ephemerals': -108,
  'node-exists': -110,
  'not-empty': -111,
  'session-expired': -112,
  'invalid-acl': -114,
  'auth-failed': -115,
  'no-watcher': -121,
};
const names = new Map(Object.entries(codes).map(([name, code]) => [code, name as WireErrorName]));

export const errorCodeOf = (name: WireErrorName): number => codes[name];

/** The error of a code other than 0. */
export function errorOf(code: number): ZkErrorName {
  const name = names.get(code);
  if (name === 'marshalling-error' || name === 'auth-failed' || name === 'no-watcher') return 'system-error';
  return name ?? 'system-error';
}
