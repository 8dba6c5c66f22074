/**
 * Decides whether the brokers still have an acknowledged topic after the faults. A broker that has just
 * started may not know it yet. So the topic is lost only if that broker describes a newer one.
 */
import type { ReadPass } from './read-pass.ts';
import type { PartitionCount, TopicState } from './state/topic-state.ts';

export class TopicRead {
  readonly #pass: ReadPass;

  constructor(pass: ReadPass) {
    this.#pass = pass;
  }

  /**
   * Divides the brokers that have answered in this pass by whether they describe all acknowledged partitions.
   */
  #viewsOf({ views, acknowledged }: TopicState): Record<'having' | 'lacking', [number, PartitionCount][]> {
    const fresh = [...views].filter(([, { event }]) => event.atMs > this.#pass.beganMs);
    const having = fresh.filter(([, { count }]) => count >= (acknowledged?.count ?? 0));
    return { having, lacking: fresh.filter((view) => !having.includes(view)) };
  }

  /**
   * Whether at least half of the running brokers have described the whole topic in this pass. A single broker
   * that lacks a topic has another bug than a loss.
   */
  isKnownToHalf(topic: TopicState): boolean {
    return 2 * this.#viewsOf(topic).having.length >= this.#pass.reader.running.length;
  }

  /**
   * Returns whether the topic is decided, and records a violation if most brokers lack it. It is lost with
   * its records if no broker describes it, and disputed if only a minority does in the last pass.
   */
  async decide(topic: TopicState, isLast: boolean): Promise<boolean> {
    const { acknowledged } = topic;
    if (acknowledged === undefined || this.isKnownToHalf(topic)) return true;

    const { having, lacking } = this.#viewsOf(topic);
    if (2 * lacking.length <= this.#pass.reader.running.length) return false;

    const [node, { count, event }] = lacking[0]!;
    const isLost = having.length === 0;
    // Without a fault, a topic that brokers have yet to describe violates a rule about its creation.
    if (this.#pass.journal.calls.length === 0 && !(isLost && topic.wasDescribed)) return false;
    const isDecided = isLost
      ? this.#pass.hasLasted(topic) && (await this.knowsNewerTopic(node, this.#pass.beganMs))
      : isLast;
    if (!isDecided) return false;

    const { topics } = this.#pass.journal.scopes();
    const scope = topics.partition(topic.name, count);
    const violates = isLost ? 'topic' : 'disputed';
    const contradiction = {
      event,
      earlier: acknowledged.event,
      text: event.text,
      about: 'data',
      violates,
    } as const;
    scope.contradict(contradiction);
    if (!isLost) return true;

    for (const { log } of topics.partitionsOf(topic.name).filter(({ index }) => index >= count)) {
      log.displace(log.requiredAt(this.#pass.wallMs), Object.assign(contradiction, { isLoss: true }));
      log.findDisplaced(Infinity);
    }
    topic.acknowledged = count === 0 ? undefined : { count, event };
    return true;
  }

  /**
   * Returns whether the node has described the *control topic*, which the read creates after all others,
   * before this time. If it has not described the topic at all, nor answered since then, this asks the node
   * for it, and then creates it if necessary. Only a later call sees the result.
   */
  async knowsNewerTopic(node: number, beforeMs: number): Promise<boolean> {
    const view = this.#pass.journal.scopes().topics.states.get(this.#pass.controlName)?.views.get(node);
    if (view && (view.count > 0 || view.event.atMs > beforeMs)) return view.event.atMs < beforeMs;
    const metadata = await this.#pass.reader.describe(node, [this.#pass.controlName]);
    const controller = this.#pass.reader.running.find((id) => id === metadata?.controllerId) ?? node;
    if (!this.#pass.journal.scopes().topics.states.get(this.#pass.controlName)?.acknowledged)
      await this.#pass.reader.createTopic(controller, this.#pass.controlName);
    return false;
  }
}
