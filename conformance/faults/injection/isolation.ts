/**
 * Cuts a leader off from the other nodes while clients still reach it. It cannot know that it was replaced,
 * and must still acknowledge nothing that its successor lacks, also after its own timers have expired. That
 * broker is called the victim. A `Situation` is the running test of one fault, and its logs are the
 * partitions that it writes to.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { describedMs } from '../../testkit/cluster/broker-timers.ts';
import { ask } from '../questions/ask.ts';
import { holdFault } from '../run-situation.ts';
import type { Situation } from '../situation.ts';
import { describe, type Logs, ledBy, logsWhere } from '../workload/requests.ts';
import { isDurable } from '../workload/state.ts';
import { mayHold } from './failover.ts';
import { effectiveCut } from './node-faults.ts';
import { leaveWaitingWrites, writeOnce, writeUnreplicated } from './unreplicated.ts';

/**
 * The multiple of `replica.lag.time.max.ms` after which a leader tries to shrink its ISR at the latest.
 * Apache Kafka looks for lagging followers twice in that time.
 */
const lagsUntilShrunk = 1.5;
/**
 * If the broker does not describe that setting, its timers are taken to expire within this many times the
 * duration of the failover.
 */
const failoversUntilExpired = 2;
const shortestCutMs = 6_000;
/** The limit for a cut. It suffices for the default replica.lag.time.max.ms of Apache Kafka. */
const longestCutMs = 45_000;
const reactionMs = 1_000;
const mostPausesInCut = 6;
const shortTimeoutMs = 100;

const nowMs = async ({ context }: Situation): Promise<number> => (await context.client.now()).monotonicMs;

/**
 * Cuts the victim off from the other nodes, and writes to it and to its successors until its timers have
 * expired. Where the cut also hits the metadata, no progress is required until it ends.
 */
export async function isolate(situation: Situation): Promise<void> {
  const { workload, brokers, context, victim } = situation;
  const replicated = workload.intact.filter(({ state }) => state.replicas > 1);
  const logs = await ledBy(brokers, replicated, victim);
  const lagMs = await describedMs(brokers, victim, 'replica.lag.time.max.ms');

  await situation.lose('isolate', victim);
  const beganMs = await nowMs(situation);
  await leaveWaitingWrites(
    situation,
    victim,
    logs.filter(({ state }) => isDurable(state)),
  );
  const { acknowledged } = await writeUnreplicated(situation, victim, logs, 'GUA-016');

  const isReplaced = await mayHold(situation);
  const failoverMs = isReplaced ? (await nowMs(situation)) - beganMs : 0;
  // A leader that still acknowledges acks=−1 and is not replaced may not be cut off at all. The test then
  // counts as not having caused its fault.
  if (!isReplaced && acknowledged.some(({ state }) => isDurable(state))) situation.miss(effectiveCut);
  if (isReplaced && !context.cluster.linksCarryMetadata) await holdFault(situation);
  else for (let count = 0; count < 3; count++) await writeOnce(situation);

  if (!situation.missed) await keepWriting(situation, logs, beganMs + cutMsOf(situation, lagMs, failoverMs));
  await ask(situation, 'anyTime');

  const unsequenced = logs.filter((log) => workload.writerFor(log, 1) === workload.plain);
  await writeUnreplicated(situation, victim, unsequenced, 'GUA-016');
}

/** Returns how long the cut lasts. The result of the case says so if the victim's timers take longer. */
function cutMsOf({ context }: Situation, lagMs: number | undefined, failoverMs: number): number {
  const wantedMs = lagMs
    ? lagsUntilShrunk * lagMs
    : Math.max(shortestCutMs, failoversUntilExpired * failoverMs);
  if (wantedMs > longestCutMs)
    context.noteGap(
      'time',
      `the timers of a leader that expire more than ${longestCutMs / 1000} s after a cut`,
      [],
    );
  return Math.min(wantedMs, longestCutMs) + reactionMs;
}

/** Writes to the victim and to the other leaders in turn, for the last time at `endMs`. */
async function keepWriting(situation: Situation, logs: Logs, endMs: number): Promise<void> {
  const pauseMs = Math.max(reactionMs, (endMs - (await nowMs(situation))) / mostPausesInCut);

  for (let leftMs = Infinity; leftMs > 0 && !situation.workload.hasLostRecords;) {
    leftMs = endMs - (await nowMs(situation));
    await writeToReplaced(situation, logs);
    await writeOnce(situation);
    if (leftMs > 0) await situation.context.client.sleep(Math.ceil(Math.min(pauseMs, leftMs)));
  }
}

/**
 * Sends the victim a batch for each partition that another broker now leads. With an ISR it must acknowledge
 * none, because its successor is in that ISR.
 */
async function writeToReplaced({ workload, brokers, context, victim }: Situation, logs: Logs): Promise<void> {
  const replaced = logsWhere(await describe(brokers, logs), ({ leader }) => brokers.running.includes(leader));
  const errors = await workload.plain.send(
    victim,
    await workload.plain.nextAll(replaced, 1),
    shortTimeoutMs,
    'GUA-016',
  );

  const [wrong] = logsWhere(errors, (errorCode) => errorCode === NONE);
  if (!wrong || !context.enforces('ISR-004')) return;
  const what = `whether broker ${victim} acknowledges a record of ${wrong.name} while it is cut off from its successor`;
  context.advise('ISR-004', what, true, false, {
    // The timeouts of other partitions in the same response do not explain it.
    after: [],
    partition: `${wrong.partition.topic}-${wrong.partition.index}`,
  });
}
