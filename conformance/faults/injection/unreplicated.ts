/**
 * Gives a leader work that a fault interrupts: requests that are still open, and records that its followers
 * lack. A leader must later truncate such records, and must not have acknowledged them.
 *
 * The leader need not respond, but whatever it acknowledges or serves must stay in the log. A `Situation` is
 * the running test of one fault. A log is a partition with what its clients know of it, and `log.observe`
 * checks fetched records against that.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Connection } from '../../driver/client/client.ts';
import type { Loss } from '../../testkit/cluster/away-nodes.ts';
import { followerFetchMs } from '../../testkit/cluster/held-followers.ts';
import type { Api, Request } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { ask } from '../questions/ask.ts';
import type { Situation } from '../situation.ts';
import type { KnownLog, SentBatch } from '../workload/known-log.ts';
import {
  type ByLog,
  describe,
  fetchAll,
  fetchAllRequest,
  fetchedRows,
  type Logs,
  ledBy,
  listAll,
  logsWhere,
  partitionIndexesOf,
  produceAllRequest,
  rowsByLog,
} from '../workload/requests.ts';
import { noteProduced } from '../workload/writers.ts';

const shortTimeoutMs = 100;
/** A request that waits at a broker during a fault is not ended by its own timeout. */
const longTimeoutMs = 120_000;
/** The number of batches with acks=1. They fill more than a small segment. */
const weakBatches = 9;
/**
 * The number of writes that wait at a cut-off leader: more than the entries with which its successor begins
 * its term.
 */
const waitingWrites = 4;

const highest = (times: readonly bigint[]): bigint => times.reduce((a, b) => (a > b ? a : b), 0n);

type Note = (response: Tree | undefined) => unknown;

/** After the repair, passes the next response on the connection to `note`, and closes the connection. */
function collectLater({ brokers, afterRepair }: Situation, connection: Connection, note: Note): void {
  afterRepair.push(async () => {
    note(await brokers.answerOn(connection, 2_000));
    await connection.close();
  });
}

/** Sends a request now, and collects its response after the repair. */
async function sendAndCollectLater<Name extends Api>(
  situation: Situation,
  connection: Connection,
  request: Request<Name>,
  note: Note = () => undefined,
): Promise<void> {
  await connection.send(request[0], request[1], request[2] as Tree);
  collectLater(situation, connection, note);
}

/**
 * Applies the fault to the nodes while the first of them has a Produce and a waiting Fetch for its
 * partitions. A paused broker finds these requests when it resumes.
 */
export async function loseWithRequests(situation: Situation, how: Loss, ...nodes: number[]): Promise<void> {
  const { workload, brokers, context, options } = situation;
  const logs = await ledBy(brokers, workload.available, nodes[0]!);
  const connections = await brokers.acceptedConnections(nodes[0]!, 3);
  if (how === 'pause') await situation.lose(how, ...nodes);

  if (logs.length > 0) {
    const request = fetchAllRequest(logs, ({ end }) => end, { maxWaitMs: 1_000 });
    await sendAndCollectLater(situation, connections.pop()!, request, (response) => {
      for (const [log, row] of fetchedRows(logs, response)) log.observe(row, 0);
    });
  }

  for (const [writer, own] of workload.byWriter(logs, 0)) {
    const batches = await writer.nextAll(
      own.filter((log) => writer.isSettledIn(log)),
      2,
    );
    if (batches.size === 0) continue;
    await sendAndCollectLater(
      situation,
      connections.pop()!,
      produceAllRequest(batches, longTimeoutMs),
      (response) => noteProduced(batches, response, how === 'pause' ? 'GUA-017' : undefined),
    );
  }

  await context.client.sleep(options.delayMs ?? 0);
  if (how !== 'pause') await situation.lose(how, ...nodes);
  for (const connection of connections) await connection.close();
}

/**
 * Sends a leader that cannot replicate a few writes that may wait there until the fault ends. Whatever it
 * acknowledges, at once or then, must stay.
 */
