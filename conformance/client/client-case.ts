/**
 * The definition of a case for a client library. It tells the client to produce or consume, and changes answers of the brokers.
 *
 * Rules   each changed answer is one that Apache Kafka can give. A fault that the client never met gives no pass.
 */
import type { CaseContext, CaseFacts } from '../case.ts';
import type { ClientOperation } from '../driver/client-adapter.ts';
import type { BrokerProxy } from './proxy/proxy.ts';
import type { RunningClient } from './running-client.ts';

export interface ClientCase extends CaseFacts {
  /** The operations that the adapter must offer. */
  readonly operations: readonly ClientOperation[];
  readonly axes?: Readonly<Record<string, readonly string[]>>;
  run(context: ClientContext): Promise<void>;
}

/** `client` is the runner's own client, which reaches the brokers without the proxy. */
export interface ClientContext extends CaseContext {
  readonly proxy: BrokerProxy;
  /** The client under test. */
  readonly subject: RunningClient;
}

type Written = Omit<ClientCase, 'operations'>;

export const consumerCase = (definition: Written): ClientCase => ({
  ...definition,
  operations: ['consumer.open'],
});

export const producerCase = (definition: Written): ClientCase => ({
  ...definition,
  operations: ['producer.open', 'producer.send'],
});

export const transactionCase = (definition: Written): ClientCase => ({
  ...definition,
  operations: ['producer.open', 'producer.send', 'producer.transaction'],
});
