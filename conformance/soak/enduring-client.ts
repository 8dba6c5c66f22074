/**
 * The failover client of a soak. It caches leaders, as real clients do.
 *
 * Units   timeouts are milliseconds before scaling.
 * Errors  a response that cannot be read goes to `onWrongResponse`, and counts as missing. `Stalled` if a
 *         wait times out.
 */

import { CORRUPT_MESSAGE, NONE } from '../../spec/protocol/generated/error-codes.ts';
import { WireConnection } from '../driver/client/connection.ts';
import { FailoverClient } from '../driver/client/failover-client.ts';
import { KafkaClient } from '../driver/client/kafka-client.ts';
import { protocolRetriableErrors } from '../driver/client/retriable-errors.ts';
import { type RecentExchanges, Transcript } from '../driver/client/transcript.ts';
import { CaseEnded, OperationFailed } from '../driver/endings.ts';
import { Restrictions } from '../driver/security/restrictions.ts';
import { grantedMsOf, type StallRule } from '../driver/stall-rule.ts';
import { runningNodes, type Session } from '../driver/subject/session.ts';
import { areNodesPrompt } from '../driver/subject/stalls.ts';
import type { WaitLimits } from '../driver/waits.ts';
import type { MetadataPartition } from '../testkit/cluster/metadata.ts';
import type { Partition } from '../testkit/cluster/partition-requests.ts';
import type { Api, Request, RequestOf, ResponseOf } from '../wire/messages.ts';

export const recoveryTimeoutMs = 200_000;
/** How long the final read waits for a leader or a coordinator. */
export const finalReadMs = 60_000;
/** The pause between two attempts. */
export const intervalMs = 100;
/** The response timeout is longer than a broker needs on a busy machine, and shorter than a pause. */
const limits = { responseTimeoutMs: 8_000, recoveryTimeoutMs, intervalMs };

/** Whether the same request succeeds later after this error. A sound batch never gets CORRUPT_MESSAGE. */
export const isTransient = (errorCode: number): boolean =>
  errorCode !== CORRUPT_MESSAGE && protocolRetriableErrors.has(errorCode);

/** The cluster did not come back. */
export class Stalled extends Error {
  override readonly name = 'Stalled';
}

/**
 * The highest leader epochs that a client has seen. A broker that was paused returns earlier ones until it
 * has the newest metadata.
 */
export class LeaderEpochs {
  readonly #highest = new Map<string, number>();

  /** The rows of Metadata that are not older than what is known. */
  withoutOlder(topic: string, rows: readonly MetadataPartition[]): MetadataPartition[] {
    return rows.filter(({ partitionIndex, leaderEpoch }) => {
      const key = `${topic}-${partitionIndex}`;
      const isOlder = Number(leaderEpoch) < (this.#highest.get(key) ?? -1);
      if (!isOlder) this.#highest.set(key, Number(leaderEpoch));
      return !isOlder;
    });
  }
}

/** Returns the rule for stalls in a soak, which goes on after a failure and so gives up no wait. */
const stallRuleOf = (session: Session): StallRule => ({
  grantedMs: grantedMsOf(session.subject.waits),
  isRecovering: () => false,
  maySkipWaits: false,
  areNodesPrompt: () => areNodesPrompt(session),
  canFail: () => false,
  noteSkipped: () => undefined,
});

export class EnduringClient extends FailoverClient {
  readonly #session: Session;
  readonly #transcript = new Transcript();
  /** The leaders that Metadata named last, by partition; wrong after an election, as in every client. */
  readonly #leaders = new Map<string, number>();
  readonly #leaderEpochs = new LeaderEpochs();
  /** Its work ends with `Stalled` at the next pause. */
  isInterrupted = false;
  /** The limit of `until`. */
  timeoutMs = recoveryTimeoutMs;
  onWrongResponse = (error: CaseEnded): void => {
    throw error;
  };

