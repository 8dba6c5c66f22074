/**
 * Where clients reach a broker. Every response that names a broker takes its address from here, so that all
 * agree.
 */
import type { BrokerImage } from './image.ts';

export interface ClientAddress {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

/**
 * The address of the listener that a request has come to, or else of the first one. A client may be unable to
 * reach the others: a broker without this listener has no address.
 */
export function clientAddress(broker: BrokerImage, listenerName?: string): ClientAddress | undefined {
  const { id, endPoints, rack } = broker;
  // META-026
  const endpoint = endPoints.find(({ name }) => name === listenerName || listenerName === undefined);
  return endpoint && { nodeId: id, host: endpoint.host, port: endpoint.port, rack };
}
