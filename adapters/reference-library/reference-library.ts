/**
 * `builtin:library`: the mechanisms of the reference broker as a library, in the process of ktck.
 *
 * Shape   every answer comes from the reference's own code. It offers no operation for which it has none,
 *         such as `key.partition`.
 * Errors  an exception of the reference, such as a broken invariant, is the answer `error`.
 */
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import { defineLibrary } from '../../conformance/driver/subject/plug-in.ts';
import type { Adapter } from '../../conformance/driver/subject/subject.ts';
import { compacted, lookedUp, truncatedWhileCompacted } from './compaction.ts';
import { decisions } from './decisions.ts';
import { groupOperations } from './groups.ts';
import { abandonLog, logOperations } from './log.ts';
import { messageOperations } from './messages.ts';
import { recordOperations } from './records.ts';
import { storageOperations } from './storage.ts';

const library = defineLibrary({
  name: 'reference-library',
  version: '0.2.0',
  operations: {
    ...recordOperations,
    ...messageOperations,
    ...storageOperations,
    ...logOperations,
    'log.compact': compacted,
    'log.truncateWhileCompacting': truncatedWhileCompacted,
    'offsetMap.lookup': lookedUp,
    ...groupOperations,
    ...decisions,
  },
  features: ['any-log-start', 'any-broker-id'],
  kill: abandonLog,
});

/**
 * Whether the arguments have a number that the reference cannot count with, because it uses JavaScript
 * numbers. The codecs decide for themselves, and the largest int64 means "no limit".
 */
export function exceedsSafeIntegers(operation: string, args: object): boolean {
  if (operation in recordOperations || operation in messageOperations) return false;
  const numbers = JSON.stringify(args).match(/(?<=")\d{16,19}(?=")/g) ?? [];
  return numbers.some((each) => !Number.isSafeInteger(Number(each)) && BigInt(each) !== 2n ** 63n - 1n);
}

const unsupported = { feature: 'numbers above 2^53', reason: 'it counts with JavaScript numbers' };

export const referenceLibrary: Adapter<LibrarySubject> = {
  scheme: 'builtin',
  async open(address, options) {
    const subject = (await library.open(address, options)) as LibrarySubject;
    return {
      ...subject,
      call: async (operation, args) =>
        exceedsSafeIntegers(operation, args)
          ? { unsupported }
          : await subject
              .call(operation, args)
              .catch(({ name, message }: Error) => ({ error: { code: name, message } })),
      stop: async () => abandonLog(),
    };
  },
};
