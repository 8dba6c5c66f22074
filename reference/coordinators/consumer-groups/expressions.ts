/**
 * Looks up the topics that the regular expressions of a group stand for.
 *
 * Shape   the result is stored with the group. It is looked up again when topics have changed, but not more
 *         often than every 10 seconds.
 * Units   milliseconds.
 * Errors  none: an expression is checked before a member subscribes to it. One that becomes too costly later
 *         keeps its topics.
 * Source  Apache Kafka 4.3.1,
 *         org.apache.kafka.coordinator.group.GroupMetadataManager#maybeUpdateRegularExpressions. OURS: the
 *         first heartbeat already has the topics; Apache Kafka looks them up in the background.
 */

import type { Now } from '../../core/base/actor.ts';
import type { Access } from '../../security/authorization/access.ts';
import type { Changes } from './changes.ts';
import { isSameList } from './member.ts';
import type { ConsumerGroupTools } from './tools.ts';

/**
 * Returns whether the group reads other topics than before. A heartbeat looks up only the expression of its
 * member, so that its time does not grow with the group.
 * @requirement CGP-011
 */
export function lookUpTopics(
  changes: Changes,
  regularExpression: string,
  access: Access,
  { expressions, image }: ConsumerGroupTools,
  now: Now,
): boolean {
  const { lookups, expressions: resolved } = changes.group;
  const hadUnused = dropUnused(changes);
  const known = resolved.get(regularExpression);
  if (regularExpression === '' || (known !== undefined && !lookups.isDue(regularExpression, now)))
    return hadUnused;
  lookups.done(regularExpression, now);
  // ACL-029
  const visible = [...image().topics.keys()].filter((name) => access.allows('Describe', 'Topic', name));
  const topics = expressions.matching(regularExpression, visible)?.sort() ?? known?.topics ?? [];
  if (known !== undefined && isSameList(known.topics, topics)) return hadUnused;
  const value = { topics, version: image().nextOffset, timestamp: now.wallMs };
  changes.put({ kind: 'ConsumerGroupRegularExpression', regularExpression, value });
  return true;
}

/** Expressions that no member uses any more. Returns whether there were some. */
export function dropUnused(changes: Changes): boolean {
  const { expressions, expressionUsers } = changes.group;
  const unused = [...expressions.keys()].filter((expression) => !expressionUsers.has(expression));
  for (const regularExpression of unused)
    changes.put({ kind: 'ConsumerGroupRegularExpression', regularExpression, value: null });
  return unused.length > 0;
}
