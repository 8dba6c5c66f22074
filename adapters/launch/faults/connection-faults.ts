/** Faults of single connections that pass through the proxies of the runner. */
import type { Links, ProxiedConnection, Stream } from '../../common/links.ts';
import type { ActiveFault } from './active-fault.ts';

/** A service has this id in its own `Links`. */
export const serviceEnd = -1;
/** One of so many responses is lost, so that a repeated request usually succeeds. */
const responsesPerLoss = 3;

const streamsOf = (connections: readonly ProxiedConnection[]): Stream[] =>
  connections.flatMap(({ requests, responses }) => [requests, responses]);

function describeHeld(streams: readonly Stream[], fate: string): string | undefined {
  const bytes = streams.reduce((sum, { heldBytes }) => sum + heldBytes, 0);
  return bytes > 0 ? `${bytes} held bytes ${fate}` : undefined;
}

/** The streams on which the node sends, beginning with the one that it has used last. */
export const streamsFrom = (links: Links, node: number): Stream[] =>
  links
    .connectionsOf(node)
    .map(({ receiver, requests, responses }) => (receiver === node ? responses : requests))
    .sort((a, b) => b.lastUsedMs - a.lastUsedMs);

/** Holds back these streams while new connections work. The bytes arrive even if their sender has ended. */
export function holdStreams(streams: readonly Stream[]): ActiveFault {
  for (const stream of streams) stream.hold(true);

  return {
    async end() {
      const effect = describeHeld(streams, 'are released');
      for (const stream of streams) stream.hold(false);
      return effect;
    },
  };
}

/**
 * Lets the open connections of the node carry nothing more, while new ones work. The end of the fault closes
 * the silenced connections.
 */
export function silenceConnections(links: Links, node: number): ActiveFault {
  const connections = links.connectionsOf(node);
  const streams = streamsOf(connections);
  for (const stream of streams) stream.hold(true);

  return {
    async end() {
      const effect = describeHeld(streams, 'are dropped');
      // A proxy acknowledges TCP keepalives, so a node that relies on them would wait for ever.
      for (const connection of connections) connection.close();
      return effect;
    },
  };
}

/** Holds back all bytes between the node and the service, also on new connections. */
export function holdServiceLink(links: Links, node: number): ActiveFault {
  const setCut = (isCut: boolean): void => {
    links.set(node, serviceEnd, { isCut });
    links.set(serviceEnd, node, { isCut });
  };
  setCut(true);

  return {
    async end() {
      const effect = describeHeld(streamsOf(links.connectionsOf(node)), 'are released');
      setCut(false);
      return effect;
    },
  };
}

/** Delivers the requests of the node, and closes the connection in place of some responses. */
export function loseResponses(links: Links, node: number, choice: number): ActiveFault {
  let responses = choice;
  let lost = 0;
  links.responseFilters.set(node, () => {
    const isDelivered = responses++ % responsesPerLoss > 0;
    if (!isDelivered) lost++;
    return isDelivered;
  });

  return {
    async end() {
      links.responseFilters.delete(node);
      return lost > 0 ? `${lost} of ${responses - choice} responses were lost` : undefined;
    },
  };
}
