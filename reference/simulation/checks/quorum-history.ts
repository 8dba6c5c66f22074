/**
 * What must hold in a metadata quorum at every moment, whatever fails.
 *
 *     const history = new QuorumHistory();
 *     const cluster = simQuorum({ voters: 3, seed, faults, watch: history });
 *     cluster.advance(30_000); … history.violations
 *
 * Shape   one leader in an epoch; a voter votes once in an epoch; what one node has seen committed is the
 *         same on all nodes and in all their later processes.
 * Units   offsets count records.
 * Errors  a violation is a sentence.
 */
import type { LoggedBatch } from '../../cluster/quorum/metadata-log.ts';
import type { RaftNode } from '../../cluster/quorum/raft-node.ts';
import type { QuorumWatch } from '../../hosts/sim/sim-quorum.ts';

export class QuorumHistory implements QuorumWatch {
  readonly violations: string[] = [];
  readonly #nodes = new Map<number, RaftNode>();
  /** By epoch. */
  readonly #leaders = new Map<number, number>();
  /** By node and epoch. */
  readonly #votes = new Map<string, number>();
  /** By the offset at which a batch begins. */
  readonly #committed = new Map<number, string>();
  #committedEndOffset = 0;

  get counts(): { readonly committed: number; readonly leaders: number } {
    return { committed: this.#committedEndOffset, leaders: this.#leaders.size };
  }

  get latestElection(): string {
    const [epoch, leader] = [...this.#leaders].at(-1) ?? [];
    return `node ${leader} leads in epoch ${epoch}`;
  }

  /** The running process of a node. */
  node(id: number): RaftNode | undefined {
    return this.#nodes.get(id);
  }

  started(node: number, raft: RaftNode): void {
    this.#nodes.set(node, raft);
  }

  step(): void {
    for (const [id, { election }] of this.#nodes) {
      const { name, electionState } = election.role;
      const { epoch, voted } = electionState;
      if (name === 'Leader') this.#once(this.#leaders, epoch, id, `epoch ${epoch} has the leaders`);
      if (voted !== undefined)
        this.#once(this.#votes, `${id}:${epoch}`, voted.id, `node ${id} votes in epoch ${epoch} for`);
    }
  }

  committed(node: number, { baseOffset, nextOffset, epoch, records, control }: LoggedBatch): void {
    const text = JSON.stringify({ nextOffset, epoch, records, control });
    const known = this.#committed.get(baseOffset);
    if (known === undefined) this.#committed.set(baseOffset, text);
    else if (known !== text)
      this.violations.push(
        `node ${node} commits another batch at offset ${baseOffset} (${text}, not ${known})`,
      );
    this.#committedEndOffset = Math.max(this.#committedEndOffset, nextOffset);
  }

  #once<Key>(values: Map<Key, number>, key: Key, value: number, what: string): void {
    const known = values.get(key);
    if (known === undefined) values.set(key, value);
    else if (known !== value) {
      this.violations.push(`${what} ${known} and ${value}`);
      values.set(key, value);
    }
  }
}
