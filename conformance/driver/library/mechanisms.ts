/** Groups the operations on a library into the mechanisms that a library can offer one by one. */
import type { LibraryOperationName } from './operations.ts';

export interface LibraryMechanism {
  readonly title: string;
  /** In the order in which a library best adds them, each with the slugs of the chapters that specify it. */
  readonly operations: Readonly<Partial<Record<LibraryOperationName, readonly string[]>>>;
}

/** Each operation belongs to one mechanism. */
export const libraryMechanisms: readonly LibraryMechanism[] = [
  {
    title: 'Registrations and sessions',
    operations: {
      'controller.registerBroker': ['membership'],
      'controller.heartbeats': ['membership', 'fencing'],
      'controller.expireSession': ['membership', 'election'],
    },
  },
  {
    title: 'ISR changes and elections',
    operations: {
      'controller.alterPartition': ['isr', 'election', 'fencing', 'reassignment'],
      'controller.electLeader': ['election'],
      'controller.replaceBroker': ['election'],
      'controller.decideCopies': ['fencing'],
    },
  },
  {
    title: 'Votes and commits',
    operations: {
      'quorum.vote': ['quorum'],
      'quorum.commit': ['quorum'],
      'quorum.needsSnapshot': ['quorum'],
    },
  },
  { title: 'LeaderAndIsr at a broker', operations: { 'broker.leaderAndIsr': ['leader-and-isr', 'fencing'] } },
  { title: 'Partition leader', operations: { 'leader.replicate': ['isr', 'replication', 'fencing'] } },
  {
    title: 'Partition follower',
    operations: { 'follower.applyFetch': ['replication'], 'follower.receiveFetch': ['replication'] },
  },
  {
    title: 'Leader epochs',
    operations: {
      'leaderEpochs.update': ['log', 'replication'],
      'leaderEpochs.endOffset': ['offsets', 'replication'],
    },
  },
  {
    title: 'Log',
    operations: {
      'log.open': ['log'],
      'log.append': ['log'],
      'log.read': ['log', 'fetch'],
      'log.flush': ['log'],
      'log.truncate': ['log'],
      'log.restartAt': ['log'],
    },
  },
  {
    title: 'Rolling and retention',
    operations: { 'segment.mustRoll': ['log'], 'retention.apply': ['retention'] },
  },
  {
    title: 'Segment indexes',
    operations: { 'offsetIndex.lookup': ['index'], 'timeIndex.lookup': ['index'], 'index.build': ['index'] },
  },
  {
    title: 'Log cleaner',
    operations: {
      'log.compact': ['compaction'],
      'offsetMap.lookup': ['compaction'],
      'log.truncateWhileCompacting': ['compaction'],
    },
  },
  { title: 'Aborted transactions', operations: { 'transactions.aborted': ['markers'] } },
  {
    title: 'Record codec',
    operations: {
      'checksum.crc32c': ['records'],
      'varint.encode': ['records'],
      'varint.decode': ['records'],
      'batch.encode': ['records'],
      'batch.decode': ['records'],
      'oldMessages.decode': ['legacy'],
    },
  },
  {
    title: 'Message codec',
    operations: {
      'message.decode': ['protocol'],
      'message.encode': ['protocol'],
      'uuid.format': ['protocol'],
      'uuid.parse': ['protocol'],
    },
  },
  { title: 'Partitioners', operations: { 'key.partition': ['produce'], 'group.partition': ['groups'] } },
  { title: 'Assignors', operations: { 'assignor.assign': ['groups', 'consumer-groups'] } },
];

export const operationsOf = ({ operations }: LibraryMechanism): LibraryOperationName[] =>
  Object.keys(operations) as LibraryOperationName[];

/** Returns the operations that test the mechanism of a chapter alone. */
export const operationsOfChapter = (slug: string): LibraryOperationName[] =>
  libraryMechanisms.flatMap((mechanism) =>
    operationsOf(mechanism).filter((name) => mechanism.operations[name]!.includes(slug)),
  );
