/**
 * What one request changes in a group.
 *
 * Shape   each record has its effect at once, so that the next decision sees it; `undo` takes all of them
 *         back if they cannot be written.
 */
import type { ConsumerGroup } from './consumer-group.ts';
import type { GroupRecord } from './records.ts';

export class Changes {
  readonly group: ConsumerGroup;
  readonly records: GroupRecord[] = [];
  /** The epochs before the request. */
  readonly before: { readonly epoch: number; readonly targetEpoch: number };
  /**
   * Members have left or were removed, or a static member has come back with the classic protocol. The group
   * may then become a classic one.
   */
  departure: 'removed' | 'replaced' | undefined;
  readonly #former: GroupRecord[] = [];

  constructor(group: ConsumerGroup) {
    this.group = group;
    this.before = { epoch: group.epoch, targetEpoch: group.targetEpoch };
  }

  put(...records: readonly GroupRecord[]): void {
    for (const record of records) {
      this.#former.push(this.group.stored(record));
      this.group.apply(record);
      this.records.push(record);
    }
  }

  readonly undo = (): void => {
    for (const record of this.#former.reverse()) this.group.apply(record);
    this.group.isOutdated = true;
    this.group.lookups.topicsChanged();
  };
}
