/**
 * One wrong field, such as a high watermark, can make many cases fail that are about something else. So every
 * response in every case is checked here: in itself, and against the other responses about its partition or
 * group. The report can then name the wrong field as the cause.
 *
 * Shape   responses are compared only until the first fault, or the first request that changes the cluster in
 *         another way than clients do. Until then the cluster is called steady. Afterwards a separate checker
 *         watches that acknowledged data survives. judging/diagnosis/first-cause.ts decides which wrong
 *         responses count.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import type { Tree } from '../../wire/tree.ts';
import { show } from '../checks/values.ts';
import { Transcript, type TranscriptFrame } from '../client/transcript.ts';
import { isAboutProbeTopic } from '../topics/probe-topic.ts';
import { ClusterView } from './cluster-view.ts';
import { CoordinatedState } from './coordinated-state.ts';
import { checkEntries } from './entries.ts';
import { fittingHeaderText, unreadText } from './framing.ts';
import { checkMember } from './members.ts';
import { isOfClient, PartitionOffsets } from './partition-offsets.ts';
import { UnsettledErrors } from './unsettled-errors.ts';
import {
  type Exchange,
  endOfResponse,
  firstErrorOf,
  type Refusal,
  type SentRequest,
  type WrongResponse,
} from './wrong-response.ts';

const readingApis =
  /^(Describe|List)|Describe$|^(ApiVersions|Metadata|FindCoordinator|OffsetForLeaderEpoch)$/;
const apisOfClients: ReadonlySet<string> = new Set([
  ...['Produce', 'Fetch', 'DeleteRecords', 'CreateTopics', 'CreatePartitions'],
  ...['AlterConfigs', 'IncrementalAlterConfigs'],
  ...['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup', 'ConsumerGroupHeartbeat', 'DeleteGroups'],
  ...['OffsetCommit', 'OffsetFetch', 'OffsetDelete'],
  ...['InitProducerId', 'AddPartitionsToTxn', 'AddOffsetsToTxn', 'TxnOffsetCommit', 'EndTxn'],
]);
const mostWrongResponses = 200;

/** Whether the API only describes or lists the state of the cluster. Fetch and OffsetFetch do not count. */
export const isReading = (api: string): boolean => readingApis.test(api);

export class ResponseChecks {
  readonly #found = new Map<string, WrongResponse>();
  readonly #report = (wrong: WrongResponse): void => this.#add(wrong);
  readonly #view: ClusterView;
  readonly #coordinated: CoordinatedState;
  readonly #offsets: PartitionOffsets;
  readonly #hasFault: () => boolean;
  /** Responses whose offsets the test kit has compared with others, or has not used. */
  readonly #crossChecked = new WeakSet<TranscriptFrame>();
  readonly #refusals = new Map<string, Refusal | undefined>();
  readonly #unsettled = new UnsettledErrors();
  readonly #hasOneBroker: boolean;
  #crossChecks = 0;
  #hasOtherRequests = false;

