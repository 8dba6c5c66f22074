/**
 * Says which known bugs of Apache Kafka the broker under test has. A case that would always fail on such a
 * bug leaves out that step, but only on the releases that have it.
 */

import knownBugs from '../../../spec/known-faults.json' with { type: 'json' };
import { type Identifiable, statedRelease } from './apache-release.ts';
import { appliesTo } from './releases.ts';
import type { Session } from './session.ts';

export type KnownBugId = `FAULT-${number}`;

/**
 * Whether a node of the subject is stated to be a release of Apache Kafka with this bug. That includes mixed
 * clusters. A release that was only recognised does not count, because a guess must not make a test weaker.
 */
export function hasKnownBug({ subject }: Identifiable, id: KnownBugId): boolean {
  const bug = knownBugs.find((each) => each.id === id);
  if (bug === undefined) throw new RangeError(`There is no known bug ${id}.`);

  const release = statedRelease(subject);
  return release !== undefined && appliesTo(release, bug.since, bug.until);
}

/**
 * Returns whether the subject has the bug. If so, the result says that `part` was left out because of it, and
 * the test meets none of the requirements that the bug violates.
 */
export function avoidsKnownBug(
  session: Identifiable & Pick<Session, 'addGap'>,
  id: KnownBugId,
  part: string,
): boolean {
  if (!hasKnownBug(session, id)) return false;

  const { failures } = knownBugs.find((each) => each.id === id)!;
  const requirements = [...new Set(failures.map(({ req }) => req))];
  const text = `${part}, because of the known bug ${id}`;
  session.addGap?.({ cause: 'known-bug', text, requirements, knownBug: id });
  return true;
}
