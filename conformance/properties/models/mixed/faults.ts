/**
 * The faults of the mixed workload. Each step brings all nodes back, and ends with an audit.
 *
 * Shape   only the loss of one broker promises a failover. After any other fault the clients send single requests, and all that is
 *         acknowledged or read must stay true. A fault that the subject does not offer becomes a kill, or is left out.
 * Units   milliseconds.
 */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import type { Connection } from '../../../driver/client.ts';
import { promised } from '../../../driver/waits.ts';
import { viewOf } from '../../../testkit/cluster/durable-topics.ts';
import { succeeded } from '../../../testkit/cluster/partition-requests.ts';
import type { Tree } from '../../../wire/tree.ts';
import { between, oneOf, type ValuesOf } from '../../scenarios/fields.ts';
import { delayField } from '../../scenarios/interruptions.ts';
import { type Stage, type StepKinds, stepKind } from '../../scenarios/model.ts';
import type { KnownLog } from './known-log.ts';
import type { Replicas } from './replicas.ts';
import { afterLoss, afterMove, afterRestart, undisturbed } from './rules.ts';
import { fetchAt, fetchedRow, fetchRequest, latest, listOffset } from './snapshot.ts';
import { logField, type Workload } from './workload.ts';
import { noteProduced, produceRequest } from './writers.ts';

export interface State {
  readonly stage: Stage;
  readonly workload: Workload;
  readonly replicas: Replicas;
  /** What brings the lost nodes back, in this order. */
  readonly repairs: (() => Promise<void>)[];
}

type Loss = 'kill' | 'stop' | 'pause' | 'isolate';

/** A request that waits at a broker during a fault is not ended by its own timeout. */
const longTimeoutMs = 120_000;
const shortTimeoutMs = 150;
/** After this time a leader has answered the Fetch that a paused follower has left behind. */
const followerFetchMs = 700;

export async function repair({ repairs }: State): Promise<void> {
  while (repairs.length > 0) await repairs.shift()!();
}

async function lose({ workload: { brokers }, repairs }: State, how: Loss, ...nodes: number[]): Promise<void> {
  const back = ({ kill: 'start', stop: 'start', pause: 'resume', isolate: 'rejoin' } as const)[how];
  repairs.push(async () => await brokers[back](...nodes));
  await brokers[how](...nodes);
}

