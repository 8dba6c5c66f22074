/**
 * Sources that show that a requirement of the profile `protocol` also holds for brokers without an ISR: Redpanda replicates by majority, and
 * Inkless and AutoMQ keep records in object storage.
 */
export const redpanda = (path: string): string => `redpanda@1c6cff3:src/v/${path}`;
export const redpandaDocs = (path: string): string => `redpanda-docs@3e7b662:modules/${path}`;
export const inkless = (path: string): string =>
  `inkless@b1fcb5f:storage/inkless/src/main/java/io/aiven/inkless/${path}`;
export const inklessFeatures = 'inkless@b1fcb5f:docs/inkless/FEATURES.md';
export const automq = (path: string): string => `automq@1519e86:${path}`;
