/**
 * Finds out whether a node has ended, even before its exit has been reported. An exit that ktck has not
 * caused is a crash, whether or not a case asks for it, because a cluster that survives the loss of one node
 * would otherwise hide it. The runner excuses it only if the case has damaged files or taken a service away,
 * since a correct node may exit then.
 *
 * Units   real milliseconds.
 */
import type { Login } from '../../conformance/driver/security/access.ts';
import { endsWithin } from '../common/ends-within.ts';
import { type Routing, routed } from '../tcp/address-mapping.ts';
import { isListening, metadataAt } from '../tcp/discover.ts';
import type { ClusterMember } from './cluster-member.ts';
import { CommandedNode } from './commanded-node.ts';
import { NodeProcess } from './node-process.ts';
import { exitOf } from './own-node.ts';

const probeTimeoutMs = 500;
/** The time that a process which no longer listens gets to end. */
const endingMs = 3_000;

export class ExitDetection {
  readonly #brokers: readonly ClusterMember[];
  readonly #login: Login;
  readonly #routing: Routing;

  constructor(brokers: readonly ClusterMember[], login: Login, routing: Routing) {
    this.#brokers = brokers;
    this.#login = login;
    this.#routing = routing;
  }

  /** Returns how the node has ended, with the line of its output that says why; `undefined` while it runs. */
  async exitOf(member: ClusterMember): Promise<string | undefined> {
    await this.#awaitExitReport(member, async () => await this.#answers(member, probeTimeoutMs));
    await member.noteExit();
    return await exitOf(member.node);
  }

  /**
   * Notes the exit of the node, if it has ended or is ending. A silent broker counts as running, so that no
   * stop is delayed for long.
   */
  async settle(member: ClusterMember): Promise<void> {
    const { node, plan, state } = member;
    const unlessRefused = async (asking: Promise<boolean>): Promise<boolean> =>
      !(await endsWithin(asking, probeTimeoutMs)) || (await asking);

    await this.#awaitExitReport(
      member,
      async () => await unlessRefused(this.#answers(member, 2 * probeTimeoutMs)),
    );
    // A process closes its ports before the system reports its end.
    if (node instanceof NodeProcess && state === 'running' && node.isRunning) {
      // The ready line of a controller has no address for clients.
      const address = (this.#brokers.includes(member) && node.announced()) || plan.listen;
      const listens = await unlessRefused(isListening(address));
      if (!listens) await endsWithin(node.ended!, endingMs);
    }
    await member.noteExit();
  }

  /** Gives the wait command of a broker time to report an exit, unless the broker seems to run. */
  async #awaitExitReport(member: ClusterMember, seemsToRun: () => Promise<boolean>): Promise<void> {
    const { node, state, isIsolated } = member;
    const shouldAnswer = state === 'running' && !isIsolated && this.#brokers.includes(member);
    if (node instanceof CommandedNode && shouldAnswer) await node.awaitExitUnless(seemsToRun);
  }

  async #answers({ address }: ClusterMember, timeoutMs: number): Promise<boolean> {
    const endpoint = routed({ ...address, ...this.#login }, this.#routing);
    return await metadataAt(endpoint, timeoutMs).then(Boolean, () => false);
  }
}
