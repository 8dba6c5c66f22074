/**
 * What the clients of the rounds have in common: their partition, their connections, and the way in which
 * they report a comparison.
 *
 * Many clients send at the same time, and none of them knows of the faults. So the session counts *phases*:
 * each fault and each repair begins a new one, which ends the background tasks of the one before. Phase 0 is
 * the time before the first fault.
 */

import { isDeepStrictEqual } from 'node:util';
import { errorName } from '../../../spec/protocol/errors.ts';
import { errorsOfLostState, faultErrors } from '../../../spec/protocol/fault-errors.ts';
import { UNKNOWN_SERVER_ERROR, UNSUPPORTED_VERSION } from '../../../spec/protocol/generated/error-codes.ts';
import { splitClause } from '../../../spec/requirements/clauses.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { type Meaning, meaningOf } from '../../driver/checks/meaning.ts';
import { show } from '../../driver/checks/values.ts';
import type { Connection } from '../../driver/client/client.ts';
import type { Unexpected } from '../../driver/endings.ts';
import { firstErrorOf } from '../../driver/responses/wrong-response.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { ConcurrentClient } from '../../testkit/cluster/concurrent-client.ts';
import { metadataWithoutCreation } from '../../testkit/cluster/metadata.ts';
import { Partition } from '../../testkit/cluster/partition-requests.ts';
import type { ProducerId } from '../../testkit/producers/idempotent-producer.ts';
import { producerIdRequest } from '../../testkit/producers/producer-ids.ts';
import type { RecordSpec } from '../../wire/batch.ts';
import type { Api, Request, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { targetState } from '../state-table.ts';
import type { Check, WorkloadContext } from '../workload/context.ts';
import { KnownLog } from '../workload/known-log.ts';
import type { State } from '../workload/state.ts';
import { NodeChanges } from './node-changes.ts';
import { RoundBrokers } from './round-brokers.ts';
import { StorageFailures } from './storage-failures.ts';

export interface Comparison extends Meaning {
  /** The node that has answered, if any has. */
  readonly node: number | undefined;
  readonly api: Api;
  readonly what: string;
  readonly actual: unknown;
  readonly expected: unknown;
  /** The requirement that a difference violates before the first fault. Without one it is undecided then. */
  readonly withoutFault?: RequirementId;
}

/** `max.message.bytes` of the second topic. */
export const secondTopicLimitBytes = 4_096;

/** The longest pause between two attempts. */
const mostIntervals = 15;

const ignore = (): void => undefined;

/** A cluster without a fault answers no valid request with one of these. */
const errorsOfFailure: readonly unknown[] = [UNKNOWN_SERVER_ERROR, UNSUPPORTED_VERSION];

export class RoundSession extends ConcurrentClient {
  readonly context: WorkloadContext;
  /** The *first partition*: the one at whose leader the faults aim. */
  readonly partition: Partition;
  /** What the producers have sent to that partition. */
  readonly log: KnownLog;
  /** The client through which the producers and groups of the workload send. */
  readonly brokers: RoundBrokers;
  readonly replicationFactor: number;
  /** The topic with a partition for each client that needs its own. */
  readonly secondTopic: string;
  secondTopicPartitions = 0;
  /** Whether the subject accepts `max.message.bytes` for that topic. */
  secondTopicHasLimit = false;
  /** Whether earlier rounds have hit this cluster, so that it may still be recovering in phase 0. */
  readonly followsFaults: boolean;
  /** The topics with records that no fault may lose. */
  readonly durableTopics: string[] = [];
  /** False once a fault may have removed the only copy of the state of a coordinator. */
  keepsCoordinatedState = true;
  /** How often a node was stopped. */
  stops = 0;
  /** The current phase. It rises with each fault and each repair. */
  phase = 0;
  readonly storage = new StorageFailures();
  readonly changes = new NodeChanges(this);
  /** `group.consumer.session.timeout.ms`, if the brokers describe it. */
  consumerSessionMs: number | undefined;
  /**
   * The comparisons of this round. They are reported at its end, because lost records that show meanwhile
   * would explain them.
   */
  readonly pending: Parameters<WorkloadContext['advise']>[] = [];
  readonly #countViolations: () => number;
  #violationsBeforeFaults = Infinity;
  readonly #producerIds = new Set<bigint>();
  /** The nodes that have just refused a connection. */
  readonly #refusing = new Set<number>();
  /** By phase and node, the number of refused connections. */
  readonly #refusals = new Map<string, number>();
  #names = 0;
  #records = 0;
  readonly #reported = new Set<string>();
  /** The errors of each API before the first fault, which are no effect of faults. */
  readonly #usualErrors = new Set<string>();

  /** `countViolations` says how often the runner has found acknowledged data lost or changed. */
  constructor(context: WorkloadContext, countViolations: () => number, followsFaults = false) {
    super(context.client);
    this.followsFaults = followsFaults;
    this.context = context;
    this.partition = new Partition(new Brokers(context), context.topicName('rounds'));
    this.log = this.newLog(this.partition, targetState);
    this.brokers = new RoundBrokers(context, this);
    this.replicationFactor = Math.min(3, context.cluster.nodes.length);
    this.#countViolations = countViolations;
    this.secondTopic = context.topicName('rounds-2');
    this.onResponse = (node, api, response) => {
      this.changes.noteResponse(node);
      this.#checkError(node, api, response);
    };
  }

  /**
   * Whether acknowledged data has gone wrong since the first fault. These topics then get no further round.
   */
  get hasWrongData(): boolean {
    return this.#countViolations() > this.#violationsBeforeFaults;
  }

  /**
   * Notes that the faults begin. Data that has gone wrong before fails the case, but does not end the rounds.
   */
  beginFaults(): void {
    this.#violationsBeforeFaults = this.#countViolations();
  }

  /** Whether the subject has a version of each API up to this one. */
  offers(apis: Readonly<Record<string, number>>): boolean {
    const { client } = this.context;
    return Object.entries(apis).every(([api, most]) => (client.versions(api)?.min ?? Infinity) <= most);
  }

  /** Counts a stop of the node, and closes the connections to it. */
  override async disconnect(node: number): Promise<void> {
    this.stops++;
    await super.disconnect(node);
  }

  /**
   * Opens a connection, unless the node has refused one a moment ago. The pause grows with each refusal in a
   * phase, so that all clients together poll a stopped node no more often than one client would.
   */
  protected override async connect(node: number, timeoutMs: number): Promise<Connection | undefined> {
    if (this.#refusing.has(node)) return undefined;
    const connection = await super.connect(node, timeoutMs);
    if (connection || this.#refusing.has(node) || this.context.client.clock !== 'real') return connection;

    const key = `${this.phase} ${node}`;
    const refusals = (this.#refusals.get(key) ?? 0) + 1;
    this.#refusals.set(key, refusals);
    this.#refusing.add(node);
    this.spawn(async () => {
      await this.sleep(this.intervalMs * Math.min(refusals, mostIntervals));
      this.#refusing.delete(node);
    });
    return undefined;
  }

  async nowMs(): Promise<number> {
    return (await this.context.client.now()).monotonicMs;
  }

  /** Returns an unused name for a topic, a group or a transactional id. */
  newName(): string {
    return this.context.topicName(`cycle-${++this.#names}`);
  }

  /** Reserves a partition of the second topic, before that is created. */
  newPartition(): Partition {
    return new Partition(this.partition.brokers, this.secondTopic, this.secondTopicPartitions++);
  }

  /** Makes the log in which producers note what they send to a partition. Only the runner checks it. */
  newLog(partition: Partition, state: State): KnownLog {
    return new KnownLog(partition, state, [], { ...this.context, check: ignore, advise: ignore });
  }

  /** Returns a record whose value no other one has. */
  async newRecord(sizeBytes = 0): Promise<RecordSpec> {
    const label = `record ${++this.#records}`;
    return { ...(await this.partition.recordOf(label)), value: label.padEnd(sizeBytes, `.${this.#records}`) };
  }

  /** Asks the node for a producer id, and returns it unless it was returned before. */
  async newProducer(node: number): Promise<ProducerId | undefined> {
    const response = await this.succeed(node, producerIdRequest(this.context.client));
    if (!response) return undefined;

    const { producerId, producerEpoch } = response;
    const actual = this.#producerIds.has(producerId);
    const what = `whether the producer id ${producerId} was returned before`;
    this.compare('GUA-011', {
      node,
      api: 'InitProducerId',
      what,
      actual,
      expected: false,
      withoutFault: 'TOP-024',
    });
    this.#producerIds.add(producerId);
    return actual ? undefined : { producerId, producerEpoch };
  }

  /** Builds a Metadata request for these topics, or for all. Before version 4 a name may create its topic. */
  metadataRequest(names?: readonly string[]): Request<'Metadata'> {
    const version = this.context.client.version('Metadata', 12);
    return [
      'Metadata',
      version,
      names && version >= 4 ? metadataWithoutCreation(this.context.client, version, names) : { topics: null },
    ];
  }

  /** Sends the request, and returns the response if it has no error. */
  async succeed<Name extends Api>(
    node: number,
    request: Request<Name>,
    timeoutMs?: number,
  ): Promise<ResponseOf<Name> | undefined> {
    const response = await this.ask(node, request, timeoutMs);
    return response && !firstErrorOf(response as Tree) ? response : undefined;
  }

  /** Repeats the attempt, at growing intervals, until it returns true or the phase ends. */
  repeat(attempt: () => Promise<unknown>): () => boolean {
    const { phase, intervalMs } = this;
    return this.spawn(async () => {
      for (let pausedMs = 0; this.phase === phase && (await attempt()) !== true;) {
        const pauseMs = intervalMs * Math.min(2 + Math.floor(pausedMs / (5 * intervalMs)), mostIntervals);
        await this.sleep(pauseMs);
        pausedMs += pauseMs;
      }
    });
  }

  /** Returns the last exchange of this API with the node. Other tasks may have had later ones. */
  exchangeOf(node: number, api: Api): NonNullable<Meaning['after']> {
    const recent = this.context.recentExchanges();
    return recent.filter(([sent]) => sent?.node === node && sent.api === api).slice(0, 1);
  }

  /**
   * After the first fault, keeps for each question the first comparison that holds and the first that does
   * not. Before it, a difference is reported at once.
   */
  compare(
    requirement: RequirementId,
    { node, what, actual, expected, withoutFault, ...stated }: Comparison,
  ): void {
    const isEqual = isDeepStrictEqual(actual, expected);
    const outcome = `${requirement} ${stated.question} ${isEqual}`;
    if ((this.phase === 0 && isEqual) || this.#reported.has(outcome)) return;

    const meaning = { after: node === undefined ? [] : this.exchangeOf(node, stated.api), ...stated };
    const label = node === undefined ? what : `${what} at node ${node}`;
    if (this.phase > 0) {
      this.#reported.add(outcome);
      this.pending.push([requirement, label, actual, expected, meaning]);
    } else if (withoutFault) this.reportBeforeFaults(withoutFault, label, actual, expected, meaning);
    else this.leaveUndecided(requirement, label, actual, expected);
  }

  /**
   * Reports a wrong answer from before the first fault, under the requirement that applies without one. On a
   * cluster that may still be recovering it stays undecided.
   */
  readonly reportBeforeFaults: Check = (named, what, actual, expected, meaning) => {
    const { requirement } = splitClause<RequirementId>(named);
    if (this.followsFaults) return this.leaveUndecided(requirement, what, actual, expected);
    this.context.advise(named, what, actual, expected, {
      trigger: requirements[requirement].trigger,
      ...meaningOf(meaning),
    });
  };

  /**
   * Reports the error that has ended a preparation as a wrong answer, unless a response or a state was only
   * late.
   */
  reportEnding({ diagnosis, message, requirement = 'PIPE-011' }: Unexpected): void {
    if (['no-answer', 'closed', 'timed-out'].includes(diagnosis)) return;
    const meaning = { message, question: diagnosis };
    this.reportBeforeFaults(
      requirement,
      'the result of a request before the first fault',
      message,
      'a success',
      meaning,
    );
  }

  /** Notes a wrong answer that the rounds cannot decide. The run does not pass with it. */
  leaveUndecided(requirement: RequirementId, what: string, actual: unknown, expected: unknown): void {
    const text = `a wrong answer about ${what} (got ${show(actual)}, expected ${show(expected)})`;
    this.context.noteGap('undecided', text, [requirement]);
  }

  /**
   * Checks that clients go on after the error of a response. Before the first fault an error shows what the
   * subject refuses, and is wrong only if it says that the broker has failed.
   */
  #checkError(node: number, api: Api, response: Tree): void {
    const listed: readonly unknown[] | undefined = faultErrors[api as keyof typeof faultErrors];
    const code = listed && firstErrorOf(response);
    if (api === 'Produce' && !code) this.storage.noteWrite(node);
    if (this.phase === 0) this.#usualErrors.add(`${api} ${code}`);
    if (this.phase === 0 && errorsOfFailure.includes(code)) {
      const meaning = { api, question: api, after: this.exchangeOf(node, api) };
      this.reportBeforeFaults(
        'PIPE-011',
        `the error of ${api} at node ${node}`,
        errorName(Number(code)),
        'NONE',
        meaning,
      );
    }
    if (!code || this.storage.excusesError(node) || this.#usualErrors.has(`${api} ${code}`)) return;

    const actual = errorName(Number(code)) ?? code;
    const isLoading = api === 'SyncGroup' && actual === 'COORDINATOR_LOAD_IN_PROGRESS';
    if (isLoading && this.context.cluster.avoidsKnownBug('FAULT-23', `the verdict on ${actual} of ${api}`))
      return;

    const isListed = [...listed, ...errorsOfLostState].includes(actual);
    const expected = isListed ? actual : 'an error after which clients go on';
    this.compare('GUA-094', {
      node,
      api,
      what: `the error of ${api}`,
      question: api,
      actual,
      expected,
      consequence: 'stall',
    });
  }
}
