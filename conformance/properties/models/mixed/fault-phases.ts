import type { RequirementId } from '../../../../spec/requirements/index.ts';
import type { Connection } from '../../../driver/client.ts';
import type { Tree } from '../../../wire/tree.ts';
import { oneOf, type ValuesOf } from '../../scenarios/fields.ts';
import { delayField } from '../../scenarios/interruptions.ts';
import type { Stage } from '../../scenarios/model.ts';
import type { KnownLog } from './known-log.ts';
import type { Replicas } from './replicas.ts';
import { fetchAt, fetchedRow, fetchRequest } from './snapshot.ts';
import type { Workload } from './workload.ts';
import { logField } from './workload-steps.ts';
import { noteProduced, produceRequest } from './writers.ts';

export interface State {
  readonly stage: Stage;
  readonly workload: Workload;
  readonly replicas: Replicas;
  /** What brings the lost nodes back, in this order. */
  readonly repairs: (() => Promise<void>)[];
}

export type Loss = 'kill' | 'stop' | 'pause' | 'isolate';

/** A request that waits at a broker during a fault is not ended by its own timeout. */
const longTimeoutMs = 120_000;

export async function repair({ repairs }: State): Promise<void> {
  while (repairs.length > 0) await repairs.shift()!();
}

export async function lose(
  { workload: { brokers }, repairs }: State,
  how: Loss,
  ...nodes: number[]
): Promise<void> {
  const back = ({ kill: 'start', stop: 'start', pause: 'resume', isolate: 'rejoin' } as const)[how];
  repairs.push(async () => await brokers[back](...nodes));
  await brokers[how](...nodes);
}

/** Nodes that are only controllers; they return before the brokers. */
export async function restartControllers(
  { stage: { cluster } }: State,
  how: 'kill' | 'clean',
  between: () => Promise<void>,
): Promise<void> {
  await Promise.all(cluster.controllers.map(async (node) => await cluster.stop(node, how)));
  try {
    await between();
  } finally {
    await Promise.all(cluster.controllers.map(async (node) => await cluster.start(node)));
  }
}

export const preparation = {
  log: logField,
  /** The number of transactions that are opened before the fault. */
  open: oneOf(0, 2, 2, 1),
  delayMs: delayField,
};

/** Returns the leader of the log, when a failover may be expected. */
export async function prepare({ workload }: State, step: ValuesOf<typeof preparation>): Promise<number> {
  for (const writer of workload.transactional.slice(0, step.open))
    for (const log of workload.logs.slice(0, 3)) await writer.write(log, 1);
  for (const log of workload.logs) for (const writer of workload.idempotent) await writer.settle(log);
  await workload.untilInSync();
  for (const coordinator of coordinatorsOf(workload)) {
    await coordinator.node();
    await coordinator.untilReplicated();
    await coordinator.node();
  }
  return (await workload.logs[step.log]!.partition.untilLed()).leader;
}

const coordinatorsOf = ({ group, transactional }: Workload) => [
  ...(group ? [group.coordinator, ...transactional.map((writer) => writer.group)] : []),
  ...transactional.map(({ coordinator }) => coordinator),
];

/** Whether the state of the coordinators has three replicas. `prepare` finds it out. */
export const coordinatorsFailOver = ({ brokers, group, transactional }: Workload): boolean =>
  brokers.replicatedTopics.size === Number(group !== undefined) + Number(transactional.length > 0);

export async function logsLedBy({ logs }: Workload, node: number): Promise<KnownLog[]> {
  const led: KnownLog[] = [];
  for (const log of logs) if ((await log.partition.led())?.leader === node) led.push(log);
  return led;
}

/** A batch and a waiting Fetch for each partition that the broker leads. `send` leaves the responses to `collect`. */
export async function pendingRequests({ workload }: State, node: number, requirement?: RequirementId) {
  const { brokers } = workload;
  const logs = await logsLedBy(workload, node);
  const connections = await brokers.acceptedConnections(node, 2 * logs.length);
  const waiting: [Connection, (response: Tree | undefined) => unknown][] = [];
  return {
    async send(): Promise<void> {
      for (const log of logs) {
        const [reader, writer] = connections.splice(0, 2) as [Connection, Connection];
        await reader.send(...fetchRequest(log, log.end, { maxWaitMs: 1_000 }));
        waiting.push([reader, (response) => log.observe(fetchedRow(response), 0)]);
        const sent = await workload.writerFor(log, 0).next(log, 2);
        await writer.send(...produceRequest(log, sent, longTimeoutMs));
        waiting.push([writer, (response) => noteProduced(log, sent, response, requirement)]);
      }
    },
    async collect(): Promise<void> {
      for (const [connection, note] of waiting) {
        note(await brokers.answerOn(connection, 2_000));
        await connection.close();
      }
    },
  };
}

/** The lost broker misses several segments, the ends of transactions, a new log start offset and a cleaning. */
export async function goOn({ stage, workload }: State, withCoordinators: boolean): Promise<void> {
  const { logs, transactional, group } = workload;
  if (withCoordinators) {
    for (const [at, writer] of transactional.entries()) await writer.end(at === 1);
    await group?.commit(logs[0]!);
  }
  const compacted = logs.find(({ cleanup }) => cleanup === 'compaction')!;
  const missedFrom = compacted.end;
  const deletedFrom = logs.find(({ cleanup }) => cleanup === 'delete-records')!.end;
  for (const log of logs) await workload.fill(log, log === compacted ? 20 : 10);
  await workload.deleteRecords(40, deletedFrom);
  const { leader } = await compacted.partition.untilLed();
  await workload.brokers.within(stage.client.clock === 'real' ? 1_000 : 3_000, async () => {
    const offsets = compacted
      .observe(await fetchAt(compacted, leader, missedFrom), 0)
      .map(({ offset }) => offset);
    return offsets.some((offset, at) => offset > (offsets[at - 1] ?? offset) + 2n) || undefined;
  });
}

/** Brings the nodes back, reads from this one at once, and audits. */
export async function recover(state: State, node: number, collect?: () => Promise<void>): Promise<void> {
  const { workload, replicas } = state;
  await repair(state);
  await collect?.();
  for (const log of workload.logs) {
    const offset = log.end > log.startAtMost + 12n ? log.end - 12n : log.startAtMost;
    log.observe(await fetchAt(log, node, offset), 0, log.rules.agreesWithLeader);
  }
  await workload.untilInSync();
  // A follower learns the log start offset from a response of its leader, which this record brings about.
  for (const log of workload.logs.filter(({ startAtLeast }) => startAtLeast > 0n)) {
    await workload.plain.write(log, 1);
    if ((await log.partition.untilLed()).leader === node) log.startAtLeast = 0n;
  }
  await replicas.audit();
}
