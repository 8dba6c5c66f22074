/**
 * The client id and the group ids of cases. They have characters of two and three bytes, so their lengths
 * differ from their sizes.
 */
import type { Learnt } from '../topics/preconditions.ts';

/**
 * Appends a character of two bytes and one of three to the name. ZooKeeper stores ACLs and quotas under such
 * ids, and allows no character of four bytes in a path.
 */
export const nonAsciiId = (name: string): string => `${name}-é€`;

/** Returns the runner's client id, which has non-ASCII characters unless the subject refuses them. */
export const clientIdFor = ({ needsAsciiClientId }: Learnt = {}): string =>
  needsAsciiClientId ? 'ktck' : nonAsciiId('ktck');
