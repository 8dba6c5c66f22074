/** Wraps only some operations of a subject, so that the others, above all requests, cost nothing more. */
import type { OperationName } from './operations.ts';
import type { Subject } from './subject.ts';

/** Returns the subject, with `call` in place of its own for these operations. */
export function intercepting(
  subject: Subject,
  operations: readonly OperationName[],
  call: Subject['call'],
): Subject {
  const intercepted = new Set(operations);
  return {
    ...subject,
    call: (operation, args) =>
      intercepted.has(operation) ? call(operation, args) : subject.call(operation, args),
  };
}
