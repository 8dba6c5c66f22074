/**
 * Keeps a hash of each requirement's text, so that no text changes without a look at its code and cases. New
 * ids are added automatically, and a changed text only on request.
 */
import type { Requirement } from '../../../spec/requirements/define.ts';
import { sentenceHash } from './gates.ts';

/** The lock's new content. `relock` names the ids whose changed text is accepted. */
export function renewLock(
  requirements: ReadonlyMap<string, Requirement>,
  lock: ReadonlyMap<string, string>,
  relock: readonly string[],
): Record<string, string> {
  const renewed = new Map(lock);
  for (const [id, requirement] of requirements) {
    if (!lock.has(id) || relock.includes(id)) renewed.set(id, sentenceHash(requirement));
  }
  return Object.fromEntries([...renewed].sort(([a], [b]) => (a < b ? -1 : 1)));
}
