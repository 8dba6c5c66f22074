/**
 * Checks writes after a fault. A new leader must know the producers and the settings of its predecessor, so
 * that it accepts and refuses the same batches. Each check returns the hook `settled`, which is called
 * whenever the partitions (logs) have leaders again. The victim is the broker that gets the fault.
 * `expectSoon` repeats a request until it has the expected result, and otherwise fails the requirement.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Moments, Situation } from '../situation.ts';
import { loweredLimit } from '../workload/client-work.ts';
import type { KnownLog } from '../workload/known-log.ts';
import { type ByLog, describe, fetchAll, type Logs, ledBy, logsWhere } from '../workload/requests.ts';
import { errorsOf, type Writer } from '../workload/writers.ts';
import { expectSoon } from './ask.ts';

const mostTruncatedRecords = 32;

const flaws = [
  ['gap', 'IDM-002', 'a gap in its sequence', 'OUT_OF_ORDER_SEQUENCE_NUMBER'],
  ['old-epoch', 'IDM-003', 'an earlier producer epoch', 'INVALID_PRODUCER_EPOCH'],
] as const;

/**
 * Checks that leaders recognize retries, refuse wrong sequences and epochs, and accept new batches. The
 * producer `dormant` adds records only before the fault, so its state must outlast all that follows. The
 * producer `late` gets its id before the fault, and writes only after it.
 */
export async function writes(situation: Situation): Promise<Moments> {
  const { workload, brokers } = situation;
  const lasting = workload.intact.filter(
    ({ state }) => state.producers !== 'plain' && ['nothing', 'compaction'].includes(state.cleanup),
  );
  const dormant = workload.idempotent.length > 0 ? await workload.newIdempotentWriter() : undefined;
  await dormant?.writeAll(lasting, 1);
  dormant?.raiseEpoch();
  await dormant?.writeAll(lasting, 2);
  const late = dormant && (await workload.newIdempotentWriter());

  return {
    async settled(all) {
      // The unacknowledged batch of an idle partition is sent again to the broker that may have truncated it.
      const atVictim = brokers.isWhole ? await ledBy(brokers, all, situation.victim) : [];
      const logs = all.filter((log) => !log.state.isIdle || atVictim.includes(log));
      // Once other records have its offset, a leader that takes it for a duplicate responds without waiting.
      const truncated = atVictim.filter(
        (log) => log.state.isIdle && !workload.writerFor(log, 1).isSettledIn(log),
      );
      await workload.plain.writeAll(truncated, mostTruncatedRecords);

      for (const writer of [...workload.idempotent, ...(dormant ? [dormant] : [])])
        await writer.retryAll(logs);
      if (dormant)
        await sendFlawed(
          situation,
          dormant,
          logs.filter((log) => lasting.includes(log)),
        );

      // Leave out every third partition, so that some leader epochs have no records.
      const written = logs.filter((_, at) => (at + workload.audits) % 3 > 0);
      const ofLate = written.filter((log) => lasting.includes(log));
      await late?.writeAll(ofLate, 1);
      await late?.retryAll(ofLate);
      await workload.fill(written, 2);
    },
  };
}

/** Sends batches with a sequence gap or an old producer epoch, and checks that each leader refuses them. */
async function sendFlawed(situation: Situation, writer: Writer, logs: Logs): Promise<void> {
  const { brokers } = situation;
  for (const node of brokers.running)
    for (const [flaw, requirement, which, expected] of flaws) {
      const what = `the error of a batch with ${which}`;
      const write = async (): Promise<ByLog<string>> => {
        const led = await ledBy(brokers, logs, node);
        const errors = errorsOf(led, await writer.send(node, await writer.nextAll(led, 1, { flaw })));
        for (const log of logsWhere(errors, (error) => error === 'NONE'))
          log.check(requirement, `${what} in ${log.name}`, 'NONE', expected);
        return errors;
      };
      await expectSoon(situation, requirement, what, write, expected, 0);
    }
}

