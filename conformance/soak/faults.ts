/**
 * Performs the plan of a soak: each fault meets traffic, and the cluster has recovered before the next one.
 *
 * Errors  `Stalled` when the cluster does not recover.
 */

import type { OperationName } from '../driver/subject/operations.ts';
import type { Situation } from '../faults/scene.ts';
import { situations } from '../faults/situations.ts';
import { electPreferred, reassign } from '../faults/steps/moves.ts';
import type { ClusterWatch } from '../judging/acknowledged/state/cluster-watch.ts';
import type { EnduringClient } from './enduring-client.ts';
import { countFaults, type Fault, type FaultCounts } from './fault-plan.ts';
import type { History } from './history.ts';
import { loseUnflushed } from './log-files.ts';
import { rest, type SoakSituations } from './soak-situations.ts';
import { untilInSync } from './soak-topics.ts';

export interface FaultParts {
  readonly client: EnduringClient;
  readonly history: History;
  readonly watch: ClusterWatch;
  readonly driver: SoakSituations;
  /** The current topic of the load. */
  readonly topic: () => string;
  readonly random: (bound: number) => number;
}

const disturbing: readonly OperationName[] = ['node.stop', 'node.pause', 'node.isolate', 'link.set'];

export class Faults {
  readonly #parts: FaultParts;
  readonly #begun: { readonly fault: Fault; isPerformed: boolean }[] = [];
  #lastBeganMs = 0;
  #lostBytes = 0;

  constructor(parts: FaultParts) {
    this.#parts = parts;
  }

  get done(): number {
    return this.#begun.length;
  }

  get counts(): FaultCounts {
    this.#notePerformed();
    const performed = this.#begun.filter(({ isPerformed }) => isPerformed).map(({ fault }) => fault);
    return countFaults(performed, this.#lostBytes);
  }

  /** Injects one fault, ends it, and returns what happened. */
  async inject(fault: Fault): Promise<string> {
    this.#notePerformed();
    this.#begun.push({ fault, isPerformed: fault === 'move' });
    this.#lastBeganMs = this.#parts.watch.nowMs();
    if (fault === 'move') return await this.#moveLeader();
    const victim = await this.#parts.driver.play(this.#situationOf(fault));
    if (fault === 'rest') return 'no fault';
    return fault === 'new-controller' ? fault : `${fault}, broker ${victim}`;
  }

  async recovered(): Promise<void> {
    const { client, history, topic, driver } = this.#parts;
    if (!history.mayHaveLoss && !driver.hasIncompleteIsr)
      await untilInSync(client, topic(), history.acknowledged.length);
  }

  /**
   * Waits until each partition has acknowledged another record, and has so many. After a loss none has to.
   */
  async untilWritten(atLeast = 0): Promise<void> {
    const { client, history } = this.#parts;
    const before = [...history.acknowledged];
    const hasGrown = (count: number, partition: number): boolean =>
      count > before[partition]! && count >= atLeast;
    await client.until(
      'not every partition accepts records',
      async () => history.mayHaveLoss || history.acknowledged.every(hasGrown) || undefined,
    );
  }

  /** The subject may refuse a fault, and a situation may end before it. */
  #notePerformed(): void {
    const last = this.#begun.at(-1);
    if (last === undefined) return;
    last.isPerformed ||= this.#parts.watch.calls.some(
      ({ operation, atMs, doneMs, error }) =>
        atMs > this.#lastBeganMs && doneMs !== undefined && !error && disturbing.includes(operation),
    );
  }

  /** A broker returns with less data only when the load has gone on without it. */
  #situationOf(fault: Exclude<Fault, 'move'>): Situation {
    if (fault === 'rest') return rest;
    if (fault !== 'lost-tail' && fault !== 'wiped') return situations[fault];
    const { history, topic, random } = this.#parts;
    const { needs, make } = situations[fault === 'wiped' ? fault : 'killed'];
    return {
      needs,
      make: async (scene) => {
        await make(scene);
        await this.untilWritten();
        for (const partition of fault === 'wiped' ? [] : history.acknowledged.keys())
          this.#lostBytes += await loseUnflushed(
            scene.judge.cluster.disk(scene.victim),
            topic(),
            partition,
            random,
          );
      },
    };
  }

  async #moveLeader(): Promise<string> {
    const { client, history, topic, random } = this.#parts;
    const partition = random(history.acknowledged.length);
    const from = await client.findLeader(topic(), partition);
    const others = client.running.filter((node) => node !== from);
    const to = others[random(others.length)]!;
    const moved = { partition: { topic: topic(), index: partition } };
    // Both requests are repeated, because the controller may change meanwhile.
    await client.until(`broker ${to} does not become the leader of ${topic()}-${partition}`, async () => {
      const row = (await client.partitions(topic())).find(
        ({ partitionIndex }) => partitionIndex === partition,
      );
      if (row === undefined) return undefined;
      if (row.leaderId === to) return true;
      const followers = row.replicaNodes.filter((node) => node !== to);
      await reassign(client, new Map([[moved, [to, ...followers]]]));
      await electPreferred(client, [moved]);
      return undefined;
    });
    return `moved the leader of partition ${partition} from broker ${from} to broker ${to}`;
  }
}
