/**
 * Checks that a cluster still has the data that it has acknowledged to a test.
 *
 * Any test can make a broker lose data, whatever it was written for. So a `Journal` records the requests and
 * responses of every test, and the faults that ktck injects. When the faults have ended, a *final read*
 * fetches everything that the cluster has acknowledged: topics, records with acks=all, and committed offsets.
 *
 * The difficulty is to tell a lost record from a late one. Another record at its offset is wrong as soon as a
 * response shows it. But a record that is only absent may still come, because the high watermark of a new
 * leader lags until its followers have fetched. No timeout can decide that. So the read writes a new record,
 * the *control*. A leader that serves the control has moved its high watermark past all older records:
 *
 *     offset          0 1 2 3 4
 *     acknowledged    a b c d
 *     first Fetch     a b            c and d are absent, so the read writes the control X
 *     a later Fetch   a b c d X      they were late
 *            or       a b X          they are lost
 *            or       a b            the leader serves no X either, so they stay undecided
 *
 * The invariant is: absent data counts as lost only after the cluster has served newer data, and data counts
 * as kept only after it was read back. Whatever is left at the deadline makes the test inconclusive, and
 * never lets it pass. There are two exceptions, because applications cannot go on: a partition that stays
 * without a leader or keeps refusing Fetch, and a committed offset that is still wrong, fail the test then.
 *
 * The parts are the wait for the recovery (1), the passes of the read (2), and the decision on the records of
 * one partition (3).
 *
 * Units   milliseconds since the test began.
 */

import { absence } from '../../driver/subject/session.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { CaseData } from './case-data.ts';
import { unavailableText } from './case-data.ts';
import { endFaults } from './end-faults.ts';
import type { FinalRead } from './final-read.ts';
import { withoutResult } from './reader.ts';
import type { Control } from './record-read.ts';
import { failedFault } from './state/faults.ts';
import type { PartitionScope } from './state/partition-scope.ts';
import { mayBeElection } from './unreadable.ts';

/** Checks the data of a test that has injected faults. `crashed` is a node that has ended by itself. */
export async function readAfterFaults(data: CaseData, crashed: number | undefined): Promise<void> {
  // The journal says what the cluster must still have. That excludes what a correct cluster may lose, for
  // example by retention, in an unclean election, or with its last replica (`acknowledged-data.ts`).
  if (data.acknowledged.topics.length === 0) return;

  // Nothing can be demanded while a fault lasts. So repair the links, and start the stopped nodes.
  const whyNotStarted = await endFaults(
    data.journal.watch,
    data.session,
    crashed === undefined ? [] : [crashed],
  );

  // The cluster gets time to recover only if all its nodes run. After a crash in rounds of faults it gets the
  // time of one failover, because the remaining rounds wait for this read.
  const mayRecover = whyNotStarted === undefined && (await absence(data.session)) === undefined;
  data.isBrief = crashed !== undefined && data.demands.runsRounds === true;
  const deadlineMs = mayRecover ? data.deadlineMs : 0;

  await data.withRead(async (read) => {
    // Read until all data is found or shown to be lost, or until the deadline.
    await awaitRecovery(data, read, deadlineMs);

    // Count the records as found, lost or unread. `data-verdict.ts` then turns a loss into a failed check.
    data.recordReadBack(read);
  });
}

/** Checks the data after a restart. If all of it is decided, it then writes `value` to each partition. */
export async function readAfterRestart(data: CaseData, value: string | undefined): Promise<void> {
  const { deadlineMs } = data;
  await data.withRead(async (read) => {
    await awaitRecovery(data, read, deadlineMs);
    data.recordReadBack(read);
    if (value !== undefined && read.isDone) await read.writeEverywhere(value);
  });
}

/**
 * Checks the data of a test without faults. Unless a leader or coordinator has moved, there is nothing to
 * recover from. Data that the cluster has never served then gets no further time, and may stay unread.
 */
export async function readWithoutFault(data: CaseData): Promise<void> {
  await data.withRead(async (read) => {
    const { hasMoved } = data;
    if (!hasMoved) await readUntil(read, 0).catch(withoutResult);
    if (!hasMoved && !read.lacksServedData) return;

    await awaitRecovery(data, read, read.beganMs + data.recoveryMs);
    data.isAvailable = read.isDone;
    if (!read.isDone) data.whyUnread = unavailableText(read);
  });
}

// ── 1. The cluster recovers ──

/**
 * Reads until all data is decided, the deadline passes, or a node has ended. The deadline 0 grants no time.
 */
async function awaitRecovery(data: CaseData, read: FinalRead, deadlineMs: number): Promise<void> {
  let mayRecover = deadlineMs > 0;
  let endLateWait: (() => void) | undefined;
  const afterPass = async (): Promise<boolean> => {
    endLateWait?.();
    endLateWait = data.noteIfLate(read);
    const hasSettled = data.journal.nowMs() - read.beganMs >= thresholds.settleMs;
    if (hasSettled) mayRecover &&= !(await data.hasNodeEnded());
    return mayRecover;
  };
  await readUntil(read, deadlineMs, { afterPass, isEarly: data.isBrief }).catch(withoutResult);

  if (mayRecover && !failedFault(data.journal.calls)) {
    // An election may have begun only just before this read, so it gets its full time from its first error.
    const electionsMs = data.isBrief ? [] : read.refusals.filter(mayBeElection).map(({ firstMs }) => firstMs);
    if (electionsMs.length > 0)
      await readUntil(read, Math.min(...electionsMs) + data.recoveryMs, { afterPass }).catch(withoutResult);

    // All nodes run and have had their time. A partition that still cannot be read is as bad as a lost one.
    const unreadable = await read.findUnreadable(data.recoveryMs).catch(withoutResult);
    if (unreadable && (await absence(data.session)) === undefined) data.unreadable = unreadable;
  }
  endLateWait?.();
}

