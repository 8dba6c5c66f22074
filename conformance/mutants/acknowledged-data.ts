/** Mutants that only the checker of acknowledged data has to notice: their case makes no check of its own. */
import type { Mutant } from './define.ts';

const killedBy = 'guarantees/acknowledged-data';
const brokerMetadata = 'reference/node/apis/broker-metadata.ts';
const applied = 'this.#loader.apply(batch, this.#delta)';
const replayedWithout = (condition: string): string =>
  `this.#loader.apply(!(this.isRestarted ??= (globalThis.starts = (globalThis.starts ?? 0) + 1) % 2 === 0) ? batch : { ...batch, records: batch.records.filter(({ value }) => !(${condition})) }, this.#delta)`;
const logManager = 'reference/storage/directories/log-manager.ts';
const closed = 'for (const log of logs) log.close();';
const beforeClose = (statement: string): string => `for (const log of logs) { ${statement}; log.close(); }`;

export const acknowledgedDataMutants: readonly Mutant[] = [
  {
    // A start forgets the partitions that were added to a topic.
    id: 'ACK-001-a',
    requirement: 'ACK-001',
    file: brokerMetadata,
    from: applied,
    to: replayedWithout('value.partitionId > 0'),
    killedBy,
  },
  {
    // A start forgets all topics.
    id: 'ACK-001-b',
    requirement: 'ACK-001',
    file: brokerMetadata,
    from: applied,
    to: `(globalThis.before ??= new Set(), this.isRestarted || batch.records.forEach(({ value }) => value.topicId && globalThis.before.add(value.topicId)), ${replayedWithout('globalThis.before.has(value.topicId) || value.resourceType === 2')})`,
    killedBy,
  },
  {
    // Records are only in memory.
    id: 'ACK-002-a',
    requirement: 'ACK-002',
    file: logManager,
    from: closed,
    to: beforeClose('log.truncateTo(0, _now)'),
    killedBy,
  },
  {
    // A clean stop does not write the last two batches.
    id: 'ACK-002-b',
    requirement: 'ACK-002',
    file: logManager,
    from: closed,
    to: beforeClose('log.truncateTo(Math.max(0, log.logEndOffset - 2), _now)'),
    killedBy,
  },
  {
    // Only the end offset of a log is stored.
    id: 'ACK-002-c',
    requirement: 'ACK-002',
    file: logManager,
    from: closed,
    to: beforeClose('log.restartAt(log.logEndOffset, _now)'),
    killedBy,
  },
  {
    // A clean stop advances the log start offset.
    id: 'ACK-002-d',
    requirement: 'ACK-002',
    file: logManager,
    from: closed,
    to: beforeClose('log.config.compact || log.raiseLogStartOffset(3)'),
    killedBy,
  },
  {
    // A retry is recognized, but appended too.
    id: 'ACK-003-a',
    requirement: 'ACK-003',
    file: 'reference/storage/log/append.ts',
    from: '= verdict.duplicate;',
    to: '= verdict.duplicate; write(state, batch, now);',
    killedBy,
  },
  {
    id: 'ACK-004-a',
    requirement: 'ACK-004',
    file: 'reference/coordinators/groups/group-shard.ts',
    from: 'offsets.set(topic, partition, committed);',
    to: 'this.#isLoaded && offsets.set(topic, partition, committed);',
    killedBy,
  },
  {
    // A coordinator loads each offset as the one before it.
    id: 'ACK-004-b',
    requirement: 'ACK-004',
    file: 'reference/coordinators/groups/group-shard.ts',
    from: 'offsets.set(topic, partition, committed);',
    to: 'offsets.set(topic, partition, this.#isLoaded ? committed : { ...committed, offset: committed.offset - 1 });',
    killedBy,
  },
  {
    // The log of the coordinator is only in memory.
    id: 'ACK-004-c',
    requirement: 'ACK-004',
    file: logManager,
    from: closed,
    to: beforeClose('if (log.config.compact) log.truncateTo(0, _now)'),
    killedBy,
  },
  {
    // A start empties the transaction indexes without rebuilding them.
    id: 'ACK-005-a',
    requirement: 'ACK-005',
    file: 'reference/storage/log/load-producers.ts',
    from: 'for (const segment of doubted) segment.txnIndex.clear();',
    to: 'for (const segment of segments) segment.txnIndex.clear();',
    killedBy,
  },
];
