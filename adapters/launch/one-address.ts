/**
 * Some clusters are behind a load balancer, so that their Metadata names only one broker. This file presents
 * such a cluster to the cases as one broker, and kills or pauses the nodes behind it.
 *
 * Shape   like a load balancer, it opens all connections at one node until a fault takes that node away. A
 *         fault of the broker hits all nodes. No response is changed.
 */
import {
  type BoundaryFault,
  boundaryFaults,
  type OfferedFault,
} from '../../conformance/driver/subject/boundary-faults.ts';
import type { Capability } from '../../conformance/driver/subject/capabilities.ts';
import type { Answer, OperationName } from '../../conformance/driver/subject/operations.ts';
import type { NodeOutput, Subject } from '../../conformance/driver/subject/subject.ts';
import type { RunningCluster } from './running-cluster.ts';

type AnyAnswer = Answer<OperationName>;

/** The capabilities that need brokers which a case can tell apart. */
const ofSingleNodes: readonly Capability[] = ['partition', 'isolate', 'wipe', 'powerLoss', 'dataDir'];

/** Whether the operation has succeeded and does not report a dead node. */
const isSuccess = (answer: AnyAnswer): boolean =>
  'ok' in answer && !('alive' in answer.ok && !answer.ok.alive);

class OneAddress {
  readonly #subject: Subject;
  readonly #cluster: () => RunningCluster;
  /** The position of the node that gets new connections. */
  #serving = 0;
  /** The node that a fault has killed or paused. */
  #away: number | undefined;
  /** The id of the visible broker, once a cluster has started. */
  #shownIds: readonly number[] = [];

  constructor(subject: Subject, cluster: () => RunningCluster) {
    this.#subject = subject;
    this.#cluster = cluster;
  }

  get #nodes(): number[] {
    return this.#cluster().brokers.map(({ id }) => id);
  }

  /**
   * Performs an operation for the one visible broker. `node.*` goes to all nodes that no fault has taken
   * away, and returns the first failure. A start leaves out the running nodes, because it would kill them.
   * Other operations that name a node go to the serving one.
   */
  async call(operation: OperationName, args: Partial<BoundaryFault>): Promise<AnyAnswer> {
    const callAt = (node: number): Promise<AnyAnswer> =>
      this.#subject.call(operation, { ...args, node } as never);

    if (args.node === undefined) {
      const answer = await this.#subject.call(operation, args as never);
      return operation === 'cluster.start' && 'ok' in answer ? this.#showNewCluster() : answer;
    }
    if (args.kind && boundaryFaults[args.kind].boundary === 'address') {
      const isKill = args.kind === 'hidden-kill';
      if (operation === 'fault.begin') return await this.#takeAway(isKill);
      if (operation === 'fault.end') return await this.#bringBack(isKill);
    }
    if (!operation.startsWith('node.')) return await callAt(this.#nodes[this.#serving]!);

    const present = this.#nodes.filter((node) => node !== this.#away);
    const targets = operation === 'node.start' ? present.filter((node) => this.#hasEnded(node)) : present;
    const answers = await Promise.all(targets.map(callAt));
    const success = operation === 'node.start' ? { ok: { node: this.#cluster().shownBroker! } } : answers[0]!;
    return answers.find((answer) => !isSuccess(answer)) ?? success;
  }

  /** Returns the output of all processes. A stop of the visible broker explains the exit of a node. */
  outputs(sinceMs: number): NodeOutput[] {
    return (this.#subject.outputs?.(sinceMs) ?? []).map((output) =>
      typeof output.node === 'number' ? { ...output, stoppedWith: this.#shownIds } : output,
    );
  }

  #hasEnded(node: number): boolean {
    return !this.#cluster().member(node).node.isRunning;
  }

  /** Resets the choice of nodes, and returns a result of `cluster.start` with only the visible broker. */
  #showNewCluster(): AnyAnswer {
    this.#serving = 0;
    this.#away = undefined;
    const shown = this.#cluster().shownBroker!;
    this.#shownIds = [shown.id];
    return { ok: { nodes: [shown] } };
  }

  /** Kills or pauses the node that has the connections, and gives new ones to the next node. */
  async #takeAway(isKill: boolean): Promise<AnyAnswer> {
    const node = this.#nodes[this.#serving]!;
    this.#away = node;
    this.#serving = (this.#serving + 1) % this.#nodes.length;

    const answer = await (isKill
      ? this.#subject.call('node.stop', { node, how: 'kill' })
      : this.#subject.call('node.pause', { node }));
    return 'ok' in answer ? { ok: {} } : answer;
  }

  async #bringBack(isKill: boolean): Promise<AnyAnswer> {
    const node = this.#away;
    if (node === undefined) return { ok: {} };

    const answer = await this.#subject.call(isKill ? 'node.start' : 'node.resume', { node });
    this.#away = undefined;
    return 'ok' in answer ? { ok: { effect: `the node with KTCK_NODE_ID ${node} is back` } } : answer;
  }
}

/**
 * Wraps the subject so that cases see one broker. A kill and a pause of a hidden node replace the faults that
 * need distinguishable brokers.
 */
export function behindOneAddress(subject: Subject, cluster: () => RunningCluster): Subject {
  const address = new OneAddress(subject, cluster);
  const { capabilities, offeredFaults = [] } = subject;
  const faults: OfferedFault[] = offeredFaults.filter(({ service }) => service !== undefined);
  if (capabilities.has('kill')) faults.push({ kind: 'hidden-kill' });
  if (capabilities.has('pause')) faults.push({ kind: 'hidden-pause' });

  return {
    ...subject,
    capabilities: new Set([...capabilities].filter((each) => !ofSingleNodes.includes(each))),
    mostBrokers: 1,
    offeredFaults: faults,
    outputs: (sinceMs) => address.outputs(sinceMs),
    call: ((operation, args) => address.call(operation, args as Partial<BoundaryFault>)) as Subject['call'],
  };
}
