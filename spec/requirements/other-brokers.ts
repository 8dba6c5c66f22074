/**
 * Sources that show that a requirement of the profile `protocol` also holds for brokers without an ISR:
 * Redpanda replicates by majority, and Inkless and AutoMQ keep records in object storage. At a requirement of
 * another profile or a SHOULD, they show a broker that differs on purpose.
 */
export const redpanda = (path: string): string => `redpanda@1c6cff3:src/v/${path}`;
export const redpandaDocs = (path: string): string => `redpanda-docs@3e7b662:modules/${path}`;
export const inkless = (path: string): string =>
  `inkless@b1fcb5f:storage/inkless/src/main/java/io/aiven/inkless/${path}`;
export const inklessFeatures = 'inkless@b1fcb5f:docs/inkless/FEATURES.md';
export const automq = (path: string): string => `automq@1519e86:${path}`;

export const redpandaProperty = (scope: 'topic' | 'cluster', name: string): string =>
  redpandaDocs(`reference/partials/properties/${scope}-properties.adoc#${name}`);
export const redpandaValidation = redpandaProperty('cluster', 'kafka_produce_batch_validation');
export const automqCreation =
  'automq@f1ce98e:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#createTopics';
export const warpstreamCompression = 'https://docs.warpstream.com/warpstream/reference/compression';
export const warpstream = (page: string): string =>
  `https://docs.warpstream.com/warpstream/kafka/reference/protocol-and-feature-support/${page}`;
