/**
 * Adds what a subject file states about a broker to the subject, whichever adapter opens it: waiting times,
 * limits, cluster sizes and its remote tier.
 */

import { withLimits } from '../../adapters/common/limits.ts';
import { withRemoteTier } from '../../adapters/common/stated-remote-tier.ts';
import { sizeFor } from '../../adapters/launch/launch-options.ts';
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import { intercepting } from '../../conformance/driver/subject/intercepting.ts';
import type { Adapter, Subject } from '../../conformance/driver/subject/subject.ts';
import { knownAsOf } from './releases.ts';
import type { SubjectFile } from './subject-keys.ts';

const apacheSource = 'https://github.com/apache/kafka';

/**
 * Wraps an adapter, so that its broker gets the facts of the subject file. It refuses a subject of another
 * kind than the file states.
 */
export const withStatedFacts = <Opened extends Subject | LibrarySubject>(
  adapter: Adapter<Opened>,
  file: SubjectFile,
): Adapter<Opened | Subject> => ({
  scheme: adapter.scheme,
  open: async (address, options) => {
    const { limits, internalTopics } = file;
    const subject = await adapter.open(address, { ...options, limits, internalTopics });
    const isLibrary = 'operations' in subject;
    if (isLibrary === (file.kind === 'broker'))
      options.progress(
        `The subject file says "kind: ${file.kind}", but ${address} is tested as a ${isLibrary ? 'library' : 'broker'}.`,
      );
    return isLibrary ? subject : described(subject as Subject, file);
  },
});

/** Adds the facts of a subject file to a subject, such as its limits, waits and remote tier. */
export function described(subject: Subject, file: SubjectFile): Subject {
  const { topology, limits, waits, remoteTier, claims } = file;
  const sized = topology ? withSizes(subject, topology.nodes) : subject;
  const derivedFrom = file.derivedFrom ?? (file.source === apacheSource ? file.version : undefined);
  const { openAnother } = subject;
  const stated = {
    ...(limits ? withLimits(sized, limits) : sized),
    ...(derivedFrom && { knownAs: knownAsOf(derivedFrom) }),
    ...(waits && { waits: { ...subject.waits, ...waits } }),
    ...(topology?.sharedStorage !== undefined && { hasSharedStorage: topology.sharedStorage }),
    ...(claims?.survivesWipedVoter && { survivesWipedVoter: true }),
    ...(claims?.syncsEveryWrite && { syncsEveryWrite: true }),
    ...(openAnother && { openAnother: async () => described(await openAnother(), file) }),
  };
  return remoteTier ? withRemoteTier(stated, remoteTier) : stated;
}

/** Asks only for clusters of these sizes. */
function withSizes(subject: Subject, sizes: readonly number[]): Subject {
  const call: Subject['call'] = async (operation, args) => {
    const nodes = sizeFor((args as { readonly nodes?: number }).nodes ?? 1, sizes);
    return await subject.call(operation, { ...args, nodes });
  };
  return intercepting(subject, ['cluster.start'], call);
}
