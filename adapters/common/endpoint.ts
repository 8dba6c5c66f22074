/** Where a connection goes, and how it is secured. */
import type { ConnectionOptions } from 'node:tls';
import type { Mechanism } from '../../conformance/driver/sasl/mechanism.ts';

export interface ClientSecurity {
  readonly tls?: ConnectionOptions;
  /** Makes the mechanism for one login; it may have to fetch a token. */
  readonly sasl?: () => Promise<Mechanism>;
}

export interface Endpoint extends ClientSecurity {
  readonly host: string;
  readonly port: number;
}
