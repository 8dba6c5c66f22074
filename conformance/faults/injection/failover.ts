/**
 * Waits for the failover after the loss of a broker: for new leaders, smaller ISRs and serving coordinators.
 *
 * A failover is promised only if one broker is lost and all replicas were in sync. In any other case a
 * timeout fails no requirement: the wait is then a `preparation`, and not `promised`. A `Situation` is the
 * running test of one fault, and its victim is the broker that gets the fault. A log is a partition with what
 * its clients know of it. It is durable with three replicas and min.insync.replicas=2.
 */

import { preparation, promised } from '../../driver/waits.ts';
import type { PartitionView } from '../../testkit/cluster/durable-topics.ts';
import { ask } from '../questions/ask.ts';
import type { Situation } from '../situation.ts';
import { committedOffset } from '../workload/group.ts';
import type { KnownLog } from '../workload/known-log.ts';
import { describe, type Logs, logsWhere } from '../workload/requests.ts';
import { isDurable } from '../workload/state.ts';
import { isEmpty } from '../workload/workload.ts';

/** The time for new leaders after a clean stop: less than any session, and enough to learn of a change. */
const handOverMs = 2_000;
/** The time that the coordinators get once the partitions have their new leaders. */
const coordinatorsMs = 5_000;

/**
 * Returns the names of the logs for which `holds` is false in the Metadata of the first broker with any such
 * log.
 */
export async function pendingLogs(
  { brokers }: Pick<Situation, 'brokers'>,
  logs: Logs,
  holds: (view: PartitionView, log: KnownLog) => boolean,
): Promise<string[]> {
  for (const node of brokers.running) {
    const done = logsWhere(await describe(brokers, logs, node), holds);
    if (done.length < logs.length) return logs.filter((log) => !done.includes(log)).map(({ name }) => name);
  }
  return [];
}

/** Returns the names of the logs for which some broker names no running leader. */
const leaderless = async (situation: Situation, logs: Logs): Promise<string[]> =>
  await pendingLogs(situation, logs, ({ leader }) => situation.brokers.running.includes(leader));

export const durableLogs = ({ workload }: Situation): KnownLog[] =>
  workload.intact.filter(({ state }) => isDurable(state));

/**
 * Waits for as long as a failover takes, and returns whether all logs have running leaders. It fails nothing.
 */
export async function areLedSoon(situation: Situation, logs: Logs): Promise<boolean> {
  const { brokers } = situation;
  return isEmpty(await brokers.lastWithin(brokers.failoverMs, () => leaderless(situation, logs), isEmpty));
}

/** Requires new leaders for the durable partitions within two seconds of a clean stop (REG-006). */
export async function expectHandOver(situation: Situation): Promise<void> {
  const { context, workload } = situation;
  if (!context.enforces('REG-006') || workload.violated.has('REG-006') || situation.brokers.hasIncompleteIsr)
    return;
  const awaited = promised('REG-006', `new leaders right after the clean stop of broker ${situation.victim}`);
  const read = async (): Promise<string[]> => await leaderless(situation, durableLogs(situation));
  await workload.attempt('hand-over', () =>
    context.client.waitFor(awaited, read, isEmpty, { timeoutMs: handOverMs }),
  );
}

/**
 * Waits until the durable partitions have running leaders and the ISRs have shrunk, and probes the
 * coordinators.
 */
export async function untilFailedOver(situation: Situation): Promise<void> {
  const { brokers, workload, away } = situation;
  const after = brokers.isWhole ? '' : ` after the loss of broker ${away.join(', ')}`;
  const leaders = brokers.hasIncompleteIsr
    ? preparation(`leaders${after}`)
    : promised(brokers.isWhole ? 'GUA-003' : 'GUA-013', `leaders${after}`);
  await workload.untilNone(leaders, async () => await leaderless(situation, durableLogs(situation)));
  await ask(situation, 'anyTime');
  await untilShrunk(situation, after);
  if (!brokers.isWhole && situation.coordinatorsFailOver) await probeCoordinators(situation);
}

/**
 * Waits until each replicated partition has a leader and an ISR without the lost brokers, if the subject must
 * follow that rule (ISR-008).
 */
async function untilShrunk(situation: Situation, after: string): Promise<void> {
  const { brokers, workload, context, away } = situation;
  if (brokers.isWhole || brokers.hasIncompleteIsr || !context.enforces('ISR-008')) return;
  const replicated = workload.intact.filter(({ state }) => state.replicas > 1);
  const read = async (): Promise<string[]> => await leaderless(situation, replicated);
  await workload.untilNone(promised('ELE-033', `leaders${after}`), read);
  const hasShrunk = ({ isr }: PartitionView): boolean => !away.some((node) => isr.includes(node));
  const shrunk = promised('ISR-008', `an ISR without broker ${away.join(', ')}`);
  await workload.untilNone(shrunk, async () => await pendingLogs(situation, replicated, hasShrunk));
}

/**
 * Waits briefly for the coordinators, and leaves out groups and transactions if they do not serve. The cases
 * about coordinators wait in full; here they must not delay the other checks.
 */
async function probeCoordinators(situation: Situation): Promise<void> {
  const { brokers, workload, context } = situation;
  const { group, coordinators, logs } = workload;
  const areServing = await brokers.within(coordinatorsMs, async () => {
    for (const coordinator of coordinators) if ((await coordinator.find()) === undefined) return undefined;
    return group ? await committedOffset(group.coordinator, logs[0]!.partition) : true;
  });
  situation.coordinatorsFailOver = areServing !== undefined;
  if (!situation.coordinatorsFailOver)
    context.noteGap(
      'not-occurred',
      'groups and transactions during a failover, for lack of coordinators',
      [],
    );
}

/**
 * Returns whether all replicated partitions get running leaders, and otherwise notes that checks are left
 * out. A correct cluster need not elect them: other brokers that were away may have left the ISR, and a cut
 * may spare the link to the controller.
 */
export async function mayHold(situation: Situation): Promise<boolean> {
  const isLed = await areLedSoon(
    situation,
    situation.workload.intact.filter(({ state }) => state.replicas > 1),
  );
  if (!isLed)
    situation.context.noteGap(
      'not-occurred',
      'the checks on the new leaders, because the cluster waited for the former ones',
      ['GUA-013', 'ELE-033'],
    );
  return isLed;
}
