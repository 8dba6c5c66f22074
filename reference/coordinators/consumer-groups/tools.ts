/** What the consumer groups of a partition need from their coordinator. */
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import type { Now } from '../../core/base/actor.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Expressions } from '../../core/ports/expressions.ts';
import type { Timers } from '../log/timers.ts';
import type { Changes } from './changes.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import type { TopicHashes } from './topic-hashes.ts';

export interface ConsumerGroupTools {
  readonly timers: Timers;
  readonly config: () => BrokerConfig;
  readonly hashes: TopicHashes;
  readonly expressions: Expressions;
  readonly image: () => MetadataImage;
  /**
   * Whether this is still the group of its name: not if another node coordinates it now, or it has the
   * classic protocol.
   */
  holds(group: ConsumerGroup): boolean;
  /**
   * Writes what was changed, or takes it back; `written` is called when all replicas have it, or with an
   * error.
   */
  write(changes: Changes, now: Now, written: (errorCode: number, now: Now) => void): void;
}
