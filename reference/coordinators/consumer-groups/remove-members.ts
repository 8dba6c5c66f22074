/**
 * Takes members out of a group. Their partitions are free at once; the others get them with their next
 * heartbeats.
 *
 * Source  Apache Kafka 4.3.1,
 *         org.apache.kafka.coordinator.group.GroupMetadataManager#consumerGroupFenceMembers
 */
import type { Changes } from './changes.ts';
import { tombstonesOf } from './consumer-group.ts';
import { dropUnused } from './expressions.ts';
import type { ConsumerMember } from './member.ts';
import type { ConsumerGroupTools } from './tools.ts';
import { refreshEpoch } from './update-member.ts';

export function removeMembers(
  changes: Changes,
  members: readonly ConsumerMember[],
  tools: ConsumerGroupTools,
): void {
  if (members.length === 0) return;
  for (const { id } of members) changes.put(...tombstonesOf(id));
  changes.departure = 'removed';
  dropUnused(changes);
  refreshEpoch(changes, true, tools);
}
