/**
 * Finds the release of Apache Kafka that a subject is, or derives from.
 *
 * Shape   pure functions. `knownAs` of the subject decides first, then its address, and then
 *         recognition.ts.
 * Source  spec/protocol/api-versions
 */

import { type AdvertisedBy, advertisedVersions } from '../../../spec/protocol/api-keys.ts';
import { advertisedJson } from '../../../spec/protocol/generated/api-versions.ts';
import { apiNameOf, type VersionRange } from './ranges.ts';
import type { Subject } from './subject.ts';

/** The release of Apache Kafka whose known bugs a subject has. */
export interface Derivation {
  readonly release: string;
  /** `stated`: by the address, a flag or the subject file. `apis`: guessed from the broker's responses. */
  readonly basis: 'stated' | 'apis';
}

/** A subject with the release as which it was recognised, if any. A `Session` has both. */
export interface Identifiable {
  readonly subject: Pick<Subject, 'address' | 'knownAs'>;
  readonly recognisedAs?: string | undefined;
}

/** The brokers whose responses to ApiVersions are recorded. */
const recordedBrokers = (Object.keys(advertisedJson) as AdvertisedBy[]).filter(
  (node) => !node.endsWith('-controller'),
);

const recordedVersions = recordedBrokers.map((broker) => ({ broker, apis: [...advertisedVersions(broker)] }));

/** Returns the recorded release whose brokers advertise exactly these APIs and versions. */
export const releaseAdvertising = (advertised: ReadonlyMap<string, VersionRange>): string | undefined =>
  recordedVersions
    .find(
      ({ apis }) =>
        apis.length === advertised.size &&
        apis.every(([key, { min, max }]) => {
          const range = advertised.get(apiNameOf(key) ?? String(key));
          return range?.min === min && range.max === max;
        }),
    )
    ?.broker.split('-')[0];

/** Returns the release that the address of the subject, a flag or its subject file names. */
export const statedRelease = ({ address, knownAs }: Identifiable['subject']): string | undefined =>
  /^apache-kafka@(\d+\.\d+\.\d+)(?:\?|$)/.exec(knownAs ?? address)?.[1];

/** Returns the release that nodes of the subject run or derive from. A mixed cluster has one too. */
export function derivationOf({ subject, recognisedAs }: Identifiable): Derivation | undefined {
  const stated = statedRelease(subject);
  if (stated !== undefined) return { release: stated, basis: 'stated' };
  if (subject.knownAs !== undefined || recognisedAs === undefined) return undefined;
  return { release: recognisedAs, basis: 'apis' };
}

/** Returns the address whose known bugs excuse failures of the subject. */
export function addressOfKnownBugs(identifiable: Identifiable): string {
  const derivation = derivationOf(identifiable);
  const { address, knownAs = address } = identifiable.subject;
  return derivation?.basis === 'apis' ? `apache-kafka@${derivation.release}` : knownAs;
}
