/** Adds what a subject file states about a broker to the subject, whichever adapter opens it. */
import type { Adapter, Subject } from '../conformance/driver/operations.ts';
import type { SubjectFile } from './subject-file.ts';
import type { AnySubject } from './subjects.ts';

export function withStatedFacts(
  adapter: Adapter<AnySubject>,
  file: SubjectFile | undefined,
): Adapter<AnySubject> {
  if (file?.waits === undefined) return adapter;
  return {
    scheme: adapter.scheme,
    open: async (address, options) => {
      const subject = await adapter.open(address, options);
      return 'operations' in subject ? subject : described(subject, file);
    },
  };
}

function described(subject: Subject, file: SubjectFile): Subject {
  const { openAnother } = subject;
  return {
    ...subject,
    waits: { ...subject.waits, ...file.waits },
    ...(openAnother && { openAnother: async () => described(await openAnother(), file) }),
  };
}
