/**
 * Runs generated steps on one subject so that the responses do not depend on timing, and keeps the
 * exchanges.
 *
 * A step first prepares the *fixtures* that it names: topics, groups and transactions in a known state, such
 * as `@topic-plain`. After a write it waits until the subject is at rest, and describes the state. A group
 * has one member at a time, so that no JoinGroup or SyncGroup is held.
 */
import { MEMBER_ID_REQUIRED, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { asList, hasError } from '../../driver/client/destinations.ts';
import { leaderErrors } from '../../driver/client/retriable-errors.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { Tree } from '../../wire/tree.ts';
import {
  changesMetadata,
  describePartitions,
  describeTransaction,
  descriptionsAfter,
  isWrite,
} from './descriptions.ts';
import { fixtures, step } from './fixtures.ts';
import type { MetadataBarrier } from './metadata-barrier.ts';
import type { Resolved } from './resolve.ts';
import type { Exchange, Sender } from './sender.ts';
import type { RequestStep } from './templates.ts';

export interface Recorded extends Exchange {
  /** Identifies the exchange, in the same way on all subjects. */
  readonly key: string;
  /** The index of its step. */
  readonly step: number;
  readonly role: 'fixture' | 'step' | 'description';
  /** The name that it prepares. */
  readonly fixture?: string;
}

type Place = Pick<Recorded, 'key' | 'role' | 'fixture'>;

const success: ReadonlySet<unknown> = new Set([NONE]);
/** Whether requests of this API can end a transaction. */
const endsTransaction = (api: string): boolean => api === 'EndTxn' || api === 'InitProducerId';

export class Sequence {
  readonly exchanges: Recorded[] = [];
  /** All that its requests have named. */
  readonly names = new Set<string>();
  /** The index of the current step. */
  at = -1;
  readonly #sender: Sender;
  readonly #barrier: MetadataBarrier;
  /** For each transactional id and the fetch session, the topics and groups that were named with it. */
  readonly #partners = new Map<string, readonly string[]>();
  /**
   * The groups whose `consumer.assignment.interval.ms` has been set to 0, so that assignments come at once.
   */
  readonly #withoutInterval = new Set<string>();

  constructor(sender: Sender, barrier: MetadataBarrier) {
    this.#sender = sender;
    this.#barrier = barrier;
  }

  /** Whether a request has got no response. Further steps could overtake it. */
  get hasHung(): boolean {
    return this.exchanges.some(({ outcome }) => outcome === 'no response');
  }

  /**
   * Runs a step, and then describes what it has changed. Returns the exchange of the step itself, unless the
   * subject lacks its API.
   */
  async run(next: RequestStep): Promise<Recorded | undefined> {
    const key = String(++this.at);
    const done = await this.#perform(next, { role: 'step', key });
    for (const description of done && !this.hasHung ? descriptionsAfter(done.api, done.names, done.body) : [])
      await this.#perform(description, { role: 'description', key: `${key} ${JSON.stringify(description)}` });
    return done;
  }

  /** Prepares the fixtures that the step is the first to name. */
  async prepare(next: RequestStep): Promise<void> {
    for (const name of this.#sender.resolve(next)?.names ?? []) {
      if (this.names.has(name)) continue;
      this.names.add(name);
      for (const [at, each] of (fixtures[name]?.steps(name) ?? []).entries())
        await this.#perform(each, { role: 'fixture', fixture: name, key: `${name} ${at}` });
    }
  }

  /** Prepares and sends one step, records its exchange, and waits until its effects have settled. */
  async #perform(next: RequestStep, place: Place): Promise<Recorded | undefined> {
    if (!this.#sender.client.versions(next.do)) return await this.#inPlaceOf(next, place.role);
    await this.prepare(next);
    await this.#before(this.#sender.resolve(next)!);
    const exchange = (await this.#sender.send(next))!;
    const recorded = { ...exchange, names: this.#withPartners(exchange), ...place, step: this.at };
    this.exchanges.push(recorded);
    if (typeof exchange.outcome === 'string') return recorded;
    if (
      exchange.outcome.errorCode === MEMBER_ID_REQUIRED &&
      exchange.body.memberId === '' &&
      exchange.outcome.memberId
    )
      await this.#perform(
        { ...next, request: { ...next.request, memberId: '$member' } },
        { ...place, key: `${place.key} again` },
      );
    await this.#untilAtRest(exchange);
    return recorded;
  }

  /**
   * Replaces a step whose API the subject lacks: without CreateTopics the topics of fixtures are created
   * automatically.
   */
  async #inPlaceOf({ do: api, request }: RequestStep, role: Recorded['role']): Promise<undefined> {
    if (api !== 'CreateTopics' || role !== 'fixture') return;
    const name = String(asList(request.topics)[0]!.name);
    await this.#sender.client.createTopic(name.replace('@', this.#sender.known.prefix), {
      mayHaveMore: true,
    });
    await this.#sender.send(describePartitions(name));
  }

  /**
   * Returns the names that a request affects, with those that its transaction or fetch session has used
   * before.
   */
  #withPartners({ api, names }: Exchange): string[] {
    const owner = names.find((name) => name === '@session' || (name.startsWith('@txn') && isWrite(api)));
    if (owner === undefined) return [...names];
    const all = [...new Set([...names, ...(this.#partners.get(owner) ?? [])])];
    this.#partners.set(owner, all);
    return owner === '@session' || endsTransaction(api) ? all : [...names];
  }

  /** Sends what must precede a request, such as the query for a log directory. */
  async #before({ api, body }: Resolved): Promise<void> {
    const { known } = this.#sender;
    const groupId = known.nameOf(body.groupId);
    const member = known.members.get(groupId);
    const replacesMember = member?.instance && member.instance === body.groupInstanceId;
    if (api === 'JoinGroup' && body.memberId === '' && member && !replacesMember)
      await this.#perform(step('LeaveGroup', { groupId }), { role: 'step', key: `${this.at} leave` });
    if (api === 'ConsumerGroupHeartbeat' && groupId !== '' && !this.#withoutInterval.has(groupId)) {
      this.#withoutInterval.add(groupId);
      const configs = [{ name: 'consumer.assignment.interval.ms', value: '0' }];
      await this.#sender.send(
        step('IncrementalAlterConfigs', { resources: [{ resourceName: groupId, configs }] }),
      );
      await this.#barrier.pass();
    }
    if (api === 'AlterReplicaLogDirs' && known.logDir === '') {
      const { results } = await this.#sender.ask(step('DescribeLogDirs', { topics: [] }));
      known.logDir = asList(results)[0]?.logDir || '/';
      known.labels.set(known.logDir, 'the log directory');
    }
  }

  /** Waits until the background work that a request has started has ended. */
  async #untilAtRest({ api, body, names, outcome }: Exchange): Promise<void> {
    if (endsTransaction(api) && body.transactionalId)
      await this.#until(
        describeTransaction(names[0]!),
        ({ transactionStates }) =>
          !String(asList(transactionStates)[0]?.transactionState).startsWith('Prepare'),
      );
    // No two appends get the same time.
    if (endsTransaction(api) || api === 'Produce' || api === 'WriteTxnMarkers')
      await this.#sender.client.sleep(2);
    if (!changesMetadata(api) || body.validateOnly || !hasError(outcome, success)) return;
    await this.#barrier.pass();
    if (!/^(CreateTopics|DeleteTopics|CreatePartitions)$/.test(api)) return;
    const { leaders } = this.#sender.known;
    for (const name of names) {
      leaders.delete(name);
      await this.#sender.send(describePartitions(name));
      if (leaders.has(name) && api === 'CreateTopics')
        await this.#until(
          step('ListOffsets', { topics: [{ name }] }),
          (response) => !hasError(response, leaderErrors),
        );
    }
  }

  /** Repeats a request until its response satisfies `isDone` or the time is up. */
  async #until(question: RequestStep, isDone: (response: Tree) => boolean): Promise<void> {
    const ask = async (): Promise<Tree> => await this.#sender.ask(question);
    await this.#sender.client.within(thresholds.metadataMs, ask, isDone, { intervalMs: 5 });
  }
}
