/**
 * Changes of offsets that are in the log and not yet on all in-sync replicas, so that OffsetFetch can answer
 * without them.
 *
 * Shape   a queue in the order of the log; each change remembers the offset that it replaced.
 * Units   offsets count records.
 */
import { ByPartition, type CommittedOffset } from './committed-offsets.ts';
import type { OffsetKey } from './offset-records.ts';

interface Change {
  readonly key: OffsetKey;
  readonly recordOffset: number;
  readonly replaced: CommittedOffset | undefined;
}

export class UnreplicatedOffsets {
  readonly #changes: Change[] = [];

  add(change: Change, highWatermark: number): void {
    this.#changes.push(change);
    this.#dropBelow(highWatermark);
  }

  /** The offsets of a group as they were at the high watermark. */
  before(
    highWatermark: number,
    groupId: string,
    latest: ByPartition<CommittedOffset> | undefined,
  ): ByPartition<CommittedOffset> | undefined {
    this.#dropBelow(highWatermark);
    const changes = this.#changes.filter(({ key }) => key.group === groupId);
    if (changes.length === 0) return latest;
    const offsets = new ByPartition<CommittedOffset>();
    for (const entry of latest?.entries() ?? []) offsets.set(...entry);
    for (const { key, replaced } of changes.reverse())
      if (replaced === undefined) offsets.delete(key.topic, key.partition);
      else offsets.set(key.topic, key.partition, replaced);
    return offsets;
  }

  #dropBelow(highWatermark: number): void {
    const first = this.#changes.findIndex(({ recordOffset }) => recordOffset >= highWatermark);
    this.#changes.splice(0, first === -1 ? this.#changes.length : first);
  }
}
