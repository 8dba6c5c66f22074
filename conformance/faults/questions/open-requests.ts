/**
 * Checks connections, waiting requests and fetch sessions that begin before a fault and are used after it. A
 * broker that has lost its leadership meanwhile must not serve them as before. Each check opens them at once,
 * and returns the hook `settled`, which is called whenever the partitions have leaders again. The victim is
 * the broker that gets the fault. A log is one partition, and `log.advise(requirement, what, actual,
 * expected)` records a comparison about it.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Meaning } from '../../driver/checks/meaning.ts';
import type { Connection } from '../../driver/client/client.ts';
import { oldestApiVersions } from '../../driver/subject/session.ts';
import { batchesOf, withoutError } from '../../testkit/cluster/partition-requests.ts';
import type { Moments, Situation } from '../situation.ts';
import type { WorkloadContext } from '../workload/context.ts';
import type { KnownLog } from '../workload/known-log.ts';
import {
  describe,
  fetchAllRequest,
  fetchedRows,
  type Logs,
  ledBy,
  produceAllRequest,
} from '../workload/requests.ts';
import { noteProduced } from '../workload/writers.ts';
import { ledElsewhere } from './every-broker.ts';

/** A waiting Fetch that has no response after a third of this time was not woken. */
const longWaitMs = 30_000;
/** A wait that outlasts the whole test. */
const endlessWaitMs = 600_000;

/**
 * Produces on a connection from before the fault, and checks that a former leader closes it after acks=0.
 * Only then does such a producer learn of a new leader.
 */
export async function oldConnections(situation: Situation): Promise<Moments> {
  const { workload, brokers, victim } = situation;
  const logs = (await ledBy(brokers, workload.intact, victim)).slice(0, 1);
  let connection = logs.length > 0 ? await brokers.connect(victim) : undefined;
  const write = async (): Promise<number | undefined> => {
    const batches = await workload.plain.nextAll(logs, 1);
    await connection!.send(...produceAllRequest(batches, 1_000));
    const response = await brokers.answerOn(connection!);
    if (response === undefined) connection = undefined;
    return noteProduced(batches, response, situation.away.length > 0 ? 'GUA-004' : undefined).get(logs[0]!);
  };
  if (connection) await write();

  return {
    async settled() {
      if (!connection || !brokers.running.includes(victim)) return;
      if ((await write()) !== errorCodes.NOT_LEADER_OR_FOLLOWER) return;

      await connection.send(...produceAllRequest(await workload.plain.nextAll(logs, 1, { acks: 0 })));
      const { kind } = await connection.tryRequest(
        ...oldestApiVersions(brokers.client.versions('ApiVersions')),
      );
      await connection.close();
      connection = undefined;
      for (const log of kind === 'timeout' ? [] : await ledElsewhere(situation, logs, victim))
        log.advise(
          'PRD-001.2',
          `whether the former leader of ${log.name} closes the connection after acks=0`,
          kind === 'closed',
          true,
        );
    },
    close: async () => await connection?.close(),
  };
}

/**
 * Lets a Fetch wait at the end of the partition while `work` appends to it. Returns false only if that Fetch
 * stays unanswered although a new one gets records, and `undefined` if it could not be sent or was refused.
 */
export async function readDuring(
  log: KnownLog,
  isolationLevel: number,
  work: () => Promise<void>,
  follower?: number,
): Promise<boolean | undefined> {
  const { brokers } = log.partition;
  const { leader } = await log.partition.untilLed();
  const node = follower ?? leader;
  const offset = withoutError(await log.partition.listLatest(leader, { isolationLevel }))?.offset;
  const [connection] = offset === undefined ? [] : await brokers.acceptedConnections(node, 1);
  await connection?.send(...fetchAllRequest([log], () => offset!, { isolationLevel, maxWaitMs: longWaitMs }));

  await work();
  const reply = await connection?.receive(longWaitMs / 3);
  await connection?.close();

  const row = reply?.kind === 'answer' ? withoutError(fetchedRows([log], reply.body).get(log)) : undefined;
  if (row) log.observe(row, isolationLevel);
  if (reply?.kind !== 'timeout') return row && true;
  // The time decides only if the same broker has records for a new request.
  return log.observe(await log.partition.fetch(node, offset!, { isolationLevel }), 0).length === 0;
}

/** Points a check after `readDuring` to the Fetch that has timed out, which is not the last one. */
export const ofWaitingFetch = (context: WorkloadContext): Meaning => ({
  after: context.recentExchanges().filter((frames) => frames.at(-1)?.what === 'timeout'),
});

/**
 * Checks that a former leader answers a Fetch that has waited since before the fault, and that a new record
 * wakes a waiting Fetch.
 */
