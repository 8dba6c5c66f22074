/**
 * The order in which to read the chapters, and other names under which readers look for them. The numbers of
 * their files are the order in which they were written, and stay, because they are part of their addresses.
 */
import { basename } from 'node:path';
import type { Chapter } from './model.ts';

/** Part → slug of a chapter → other names. */
export const parts: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  Requests: {
    protocol: ['wire protocol', 'frame'],
    requests: ['request queue', 'request processing', 'request handler'],
    metadata: ['metadata cache'],
    produce: ['producer', 'acks'],
    fetch: ['consumer', 'zero copy'],
    purgatory: [],
    offsets: ['ListOffsets'],
    'fetch-sessions': [],
  },
  Storage: {
    records: ['record batch', 'batch'],
    validation: [],
    log: ['segment', 'recovery', 'storage', 'page cache'],
    index: ['indexing', 'offset index', 'time index'],
    retention: [],
    compaction: ['cleaner', 'log compaction', 'offset map', 'tombstone'],
    directories: ['JBOD'],
    tiered: ['tiered storage', 'remote storage', 'object storage', 'S3', 'HDFS', 'KIP-405'],
    legacy: [],
  },
  Replication: {
    replication: ['follower', 'truncation', 'replica'],
    isr: ['high watermark', 'in-sync replica'],
    election: ['leader', 'unclean election'],
    reassignment: [],
    fencing: ['epoch', 'zombie', 'zombie controller', 'split brain'],
    guarantees: ['failover'],
  },
  'ZooKeeper mode': {
    zookeeper: ['znode'],
    'zookeeper-membership': [],
    'controller-election': ['controller'],
    'leader-and-isr': ['UpdateMetadata'],
    'state-machines': [],
    'broker-failure': ['controlled shutdown'],
  },
  KRaft: {
    quorum: ['KRaft', 'Raft'],
    membership: ['registration', 'heartbeat'],
    'metadata-snapshots': ['snapshot'],
    migration: [],
  },
  Administration: { controller: ['topic'], config: ['settings'] },
  'Groups and transactions': {
    groups: ['rebalance'],
    'consumer-groups': ['KIP-848'],
    'committed-offsets': [],
    idempotence: ['idempotent producer'],
    transactions: ['exactly once'],
    markers: ['last stable offset'],
  },
  Security: {
    authentication: ['SASL', 'TLS', 'SCRAM', 'login'],
    authorization: ['ACL', 'authorisation', 'permission'],
    quotas: ['quota', 'throttling'],
  },
  Clients: { clients: ['client', 'client library'] },
};

/** The chapters in reading order, each with its part. Throws for a chapter that no part has. */
export function inReadingOrder<Entry extends { readonly slug: string }>(
  chapters: readonly Entry[],
): (Entry & { readonly part: string; readonly otherNames: readonly string[] })[] {
  const listed = Object.entries(parts).flatMap(([part, own]) =>
    Object.entries(own).map(([slug, otherNames]) => ({ part, slug, otherNames })),
  );
  const unlisted = chapters.find(({ slug }) => !listed.some((entry) => entry.slug === slug));
  if (unlisted)
    throw new Error(
      `The chapter ${unlisted.slug} belongs to no part: add it in conformance/reports/traceability/parts.ts.`,
    );
  return listed.flatMap((entry) =>
    chapters.filter(({ slug }) => slug === entry.slug).map((chapter) => ({ ...chapter, ...entry })),
  );
}

/** The index of `spec/text`, whose file names do not show the reading order. */
export function chapterIndex(chapters: readonly Chapter[]): string {
  const ordered = inReadingOrder(chapters);
  const rows = Object.keys(parts).map((name) => {
    const own = ordered.filter(({ part }) => part === name);
    return `| ${name} | ${own.map(({ title, path }) => `[${title}](${basename(path)})`).join(' · ')} |`;
  });
  return `# Chapters

The chapters of the specification, in reading order. Each explains one mechanism with an example, and then states its requirements.
[Why no acknowledged record is lost](../../docs/why-no-record-is-lost.md) connects the chapters on replication.
\`npm run update\` writes this page.

| part | chapters |
|---|---|
${rows.join('\n')}
`;
}
