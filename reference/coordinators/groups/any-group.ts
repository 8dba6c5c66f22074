/** Groups of both protocols, and what is the same for them. */
import type { Keeper } from '../committed-offsets/expiry.ts';
import { ConsumerGroup } from '../consumer-groups/consumer-group.ts';
import { encodeRecord } from '../consumer-groups/records.ts';
import type { Group } from './group.ts';
import { groupKey } from './group-records.ts';

export type AnyGroup = Group | ConsumerGroup;

/** The records that a group consists of, without its offsets. */
export const keysOf = (group: AnyGroup): Uint8Array[] =>
  group instanceof ConsumerGroup
    ? [...group.tombstones()].map((record) => encodeRecord(group.id, record).key)
    : [groupKey(group.id)];

/** What the group says about its offsets. */
export function keeperOf(group: AnyGroup): Keeper {
  const isSubscribed = group.subscriptions();
  if (group instanceof ConsumerGroup) return { emptySinceMs: undefined, keepsAll: false, isSubscribed };
  return {
    emptySinceMs: group.state === 'Empty' && group.protocolType !== null ? group.stateSinceMs : undefined,
    keepsAll:
      group.state === 'PreparingRebalance' ||
      group.state === 'CompletingRebalance' ||
      (group.state === 'Stable' && group.topics === undefined), // GOF-025
    isSubscribed,
  };
}