/** Nodes that are only controllers; they return before the brokers. */
async function restartControllers(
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

const preparation = {
  log: logField,
  /** The number of transactions that are opened before the fault. */
  open: oneOf(0, 2, 2, 1),
  delayMs: delayField,
};

/** Returns the leader of the log, when a failover may be expected. */
async function prepare({ workload }: State, step: ValuesOf<typeof preparation>): Promise<number> {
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
const coordinatorsFailOver = ({ brokers, group, transactional }: Workload): boolean =>
  brokers.replicatedTopics.size === Number(group !== undefined) + Number(transactional.length > 0);

async function logsLedBy({ logs }: Workload, node: number): Promise<KnownLog[]> {
  const led: KnownLog[] = [];
  for (const log of logs) if ((await log.partition.led())?.leader === node) led.push(log);
  return led;
}

/** A batch and a waiting Fetch for each partition that the broker leads. `send` leaves the responses to `collect`. */
async function pendingRequests({ workload }: State, node: number, requirement?: RequirementId) {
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
async function goOn({ stage, workload }: State, withCoordinators: boolean): Promise<void> {
  const { logs, transactional, group } = workload;
  if (withCoordinators) {
    for (const [at, writer] of transactional.entries()) await writer.end(at === 1);
    await group?.commit(logs[0]!);
  }
  const compacted = logs.find(({ cleanup }) => cleanup === 'compaction')!;
  const missedFrom = compacted.end;
  for (const log of logs) await workload.fill(log, log === compacted ? 20 : 10);
  await workload.deleteRecords(80);
  const { leader } = await compacted.partition.untilLed();
  await workload.brokers.within(stage.client.clock === 'real' ? 1_000 : 3_000, async () => {
    const offsets = compacted
      .observe(await fetchAt(compacted, leader, missedFrom), 0)
      .map(({ offset }) => offset);
    return offsets.some((offset, at) => offset > (offsets[at - 1] ?? offset) + 2n) || undefined;
  });
}

/** Brings the nodes back, reads from this one at once, and audits. */
async function recover(state: State, node: number, collect?: () => Promise<void>): Promise<void> {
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

const loss = {
  ...preparation,
  /** `nothing`: the broker returns at once, perhaps before the cluster has noticed its loss. */
  meanwhile: oneOf('nothing', 'writes', 'everything', 'everything'),
};

async function loseOne(
  state: State,
  step: ValuesOf<typeof loss>,
  wanted: Loss | 'wipe',
  withControllers = false,
): Promise<void> {
  const { stage, workload } = state;
  const leader = await prepare(state, step);
  const failsOver = coordinatorsFailOver(workload);
  const wipes = wanted === 'wipe' && stage.offers('wipe') && failsOver;
  const how = wanted === 'stop' || (wanted === 'pause' && stage.offers('pause')) ? wanted : 'kill';
  const pending = await pendingRequests(state, leader, how === 'pause' ? 'GUA-017' : undefined);
  workload.rules = afterLoss(wipes ? 'GUA-012' : 'GUA-014');
  const fault = async (): Promise<void> => {
    if (how === 'pause') await lose(state, how, leader);
    await pending.send();
    await stage.client.sleep(step.delayMs);
    if (how !== 'pause') await lose(state, how, leader);
  };
  await (withControllers ? restartControllers(state, 'kill', fault) : fault());
  if (wipes) await stage.cluster.wipe(leader);
  if (step.meanwhile !== 'nothing' || how === 'pause')
    for (const log of workload.logs) await workload.writerFor(log, 0).write(log, 1);
  if (step.meanwhile === 'everything') await goOn(state, failsOver);
  await recover(state, leader, pending.collect);
}

/** Records with acks=1, and a batch with acks=−1 that is sent twice, to a leader that cannot replicate them. */
async function writeUnreplicated(
  workload: Workload,
  logs: readonly KnownLog[],
  leader: number,
  requirement?: RequirementId,
): Promise<KnownLog[]> {
  const acknowledged: KnownLog[] = [];
  for (const log of logs) {
    for (let count = 0; count < 9 && log.cleanup !== 'retention'; count++) {
      const weak = await workload.plain.next(log, 3, 1);
      const response = await workload.brokers.ask(leader, ...produceRequest(log, weak, shortTimeoutMs));
      if (noteProduced(log, weak, response) !== errorCodes.NONE) break;
    }
    const sent = await workload.writerFor(log, 1).next(log, 2);
    for (let count = sent.producer ? 2 : 1; count > 0; count--) {
      const response = await workload.brokers.ask(leader, ...produceRequest(log, sent, shortTimeoutMs));
      if (noteProduced(log, sent, response, requirement) === errorCodes.NONE) acknowledged.push(log);
    }
    log.observe(await fetchAt(log, leader, log.end), 0);
  }
  return acknowledged;
}

/** Only the ISR model promises that a leader waits for each follower. */
const stallFollower = stepKind(1, { ...preparation, follower: between(0, 1) }, async (state: State, step) => {
  const { stage, workload } = state;
  if (!stage.offers('pause')) return;
  const leader = await prepare(state, step);
  const log = workload.logs[step.log]!;
  const { partition } = log;
  const follower = (await partition.untilLed()).replicas.filter((node) => node !== leader)[step.follower]!;
  workload.rules = afterLoss();
  await lose(state, 'pause', follower);
  if ((await writeUnreplicated(workload, [log], leader)).length > 0) {
    const hasLeft = async () => (await partition.led(leader))?.isr.includes(follower) === false || undefined;
    const isInIsr = !(await workload.brokers.within(1_000, hasLeft));
    stage.advise('ISR-020', 'whether acks=−1 succeeds while a paused follower is in the ISR', isInIsr, false);
  } else stage.advise('ISR-020', 'whether acks=−1 succeeds while a follower is paused', false, false);
  await recover(state, follower);
});

/** The leader gets records that no follower has, and another leader then uses their offsets. */
async function diverge(
  state: State,
  step: ValuesOf<typeof preparation>,
  how: 'pause' | 'isolate',
): Promise<void> {
  const { stage, workload } = state;
  const { brokers } = workload;
  if (!(how === 'pause' ? stage.offers('pause') : stage.offers('links') || stage.offers('isolate'))) return;
  const leader = await prepare(state, step);
  const logs = await logsLedBy(workload, leader);
  workload.rules = afterLoss();
  await (how === 'pause' ? lose(state, how, ...brokers.others(leader)) : lose(state, how, leader));
  if (how === 'pause') await stage.client.sleep(followerFetchMs);
  await writeUnreplicated(workload, logs, leader, 'GUA-016');
  const limited = logs.find(({ cleanup }) => cleanup === 'retention');
  const listed = limited && succeeded(await listOffset(limited, leader, latest))?.offset;
  if (how === 'pause') {
    await lose(state, 'kill', leader);
    await state.repairs.shift()!();
  }
  // The followers may have left the ISR, and a cut may spare the link to the controller. Then no other leader is due.
  const isReplaced = await brokers.within(brokers.failoverMs, async () => {
    for (const { partition } of logs) if ((await partition.led()) === undefined) return undefined;
    return true;
  });
  if (isReplaced && limited && listed !== undefined) await expectLatest(state, limited, listed);
  if (isReplaced) for (const log of logs) await writeOnce(workload, log);
  await recover(state, leader);
}

async function expectLatest({ stage }: State, log: KnownLog, before: bigint): Promise<void> {
  const row = await log.partition.atLeader(async (leader) =>
    succeeded(await listOffset(log, leader, latest)),
  );
  const offset = row?.offset ?? before;
  stage.advise('GUA-022', `the latest offset of ${log.name}`, offset, offset > before ? offset : before);
}

/** A few batches, as far as a leader takes them soon. */
async function writeOnce({ brokers, plain }: Workload, log: KnownLog): Promise<void> {
  let written = 0;
  await brokers.within(2_000, async () => {
    const { leader } = (await log.partition.led()) ?? {};
    for (; leader !== undefined && written < 3; written++) {
      const sent = await plain.next(log, 2);
      const response = await brokers.ask(leader, ...produceRequest(log, sent, 1_000));
      if (noteProduced(log, sent, response) !== errorCodes.NONE) return undefined;
    }
    return written === 3 || undefined;
  });
}

/** All nodes at once. With `lagging`, one broker was lost before and has missed records. */
async function loseAll(
  state: State,
  step: ValuesOf<typeof preparation> & { lagging: boolean },
  how: 'kill' | 'stop',
): Promise<void> {
  const { stage, workload } = state;
  const { brokers } = workload;
  const leader = await prepare(state, step);
  workload.rules = afterLoss(step.lagging ? 'GUA-018' : 'GUA-014');
  state.repairs.push(
    async () => await brokers.start(...stage.cluster.nodes.filter((node) => !brokers.running.includes(node))),
  );
  if (step.lagging) {
    await brokers[how](leader);
    for (const log of workload.logs) await workload.fill(log, 3);
  }
  const pending = await pendingRequests(state, brokers.running[0]!);
  await pending.send();
  await stage.client.sleep(step.delayMs);
  // Brokers that are their own controllers cannot all stop cleanly, because the last ones have no majority.
  const isClean = how === 'stop' && stage.cluster.controllers.length > 0;
  await brokers[isClean ? 'stop' : 'kill'](...brokers.running);
  await restartControllers(state, isClean ? 'clean' : 'kill', async () => undefined);
  if (!isClean) workload.forgetLogStarts();
  await recover(state, leader, pending.collect);
}

/** The broker of partitions with one replica. */
async function restart(
  state: State,
  step: ValuesOf<typeof preparation>,
  how: 'kill' | 'stop',
): Promise<void> {
  const { stage, workload } = state;
  const leader = await prepare(state, step);
  const pending = await pendingRequests(state, leader);
  workload.rules = afterRestart(how === 'kill' ? 'RCV-001' : 'LOG-012');
  await pending.send();
  await stage.client.sleep(step.delayMs);
  await lose(state, how, leader);
  if (how === 'kill') workload.forgetLogStarts();
  await repair(state);
  await pending.collect();
  await state.replicas.audit();
}

/** Without leader moves, the audit reaches other replicas only while their leaders are stopped. */
export async function auditWithEachStopped(state: State): Promise<void> {
  const { stage, workload } = state;
  for (const node of stage.cluster.nodes) {
    await workload.untilInSync();
    if ((await logsLedBy(workload, node)).length === 0) continue;
    workload.rules = afterLoss();
    await lose(state, 'kill', node);
    await workload.auditLogs();
    await repair(state);
    workload.forgetLogStarts();
  }
}

const everyNode = { ...preparation, lagging: oneOf(false, true) };

export const clusterFaults: StepKinds<State> = {
  kill: stepKind(2, loss, async (state: State, step) => await loseOne(state, step, 'kill')),
  stop: stepKind(1, loss, async (state: State, step) => await loseOne(state, step, 'stop')),
  pause: stepKind(1, loss, async (state: State, step) => await loseOne(state, step, 'pause')),
  wipe: stepKind(1, loss, async (state: State, step) => await loseOne(state, step, 'wipe')),
  'kill-with-controllers': stepKind(1, preparation, async (state: State, step) => {
    if (state.stage.cluster.controllers.length > 0)
      await loseOne(state, { ...step, meanwhile: 'writes' }, 'kill', true);
  }),
  'stall-follower': stallFollower,
  'strand-leader': stepKind(
    1,
    preparation,
    async (state: State, step) => await diverge(state, step, 'pause'),
  ),
  'isolate-leader': stepKind(
    1,
    preparation,
    async (state: State, step) => await diverge(state, step, 'isolate'),
  ),
  'kill-all': stepKind(1, everyNode, async (state: State, step) => await loseAll(state, step, 'kill')),
  'stop-all': stepKind(1, everyNode, async (state: State, step) => await loseAll(state, step, 'stop')),
};

export const brokerFaults: StepKinds<State> = {
  kill: stepKind(3, preparation, async (state: State, step) => await restart(state, step, 'kill')),
  stop: stepKind(2, preparation, async (state: State, step) => await restart(state, step, 'stop')),
};

/** A broker gives up its replicas, misses records and a cleaning, and gets them again. No broker is lost. */
export const replaceReplicas = stepKind(1, { broker: between(0, 2) }, async (state: State, step) => {
  const { workload, replicas } = state;
  const { brokers, logs } = workload;
  await workload.untilInSync();
  const before = new Map<KnownLog, readonly number[]>();
  for (const log of logs) before.set(log, (await log.partition.untilLed()).replicas);
  const node = brokers.running[step.broker]!;
  const hasReplicas = async (count: number): Promise<true | undefined> => {
    for (const topic of workload.topics)
      for (const broker of brokers.running) {
        const view = await viewOf(brokers, topic, broker);
        if (!view?.partitions.every(({ replicas, isr }) => replicas.length === count && isr.length === count))
          return undefined;
      }
    return true;
  };
  const without = [...before].map(
    ([log, all]) => [log, all.filter((id) => id !== node).slice(0, 2)] as const,
  );
  if (!(await replicas.reassign(new Map(without)))) return;
  if (workload.rules === undisturbed) workload.rules = afterMove;
  await brokers.waitFor(promised('RAS-003', 'the removal of a replica'), async () => await hasReplicas(2));
  await goOn(state, true);
  await replicas.reassign(before);
  await brokers.waitFor(promised('RAS-003', 'a new replica in sync'), async () => await hasReplicas(3));
  await recover(state, node);
});
