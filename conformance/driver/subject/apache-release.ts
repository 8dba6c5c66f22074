/**
 * Finds the release of Apache Kafka that a subject is, or derives from.
 *
 * Shape   pure functions. `knownAs` of the subject decides first, then its address, and then its APIs.
 * Source  spec/protocol/api-versions
 */

import { type AdvertisedBy, advertisedVersions } from '../../../spec/protocol/api-keys.ts';
import { advertisedJson } from '../../../spec/protocol/generated/api-versions.ts';
import type { Subject } from './operations.ts';
import { apiNameOf, type VersionRange } from './ranges.ts';

/** The release of Apache Kafka whose known bugs a subject has. */
export interface Derivation {
  readonly release: string;
  /** `stated`: by the address, a flag or the subject file. `apis`: the broker advertises its versions. */
  readonly basis: 'stated' | 'apis';
}

/** A subject with the versions that it advertises, if it has been asked. A `Session` has both. */
export interface Identifiable {
  readonly subject: Pick<Subject, 'address' | 'knownAs'>;
  readonly advertised?: ReadonlyMap<string, VersionRange>;
}

/** The brokers whose responses to ApiVersions are recorded. */
const recordedBrokers = (Object.keys(advertisedJson) as AdvertisedBy[]).filter(
  (node) => !node.endsWith('-controller'),
);

/** The reference copies its versions from Apache Kafka, but none of its code. */
const referenceAddress = /^(builtin:|reference-process)/;

const recordedVersions = recordedBrokers.map((broker) => ({ broker, apis: [...advertisedVersions(broker)] }));

/** Returns the recorded broker that advertises exactly these APIs and versions. */
const brokerAdvertising = (advertised: ReadonlyMap<string, VersionRange>): AdvertisedBy | undefined =>
  recordedVersions.find(
    ({ apis }) =>
      apis.length === advertised.size &&
      apis.every(([key, { min, max }]) => {
        const range = advertised.get(apiNameOf(key) ?? String(key));
        return range?.min === min && range.max === max;
      }),
  )?.broker;

/** Returns the release that nodes of the subject run or derive from. A mixed cluster has one too. */
export function derivationOf({ subject, advertised }: Identifiable): Derivation | undefined {
  const { address, knownAs } = subject;
  const stated = /^apache-kafka@(\d+\.\d+\.\d+)(?:\?|$)/.exec(knownAs ?? address)?.[1];
  if (stated !== undefined) return { release: stated, basis: 'stated' };
  if (knownAs !== undefined || referenceAddress.test(address)) return undefined;

  const broker = advertised && brokerAdvertising(advertised);
  return broker && { release: broker.split('-')[0]!, basis: 'apis' };
}

/** Returns the address whose known bugs excuse failures of the subject. */
export function addressOfKnownBugs(identifiable: Identifiable): string {
  const derivation = derivationOf(identifiable);
  const { address, knownAs = address } = identifiable.subject;
  return derivation?.basis === 'apis' ? `apache-kafka@${derivation.release}` : knownAs;
}
