/**
 * An administrator who moves a partition to two or three replicas, and then repeats, replaces or cancels this
 * request.
 *
 * Errors  none: `MetadataChecks` finds a reassignment that ends too early, and `notInSync` one that does not
 *         end.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { KnownPartition } from './client.ts';
import { type Script, ScriptedClient } from './scripted-client.ts';

const SEQUELS = ['repeat', 'replace', 'cancel'] as const;
const TIMEOUT_MS = 1_500;
const MOST_PAUSE_MS = 2_000;

export class Reassigner extends ScriptedClient {
  protected *run(): Script {
    const sequels = this.someOf('sequels', SEQUELS);
    while (!this.isFinishing) {
      const found = this.pick('partition', this.partitions);
      let replicas = this.#drawReplicas();
      if (found !== undefined) yield* this.#reassign(found, replicas);
      for (let left = this.draw('requests', 3); found !== undefined && left > 0; left--) {
        const sequel = this.pick('sequel', sequels);
        if (sequel === 'replace') replicas = this.#drawReplicas();
        yield* this.#reassign(found, sequel === 'cancel' ? null : replicas);
      }
      yield* this.refresh(1 + this.draw('pause', MOST_PAUSE_MS));
    }
  }

  #drawReplicas(): readonly number[] {
    return this.someBrokers(2 + this.draw('replicas', 2));
  }

  /** `null` cancels. */
  *#reassign({ topic, partition }: KnownPartition, replicas: readonly number[] | null): Script {
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, replicas }] }];
    const body = { timeoutMs: TIMEOUT_MS, topics };
    const answer = yield* this.call(this.anyAdministrator(), 'AlterPartitionReassignments', 0, body);
    if (replicas === null && answer?.responses[0]?.partitions[0]?.errorCode === errorCodes.NONE)
      this.context.counts.cancellations++;
  }
}
