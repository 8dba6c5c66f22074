/**
 * Takes what ordinary cases leave on their shared cluster as the workload for a restart and a kill of all nodes.
 *
 * Shape   one attempt of each case keeps its topics, and gets its result after the last read. So a difference fails the
 *         case that has made the state, and a run of this case alone repeats it.
 */
import type { CaseDefinition } from '../../../case.ts';
import { Permits } from '../../../driver/permits.ts';
import type { Session } from '../../../driver/session.ts';
import type { AcknowledgedData } from '../../../timeline/acknowledged-data.ts';
import { isSecured } from '../../plan.ts';
import type { ClusterHost } from '../cluster-host.ts';
import type { CaseData } from './case-data.ts';
import { endFaults } from './end-faults.ts';
import { withoutResult } from './reader.ts';

/** More would slow down the cases that follow on the cluster. */
const [mostPartitions, mostBytes] = [32, 256 * 1024];
const readsAtOnce = 32;
/** After the deadline of a recovery, reads begin for so much longer. */
const overtimeMs = 60_000;

/** Other cases have a cluster to themselves, or nearly, so that each would need its own restarts. */
export function isWorkload(definition: CaseDefinition, { subject, config = {}, limits }: Session): boolean {
  const { destructive, mayCrash, mayDamage, controllers } = definition;
  const isOrdinary =
    !destructive && !mayCrash && !mayDamage && controllers === undefined && !isSecured(definition);
  return (
    isOrdinary &&
    Object.keys(config).length === 0 &&
    limits?.maxTopics === undefined &&
    stopsOf(subject).length > 0
  );
}

export function isWorthKeeping({ topics, partitions }: AcknowledgedData): boolean {
  const count = topics.reduce((sum, { acknowledged }) => sum + acknowledged!.count, 0);
  return (
    count > 0 &&
    count <= mostPartitions &&
    partitions.reduce((sum, { log }) => sum + log.sent.bytes, 0) <= mostBytes
  );
}

function stopsOf({ capabilities, refusesRestart }: Session['subject']): ('clean' | 'kill')[] {
  if (!capabilities.has('lifecycle')) return [];
  return [
    ...(refusesRestart ? [] : (['clean'] as const)),
    ...(capabilities.has('crash') ? (['kill'] as const) : []),
  ];
}

/** Returns why a node has not started again. `onFinding` gets data in which a read has found a fault. After a loss it is not read again. */
export async function restartWith(
  host: ClusterHost,
  kept: readonly CaseData[],
  mayGoOn: () => boolean,
  onFinding: (data: CaseData) => Promise<void>,
): Promise<string | undefined> {
  const permits = new Permits(host.subject.clock === 'real' ? readsAtOnce : 1);
  let open = kept;
  const forEach = async (work: (data: CaseData) => Promise<void>): Promise<unknown> =>
    await Promise.all(
      open.map(async (data) => await permits.use(async () => mayGoOn() && (await work(data)))),
    );
  const stops = stopsOf(host.subject);
  await forEach(async (data) => await data.readBeforeRestart('before the restart'));
  for (const how of stops) {
    if (!mayGoOn() || open.length === 0) break;
    // A clean stop may wait for the other nodes, so they restart in turn if a kill of all follows.
    const { isDone, refusal } = await restartAll(host, how, how !== stops.at(-1));
    if (refusal !== undefined) await forEach(async (data) => await data.giveUp());
    if (!isDone) return refusal;
    const value = how === stops.at(-1) ? undefined : 'before the kill';
    await forEach(async (data) => {
      const known = data.acknowledged.findings.length;
      await (data.journal.nowMs() > data.deadlineMs + overtimeMs ? data.giveUp() : data.read(true, value));
      if (data.readBack?.lost || data.acknowledged.findings.length > known) await onFinding(data);
    });
    // A further restart might repair what cannot be read now.
    open = open.filter(({ undecided, readBack }) => undecided.length === 0 && !readBack?.lost);
  }
  return undefined;
}

async function restartAll(
  { session, subject, watch }: ClusterHost,
  how: 'clean' | 'kill',
  isInTurn: boolean,
): Promise<{ isDone: boolean; refusal?: string | undefined }> {
  const { nodes, controllers = [], zookeeper } = session;
  const ids = [...nodes.map(({ id }) => id), ...(zookeeper === undefined ? controllers : [])];
  const all = subject.stopsAllNodes ? ids.slice(0, 1) : ids;
  for (const some of isInTurn ? all.map((node) => [node]) : [all]) {
    const answers = await Promise.all(
      some.map(async (node) => await subject.call('node.stop', { node, how }).catch(withoutResult)),
    );
    const refusal = await endFaults(watch, session);
    if (refusal !== undefined || !answers.every((answer) => answer && 'ok' in answer))
      return { isDone: false, refusal };
  }
  return { isDone: true };
}
