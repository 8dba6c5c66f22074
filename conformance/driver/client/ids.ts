/**
 * The client id and the group ids of cases. They are plain, so that a broker which mishandles an unusual id
 * fails only the case about that id.
 */

export const runnerClientId = 'ktck';

/** Derives the id of a group from the name of a topic or a transactional id, and differs from that name. */
export const groupIdFor = (name: string): string => `${name}-group`;
