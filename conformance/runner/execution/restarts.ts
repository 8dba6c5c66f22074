/**
 * Takes what ordinary cases leave on their shared cluster as the workload for a restart and a kill of all
 * nodes.
 *
 * Shape   one attempt of each case keeps its topics. What the reads find counts for one test of the whole
 *         run, `restartTest`, and a run of only that case repeats it.
 */

import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import type { CaseDefinition, CaseFacts } from '../../case.ts';
import { Permits } from '../../driver/permits.ts';
import type { Session } from '../../driver/subject/session.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { AcknowledgedData } from '../../judging/acknowledged/acknowledged-data.ts';
import { readBeforeRestart } from '../../judging/acknowledged/before-restart.ts';
import type { CaseData } from '../../judging/acknowledged/case-data.ts';
import { readAfterRestart } from '../../judging/acknowledged/check-data.ts';
import { endFaults } from '../../judging/acknowledged/end-faults.ts';
import { withoutResult } from '../../judging/acknowledged/reader.ts';
import { restartTest } from '../../judging/result.ts';
import { isSecured } from '../case-groups.ts';
import type { ClusterHost } from './cluster-host.ts';

const readsAtOnce = 32;

/** Describes the restart as a test. It has no steps of its own, and cannot be selected. */
export const restartDefinition: CaseFacts = {
  id: restartTest,
  why: 'The data that any test has left must survive a restart and a kill of all nodes.',
  checks: ofAcknowledgedData,
  run: async () => undefined,
};

/**
 * Whether the data of the case is kept for the restart: it is an ordinary case, on a default cluster that
 * ktck can restart. Other cases have a cluster to themselves, or nearly, so that each would need its own
 * restarts.
 */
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

/** Whether the data has partitions, and is small enough to stay for the restart. */
export function isWorthKeeping({ topics, partitions }: AcknowledgedData): boolean {
  const count = topics.reduce((sum, { acknowledged }) => sum + acknowledged!.count, 0);
  return (
    count > 0 &&
    count <= thresholds.keptPartitions &&
    partitions.reduce((sum, { log }) => sum + log.sent.bytes, 0) <= thresholds.keptBytes
  );
}

/**
 * Returns the ways in which the subject's nodes can be stopped and started again, in the order of their use.
 */
function stopsOf({ capabilities, refusesRestart }: Session['subject']): ('clean' | 'kill')[] {
  if (!capabilities.has('restart')) return [];
  return [
    ...(refusesRestart ? [] : (['clean'] as const)),
    ...(capabilities.has('kill') ? (['kill'] as const) : []),
  ];
}

/**
 * Restarts all nodes cleanly and then after a kill, as far as the subject supports that, and reads the kept
 * data before and after each restart. Returns why a node has not started again. `onRead` gets the data after
 * each read. It also writes new records before each restart.
 */
export async function restartWith(
  host: ClusterHost,
  kept: readonly CaseData[],
  mayGoOn: () => boolean,
  onRead: (data: CaseData) => Promise<void>,
): Promise<string | undefined> {
  const permits = new Permits(host.subject.clock === 'real' ? readsAtOnce : 1);
  const open = (): CaseData[] => kept.filter(({ isFinal }) => !isFinal);
  const forEach = async (work: (data: CaseData) => Promise<void>): Promise<unknown> =>
    await Promise.all(
      open().map(async (data) => await permits.use(async () => mayGoOn() && (await work(data)))),
    );

  const stops = stopsOf(host.subject);
  await forEach(async (data) => {
    await readBeforeRestart(data, 'before the restart');
    if (data.isFinal || data.acknowledged.violations.length > 0) await onRead(data);
  });

  for (const how of stops) {
    if (!mayGoOn() || open().length === 0) break;
    const isLast = how === stops.at(-1);
    // A clean stop may wait for the other nodes, so they restart in turn if a kill of all follows.
    const refusal = await restartAll(host, how, !isLast);
    if (refusal !== undefined) {
      for (const data of open()) await data.giveUp('a node did not start again');
      return refusal;
    }
    await forEach(async (data) => {
      await readAfterRestart(data, isLast ? undefined : 'before the kill');
      // A further restart might repair what cannot be read now.
      data.isFinal = isLast || !data.isAvailable || Boolean(data.readBack?.lost);
      await onRead(data);
    });
  }
  return undefined;
}

/**
 * Stops and starts all nodes, together or in turn. Returns why a node has not started again. The journals see
 * a stop that fails.
 */
async function restartAll(
  { session, subject, watch }: ClusterHost,
  how: 'clean' | 'kill',
  isInTurn: boolean,
): Promise<string | undefined> {
  const { nodes, controllers = [], zookeeper } = session;
  const ids = [...nodes.map(({ id }) => id), ...(zookeeper === undefined ? controllers : [])];
  const all = subject.stopsAllNodes ? ids.slice(0, 1) : ids;
  for (const some of isInTurn ? all.map((node) => [node]) : [all]) {
    await Promise.all(
      some.map(async (node) => await subject.call('node.stop', { node, how }).catch(withoutResult)),
    );
    const refusal = await endFaults(watch, session, some);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}