  constructor(brokers: readonly { readonly id: number }[], hasFault = (): boolean => false) {
    this.#view = new ClusterView(
      this.#report,
      brokers.map(({ id }) => id),
    );
    this.#coordinated = new CoordinatedState(this.#report, this.#view);
    this.#hasOneBroker = brokers.length === 1;
    this.#offsets = new PartitionOffsets(this.#report, this.#view, this.#hasOneBroker);
    this.#hasFault = hasFault;
  }

  /** The wrong responses so far, in the order in which they were received. */
  get found(): WrongResponse[] {
    for (const wrong of this.#offsets.wrongEnds) this.#add({ ...wrong, isAfterFault: false });
    return [...this.#found.values()].sort(
      (a, b) => a.exchange.received.ordinal - b.exchange.received.ordinal,
    );
  }

  get contradictions(): PartitionOffsets['contradictions'] {
    return this.#offsets.contradictions;
  }

  /** The APIs whose first responses were all errors. */
  get refusals(): Refusal[] {
    return [...this.#refusals.values()].flatMap((each) => each ?? []);
  }

  /** The first retriable error after which the case has gone on without the result of its request. */
  get unsettled(): UnsettledErrors['first'] {
    return this.#unsettled.first;
  }

  get lacksTopicIds(): boolean {
    return this.#view.lacksTopicIds;
  }

  /** Begins to track a topic that is about to be created, so that its partitions begin at offset 0. */
  creating(topic: string): void {
    this.#offsets.creating(topic);
  }

  /**
   * Runs the work, and marks its responses so that a wrong offset in them does not count as misleading the
   * case.
   */
  async crossChecking<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#crossChecks++;
    try {
      return await work();
    } finally {
      this.#crossChecks--;
    }
  }

  /** Notes that the case has sent raw bytes, after which the cluster no longer counts as steady. */
  sentBytes(): void {
    this.#hasOtherRequests = true;
  }

  /** Shows a request to all checkers, and notes whether it ends the steady state. */
  sent(request: SentRequest): void {
    if (isAboutProbeTopic(request)) return;
    const { api, body } = request;
    this.#hasOtherRequests ||= !readingApis.test(api) && !(apisOfClients.has(api) && isOfClient(body));
    this.#view.sent(request);
    this.#offsets.sent(request);
    if (this.isSteady) this.#coordinated.sent(request);
  }

  /** Runs all checks on a response, and collects what is wrong with it. */
  received(request: SentRequest, received: TranscriptFrame, response: Tree, trailingBytes: number): void {
    if (isAboutProbeTopic(request)) return;
    const exchange: Exchange = { ...request, response, received };
    if (this.#crossChecks > 0) this.#crossChecked.add(received);
    if (trailingBytes > 0 && request.api !== 'ApiVersions') this.#addTrailing(exchange, trailingBytes);
    this.#noteRefusal(exchange);
    // Retriable errors excuse no failure after a fault in a cluster: the case then expects them, and the
    // wrong answer that it looks for is a race.
    if (this.#hasOneBroker || !this.#hasFault()) this.#unsettled.note(exchange);
    checkEntries(exchange, this.#report);
    checkMember(exchange, this.#report);
    this.#view.check(exchange, this.isSteady);
    this.#offsets.check(exchange, this.isSteady);
    if (this.isSteady) this.#coordinated.check(exchange);
  }

  /** Whether nothing but ordinary requests of clients has changed the cluster. */
  get isSteady(): boolean {
    return !this.#hasOtherRequests && !this.#hasFault();
  }

  /** Remembers the last run of equal errors before the first success of an API. Later errors are ignored. */
  #noteRefusal({ api, response, sent, received }: Exchange): void {
    const known = this.#refusals.get(api);
    if (this.#refusals.has(api) && (!known || known.until !== undefined)) return;
    const code = firstErrorOf(response);
    const error = errorName(Number(code)) ?? String(code);
    if (!code) this.#refusals.set(api, known && { ...known, until: received.ordinal });
    else if (known?.error !== error)
      this.#refusals.set(api, { api, error, frames: [sent, received], from: received.ordinal });
  }

  /**
   * Reports bytes after the last field of a response, as a wrong header version if the other one would fit.
   */
  #addTrailing(exchange: Exchange, count: number): void {
    const { api, version, received } = exchange;
    const header = fittingHeaderText(api, version, received.bytes);
    this.#add({
      exchange,
      rule: header ? 'WIRE-004.2' : 'WIRE-019.1',
      field: endOfResponse,
      actual: unreadText(count),
      isText: true,
      expected: `none${header}`,
      ...(header ? { consequence: 'stall', reach: 'data' } : { consequence: 'detail', reach: 'value' }),
    });
  }

  /**
   * Stores a wrong response, unless an equal one is stored or the limit is reached. An offset that the case
   * did not rely on (see `crossChecking`) explains no other failure, so it gets the reach `value`, unless the
   * log itself is wrong.
   */
  #add(wrong: WrongResponse): void {
    const { api, sent, received } = wrong.exchange;
    const isUnused = wrong.partition !== undefined && this.#crossChecked.has(received);
    const reach = isUnused && wrong.reach !== 'log' ? 'value' : wrong.reach;
    const name = `${wrong.rule} ${api} ${wrong.field} ${show(wrong.actual)} ${reach} ${wrong.needsFailure}`;
    const isAfterFault = wrong.isAfterFault ?? this.#hasFault();
    if (!this.#found.has(name) && this.#found.size < mostWrongResponses)
      this.#found.set(name, { ...wrong, reach, isAfterFault, exchange: { api, sent, received } });
  }
}

/** The transcript of a case. */
export class CheckedTranscript extends Transcript {
  readonly responses: ResponseChecks;

  constructor(...args: ConstructorParameters<typeof ResponseChecks>) {
    super();
    this.responses = new ResponseChecks(...args);
  }
}

/** Returns the response checks of a case's transcript; `undefined` for a plain transcript. */
export const responsesOf = (transcript: Transcript): ResponseChecks | undefined =>
  transcript instanceof CheckedTranscript ? transcript.responses : undefined;
