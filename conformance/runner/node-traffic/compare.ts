/**
 * Compares the requests between nodes in one scenario of `ktck record` on Apache Kafka and on the reference,
 * to show that both replicate in the same way. Only the events between the same two nodes are compared in
 * their order, because the order between such links depends on timing.
 */
import { type KnownDifference, knownDifferences } from './known-differences.ts';
import type { NamedEvent, Step } from './steps.ts';

/** A committed scenario: its steps on both products. */
export interface Recorded {
  readonly title: string;
  /** The commit of this project at which the scenario ran. */
  readonly commit?: string;
  readonly apache: readonly Step[];
  readonly reference: readonly Step[];
}

export interface Difference extends NamedEvent {
  readonly step: string;
  readonly only: KnownDifference['only'];
}

export function differencesOf({ apache, reference }: Recorded): Difference[] {
  return apache.flatMap(({ step, events }, at) => {
    const others = reference[at]?.events ?? [];
    const links = new Set([...events, ...others].map(linkOf));
    return [...links].flatMap((link) => {
      const isOn = (event: NamedEvent): boolean => linkOf(event) === link;
      return differing(events.filter(isOn), others.filter(isOn)).map((found) => ({ ...found, step }));
    });
  });
}

const linkOf = ({ from, to }: NamedEvent): string => `${from} → ${to}`;

/** Returns the events outside the longest common subsequence of both lists. */
function differing(ours: readonly NamedEvent[], theirs: readonly NamedEvent[]): Omit<Difference, 'step'>[] {
  const [one, ...moreOurs] = ours;
  const [other, ...moreTheirs] = theirs;
  if (one === undefined) return theirs.map((event) => ({ ...event, only: 'reference' }));
  if (other === undefined) return ours.map((event) => ({ ...event, only: 'Apache Kafka' }));
  if (one.what === other.what) return differing(moreOurs, moreTheirs);
  const without = [{ ...one, only: 'Apache Kafka' as const }, ...differing(moreOurs, theirs)];
  const instead = [{ ...other, only: 'reference' as const }, ...differing(ours, moreTheirs)];
  return without.length <= instead.length ? without : instead;
}

/** Returns the reason for a difference, if it is known. */
export const reasonFor = (difference: Difference): KnownDifference | undefined =>
  knownDifferences.find(
    ({ only, what, link, step }) =>
      only === difference.only &&
      what.test(difference.what) &&
      (link?.test(linkOf(difference)) ?? true) &&
      (step?.test(difference.step) ?? true),
  );