  constructor(session: Session) {
    const client = new KafkaClient(session, new Transcript());
    client.waits.stallRule = stallRuleOf(session);
    super(client, limits);
    this.#session = session;
  }

  get recentExchanges(): RecentExchanges {
    return this.#transcript.recent();
  }

  get running(): number[] {
    return runningNodes(this.#session).map(({ id }) => id);
  }

  override async ask<Name extends Api>(
    node: number,
    api: Name,
    version: number,
    body: RequestOf<Name>,
  ): Promise<ResponseOf<Name> | undefined> {
    return await this.askFor(node, [api, version, body], (response) => response);
  }

  /** One request, and what `read` finds in its response. */
  async askFor<Name extends Api, Result>(
    node: number,
    request: Request<Name>,
    read: (response: ResponseOf<Name>) => Result,
  ): Promise<Result | undefined> {
    try {
      const response = await super.ask(node, ...request);
      return response && read(response);
    } catch (error) {
      if (!(error instanceof CaseEnded) || error.ending.kind !== 'unexpected') throw error;
      this.onWrongResponse(error);
      await this.disconnect([node]);
      return undefined;
    }
  }

  /** Repeats an attempt until it has a result, each time with the next broker for `askAny`. */
  async until<Result>(what: string, attempt: () => Promise<Result | undefined>): Promise<Result> {
    const value = await this.within(this.timeoutMs, attempt);
    if (value === undefined) throw new Stalled(`the cluster did not recover: ${what}`);
    return value;
  }

  /** Every wait can be interrupted. */
  protected override polling<Value>(read: () => Promise<Value>): [() => Promise<Value>, WaitLimits] {
    const [next, waitLimits] = super.polling(read);
    return [next, { ...waitLimits, pause: this.pause }];
  }

  /**
   * The partitions of a topic in the Metadata of one broker, by default of any, without those of which it
   * knows less than this client.
   */
  async partitions(topic: string, node?: number): Promise<MetadataPartition[]> {
    const body = { topics: [{ name: topic }], allowAutoTopicCreation: false };
    const response = await this.call(node, 'Metadata', body, 9);
    return this.#leaderEpochs.withoutOlder(topic, response?.topics[0]?.partitions ?? []);
  }

  /** Makes one attempt at the leader that this client knows of. After a failure it forgets all leaders. */
  async atLeader<Result extends { readonly errorCode: number | undefined }>(
    { topic, index }: Partition,
    attempt: (leader: number) => Promise<Result | undefined>,
  ): Promise<Result | undefined> {
    const leader = this.#leaders.get(`${topic}-${index}`) ?? (await this.findLeader(topic, index));
    const result = await attempt(leader);
    if (result?.errorCode !== NONE) this.#leaders.clear();
    return result;
  }

  /** The leader of a partition, as soon as Metadata names one that runs. */
  async findLeader(topic: string, partition: number): Promise<number> {
    this.nextBroker();
    const found = await this.until(`${topic}-${partition} has no leader`, async () => {
      const rows = await this.partitions(topic);
      const leader = rows.find(({ partitionIndex }) => partitionIndex === partition)?.leaderId;
      return runningNodes(this.#session).find(({ id }) => id === leader)?.id;
    });
    this.#leaders.set(`${topic}-${partition}`, found);
    return found;
  }

  /** Waits, by default as long as between two attempts; ends the work of a client that was closed. */
  readonly pause = async (ms = intervalMs): Promise<void> => {
    if (this.isInterrupted) throw new Stalled('the client was closed');
    await this.client.sleep(ms);
  };

  async close(): Promise<void> {
    this.isInterrupted = true;
    await this.disconnect();
  }

  /** Also a refused login is a value: a broker that is starting may not know the account yet. */
  override async connect(node: number): Promise<WireConnection | undefined> {
    try {
      const opened = await WireConnection.open(this.#session, this.#transcript, node);
      opened.restrictions = new Restrictions(this.#session);
      return opened;
    } catch (error) {
      if (error instanceof OperationFailed) return undefined;
      throw error;
    }
  }
}