export async function leaveWaitingWrites(situation: Situation, leader: number, logs: Logs): Promise<void> {
  for (let count = 0; count < waitingWrites && logs.length > 0; count++) {
    const connection = await situation.brokers.connect(leader);
    if (connection === undefined) return;

    const batches = await situation.workload.plain.nextAll(logs, 1);
    const [api, version, body] = produceAllRequest(batches, longTimeoutMs);
    await connection.send(api, version, body as Tree);

    const reply = await connection.receive(shortTimeoutMs);
    if (reply.kind === 'timeout')
      collectLater(situation, connection, (response) => noteProduced(batches, response, 'GUA-017'));
    else {
      if (reply.kind === 'answer') noteProduced(batches, reply.body, 'GUA-016');
      await connection.close();
    }
  }
}

/**
 * Pauses followers of the leader, which then gets records that they lack. It checks that these are
 * acknowledged or shown only without the followers in the ISR, and leaves the followers paused.
 */
export async function pauseFollowersAndWrite(
  situation: Situation,
  leader: number,
  followers: readonly number[],
): Promise<void> {
  const logs = await ledBy(situation.brokers, situation.workload.intact, leader);
  const followed = logs.filter(({ replicas }) => replicas.some((id) => followers.includes(id)));
  await situation.lose('pause', ...followers);
  await situation.context.client.sleep(followerFetchMs);
  const isAlone = situation.brokers.running.length === 1;
  const { acknowledged, visible } = await writeUnreplicated(
    situation,
    leader,
    followed,
    isAlone ? 'GUA-016' : undefined,
  );
  await expectLeftIsr(situation, 'ISR-020', 'acks=−1 succeeds', leader, acknowledged);
  await expectLeftIsr(situation, 'ISR-004', 'consumers get new records', leader, visible);
  await ask(situation, 'anyTime');
}

/**
 * Marks the unacknowledged idempotent batches of diverging logs as those that this lost leader has to
 * truncate.
 */
export function noteDivergence({ workload }: Situation, leader: number): void {
  for (const { sent } of workload.logs.filter(({ divergesAt }) => divergesAt !== undefined))
    for (const batch of sent.values())
      if (batch.producer && !batch.isAcknowledged) batch.truncatedBy = leader;
}

/**
 * Checks that no paused follower is still in the ISR of the logs on which the event has happened. Only the
 * ISR model promises that a leader waits for each follower.
 */
async function expectLeftIsr(
  { brokers, context, away }: Situation,
  requirement: RequirementId,
  event: string,
  leader: number,
  logs: Logs,
): Promise<void> {
  if (!context.enforces(requirement)) return;
  const read = async (): Promise<KnownLog[]> =>
    logsWhere(await describe(brokers, logs, leader), ({ isr }) => isr.some((id) => away.includes(id)));
  const [wrong] = await context.client.within(1_000, read, ({ length }) => length === 0);
  const what = `whether ${event} while a paused follower is in the ISR of ${wrong?.name ?? 'a partition'}`;
  (wrong ?? context).advise(requirement, what, wrong !== undefined, false);
}

/**
 * Writes to a leader that cannot replicate: records with acks=1, batches with acks=−1 that are sent twice, a
 * part of a transaction, and an abort marker. Returns the logs that have acknowledged acks=−1, and those that
 * show new records.
 */
