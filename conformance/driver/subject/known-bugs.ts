/** Tells generators which known bugs of Apache Kafka a subject has, so that they avoid a bug only there. */
import knownBugs from '../../../spec/known-faults.json' with { type: 'json' };
import { derivationOf, type Identifiable } from './apache-release.ts';
import { appliesTo } from './releases.ts';

export type KnownBugId = `FAULT-${number}`;

/** Whether a node of the subject is a release of Apache Kafka with this bug. That includes mixed clusters. */
export function hasKnownBug(session: Identifiable, id: KnownBugId): boolean {
  const bug = knownBugs.find((each) => each.id === id);
  if (bug === undefined) throw new RangeError(`There is no known bug ${id}.`);

  const release = derivationOf(session)?.release;
  return release !== undefined && appliesTo(release, bug.since, bug.until);
}
