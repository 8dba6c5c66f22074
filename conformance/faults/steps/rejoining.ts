/**
 * Decides without a retry that a replica does not return to the ISR.
 *
 * Shape   a busy machine explains a timeout, but not a cluster whose brokers all answer promptly, and in
 *         which nothing changes for longer than any request takes to time out.
 * Units   milliseconds.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { replicasInSync } from '../../testkit/cluster/durable-topics.ts';
import type { KnownLog } from '../workload/known-log.ts';
import { describe } from '../workload/requests.ts';
import type { Workload } from '../workload/workload.ts';

const intervalMs = 1_000;

interface AbsentReplica {
  readonly log: KnownLog;
  readonly node: number;
}

/**
 * Lists the replicas that the Metadata of their leader shows outside the ISR. Returns `undefined` if a broker
 * does not describe every partition.
 */
async function absentReplicas({ brokers, intact }: Workload): Promise<AbsentReplica[] | undefined> {
  const absent: AbsentReplica[] = [];
  for (const asked of brokers.running) {
    const views = await describe(brokers, intact, asked);
    if (views.size < intact.length) return undefined;

    for (const [log, { leader, replicas, isr }] of views)
      for (const node of leader === asked ? replicas : [])
        if (!isr.includes(node)) absent.push({ log, node });
  }
  return absent;
}

/**
 * Returns a function to call repeatedly during a wait for complete ISRs. It fails the requirement, and ends
 * the work, once the same replicas have been absent for long while all brokers answered promptly.
 */
export function watchRejoining(workload: Workload): () => Promise<void> {
  const { client, cluster, enforces } = workload.judge;
  const requirement = replicasInSync(workload.brokers, 'the topics').promisedBy as RequirementId | undefined;
  const statedMs = Math.max(thresholds.rejoinMs, 2 * workload.brokers.failoverMs);
  const certainMs = Math.max(statedMs, cluster.scaled(statedMs));
  let unchanged: { readonly names: string; readonly sinceMs: number } | undefined;
  let lookedMs = -Infinity;

  return async () => {
    const { monotonicMs: nowMs } = await client.now();
    if (!requirement || !enforces(requirement) || nowMs - lookedMs < intervalMs) return;

    const absent = (await absentReplicas(workload)) ?? [];
    const names = absent.map(({ log, node }) => `${log.name} ${node}`).join();
    const previousMs = lookedMs;
    lookedMs = (await client.now()).monotonicMs;
    const isPrompt = lookedMs - previousMs < intervalMs + thresholds.stallMs;
    if (!isPrompt || names !== unchanged?.names) unchanged = { names, sinceMs: lookedMs };
    if (absent[0] === undefined || lookedMs - unchanged.sinceMs < certainMs) return;

    const { log, node } = absent[0];
    const what = `broker ${node} in the ISR of ${log.name}`;
    const actual = `absent for ${Math.round(certainMs / 1000)} s after all faults had ended, although all brokers answered promptly`;
    log.advise(requirement, what, actual, 'present', {
      consequence: 'stall',
      after: [],
      message: `${what} was ${actual}`,
    });
    workload.brokers.hasIncompleteIsr = true;
    throw new CaseEnded({ kind: 'stopped' });
  };
}