/**
 * Produces with a timeout of 1 ms, and then normally. A leader that has answered with a timeout may still
 * store the batch, and must not confuse it with the next request.
 */
export function timedOutWrites({ workload, brokers }: Situation): Moments {
  const { plain } = workload;
  const isPlain = ({ state }: KnownLog): boolean =>
    state.producers === 'plain' && state.cleanup === 'nothing';
  return {
    async settled(all) {
      const logs = all.filter(isPlain);
      for (const node of brokers.running) {
        const led = await ledBy(brokers, logs, node);
        for (let count = 0; count < 2; count++) await plain.send(node, await plain.nextAll(led, 1), 1);
      }
      await plain.writeAll(logs, 1);
    },
  };
}

/**
 * Once one leader has refused a batch above the already lowered max.message.bytes, checks that every leader
 * does, also one that was away during the change.
 */
export function sizeLimit(situation: Situation): Moments {
  const { workload, brokers } = situation;
  let isApplied = false;
  return {
    async settled(logs) {
      const limited = logs.filter(({ hasLoweredLimit }) => hasLoweredLimit);
      for (const node of limited.length > 0 ? brokers.running : []) {
        const write = async (): Promise<ByLog<string>> => {
          const led = await ledBy(brokers, limited, node);
          return errorsOf(
            led,
            await workload.plain.send(
              node,
              await workload.plain.nextAll(led, 1, { paddingBytes: loweredLimit }),
            ),
          );
        };
        isApplied ||= [...(await write()).values()].includes('MESSAGE_TOO_LARGE');
        const what = `the error of a batch above the changed max.message.bytes at broker ${node}`;
        if (isApplied) await expectSoon(situation, 'CFG-014', what, write, 'MESSAGE_TOO_LARGE');
      }
    },
  };
}

/**
 * Checks the partitions whose ISR is below min.insync.replicas while a broker is away: acks=−1 is refused,
 * acks=1 is accepted, and consumers do not get its record.
 */
export function belowMinimum(situation: Situation): Moments {
  const { workload, brokers } = situation;
  return {
    async settled() {
      const { available, intact, plain } = workload;
      const short = intact.filter((log) => !available.includes(log) && log.state.replicas > 1);
      for (const node of short.length > 0 ? brokers.running : []) {
        const led = async (): Promise<KnownLog[]> =>
          logsWhere(
            await describe(brokers, short, node),
            ({ leader, isr }, { state }) => leader === node && isr.length < state.minimum,
          );
        const weak = new Set<string | null>();
        const write = (acks: number) => async (): Promise<ByLog<string>> => {
          const batches = await plain.nextAll(await led(), 1, { acks });
          const errors = await workload.plain.send(node, batches, 200);
          for (const [log, errorCode] of errors) {
            const sent = batches.get(log)!;
            if (errorCode === errorCodes.NOT_ENOUGH_REPLICAS) sent.refusedBy = 'ISR-021';
            if (acks === 1) weak.add(sent.records[0]!.value);
          }
          return errorsOf([...batches.keys()], errors);
        };

        const below = 'below min.insync.replicas';
        await expectSoon(
          situation,
          'ISR-021.1',
          `the error of acks=−1 ${below}`,
          write(-1),
          'NOT_ENOUGH_REPLICAS',
        );
        await expectSoon(situation, 'ISR-021.2', `the error of acks=1 ${below}`, write(1), 'NONE');

        for (const [log, row] of await fetchAll(node, await led(), ({ nearEnd }) => nearEnd)) {
          if (row.errorCode !== errorCodes.NONE) continue;
          const isShown = log.observe(row, 0).some(({ value }) => weak.has(value));
          log.advise('ISR-005', `whether consumers get a new record of ${log.name} ${below}`, isShown, false);
        }
      }
    },
  };
}
