/**
 * Keeps a controller from applying an AlterPartition request that its sender has abandoned.
 *
 * A leader that gets no response sends its proposal again on a new connection. If that copy is refused with
 * INELIGIBLE_REPLICA, the leader stops waiting for the follower, and no epoch changes. The first copy could
 * then still add that follower to the ISR, without the records that were committed in between.
 *
 * Shape   a host numbers its connections in the order in which it accepts them.
 * Source  OURS; `ktck model abandoned-proposal` shows the loss.
 */
import type { ConnectionId } from '../../core/ports/network.ts';
import type { ApiHandler } from './define-api.ts';

/** Far above the size of a cluster. Beyond it, the broker that has been silent for longest is forgotten. */
const MOST_BROKERS = 100_000;

/** Wraps the handler so that it closes a connection whose broker has already used a newer one. */
export function onNewestConnection(handler: ApiHandler<'AlterPartition'>): ApiHandler<'AlterPartition'> {
  const newest = new Map<number, ConnectionId>();

  return (request, respond, now) => {
    const { connection, body } = request;
    const isAbandoned = connection < (newest.get(body.brokerId) ?? connection); // FEN-005
    if (isAbandoned) {
      respond.close(`broker ${body.brokerId} has sent AlterPartition on a newer connection`);
      return;
    }

    newest.delete(body.brokerId);
    newest.set(body.brokerId, connection);
    if (newest.size > MOST_BROKERS) newest.delete(newest.keys().next().value!);
    handler(request, respond, now);
  };
}
