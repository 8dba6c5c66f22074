/** Mutants of chapter 26: offsets that are lost, changed, or kept too long. */
import type { Mutant } from './define.ts';

const commit = 'reference/coordinators/apis/offset-commit.ts';
const entries = 'reference/coordinators/apis/offset-entries.ts';
const fetch = 'reference/coordinators/apis/offset-fetch.ts';
const rule = 'reference/coordinators/committed-offsets/commit-rule.ts';
const expiry = 'reference/coordinators/committed-offsets/expiry.ts';
const records = 'reference/coordinators/committed-offsets/offset-records.ts';
const shard = 'reference/coordinators/groups/group-shard.ts';

export const committedOffsetMutants: readonly Mutant[] = [
  {
    id: 'GOF-001-a',
    requirement: 'GOF-001',
    file: shard,
    from: 'offsets.set(topic, partition, committed);',
    to: 'offsets.set(topic, partition, (!this.#isLoaded && offsets.get(topic, partition)) || committed);',
    killedBy: 'committed-offsets/after-a-kill',
  },
  {
    id: 'GOF-002-a',
    requirement: 'GOF-002',
    file: fetch,
    from: 'committedOffset: -1,',
    to: 'committedOffset: 0,',
    killedBy: 'committed-offsets/what-is-fetched',
  },
  {
    id: 'GOF-003-a',
    requirement: 'GOF-003',
    file: records,
    from: 'const KEY_VERSION = 1;',
    to: 'const KEY_VERSION = 0;',
    killedBy: 'committed-offsets/stored-records',
  },
  {
    id: 'GOF-004-a',
    requirement: 'GOF-004',
    file: entries,
    from: 'leaderEpoch: partition.committedLeaderEpoch,',
    to: 'leaderEpoch: -1,',
    killedBy: 'committed-offsets/last-commit',
  },
  {
    id: 'GOF-005-a',
    requirement: 'GOF-005',
    file: rule,
    from: 'return generation === group.generation ? errorCodes.NONE : errorCodes.ILLEGAL_GENERATION;',
    to: 'return errorCodes.NONE;',
    killedBy: 'committed-offsets/refused-commits',
  },
  {
    id: 'GOF-005-b',
    requirement: 'GOF-005',
    file: rule,
    from: "if (generation < 0 && group.state === 'Empty') return errorCodes.NONE;",
    to: 'if (generation < 0) return errorCodes.NONE;',
    killedBy: 'committed-offsets/refused-commits',
  },
  {
    id: 'GOF-006-a',
    requirement: 'GOF-006',
    file: commit,
    from: 'if (generation < 0) return errorCodes.NONE;',
    to: '',
    killedBy: 'committed-offsets/refused-commits',
    fundamental: 'most cases about offsets commit without a member',
  },
  {
    id: 'GOF-007-a',
    requirement: 'GOF-007',
    file: entries,
    from: 'if (topic?.partitions.has(partitionIndex)) known.push',
    to: 'if (topic !== undefined) known.push',
    killedBy: 'committed-offsets/refused-commits',
  },
  {
    id: 'GOF-008-a',
    requirement: 'GOF-008',
    file: entries,
    from: "return (partition.committedMetadata ?? '').length <= longestMetadata;",
    to: 'return longestMetadata > 0;',
    killedBy: 'committed-offsets/refused-commits',
  },
  {
    id: 'GOF-009-a',
    requirement: 'GOF-009',
    file: shard,
    from: '([topic]) => topics.has(topic)',
    to: '() => false',
    killedBy: 'committed-offsets/deleted',
  },
  {
    id: 'GOF-010-a',
    requirement: 'GOF-010',
    file: expiry,
    from: 'if (keeper.isSubscribed(topic) || ',
    to: 'if (',
    killedBy: 'committed-offsets/expiry',
  },
  {
    id: 'GOF-011-a',
    requirement: 'GOF-011',
    file: shard,
    from: 'if (whole || expired.length > 0)',
    to: 'if (expired.length > 0)',
    killedBy: 'committed-offsets/expiry',
  },
  {
    id: 'GOF-012-a',
    requirement: 'GOF-012',
    file: 'reference/coordinators/apis/offset-delete.ts',
    from: 'if (isSubscribed(name))',
    to: 'if (group.members.size > 0)',
    killedBy: 'committed-offsets/deleted',
  },
  {
    id: 'GOF-013-a',
    requirement: 'GOF-013',
    file: shard,
    from: 'this.groups.get(id)?.offsets.delete(topic, partition);',
    to: 'if (this.#isLoaded) this.groups.get(id)?.offsets.delete(topic, partition);',
    killedBy: 'committed-offsets/after-cleaning',
  },
  {
    id: 'GOF-013-b',
    requirement: 'GOF-013',
    file: shard,
    from: 'if (value === null && group.offsets.isEmpty) this.groups.delete(id);',
    to: 'if (value === null && this.#isLoaded) this.groups.delete(id);',
    killedBy: 'committed-offsets/after-cleaning',
  },
  {
    id: 'GOF-014-a',
    requirement: 'GOF-014',
    file: 'reference/coordinators/apis/offset-delete.ts',
    from: '(place) => named.get(...place)',
    to: '(place) => named.get(...place) && group.offsets.get(...place)',
    killedBy: 'committed-offsets/deleted-in-a-transaction',
  },
  {
    id: 'GOF-015-a',
    requirement: 'GOF-015',
    file: shard,
    from: 'value === null && group.offsets.isEmpty',
    to: 'value === null && group.offsets.size === 0',
    killedBy: 'committed-offsets/transaction-and-kill',
  },
];