export async function writeUnreplicated(
  situation: Situation,
  leader: number,
  logs: Logs,
  requirement?: RequirementId,
): Promise<Record<'acknowledged' | 'visible', KnownLog[]>> {
  const { workload } = situation;
  const known = new Map(logs.map((log) => [log, new Set(log.sent.keys())]));
  // Late records of an earlier fault may have been replicated after all.
  const earlier = logs.flatMap(({ sent }) => [...new Set(sent.values())]).flatMap(({ records }) => records);
  const afterEarlier = highest(earlier.map(({ timestamp }) => timestamp)) + 1n;
  for (const log of logs) log.divergesAt ??= log.end;

  const isStored = (errorCode: number): boolean => errorCode === errorCodes.NONE;
  // The logs that still accept writes with acks=1.
  let weak = logs.filter(({ state }) => !state.hasOnlyFullAcks);
  for (let count = 0; count < weakBatches; count++) {
    const batches = await workload.plain.nextAll(weak, 3, { acks: 1, isLate: true });
    weak = logsWhere(await workload.plain.send(leader, batches, shortTimeoutMs), isStored);
  }
  await abortAt(situation, leader, logs);

  const writers = workload.byWriter(logs, 1);
  const committer = workload.transactional[1];
  if (committer) writers.push([committer, logs.filter((log) => committer.open?.addedAt.has(log))]);
  const acknowledged: KnownLog[] = [];
  let isSilent = false;
  for (const [writer, own] of writers) {
    const batches = await writer.nextAll(
      own.filter((log) => writer.isSettledIn(log)),
      2,
    );
    const attempts = batches.size === 0 ? 0 : writer === workload.plain ? 1 : 2;
    for (let count = 0; count < attempts; count++) {
      if (!isSilent) {
        const errors = await writer.send(leader, batches, shortTimeoutMs, requirement);
        isSilent = errors.size < batches.size;
        acknowledged.push(...logsWhere(errors, isStored));
      } else if (writer !== committer) await sendWithoutWaiting(situation, leader, batches, requirement);
    }
  }

  const visible = logsWhere(await fetchAll(leader, logs, ({ end }) => end), (row, log) =>
    log.observe(row, 0).some(({ value }) => !known.get(log)!.has(value ?? '')),
  );
  // Only the records that were just written with `isLate` have such a late timestamp. If ListOffsets finds
  // one, they are visible.
  const afterAll = highest([...logs.map(({ newest }) => newest + 300_000n), afterEarlier]);
  const found = logsWhere(
    await listAll(leader, weak, afterAll),
    ({ errorCode, offset = -1n }, log) => isStored(errorCode) && offset >= log.end,
  );
  return { acknowledged, visible: [...new Set([...visible, ...found])] };
}

/**
 * Produces on a new connection, and reads the response only after the repair. A producer retries like this at
 * a leader that ignores timeout_ms.
 */
async function sendWithoutWaiting(
  situation: Situation,
  leader: number,
  batches: ByLog<SentBatch>,
  requirement?: RequirementId,
): Promise<void> {
  const connection = await situation.brokers.connect(leader);
  if (connection === undefined) return;
  await sendAndCollectLater(situation, connection, produceAllRequest(batches, shortTimeoutMs), (response) =>
    noteProduced(batches, response, requirement),
  );
  await situation.context.client.sleep(shortTimeoutMs);
}

/**
 * Aborts the first producer's open transaction at this leader with WriteTxnMarkers. No coordinator can abort
 * a transaction while its own followers are away, but an operator can. It does nothing without such a
 * transaction or the APIs, and reads the response only after the repair.
 */
async function abortAt(situation: Situation, leader: number, all: Logs): Promise<void> {
  const { workload, brokers } = situation;
  const [writer] = workload.transactional;
  const logs = all.filter((log) => writer?.open?.outcome === 'open' && writer.open.addedAt.has(log));
  if (!writer || logs.length === 0 || !workload.offers('WriteTxnMarkers', 'DescribeProducers')) return;

  const topics = partitionIndexesOf(logs);
  const response = await brokers.ask(leader, 'DescribeProducers', 0, { topics });
  type Row = NonNullable<typeof response>['topics'][number]['partitions'][number];
  const epochs = [...rowsByLog<Row>(logs, response?.topics).values()]
    .flatMap(({ activeProducers }) => activeProducers)
    .filter(({ producerId }) => producerId === writer.producerId)
    .map(({ coordinatorEpoch }) => coordinatorEpoch);

  const connection = await brokers.connect(leader);
  if (connection)
    await sendAndCollectLater(situation, connection, writer.abortRequest(logs, Math.max(0, ...epochs)));
}

/** Sends one batch to each partition that a broker claims to lead, without a retry. */
export async function writeOnce({ workload, brokers }: Situation): Promise<void> {
  for (const node of brokers.running) {
    const logs = await ledBy(brokers, workload.wellKnown, node);
    await workload.plain.send(node, await workload.plain.nextAll(logs, 2), 3 * shortTimeoutMs);
  }
}
