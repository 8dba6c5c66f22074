/**
 * The model `replicated-partition`. In its random steps, producers write with acks=−1 to two partitions with
 * three replicas, and consumers read from any broker, while leaders move and brokers are lost. Everything
 * that a client was told must stay true.
 *
 * It shares its producers, and the audit that compares a log with their results, with the cases
 * `situations/*`. Unlike there, other steps are drawn while a broker is lost. A step gives a `place` in a
 * partition in thousandths of its known records.
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Connection } from '../../driver/client/client.ts';
import { auditLog } from '../../faults/questions/audit.ts';
import { awaitStalled } from '../../faults/run-situation.ts';
import { plainState } from '../../faults/state-table.ts';
import type { KnownLog, SentBatch } from '../../faults/workload/known-log.ts';
import { type ByLog, produceAllRequest } from '../../faults/workload/requests.ts';
import { afterLoss, afterMove } from '../../faults/workload/rules.ts';
import { Workload } from '../../faults/workload/workload.ts';
import { noteProduced, Writer } from '../../faults/workload/writers.ts';
import { untilTopicInSync } from '../../testkit/cluster/durable-topics.ts';
import { partitionApis, produceTimeoutMs, withoutError } from '../../testkit/cluster/partition-requests.ts';
import { producerIdFrom } from '../../testkit/producers/producer-ids.ts';
import { between, oneOf } from '../scenarios/fields.ts';
import { delayField } from '../scenarios/interruptions.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';
import { Failover, follower, lossField } from './failover.ts';

const partition = between(0, 1);
const producer = between(0, 1);
const broker = between(0, 2);
const produceVersion = between(3, 12);
/** A request that waits at a broker during a fault is not ended by its own timeout. */
const longTimeoutMs = 120_000;

interface State {
  readonly context: ScenarioContext;
  readonly failover: Failover;
  readonly workload: Workload;
  readonly latest: Map<KnownLog, { offset: bigint; leader: number; leaderEpoch: number }>;
  /** Requests that wait at a broker which is lost or about to lose its lead. */
  readonly inFlight: Map<Connection, ByLog<SentBatch>>;
}

/** The partition to which a step writes, once it accepts records. */
async function logFor(
  { context, workload }: State,
  step: { partition: number; version?: number },
): Promise<KnownLog> {
  const log = workload.logs[step.partition]!;
  log.produceVersion = context.version('Produce', step.version ?? 12);
  await awaitStalled(workload);
  return log;
}

const write = stepKind(12, { partition, producer, version: produceVersion }, async (state: State, step) => {
  await state.workload.idempotent[step.producer]!.write(await logFor(state, step), 1);
});

const retry = stepKind(
  5,
  { partition, producer, back: between(1, 5), version: produceVersion },
  async (state: State, step) => {
    const { idempotent, isAfterKill } = state.workload;
    await idempotent[step.producer]!.retry(await logFor(state, step), step.back, isAfterKill);
  },
);

/** Chooses one of the running brokers by a drawn number. */
const runningBroker = ({ failover: { brokers } }: State, at: number): number =>
  brokers.running[at % brokers.running.length]!;

/** A client with outdated metadata writes to any broker. */
const writeAt = stepKind(5, { partition, broker, version: produceVersion }, async (state: State, step) => {
  const log = await logFor(state, step);
  const node = runningBroker(state, step.broker);
  // If a broker that is not the leader acknowledges the record, a loss of it counts under this requirement.
  const keptBy = (await log.partition.led())?.leader === node ? undefined : 'GUA-004';
  await state.workload.plain.send(node, await state.workload.plain.nextAll([log], 1), undefined, keptBy);
});

const read = stepKind(
  8,
  { partition, broker, place: between(0, 999), version: between(4, 12) },
  async (state: State, step) => {
    const log = state.workload.logs[step.partition]!;
    const offset = (log.end * BigInt(step.place)) / 1000n;
    const atMostVersion = state.context.version('Fetch', step.version);
    log.observe(await log.partition.fetch(runningBroker(state, step.broker), offset, {}, atMostVersion), 0);
  },
);

/**
 * Checks that the latest offset has not decreased. The leader epoch in the request makes sure which of two
 * leaders is the later one.
 */
async function listLatest({ context, latest }: State, log: KnownLog): Promise<void> {
  const view = await log.partition.led();
  if (view === undefined) return;
  const { leader, leaderEpoch } = view;
  const row = withoutError(await log.partition.listLatest(leader, { currentLeaderEpoch: leaderEpoch }));
  const before = latest.get(log);
  if (row === undefined || (before && before.leader !== leader && before.leaderEpoch >= leaderEpoch)) return;
  const offset = row.offset!;
  if (before) context.check.atLeast('GUA-022', 'the latest offset', offset, before.offset);
  latest.set(log, { offset, leader, leaderEpoch });
}

/** Sends a batch on each connection, of an idempotent producer if one has none in flight. */
async function sendOn(
  { workload, inFlight }: State,
  log: KnownLog,
  connections: Connection[],
): Promise<void> {
  for (const connection of connections) {
    const writer = workload.idempotent.find((each) => each.isSettledIn(log)) ?? workload.plain;
    const batches = await writer.nextAll([log], 1);
    await connection.send(...produceAllRequest(batches, longTimeoutMs));
    inFlight.set(connection, batches);
  }
}

/** Receives the responses to all Produce requests in flight, and notes their results. */
async function collect({ workload, inFlight }: State, requirement?: RequirementId): Promise<void> {
  for (const [connection, batches] of inFlight) {
    noteProduced(batches, await workload.brokers.answerOn(connection), requirement);
    await connection.close();
  }
  inFlight.clear();
}

