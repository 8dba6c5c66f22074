/**
 * The descriptions of the fields in the generated schemas of vectors.
 *
 * Shape   a key is the end of a field's path, optionally after the kind of file. The most specific key
 *         counts.
 */
import { meaningOfField } from '../../conformance/driver/library/fields.ts';
import type { Shape } from '../../conformance/driver/library/shapes.ts';
import { withDescriptions } from './schema-file.ts';

const ofFiles = {
  rows: 'The inputs, each with its result.',
  seed: "The seed of the generator's random values, or `by hand` if the rows were chosen.",
  release: 'The release of Apache Kafka that gave the results.',
  note: 'How to read the rows, and which parts of a result must be equal.',
  requirements: 'The requirements that the file tests.',
  title: 'What the row shows.',
  expected: 'The correct result.',
  'evidence path': 'A file of vectors or fixtures, from the root of the repository.',
  shows: 'What the file shows.',
};

const ofHashes = {
  'murmur2 hex': 'The key of a record.',
  murmur2: 'The hash of the key, as an int32.',
  'murmur2 partition': "The default partitioner's choice, for each number of partitions.",
  'coordinator-partition id': 'A group id or a transactional id.',
  'coordinator-partition partition': 'Its partition of the internal topic, for each number of partitions.',
  javaHash: 'The result of `hashCode()` in Java.',
  'uuids hex': 'The 16 bytes of the UUID in hex.',
  text: 'The same UUID as text.',
  'checksums hex': 'The input.',
  crc32c: 'Its CRC-32C in hex, as in batches of format 2.',
  crc32: 'Its CRC-32 in hex, as in messages of formats 0 and 1.',
  'varints value': 'The signed number.',
  zigzag: 'The number as a zig-zag varint.',
  unsignedVarintOfLow32: 'Its 32 bits as an unsigned varint. It is missing unless the number is an int32.',
};

const ofGroups = {
  what: 'The kind of message.',
  'consumer-protocol version': 'The version in which it is encoded.',
  'consumer-protocol hex': 'The encoded message, which begins with its version as an int16.',
  given: 'The value that was encoded.',
  readBack: 'The value that the bytes decode to. Fields that the version lacks have their defaults.',
  topics: 'The topics to which the member subscribes.',
  userData: "The assignor's own data, in hex.",
  owned: 'The partitions that the member had before, as `topic-partition`.',
  generation: 'The generation in which it had them, or −1.',
  rack: 'The name of its rack.',
  'consumer-protocol partitions': 'The assigned partitions, as `topic-partition`.',
  assignor: 'The name of the assignor.',
  case: 'The number of the group. The rows with the same assignor and number are its successive rebalances.',
  round: 'The number of the rebalance, from 1.',
  'rows.result': 'The partitions of each member, as `topic-partition`.',
  'client-assignors partitions': 'The number of partitions of each topic.',
  members: 'The members of the group.',
  'members.id': 'The member id.',
  instance: 'The `group.instance.id` of a static member.',
  sameForAnyMemberOrder: 'Whether Apache Kafka gave the same result for other orders of the members.',
  replicaRacks: 'The racks of the replicas of each partition.',
  homogeneous: 'Whether the assignor is told that all members subscribe to the same topics.',
  'server-assignors rows.topics': 'The topics of the cluster, by name.',
  'topics.id': 'The topic id.',
  partitions: 'The number of partitions.',
  current: 'The partitions that the member has before the rebalance, as `topic-partition`.',
};

const ofPlacements = {
  brokers: 'The brokers of the cluster.',
  'brokers.id': 'The broker id.',
  fenced: 'Whether the broker is fenced.',
  replicationFactor: 'The number of replicas of each partition.',
  startPartition: 'The index of the first partition to place.',
  startPartitionId: 'The index of the first partition to place.',
  random: 'What `nextInt(n)` returns: n − 1 for `last`, 0 for `zero`, or the numbers of `java.util.Random`.',
  javaRandomSeed: 'The seed of `java.util.Random`.',
  fixedStartIndex: 'The value that replaces the random start index and the random shift of the replicas.',
  rackAlternated: 'The broker ids in the order that alternates between racks.',
  'placement-kraft result': 'The replicas of each partition, in the order of the partitions.',
  'placement-zk result': 'The replicas of each partition, by its index.',
};

