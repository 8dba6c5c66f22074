/**
 * The faults of the mixed workload. Each step brings all nodes back, and ends with an audit.
 *
 * Shape   only the loss of one broker promises a failover. After any other fault the clients send single requests, and all that is
 *         acknowledged or read must stay true. A fault that the subject does not offer becomes a kill, or is left out.
 * Units   milliseconds.
 */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { promised } from '../../../driver/waits.ts';
import { viewOf } from '../../../testkit/cluster/durable-topics.ts';
import { succeeded } from '../../../testkit/cluster/partition-requests.ts';
import { between, oneOf, type ValuesOf } from '../../scenarios/fields.ts';
import { type StepKinds, stepKind } from '../../scenarios/model.ts';
import {
  coordinatorsFailOver,
  goOn,
  type Loss,
  logsLedBy,
  lose,
  pendingRequests,
  preparation,
  prepare,
  recover,
  repair,
  restartControllers,
  type State,
} from './fault-phases.ts';
import type { KnownLog } from './known-log.ts';
import { afterLoss, afterMove, afterRestart, undisturbed } from './rules.ts';
import { fetchAt, latest, listOffset } from './snapshot.ts';
import type { Workload } from './workload.ts';
import { noteProduced, produceRequest } from './writers.ts';

const shortTimeoutMs = 150;
/** After this time a leader has answered the Fetch that a paused follower has left behind. */
const followerFetchMs = 700;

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
  // In ZooKeeper mode a broker that returns before it has left the ISR counts as in sync, even with an empty disk.
  if (step.meanwhile !== 'nothing' || how === 'pause' || wipes)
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
  const follower = (await partition.untilLed()).replicas.filter((node) => node !== leader)[step.follower];
  if (follower === undefined) return;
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
  if ([...before.values()].some(({ length }) => length !== 3)) return;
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
  if (!(await replicas.reassign(new Map(without)))) {
    // It may have been accepted for some partitions.
    await replicas.reassign(before);
    return;
  }
  if (workload.rules === undisturbed) workload.rules = afterMove;
  await brokers.waitFor(promised('RAS-003', 'the removal of a replica'), async () => await hasReplicas(2));
  await goOn(state, true);
  await replicas.reassign(before);
  await brokers.waitFor(promised('RAS-003', 'a new replica in sync'), async () => await hasReplicas(3));
  await recover(state, node);
});
