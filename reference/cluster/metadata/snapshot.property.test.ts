/**
 * Property: the records of an image make an equal image, whatever records made the first one.
 * Method    random records of every type that 3.9 and 4.3 keep in an image, framed as the metadata.version
 *           writes them.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { offset } from '../../core/base/ids.ts';
import { aMessage } from '../../core/protocol/arbitraries.ts';
import { planMessage } from '../../core/protocol/schema.ts';
import { imageRecords } from './image-records.ts';
import { MetadataLoader } from './loader.ts';
import { METADATA_VERSION, partitionRecordVersion, registerBrokerVersion } from './metadata-version.ts';
import { frameRecord, unframeRecord } from './record-framing.ts';
import type { MetadataRecord, MetadataRecordName } from './records.ts';

const uuid = (number: number): string => number.toString(16).padStart(32, 'a');
const wide = fc.integer({ min: 0, max: 2 ** 40 });

/** A random record; what identifies it, and its 64-bit numbers, come from `fixed`. */
function aRecord(
  type: MetadataRecordName,
  fixed: Record<string, fc.Arbitrary<unknown>> = {},
  version = 0,
): fc.Arbitrary<MetadataRecord> {
  const plan = planMessage(type, version);
  if (plan === undefined) throw new Error(`${type} has no version ${version}`);
  return fc
    .tuple(aMessage(plan), fc.record(fixed))
    .map(([value, given]) => ({ type, version, value: { ...value, ...given } }) as MetadataRecord);
}

const id = fc.integer({ min: 0, max: 3 });
const keptRecords = fc.array(
  fc.oneof(
    aRecord('RegisterControllerRecord', { controllerId: id }),
    aRecord('ClientQuotaRecord'),
    aRecord('AccessControlEntryRecord', { id: id.map(uuid) }),
    aRecord('RemoveAccessControlEntryRecord', { id: id.map(uuid) }),
    aRecord('UserScramCredentialRecord', { name: id.map(String), mechanism: fc.constantFrom(1, 2) }),
    aRecord('RemoveUserScramCredentialRecord', { name: id.map(String), mechanism: fc.constantFrom(1, 2) }),
    aRecord('DelegationTokenRecord', { tokenId: id.map(String) }),
    aRecord('RemoveDelegationTokenRecord', { tokenId: id.map(String) }),
    aRecord('ZkMigrationStateRecord'),
    aRecord('ConfigRecord', { resourceType: fc.constantFrom(2, 4), resourceName: id.map(String) }),
    aRecord('FeatureLevelRecord', { name: id.map(String) }),
    aRecord('ProducerIdsRecord', { brokerEpoch: wide, nextProducerId: wide }),
    aRecord('NoOpRecord'),
  ),
  { maxLength: 30 },
);

interface Identified {
  readonly partitionId: number;
  readonly topicId: string;
}
const pick = ({ partitionId, topicId }: Identified): Identified => ({ partitionId, topicId });

/** Brokers, topics and partitions, which must exist before they change. */
function clusterRecords(brokerVersion: number, partitionVersion: number): fc.Arbitrary<MetadataRecord[]> {
  const epochs = { leaderEpoch: id, partitionEpoch: id };
  const partition = { partitionId: id, topicId: fc.constantFrom(uuid(1), uuid(2)), ...epochs };
  return fc
    .tuple(
      fc.array(aRecord('RegisterBrokerRecord', { brokerId: id, brokerEpoch: wide }, brokerVersion)),
      fc.array(aRecord('PartitionRecord', partition, partitionVersion)),
      fc.boolean(),
    )
    .map(([brokers, partitions, removed]) => [
      ...brokers,
      { type: 'TopicRecord', version: 0, value: { name: 'one', topicId: uuid(1) } },
      { type: 'TopicRecord', version: 0, value: { name: 'two', topicId: uuid(2) } },
      ...partitions,
      ...partitions.map(({ value }) => ({
        type: 'PartitionChangeRecord' as const,
        version: partitionVersion,
        value: {
          ...pick(value as Identified),
          isr: null,
          leader: 2,
          replicas: null,
        },
      })),
      ...(removed ? [{ type: 'RemoveTopicRecord' as const, version: 0, value: { topicId: uuid(1) } }] : []),
    ]);
}

/** What a reader of the log gets: fields that the version does not have are at their default. */
const stored = (record: MetadataRecord): MetadataRecord => unframeRecord(frameRecord(record));

const levels = [4, 7, 14, 21, 30].map((featureLevel) => {
  const features = new Map([[METADATA_VERSION, featureLevel]]);
  const image = { ...new MetadataLoader().image, features } as MetadataLoader['image'];
  const records = fc.tuple(
    clusterRecords(registerBrokerVersion(image), partitionRecordVersion(image)),
    keptRecords,
  );
  const level = { type: 'FeatureLevelRecord', version: 0, value: { name: METADATA_VERSION, featureLevel } };
  return records.map(([cluster, kept]) => [level as MetadataRecord, ...cluster, ...kept].map(stored));
});

test('SNP-001: the records of an image make an equal image', async () => {
  const property = fc.property(fc.oneof(...levels), (records) => {
    const first = new MetadataLoader();
    first.apply({ baseOffset: 0, nextOffset: records.length, records });
    const second = new MetadataLoader();
    const written = [...imageRecords(first.image)].map(stored);
    second.load({
      id: { endOffset: offset(records.length), epoch: 1 },
      replay: (visit) => visit({ records: written }),
    });
    expect(second.image).toEqual(first.image);
  });
  await fc.assert(property, { numRuns: 300 });
});