const ofLookups = {
  index: 'The kind of index.',
  baseOffset: 'The base offset of the segment.',
  entries: 'The entries in order: [offset, position], or [timestamp, offset] in a time index.',
  target: 'The wanted offset or timestamp.',
  offset: 'The absolute offset of the entry, or the base offset if no entry is at or below the target.',
  position: 'The position of the entry in the `.log` file, or 0 without an entry.',
  timestamp: 'The timestamp of the entry, or −1 without an entry.',
  epochs: 'The leader epochs of the log in ascending order, as [epoch, start offset].',
  logEndOffset: 'The offset after the last record.',
  requested: 'The leader epoch whose end is wanted.',
  leaderEpoch: 'The epoch whose end is returned, or −1.',
  endOffset: 'The offset after its last record, or −1.',
};

const ofZooKeeper = {
  steps: 'The steps in order.',
  session: 'The name of the session that acts. It connects at its first step.',
  do: '`sleep` makes the client silent until `wake`, and `disconnect` also breaks its connection. `close` ends the session, and `restart` restarts the server.',
  ask: 'The requests that the session sends, in order.',
  'steps.hears':
    'What the session then receives, in order: responses as objects, and events as text. Only the given fields are compared.',
  op: 'The operation.',
  path: 'The path of the znode.',
  data: 'The data of the znode, as text.',
  mode: 'The kind of znode to create.',
  version: 'The version that the znode must have, or −1 for any.',
  plain: 'Whether the sessions have no chroot, and do not set their watches again after a new connection.',
  kind: 'The kind of watch to set, check or remove.',
  paths: 'The ephemeral znodes of the session whose paths begin with the given text, sorted.',
  count: 'The number of all znodes below the path.',
  watch: 'Whether the request sets a watch.',
  operations: 'The operations of a multi.',
  results: 'The result of each operation of a multi.',
  children: 'The names of the children.',
  failed: 'The error, such as `no-node`.',
  stat: 'The metadata of the znode. `#1`, `#2` and so on stand for zxids that rise in this order.',
  czxid: 'The zxid of its creation.',
  mzxid: 'The zxid of the last change of its data.',
  pzxid: 'The zxid of the last change of its children.',
  'stat.version': 'The number of changes of its data.',
  cversion: 'The number of changes of its children.',
  aversion: 'The number of changes of its ACL.',
  ephemeralOwner: '`@a` for the id of the session `a` that owns it, or 0 if it is not ephemeral.',
  dataLength: 'The size of its data in bytes.',
  numChildren: 'The number of its children.',
  sends: 'The frames that the client sends, in hex with spaces, each with its length.',
  hears: 'The responses in order. `closed` means that the server closes the connection.',
  timeoutMs: 'The session timeout in the response to a connect request.',
  xid: 'The id of the request that is answered.',
  errorCode: 'An error code of ZooKeeper, or 0.',
};

const ofOperations = {
  operation: 'The name of the operation of an adapter.',
  config: 'The values that the decision reads, but does not change.',
  state: 'The state before the decision.',
  input: 'The request, or a list of requests or events.',
  'decisions expected': 'The whole `state` and `response` of Apache Kafka. Sets are in ascending order.',
  checks:
    'The parts of `expected` that requirements determine. The other parts must be equal too, unless the operation allows more than one answer.',
  requirement: 'The requirement that determines the result.',
  'checks.path': 'A JSON Pointer into `expected`.',
  above: 'If present, any number above this one is correct.',
  confirmedBy: 'The code of Apache Kafka that gave `expected`.',
  knownBug: 'The known bug for which these classes return other values in the parts that `checks` names.',
  classes: 'The classes that were called.',
  'library case': 'The id of the case that sends this request.',
  args: 'The arguments of the operation.',
  ok: 'The correct answer.',
  error: 'Present in place of `ok` if the correct answer is an error.',
  why: 'What is wrong with the answer, or why it is acceptable.',
  example: 'The request, with its correct answer.',
  line: 'The line that an adapter prints in answer to it.',
};

const meanings = {
  ...ofFiles,
  ...ofHashes,
  ...ofGroups,
  ...ofPlacements,
  ...ofLookups,
  ...ofZooKeeper,
  ...ofOperations,
};

/** Describes each field of a kind of file, and throws if one has no meaning here. */
export const describedVector = (kind: string, shape: Shape<unknown>): Shape<unknown> =>
  withDescriptions(shape, (path) => meaningOfField(kind, 'args', path, meanings));
