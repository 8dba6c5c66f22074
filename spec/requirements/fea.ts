/**
 * Requirements of features: levels that the whole cluster agrees on, such as metadata.version.
 *
 * Shape   spliced by id into `spec/text/36-metadata-snapshots.md`.
 */
import { area, must } from './define.ts';

const FEATURES = 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/FeatureControlManager.java';
const METADATA_VERSION =
  'kafka@4.3.1:server-common/src/main/java/org/apache/kafka/server/common/MetadataVersion.java';
const kraft = { modes: ['kraft'], since: '3.9' } as const;

/** Append only: a number is never given twice. */
export const fea = area('FEA', {
  'FEA-001': must({
    title: 'A feature cannot be set to a level that a node does not support',
    text: `UpdateFeatures MUST return INVALID_UPDATE_VERSION (95) and change no feature if it names a feature or a level that the
      controller or a registered broker does not support, or an unknown upgrade_type.`,
    why: 'A node that does not know the level could not read the records that are written in it.',
    profile: 'protocol',
    harm: 'crash',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${FEATURES}#reasonNotSupported`, 'KIP-584'],
  }),
  'FEA-002': must({
    title: 'UpdateFeatures must state whether it is an upgrade or a downgrade',
    text: `UpdateFeatures MUST return INVALID_UPDATE_VERSION (95) for a lower level with upgrade_type 1, and for a higher level with
      upgrade_type 2 or 3.`,
    why: 'An administrator with an old tool must not lower a level by mistake.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${FEATURES}#updateFeature`, 'KIP-778'],
  }),
  'FEA-003': must({
    title: 'An updated feature is shown by ApiVersions',
    text: `After a successful UpdateFeatures, ApiVersions v3 and later MUST return the new level among the finalized features, with a
      higher epoch. With validate_only the level MUST NOT change.`,
    why: 'Clients choose what they use by the finalized features, and take those with the highest epoch.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${FEATURES}#updateFeatures`, 'KIP-584'],
  }),
  'FEA-004': must({
    title: 'metadata.version cannot be downgraded past a change of the record format',
    text: `UpdateFeatures MUST return INVALID_UPDATE_VERSION (95) for a lower metadata.version if a level above it introduced records or
      fields, and MUST NOT refuse it for this reason otherwise.`,
    why: 'Metadata in these records would be lost.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${FEATURES}#updateMetadataVersion`, `${METADATA_VERSION}#checkIfMetadataChanged`],
  }),
  'FEA-005': must({
    title: 'A node does not start with a level that it does not support',
    text: `When the metadata of a node has a metadata.version that the node does not support, the node MUST refuse to start.`,
    why: 'It could misread the records of a later release.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [`${FEATURES}#replay`],
  }),
  'FEA-006': must({
    title: 'metadata.version determines the versions of metadata records',
    text: `A controller MUST accept a higher metadata.version that all nodes support, and MUST write records in the
      versions of the current one: RegisterBrokerRecord in version 1 at level 7, 2 from level 8 and 3 from 17;
      PartitionRecord and PartitionChangeRecord in version 1 from level 17 and 2 from 23. From level 17 on a new partition
      MUST name the directory of a broker that has one.`,
    why: 'Nodes of an earlier release cannot read later versions.',
    profile: 'internal',
    harm: 'crash',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: [METADATA_VERSION, 'KIP-778'],
  }),
  'FEA-007': must({
    title: 'A new cluster starts with the metadata.version in bootstrap.checkpoint',
    text: `A controller that becomes active with an empty metadata log MUST write the metadata.version of its bootstrap.checkpoint as
      the first feature.`,
    why: 'An operator chooses an earlier level for a cluster that nodes of an earlier release will join.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'disk', 'lifecycle'],
    source: [
      'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ActivationRecordsGenerator.java#recordsForEmptyLog',
      'KIP-778',
    ],
  }),
});
