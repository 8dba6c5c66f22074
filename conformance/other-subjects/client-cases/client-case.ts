/**
 * The definition of a case for a client library. It tells the client to produce or consume, and changes
 * answers of the brokers.
 *
 * Rules   each changed answer is one that Apache Kafka can give. A case has a verdict only if the client has
 *         received its situations: each fault that is not optional, and each answer that it names with
 *         `proxy.situation`.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { OwnRequirementId } from '../../../spec/requirements/own.ts';
import type { CaseContext, CaseFacts } from '../../case.ts';
import type { ClientFeature, ClientOperation, LibrarySettings } from '../../driver/subject/client-adapter.ts';
import type { BrokerProxy } from './proxy/proxy.ts';
import type { RunningClient } from './running-client.ts';
import type { TestBed } from './test-bed.ts';

/** A requirement of the specification, or one of a user. */
export type CheckedId = RequirementId | OwnRequirementId;

/** A case for a client library: what it needs of the adapter, and its function `run`. */
export interface ClientCase extends CaseFacts {
  /** The operations that the adapter must offer. */
  readonly operations: readonly ClientOperation[];
  readonly features?: readonly ClientFeature[];
  /** The time limit, for a case that may take longer than three minutes. */
  readonly limitMs?: number;
  /** It checks the invariants itself, so that a scenario which breaks one is shrunk too. */
  readonly checksInvariants?: boolean;
  readonly axes?: Readonly<Record<string, readonly string[]>>;
  run(context: ClientContext): Promise<void>;
}

/** The settings and the workload that were drawn for the clients of a case. */
export interface Variation {
  readonly consumer: LibrarySettings;
  readonly producer: LibrarySettings;
  readonly metadataMaxAgeMs?: number;
  /** A further partition always has an open transaction, and the consumer has this isolation level. */
  readonly transactions?: 'read_committed' | 'read_uncommitted' | undefined;
  /** During a fault, a producer sends so many records at a steady pace. */
  readonly streamRecords?: number;
}

/**
 * The argument of a client case's `run`. `client` is the runner's own client, which reaches the brokers
 * without the proxy.
 */
export interface ClientContext extends CaseContext<CheckedId> {
  readonly proxy: BrokerProxy;
  /** The client under test. */
  readonly subject: RunningClient;
  /** Opens further clients or proxies. */
  readonly testBed: TestBed;
  /** Whether there is time to shrink a scenario that fails. */
  readonly shrinks: boolean;
  /** Aborted when the run is to end, so that a long case can leave out its other parts. */
  readonly signal: AbortSignal | undefined;
  /** In a repetition: the `failedParts` of the first attempt. */
  readonly failedBefore: ReadonlySet<string>;
  /** The drawn settings for the clients that it opens. */
  readonly variation?: Variation;
}

/** The context for a further client of a case, with a proxy, topics and groups of its own. */
export async function withNewClient(context: ClientContext, number: number): Promise<ClientContext> {
  const { testBed } = context;
  const proxy = await testBed.newProxy();
  const topicName = (name = 'topic'): string => context.topicName(`${name}-${number}`);
  return {
    ...context,
    client: testBed.newRunnerClient(),
    proxy,
    subject: testBed.newClient(proxy),
    topicName,
  };
}

type Written = Omit<ClientCase, 'operations' | 'checks'> & { readonly checks: readonly CheckedId[] };

/**
 * Returns a function that defines cases which need these operations. The runner looks up the requirements of
 * a user as it does those of the specification.
 */
const caseWith =
  (...operations: readonly ClientOperation[]) =>
  (definition: Written): ClientCase =>
    ({ ...definition, operations }) as ClientCase;

/** Defines a case for a library that can consume. */
export const consumerCase = caseWith('consumer.open');
/** Defines a case for a library that can produce. */
export const producerCase = caseWith('producer.open', 'producer.send');
/** Defines a case for a library that can produce in transactions. */
export const transactionCase = caseWith('producer.open', 'producer.send', 'producer.transaction');
