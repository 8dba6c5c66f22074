/** Where clients reach a broker. Every response that names a broker takes its address from here, so that all agree. */
import type { BrokerImage } from './image.ts';

export interface ClientAddress {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

/** The listener for clients is the first one. */
export function clientAddress({ id, endPoints, rack }: BrokerImage): ClientAddress {
  const [endpoint] = endPoints;
  return { nodeId: id, host: endpoint?.host ?? '', port: endpoint?.port ?? -1, rack };
}
