/**
 * Performs an operation on the subject.
 *
 * Errors  `unsupported` ends the case as untestable, and a frame beyond its limit as inconclusive. Any other
 *         `error` throws `OperationFailed`, which the runner turns into a verdict.
 */
import { beyondLimit, CaseEnded, OperationFailed } from '../endings.ts';
import type { OperationName, Operations } from './operations.ts';
import { type Subject, topicLimit } from './subject.ts';

/** Performs the operation and returns its `ok` part. */
export async function perform<Name extends OperationName>(
  subject: Subject,
  operation: Name,
  args: Operations[Name]['args'],
): Promise<Operations[Name]['ok']> {
  const answer = await subject.call(operation, args);
  if ('ok' in answer) return answer.ok;
  if ('unsupported' in answer) {
    const { feature, reason } = answer.unsupported;
    const cause = feature === topicLimit ? 'topic-limit' : 'capability';
    throw new CaseEnded({ kind: 'untestable', cause, reason: `${feature}: ${reason}` });
  }
  if (answer.error.code === 'FRAME_TOO_LARGE') beyondLimit(answer.error.message);
  throw new OperationFailed(operation, answer.error);
}
