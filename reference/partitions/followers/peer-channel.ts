/**
 * Requests of a follower to the broker that leads its partitions.
 *
 * Shape   the node provides one for each broker; the answer comes in a later turn.
 * Errors  `undefined` when the connection was lost or no answer came in time.
 */
import type { Now } from '../../core/base/actor.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';

export type FollowerApi = 'Fetch' | 'ListOffsets' | 'OffsetForLeaderEpoch';

export interface PeerChannel {
  /**
   * Sends a request to the leader. `answered` is called once. Bytes in the answer are valid only until it
   * returns.
   */
  ask<Api extends FollowerApi>(
    api: Api,
    version: number,
    request: Draft<Messages[`${Api}Request`]>,
    answered: (answer: Messages[`${Api}Response`] | undefined, now: Now) => void,
    now: Now,
  ): void;
  close(): void;
}
