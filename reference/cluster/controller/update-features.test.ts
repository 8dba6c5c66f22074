/**
 * Goal    features change only to levels that the whole cluster supports, and never lose metadata.
 * Method  requests on an image with one broker, with the answers that Apache Kafka gives.
 */
import { expect, test } from 'vitest';
import { MetadataLoader } from '../metadata/loader.ts';
import { METADATA_VERSION } from '../metadata/metadata-version.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { decideUpdateFeatures } from './update-features.ts';

const supported = new Map([
  [METADATA_VERSION, { min: 7, max: 30 }],
  ['group.version', { min: 0, max: 1 }],
  ['only.here', { min: 0, max: 3 }],
]);

function imageAt(level: number): MetadataLoader['image'] {
  const features = [...supported]
    .filter(([name]) => name !== 'only.here')
    .map(([name, { min, max }]) => ({ name, minSupportedVersion: min, maxSupportedVersion: max }));
  const registration = {
    brokerId: 1,
    brokerEpoch: 0,
    incarnationId: 'a'.repeat(32),
    isMigratingZkBroker: false,
    rack: null,
    endPoints: [],
    features,
    fenced: false,
    inControlledShutdown: false,
    logDirs: [],
  };
  const records: MetadataRecord[] = [
    { type: 'FeatureLevelRecord', version: 0, value: { name: METADATA_VERSION, featureLevel: level } },
    { type: 'RegisterBrokerRecord', version: 4, value: registration },
  ];
  const loader = new MetadataLoader();
  loader.apply({ baseOffset: 0, nextOffset: 2, records });
  return loader.image;
}

const [UPGRADE, SAFE, UNSAFE] = [1, 2, 3];

test.each<[string, number, string, number, number, number]>([
  ['a level that all support', 30, 'group.version', 1, UPGRADE, 0],
  ['an unknown feature', 30, 'none', 1, UPGRADE, 95],
  ['a level above the range', 30, 'group.version', 2, UPGRADE, 95],
  ['a negative level', 30, 'group.version', -1, UPGRADE, 95],
  ['a level that the broker does not support', 30, 'only.here', 2, UPGRADE, 95],
  ['an unknown direction', 30, 'group.version', 1, 7, 95],
  ['an upgrade called a downgrade', 30, 'group.version', 1, SAFE, 95],
  ['a downgrade called an upgrade', 29, METADATA_VERSION, 28, UPGRADE, 95],
  ['a downgrade to the same records', 29, METADATA_VERSION, 24, SAFE, 0],
  ['a downgrade below the eligible leaders', 29, METADATA_VERSION, 22, SAFE, 95],
  ['the same by force', 29, METADATA_VERSION, 22, UNSAFE, 95],
])('%s', (_, current, feature, maxVersionLevel, upgradeType, errorCode) => {
  const update = { feature, maxVersionLevel, allowDowngrade: false, upgradeType };
  const ask = (validateOnly: boolean) => {
    const request = { timeoutMs: 1_000, featureUpdates: [update], validateOnly };
    const quorum = { kraftVersion: 0, checkUpgrade: () => undefined };
    const context = { nodeId: 4, supported, voters: [4], quorum };
    return decideUpdateFeatures(request, 2, imageAt(current), context);
  };
  expect(ask(false).result.errorCode).toBe(errorCode);
  expect(ask(false).records).toHaveLength(errorCode === 0 ? 1 : 0);
  expect(ask(true)).toMatchObject({ result: { errorCode }, records: [] });
});