// ── 2. The read goes over the undecided data in passes ──

interface PassOptions {
  /** Runs after each pass that leaves data undecided, and returns whether the cluster can still recover. */
  readonly afterPass?: () => Promise<boolean>;
  /** The cluster may recover after the deadline, so data that is wrong until then stays undecided. */
  readonly isEarly?: boolean;
}

/**
 * Repeats passes until all data is decided, or until the deadline. Even a deadline in the past leaves time
 * for a control. Topics and committed offsets have controls too: a new topic, and a new commit.
 */
async function readUntil(read: FinalRead, deadlineMs: number, options: PassOptions = {}): Promise<void> {
  const { afterPass = async () => true, isEarly = false } = options;
  let mayRecover = true;
  const endMs = (): number => Math.max(mayRecover ? deadlineMs : 0, read.beganMs + 2 * read.pass.settleMs);

  await read.repeatPasses(endMs, async (isLastPass) => {
    const isLast = isLastPass && !isEarly;
    const { topics, partitions, groups } = read.open;
    for (const topic of topics) if (await read.topics.decide(topic, isLast)) topics.delete(topic);
    for (const scope of partitions) if (await decideRecords(read, scope, isLast)) partitions.delete(scope);
    for (const group of groups) if (await read.commits.decide(group, isLast)) groups.delete(group);
    if (!read.isDone) mayRecover = await afterPass();
  });
}

// ── 3. A record is found, late or lost ──

/** Fetches a partition in one pass, and returns whether all its records are decided. */
async function decideRecords(read: FinalRead, scope: PartitionScope, isLast: boolean): Promise<boolean> {
  const { pass, records } = read;
  const { log, topic, index } = scope;

  // The records of a lost topic or partition were counted with it.
  if (topic.acknowledged === undefined || (index >= topic.acknowledged.count && log.lost > 0)) return true;

  // Fetch the whole log from its leader. The journal compares each record with the acknowledged one, and
  // notes a record as `displaced` if another one has its offset. Without a leader, the next pass tries again.
  const leader = pass.leaderOf(scope);
  if (leader === undefined || !(await records.scan(leader, scope)))
    return log.requiredAt(pass.wallMs).length + log.displaced.length === 0;

  // If every record has come, the partition is decided, unless the last stable offset still holds one back.
  const undecided = records.unreadIn(scope);
  const hasAll = log.displaced.length === 0 && undecided.every((record) => records.wasRead(record));
  const control = records.controls.get(scope);
  // A record at or above the high watermark may still be overwritten, so it needs a control too.
  if (hasAll && (control || !records.mayBeCut(scope))) return undecided.length === 0;

  // Records are absent, and may be late. An earlier pass has written a control, or this one does.
  if (control) return await decideByControl(read, { scope, leader, control }, isLast);
  const value = `new record ${Math.round(pass.journal.nowMs())}`;
  const offset = await pass.reader.write(leader, scope, value);
  if (offset !== undefined) records.controls.set(scope, { offset, value });
  if (offset !== undefined || undecided.length > 0) return false;

  // A partition that takes no record, as below min.insync.replicas, has still served all that it must.
  log.findDisplaced(pass.beganMs);
  return true;
}

/** Takes the absent records for lost once the leader serves the control. Returns whether they are decided. */
async function decideByControl(
  { pass, records }: FinalRead,
  { scope, leader, control }: { scope: PartitionScope; leader: number; control: Control },
  isLast: boolean,
): Promise<boolean> {
  const { log, lastRead } = scope;
  const servesControl = (): boolean => log.servedWith(control.value, pass.beganMs) !== undefined;

  // Retention may have removed the oldest records, so these are not demanded.
  if (servesControl()) log.releaseExpired(pass.beganMs, pass.wallMs);
  const absent = records
    .unreadIn(scope)
    .filter((record) => !records.wasRead(record) && record.sentMs < pass.readBeganMs);

  // While the scan from the beginning does not reach the control, the records may be late. They get the
  // settling time of a few seconds first.
  if (!servesControl()) {
    if (!isLast && !pass.hasLasted(scope)) return false;

    // Ask for the control itself. A broker that has never served any record has another bug than a loss. One
    // that serves only the control may have a slow remote tier, so it gets the time until the last pass.
    await pass.reader.scan(leader, scope, control.offset);
    pass.journal.catchUp();
    scope.isUnreadable ||= !servesControl() && !log.wasReadBack;
    if (!servesControl() || !isLast) return scope.isUnreadable;
  }

  // The leader serves a newer record without them. They are lost, unless the log has them at other offsets.
  log.missing(absent, lastRead!);
  log.findDisplaced(pass.beganMs);
  return true;
}
