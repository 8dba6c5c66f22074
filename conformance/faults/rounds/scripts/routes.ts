/**
 * Finds the nodes that hold a *role*, such as the leader of a partition or a coordinator, so that a request
 * can go to them. After a fault the nodes may disagree about that, so it asks them all, and returns each node
 * that is named. One `Routes` looks up each role once.
 */
import { thresholds } from '../../../driver/thresholds.ts';
import { topicNamed } from '../../../testkit/cluster/metadata.ts';
import { offsetFetchRequest } from '../../../testkit/groups/commits.ts';
import type { ResponseOf } from '../../../wire/messages.ts';
import type { RoundSession } from '../session.ts';
import type { Role } from './script.ts';

interface Holders {
  readonly nodes: readonly number[];
  /** Every serving node names the same one. */
  readonly isAgreed: boolean;
}

export class Routes {
  readonly #session: RoundSession;
  readonly #serving: readonly number[];
  readonly #holders = new Map<Role, Promise<Holders>>();
  readonly #metadata = new Map<number, Promise<ResponseOf<'Metadata'> | undefined>>();

  constructor(session: RoundSession, serving: readonly number[]) {
    this.#session = session;
    this.#serving = serving;
  }

  /** Returns each serving node that one of them names for the role. */
  holdersOf(role: Role): Promise<Holders> {
    return this.#holders.getOrInsertComputed(role, async () => {
      const named = await Promise.all(this.#serving.map((node) => this.namedBy(node, role)));
      const votes = named.filter((node) => node === named[0]).length;

      const nodes: number[] = [];
      for (const node of this.#serving)
        if (named.includes(node) && (await this.#isReady(node, role))) nodes.push(node);
      return { nodes, isAgreed: votes === this.#serving.length };
    });
  }

  /** Returns the holder of the role according to this node, or the node itself where any broker will do. */
  async namedBy(node: number, role: Role): Promise<number | undefined> {
    const session = this.#session;
    if (role === 'broker') return node;
    if (role !== 'controller' && 'key' in role) {
      const version = session.context.client.version('FindCoordinator', 3);
      const body = { key: role.key, ...(role.keyType === 'transaction' && { keyType: 1 }) };
      return (await session.succeed(node, ['FindCoordinator', version, body], thresholds.stallMs))?.nodeId;
    }

    const metadata = await this.#metadata.getOrInsertComputed(node, () =>
      session.ask(node, session.metadataRequest(session.durableTopics), thresholds.stallMs),
    );
    if (role === 'controller') return this.#serving.find((id) => id === metadata?.controllerId) ?? node;
    const rows = metadata && topicNamed(metadata, role.topic)?.partitions;
    return rows?.find(({ partitionIndex }) => partitionIndex === role.index)?.leaderId;
  }

  /**
   * Whether a group coordinator answers an OffsetFetch with RequireStable. Until then its state may lag
   * (AMB-GOF-2). Any other role is ready at once.
   */
  async #isReady(node: number, role: Role): Promise<boolean> {
    const isGroup = typeof role === 'object' && 'key' in role && role.keyType === 'group';
    if (!isGroup) return true;

    const { context, partition } = this.#session;
    const request = offsetFetchRequest(context, role.key, partition.topic, [0]);
    return (await this.#session.succeed(node, request, thresholds.stallMs)) !== undefined;
  }
}
