/** Gives a subject the remote tier that its subject file describes. */
import type { RemoteTier, Subject } from '../../conformance/driver/subject/subject.ts';
import { endOutage, remoteHandlers } from './remote-tier.ts';
import { subjectOf } from './subject.ts';

export function withRemoteTier(
  subject: Subject,
  { directory, ...remoteTier }: RemoteTier & { readonly directory?: string },
): Subject {
  const tiered: Subject = {
    ...subject,
    remoteTier,
    capabilities: new Set([...subject.capabilities, 'remote']),
  };
  return directory === undefined ? tiered : withObjects(tiered, directory);
}

/**
 * Adds the operations on the objects in the directory. All clusters would share it and its outages, so only
 * one runs at a time.
 */
function withObjects({ openAnother: _, ...subject }: Subject, directory: string): Subject {
  const objects = subjectOf({ ...subject, capabilities: [], handlers: remoteHandlers(() => directory) });
  return {
    ...subject,
    capabilities: new Set([...subject.capabilities, 'objects']),
    call: async (operation, args) => {
      // A case that was ended from outside has left its outage.
      if (operation.startsWith('cluster.')) endOutage(directory);
      return await (operation.startsWith('remote.') ? objects : subject).call(operation, args);
    },
    stop: async () => {
      endOutage(directory);
      await subject.stop();
    },
  };
}
