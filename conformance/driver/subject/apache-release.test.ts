import { expect, test } from 'vitest';
import { advertisedVersions } from '../../../spec/protocol/api-keys.ts';
import { addressOfKnownBugs, derivationOf, releaseAdvertising } from './apache-release.ts';
import { apiNameOf } from './ranges.ts';

const address = 'tcp:127.0.0.1:9092';
const versionsOf = (broker) =>
  new Map([...advertisedVersions(broker)].map(([key, range]) => [apiNameOf(key) ?? String(key), range]));

test.each([
  ['4.4.0-kraft', '4.4.0'],
  ['4.3.1-kraft', '4.3.1'],
  ['3.9.2-kraft', '3.9.2'],
  ['3.9.2-zk', '3.9.2'],
  ['2.8.2-zk', '2.8.2'],
])('a broker with the versions of %s has those of %s', (broker, release) => {
  expect(releaseAdvertising(versionsOf(broker))).toBe(release);
});

test.each([
  ['lacks an API', (apis) => apis.delete('ElectLeaders')],
  ['has another API', (apis) => apis.set('500', { min: 0, max: 0 })],
  ['lacks the newest version', (apis) => apis.set('Fetch', { min: 4, max: 17 })],
  ['has an older version', (apis) => apis.set('Fetch', { min: 3, max: 18 })],
])('a broker that %s has the versions of no release', (_, change) => {
  const advertised = versionsOf('4.3.1-kraft');
  change(advertised);
  expect(releaseAdvertising(advertised)).toBeUndefined();
});

test.each([
  [{ address, knownAs: 'none' }, undefined],
  [
    { address, knownAs: 'apache-kafka@3.9.0' },
    { release: '3.9.0', basis: 'stated' },
  ],
  [{ address }, { release: '3.9.2', basis: 'apis' }],
])('%o, which is recognised as 3.9.2, derives from %o', (subject, expected) => {
  const session = { subject, recognisedAs: '3.9.2' };
  expect(derivationOf(session)).toEqual(expected);
  expect(addressOfKnownBugs(session)).toBe(expected ? `apache-kafka@${expected.release}` : 'none');
});