/**
 * Checks that the log has every acknowledged record. The idempotent producers first send their last batches
 * to the leader that there is now.
 */
async function verify({ workload }: State, log: KnownLog): Promise<void> {
  await awaitStalled(workload);
  for (const writer of workload.idempotent) await writer.retry(log, 1);
  await workload.plain.write(log, 1);
  await awaitStalled(workload);
  await auditLog(workload, log, []);
  // The audit knows no offset of a batch that was acknowledged as a duplicate.
  const stored = new Set([...log.promised.values()].map(({ value }) => value));
  const lost = [...log.sent.keys()].filter(
    (value) => log.sent.get(value)!.isAcknowledged && !stored.has(value),
  );
  log.check('GUA-021', `the acknowledged records that ${log.name} lacks`, lost, [], 'lost-records');
}

/**
 * Elects a follower while three Produce requests are in flight to the leader, and checks the log afterwards.
 */
const move = stepKind(3, { partition, follower: between(0, 1) }, async (state: State, step) => {
  const { failover } = state;
  if (!failover.brokers.isWhole) return;
  const log = await logFor(state, step);
  await listLatest(state, log);
  await failover.move(log.partition, follower(step.follower), async (leader) => {
    await sendOn(state, log, await failover.brokers.acceptedConnections(leader, 3));
  });
  await listLatest(state, log);
  await collect(state);
  await verify(state, log);
});

/** Brings the lost broker back, and checks what it answers. */
async function regain(state: State): Promise<void> {
  const { failover, workload } = state;
  const [node] = failover.brokers.away.nodes;
  if (node === undefined) return;
  const how = failover.brokers.away.lossOf(node);

  await failover.regain();
  workload.isAfterKill ||= how === 'kill';
  await collect(state, how === 'pause' ? 'GUA-017' : undefined);
  for (const log of workload.logs) log.observe(await log.partition.fetch(node, 0n), 0);
}

/**
 * Kills or pauses a broker, which stays away for the next steps. Records are on their way when it is killed,
 * or wait in its sockets while it is paused.
 */
const lose = stepKind(
  3,
  { partition, role: oneOf('leader', 'leader', 'follower'), how: lossField, delayMs: delayField },
  async (state: State, step) => {
    const { context, failover, workload } = state;
    const { brokers } = failover;
    await regain(state);
    const log = await logFor(state, step);
    await listLatest(state, log);
    const { leader, replicas } = await log.partition.untilLed();
    const node = step.role === 'leader' ? leader : (follower(0)(leader, replicas) ?? leader);
    const pausesLeader = node === leader && step.how === 'pause' && context.offers('pause');
    const duringPause = await brokers.acceptedConnections(leader, pausesLeader ? 3 : 0);
    await sendOn(state, log, await brokers.acceptedConnections(leader, 3));
    await context.client.sleep(step.delayMs);
    log.observe(await log.partition.fetch(leader, 0n), 0);
    workload.rules = afterLoss();
    await failover.lose(node, step.how);
    await sendOn(state, log, duringPause);
    if (node === leader) {
      const tryWrite = async () => (await workload.plain.tryWriteAll([log], produceTimeoutMs)).length === 0;
      const isWritten = await brokers.eventually(tryWrite, Boolean);
      context.check('GUA-013', 'whether another broker comes to acknowledge records', isWritten, true);
    }
    await listLatest(state, log);
    await verify(state, log);
  },
);

/** The further requirements that the producers and the audit check. */
const ofWorkload = ['GUA-003', 'PRD-007', 'FET-015', 'LOF-002', 'RET-005'] as const;

export const replicatedPartition: Model<State> = {
  name: 'replicated-partition',
  why: 'A record that was acknowledged or read stays at its offset, and is there once, whichever broker leads afterwards.',
  checks: ['PRD-009', 'GUA-004', 'GUA-015', 'GUA-020', 'GUA-021', 'GUA-022', ...ofWorkload],
  apis: { ...partitionApis, InitProducerId: 0 },
  since: '2.7',
  nodes: 3,
  steps: {
    write,
    retry,
    'write-at': writeAt,
    read,
    'list-latest': stepKind(
      3,
      { partition },
      async (state: State, step) => await listLatest(state, state.workload.logs[step.partition]!),
    ),
    'move-leader': move,
  },
  faults: {
    checks: ['GUA-009', 'GUA-013', 'GUA-014', 'GUA-017'],
    steps: { lose, regain: stepKind(2, {}, regain) },
  },

  async begin(context) {
    const failover = new Failover(context, [context.topicName(plainState.name)]);
    const { brokers } = failover;
    const workload = new Workload(context, brokers);
    workload.rules = afterMove;
    const [topic] = await workload.topics.create([plainState], () => ({
      partitions: 2,
      replicationFactor: 3,
    }));
    for (const view of (await untilTopicInSync(brokers, topic!.name)).partitions) workload.add(topic!, view);
    for (const node of brokers.running.slice(0, 2))
      workload.idempotent.push(new Writer(brokers, await producerIdFrom(brokers, node)));
    return { context, failover, workload, latest: new Map(), inFlight: new Map() };
  },

  /** Each replica becomes the leader, so that one which has other records is found. */
  async end(state) {
    await regain(state);
    for (const log of state.workload.logs) {
      await verify(state, log);
      const { leader, replicas } = await log.partition.untilLed();
      for (const node of replicas.filter((each) => each !== leader)) {
        await state.failover.move(log.partition, () => node);
        await verify(state, log);
      }
    }
  },

  restore: async ({ failover }) => await failover.regain(),
};
