/**
 * A consumer that changes its subscription, between names and expressions, and its protocol, while the others
 * of its group go on.
 *
 * Shape   a `Membership` speaks one of the two protocols. No records are read.
 * Units   virtual milliseconds.
 * Errors  `Violation` if a stable group reads only a part of a topic, or a partition twice. `unfinished`
 *         names a partition without its one owner.
 */
import type { TopicImage } from '../../cluster/metadata/image.ts';
import { isInternalTopic } from '../../cluster/metadata/topic-name.ts';
import { Violation } from '../violation.ts';
import { ClassicMembership } from './classic-membership.ts';
import { type ClientContext, LASTING_TOPIC, SHORT_LIVED_TOPICS } from './client.ts';
import { ConsumerMembership } from './consumer-membership.ts';
import { GROUP, includesTopic, type Membership, type Subscription } from './membership.ts';
import { type Script, ScriptedClient } from './scripted-client.ts';

const EXPRESSIONS = ['', '', 'ord.*', '(orders|invoices)', '.*(ents|urns)'];
const HEARTBEAT_MS = 250;
/** Each of these actions follows one in so many heartbeats. */
const ONE_IN = { names: 12, expression: 6, protocol: 30, metadata: 4, describe: 4 };

export class Consumer extends ScriptedClient {
  /** All consumers of the group. */
  readonly #group: Consumer[];
  #subscription: Subscription = { topics: [], expression: '' };
  #membership: Membership | undefined;
  #memberships = 0;

  constructor(name: string, context: ClientContext, group: Consumer[]) {
    super(name, context);
    this.#group = group;
    group.push(this);
  }

  override get unfinished(): string | undefined {
    for (const topic of this.context.image().topics.values())
      for (const partition of isInternalTopic(topic.name) ? [] : topic.partitions.keys()) {
        const readers = this.#group.filter((one) => includesTopic(one.#subscription, topic.name));
        const owners = this.#group.filter((one) => one.#membership?.owns(topic, partition));
        const [owner] = owners;
        if (owner === undefined ? readers.length === 0 : owners.length === 1 && readers.includes(owner))
          continue;
        const [owning, reading] = [owners, readers].map(
          (some) => some.map(({ name }) => name).join(', ') || 'nobody',
        );
        return `${topic.name}-${partition} does not have one owner among its subscribers (${owning} of ${reading})`;
      }
    return undefined;
  }

  protected *run(): Script {
    const usesNames = this.draw('uses names', 2) === 0;
    this.#changeSubscription(usesNames, true);
    for (let coordinator: number | undefined; ; yield* this.pause(HEARTBEAT_MS)) {
      coordinator ??= yield* this.coordinatorOf('group', GROUP);
      this.#membership ??= this.#newMembership();
      if (!(yield* this.#membership.heartbeat(coordinator, this.#subscription))) {
        coordinator = undefined;
        continue;
      }
      if (this.#isTimeFor('metadata')) yield* this.refresh();
      if (this.#isTimeFor('describe') && !this.context.isZk) yield* this.#checkDescription(coordinator);
      if (this.isFinishing) continue;
      this.#changeSubscription(usesNames && this.#isTimeFor('names'), this.#isTimeFor('expression'));
      if (!this.#isTimeFor('protocol')) continue;
      yield* this.#membership.leave(coordinator);
      this.#membership = undefined;
    }
  }

  #isTimeFor(what: keyof typeof ONE_IN): boolean {
    return this.draw(`time for ${what}`, ONE_IN[what]) === 0;
  }

  #changeSubscription(ofNames: boolean, ofExpression: boolean): void {
    const { topics, expression } = this.#subscription;
    this.#subscription = {
      topics: ofNames
        ? [LASTING_TOPIC, ...SHORT_LIVED_TOPICS].filter(() => this.draw('name', 3) === 0)
        : topics,
      expression: ofExpression ? this.pick('expression', EXPRESSIONS)! : expression,
    };
  }

  #newMembership(): Membership {
    if (this.context.isZk || this.draw('protocol', 3) === 0) return new ClassicMembership(this);
    return new ConsumerMembership(this, `${this.name}-${++this.#memberships}`);
  }

  *#checkDescription(coordinator: number): Script {
    const answer = yield* this.call(coordinator, 'ConsumerGroupDescribe', 1, { groupIds: [GROUP] });
    const [group] = answer?.groups ?? [];
    if (group?.groupState !== 'Stable') return;
    const assigned = group.members.flatMap(({ assignment }) => assignment.topicPartitions);
    for (const topic of this.context.image().topics.values()) {
      const owned = assigned.flatMap(({ topicId, partitions }) => (topicId === topic.id ? partitions : []));
      if (owned.length > 0) checkOwners(topic, owned);
    }
  }
}

function checkOwners({ name, partitions }: TopicImage, owned: readonly number[]): void {
  for (const partition of partitions.keys()) {
    const owners = owned.filter((one) => one === partition).length;
    if (owners !== 1)
      throw new Violation(
        `the stable group ${GROUP} reads the topic of ${name}-${partition}, which has ${owners} owners`,
      );
  }
}