export async function waitingRequests(situation: Situation): Promise<Moments> {
  const { workload, brokers, context, victim } = situation;
  const views = await describe(brokers, workload.intact.slice(0, 1));
  const [watched, before] = [...views].find(([, { leader }]) => leader === victim) ?? [];
  let connection: Connection | undefined;
  if (watched && context.enforces('PURG-009')) {
    const options = {
      maxWaitMs: endlessWaitMs,
      minBytes: 1_000_000,
      currentLeaderEpoch: before!.leaderEpoch,
    };
    const hasEpoch = before!.leaderEpoch >= 0 || brokers.client.version('Fetch', 12) < 11;
    connection = hasEpoch ? await brokers.connect(victim) : undefined;
    await connection?.send(...fetchAllRequest([watched], ({ end }) => end, options));
  }

  return {
    async settled([log]) {
      if (
        connection &&
        brokers.running.includes(victim) &&
        (await ledElsewhere(situation, [watched!], victim)).length > 0
      ) {
        const { kind } = await connection.receive(longWaitMs / 3);
        await connection.close();
        connection = undefined;
        if (kind !== 'closed')
          watched!.advise(
            'PURG-009.1',
            `whether the former leader of ${watched!.name} answers a waiting Fetch`,
            kind !== 'timeout',
            true,
          );
      }

      if (log) await expectWoken(situation, log);
    },
    close: async () => await connection?.close(),
  };
}

/** Checks that a new record ends the wait of a Fetch, at the leader and at one follower. */
async function expectWoken({ workload, brokers, context, victim }: Situation, log: KnownLog): Promise<void> {
  const { leader, isr } = await log.partition.untilLed();
  const follower = [victim, ...isr].find(
    (node) => isr.includes(node) && brokers.others(leader).includes(node),
  );

  for (const [requirement, node] of [
    ['FET-021', leader],
    ['FET-043', follower],
  ] as const) {
    if (node === undefined || !context.enforces(requirement) || workload.violated.has(requirement)) continue;
    const isWoken = await readDuring(log, 0, async () => await workload.plain.write(log, 1), node);
    if (isWoken === undefined) continue;
    if (!isWoken) workload.violated.add(requirement);
    log.advise(
      requirement,
      `whether a record of ${log.name} ends the wait of a Fetch at broker ${node}`,
      isWoken,
      true,
      ofWaitingFetch(context),
    );
  }
}

interface FetchSession {
  readonly node: number;
  readonly id: number;
  epoch: number;
  /** The fetch offsets, which never change. */
  readonly offsets: ReadonlyMap<KnownLog, bigint>;
}

/**
 * Opens a fetch session at each leader before the fault, and checks afterwards that it serves all growing
 * partitions.
 */
export async function sessions(situation: Situation): Promise<Moments> {
  const { workload, brokers } = situation;
  if (brokers.client.version('Fetch', 12) < 7) return {};

  const open: FetchSession[] = [];
  for (const node of brokers.running) {
    const whole = workload.intact.filter(
      ({ state }) => state.cleanup === 'nothing' && !state.largeBatchBytes,
    );
    const logs = (await ledBy(brokers, whole, node)).slice(0, 4);
    if (logs.length === 0) continue;
    const [api, version, body] = fetchAllRequest(logs, ({ end }) => end);
    const id = (await brokers.ask(node, api, version, { ...body, sessionEpoch: 0 }))?.sessionId;
    if (id) open.push({ node, id, epoch: 1, offsets: new Map(logs.map((log) => [log, log.end])) });
  }

  return {
    async settled(logs) {
      for (const session of open.filter(({ node }) => brokers.running.includes(node)))
        await continueSession(situation, session, logs);
    },
  };
}

/**
 * Writes and fetches incrementally, and checks that the session lists and serves each growing partition. Each
 * response has room for one batch, so the partitions must take turns.
 */
async function continueSession(
  { workload, brokers }: Situation,
  session: FetchSession,
  logs: Logs,
): Promise<void> {
  const { node, id: sessionId, offsets } = session;
  const all = [...offsets.keys()];
  const growing = await ledBy(
    brokers,
    all.filter((log) => logs.includes(log) && !log.state.isIdle),
    node,
  );

  const [api, version, body] = fetchAllRequest(all, () => 0n, { maxBytes: 1 });
  const listed = new Set<KnownLog>();
  const served = new Set<KnownLog>();
  const refused = new Set<KnownLog>();
  for (let count = 0; count < 3 * all.length && growing.some((log) => !served.has(log)); count++) {
    await workload.plain.writeAll(growing, 1);
    const response = await brokers.ask(node, api, version, {
      ...body,
      topics: [],
      sessionId,
      sessionEpoch: session.epoch++,
    });
    // A broker may end a session at any time.
    if (response?.errorCode !== errorCodes.NONE) return;
    for (const [log, row] of fetchedRows(all, response)) {
      log.observe(row, 0);
      listed.add(log);
      if (row.errorCode !== errorCodes.NONE) refused.add(log);
      if (row.errorCode !== errorCodes.NONE || batchesOf(row).length > 0) served.add(log);
    }
  }

  for (const log of growing.filter((each) => !each.isStalled && !refused.has(each))) {
    log.advise(
      'FSN-005',
      `whether a fetch session lists ${log.name}, which has grown`,
      listed.has(log),
      true,
    );
    if (listed.has(log))
      log.advise(
        'FSN-026',
        `whether ${log.name} gets records in a session with full responses`,
        served.has(log),
        true,
      );
  }
}
