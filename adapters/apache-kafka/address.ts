/**
 * Parses the address of a release of Apache Kafka: `apache-kafka@4.3.1`, or `apache-kafka@3.9.2?mode=zk` for
 * clusters with ZooKeeper. With `?mode=mixed` every second broker of such a cluster is the reference. With
 * `?controllers=3` clusters have three nodes that are only controllers.
 */
import { didYouMean } from '../../spec/protocol/similar-name.ts';

export type ApacheMode = 'zk' | 'mixed' | 'kraft';

export interface ApacheAddress {
  readonly release: string;
  readonly mode: ApacheMode;
  /**
   * The number of nodes that are only controllers. Without it several brokers have one, and a single broker
   * is its own controller.
   */
  readonly controllers?: number;
}

const option = /^(?:mode=(?:zk|mixed|kraft)|controllers=[1-9])$/;

/** Whether a release can only be run with ZooKeeper. */
export const needsZooKeeper = (release: string): boolean => Number(release.split('.')[0]) < 3;
export const hasZooKeeperMode = (release: string): boolean => Number(release.split('.')[0]) < 4;

/** Returns the parts of the address, or a sentence that says what is wrong with it. */
export function parseApacheAddress(address: string): ApacheAddress | string {
  const [, named = '', query] = /^apache-kafka@([^?]*)(?:\?(.*))?$/.exec(address) ?? [];
  const isRead = query === undefined || query.split('&').every((part) => option.test(part));
  const release = isRead ? named : '';
  if (!/^\d+\.\d+\.\d+$/.test(release)) {
    return address.includes('?')
      ? `"${address}" cannot be read${didYouMean(query ?? '', ['mode=zk', 'mode=mixed', 'mode=kraft', 'controllers=3'])}: write it like apache-kafka@3.9.2?mode=zk or apache-kafka@4.3.1?controllers=3.`
      : `"${address}" needs a three-part release number: write it like apache-kafka@4.3.1.`;
  }
  const options = new URLSearchParams(query);
  const mode = options.get('mode') ?? (needsZooKeeper(release) ? 'zk' : 'kraft');
  const controllers = options.get('controllers');
  if (mode !== 'kraft' && !hasZooKeeperMode(release))
    return `Apache Kafka ${release} has no ZooKeeper mode: choose 3.9.2 or an older release.`;
  if (mode === 'kraft' && needsZooKeeper(release))
    return `Apache Kafka ${release} needs ZooKeeper: leave out ?mode=kraft.`;
  if (mode !== 'kraft' && controllers !== null)
    return 'In ZooKeeper mode the brokers elect their controller: leave out controllers.';
  return {
    release,
    mode: mode as ApacheMode,
    ...(controllers === null ? {} : { controllers: Number(controllers) }),
  };
}
