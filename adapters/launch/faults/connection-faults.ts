/**
 * Injects faults into single connections of a node, such as held bytes or lost responses. The connections
 * pass through the proxies of `common/links.ts`.
 */
import { chanceOf } from '../../../conformance/driver/chance.ts';
import type { Ends, Links, ProxiedConnection, Stream } from '../../common/links.ts';
import type { ActiveFault } from './active-fault.ts';

/** A service has this id in its own `Links`. */
export const serviceEnd = -1;
/** One of so many responses is lost, so that a repeated request usually succeeds. */
const responsesPerLoss = 3;

/** The connections of one node to one service. */
export interface ServiceLink {
  readonly links: Links;
  readonly node: number;
  /** The id of the service in `links`. */
  readonly service: number;
}

const connectionsOn = ({ links, node, service }: ServiceLink): ProxiedConnection[] =>
  links.connectionsOf(node).filter(({ receiver }) => receiver === service);

const isOn =
  ({ node, service }: ServiceLink) =>
  ({ sender, receiver }: Ends): boolean =>
    sender === node && receiver === service;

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
 * Lets the open connections of the node carry nothing more, while new ones work. It has struck once the node
 * has closed those on which it has sent something. The end of the fault closes the others.
 */
export function silenceConnections(link: ServiceLink): ActiveFault {
  const connections = connectionsOn(link);
  const streams = streamsOf(connections);
  for (const stream of streams) stream.hold(true);

  return {
    hasStruck: async () => connections.every(({ requests }) => requests.heldBytes === 0 || requests.holdsEnd),
    async end() {
      const effect = describeHeld(streams, 'are dropped');
      // A proxy acknowledges TCP keepalives, so a node that relies on them would wait for ever.
      for (const connection of connections) connection.close();
      return effect;
    },
  };
}

/** Holds back all bytes between the node and the service, also on new connections. */
export function holdServiceLink(link: ServiceLink): ActiveFault {
  const { links, node, service } = link;
  const setCut = (isCut: boolean): void => {
    links.set(node, service, { isCut });
    links.set(service, node, { isCut });
  };
  setCut(true);

  return {
    async end() {
      const effect = describeHeld(streamsOf(connectionsOn(link)), 'are released');
      setCut(false);
      return effect;
    },
  };
}

/**
 * Closes the chosen connections in place of some messages of one kind. `isLost` gets their numbers, from 0.
 */
function loseMessages(
  links: Links,
  isChosen: (connection: Ends) => boolean,
  kind: 'request' | 'response',
  isLost: (index: number) => boolean,
): ActiveFault {
  let seen = 0;
  let lost = 0;
  const passes = (message: typeof kind, connection: Ends): boolean => {
    const isDelivered = message !== kind || !isChosen(connection) || !isLost(seen++);
    if (!isDelivered) lost++;
    return isDelivered;
  };
  links.filters.add(passes);

  return {
    async end() {
      links.filters.delete(passes);
      return lost > 0 ? `${lost} of ${seen} ${kind}s were lost` : undefined;
    },
  };
}

const isLostResponse =
  (choice: number) =>
  (index: number): boolean =>
    (index + choice) % responsesPerLoss === 0;

/** Delivers the requests of the node, and closes the connection in place of some responses. */
export const loseResponses = (link: ServiceLink, choice: number): ActiveFault =>
  loseMessages(link.links, isOn(link), 'response', isLostResponse(choice));

/**
 * Closes the connection in place of two of three requests, at random. So one step of an operation can fail
 * with all its retries while the next step succeeds.
 */
export function loseRequests(link: ServiceLink, choice: number): ActiveFault {
  const random = chanceOf(choice, `requests of node ${link.node}`);
  return loseMessages(link.links, isOn(link), 'request', () => random(3) > 0);
}

/** Delivers the requests from and to the node, and closes the connection in place of some responses. */
export const resetConnections = (links: Links, node: number, choice: number): ActiveFault =>
  loseMessages(
    links,
    ({ sender, receiver }) => [sender, receiver].includes(node),
    'response',
    isLostResponse(choice),
  );

/** Closes each connection to the node in place of its next request, so that the sender fails at once. */
export const refuseConnections = (links: Links, node: number): ActiveFault =>
  loseMessages(
    links,
    ({ receiver }) => receiver === node,
    'request',
    () => true,
  );
