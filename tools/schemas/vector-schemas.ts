/**
 * Generates the schemas of the vectors that have a definition for each file: hashes, assignors, lookups and
 * ZooKeeper.
 */
import {
  anyOf,
  flag,
  int64,
  list,
  oneOf,
  orNull,
  type Shape,
  text,
  uuid,
  whole,
} from '../../conformance/driver/library/shapes.ts';
import {
  fields,
  hex,
  mapOf,
  matching,
  pair,
  reference,
  release,
  requirementId,
  type Shapes,
  schemaFile,
  some,
} from './schema-file.ts';
import { describedVector } from './vector-meanings.ts';

const fileOf = (row: Shape<unknown>): Shape<unknown> =>
  fields({ rows: some(row) }, { seed: text, release, note: text, requirements: some(requirementId) });

const count = whole(0);
const digits = matching('^[0-9]+$');
const names = list(text);
const topicPartition = matching('^.+-[0-9]+$');
const partitions = list(topicPartition);
/** The partition for each number of partitions. */
const partition = mapOf(count, digits);

const hashes: Shapes = {
  murmur2: fields({ hex, murmur2: whole(), partition }),
  'coordinator-partition': fields({ id: text, javaHash: whole(), partition }),
  uuids: fields({ hex: matching('^[0-9a-f]{32}$'), text: uuid, javaHash: whole() }),
  checksums: fields({ hex, crc32c: matching('^[0-9a-f]{8}$'), crc32: matching('^[0-9a-f]{8}$') }),
  varints: fields({ value: int64, zigzag: hex }, { unsignedVarintOfLow32: hex }),
};

const embedded = (what: string, value: Shape<unknown>): Shape<unknown> =>
  fields({ what: oneOf(what), version: count, hex, given: value, readBack: value });
const round = { case: count, round: whole(1), result: mapOf(partitions) };

const groups: Shapes = {
  'consumer-protocol': anyOf(
    embedded(
      'subscription',
      fields({
        topics: names,
        userData: orNull(hex),
        owned: partitions,
        generation: whole(),
        rack: orNull(text),
      }),
    ),
    embedded('assignment', fields({ userData: orNull(hex), partitions })),
  ),
  'client-assignors': fields(
    {
      assignor: oneOf('range', 'roundrobin', 'sticky', 'cooperative-sticky'),
      ...round,
      partitions: mapOf(count),
      members: list(
        fields(
          { id: text, topics: names },
          { instance: text, rack: text, generation: whole(), owned: partitions, userData: hex },
        ),
      ),
      sameForAnyMemberOrder: flag,
    },
    { replicaRacks: mapOf(names, topicPartition) },
  ),
  'server-assignors': fields({
    assignor: oneOf('range', 'uniform'),
    ...round,
    homogeneous: flag,
    topics: mapOf(fields({ id: uuid, partitions: count })),
    members: list(fields({ id: text, topics: names, current: partitions }, { instance: text })),
  }),
};

const topic = { partitions: whole(1), replicationFactor: whole(1) };

const placements: Shapes = {
  'placement-kraft': fields(
    {
      brokers: some(fields({ id: count }, { rack: text, fenced: flag })),
      ...topic,
      startPartition: count,
      random: oneOf('java', 'last', 'zero'),
      result: list(list(count)),
    },
    { javaRandomSeed: whole() },
  ),
  'placement-zk': fields(
    {
      brokers: some(fields({ id: count }, { rack: text })),
      ...topic,
      fixedStartIndex: count,
      startPartitionId: count,
      result: mapOf(list(count), digits),
    },
    { rackAlternated: list(count) },
  ),
};

const lookup = (index: string, entry: Shape<unknown>, expected: Shapes): Shape<unknown> =>
  fields({
    index: oneOf(index),
    baseOffset: int64,
    entries: list(entry),
    target: int64,
    expected: fields(expected),
  });

const lookups: Shapes = {
  lookup: anyOf(
    lookup('offset', pair(int64, count), { offset: int64, position: count }),
    lookup('time', pair(int64, int64), { timestamp: int64, offset: int64 }),
  ),
  'end-of-epoch': fields({
    epochs: list(pair(count, int64)),
    logEndOffset: int64,
    requested: whole(),
    expected: fields({ leaderEpoch: whole(), endOffset: int64 }),
  }),
};

const zxid = matching('^#[0-9]+$');
const stat = fields(
  {},
  {
    czxid: zxid,
    mzxid: zxid,
    pzxid: zxid,
    version: count,
    cversion: count,
    aversion: count,
    ephemeralOwner: anyOf(oneOf(0), matching('^@')),
    dataLength: count,
    numChildren: count,
  },
);
const mode = oneOf('persistent', 'ephemeral', 'persistent-sequential', 'ephemeral-sequential', 'container');
const written = { data: text, mode, version: whole() };
const result = { path: text, stat, failed: matching('^[a-z-]+$') };

const asked = anyOf(
  fields(
    { op: oneOf('create', 'delete', 'setData', 'exists', 'getData', 'getChildren'), path: text },
    { ...written, watch: flag },
  ),
  fields({ op: oneOf('getEphemerals', 'getAllChildrenNumber'), path: text }),
  fields({ op: oneOf('addWatch', 'setWatches2'), path: text, kind: oneOf('persistent', 'recursive') }),
  fields({ op: oneOf('checkWatches', 'removeWatches'), path: text, kind: oneOf('children', 'data', 'any') }),
  fields({
    op: oneOf('multi'),
    operations: list(fields({ op: oneOf('create', 'delete', 'setData', 'check'), path: text }, written)),
  }),
);
const heard = anyOf(
  text,
  fields(
    {},
    { ...result, data: text, children: names, paths: names, count, results: list(fields({}, result)) },
  ),
);
const step = fields(
  { session: text },
  { do: oneOf('sleep', 'wake', 'disconnect', 'close', 'restart'), ask: list(asked), hears: list(heard) },
);

const zookeeper: Shapes = {
  'zookeeper-sessions': fields({ title: text, steps: some(step) }, { plain: flag }),
  'zookeeper-frames': fields({
    title: text,
    sends: some(matching('^([0-9a-f]{2} ?)*$')),
    hears: list(
      anyOf(oneOf('closed'), fields({ timeoutMs: count }), fields({ xid: whole(), errorCode: whole() })),
    ),
  }),
};

export function vectorSchema(): [path: string, text: string] {
  const rows = Object.entries({ ...hashes, ...groups, ...placements, ...lookups, ...zookeeper });
  const head = {
    title: 'Vector',
    description:
      'A file of spec/vectors but those of storage and decisions, or the varints or checksums of spec/fixtures/batches. $defs has each kind.',
  };
  const anyKind = anyOf(...rows.map(([kind]) => reference(`#/$defs/${kind}`)));
  return schemaFile(
    'vector',
    head,
    anyKind.schema,
    Object.fromEntries(rows.map(([kind, row]) => [kind, describedVector(kind, fileOf(row))])),
  );
}
