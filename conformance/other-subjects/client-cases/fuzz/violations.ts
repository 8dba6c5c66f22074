/** Compares what the clients of a scenario have told their applications with the log. */

import type { Violation } from '../expect-none.ts';
import { checkWrites, isSame, misplacedRecords } from '../histories.ts';
import type { ClientViolation } from '../invariants/invariants.ts';
import { focusOnRecord, foreignRecord, positionsOf } from '../position/observed.ts';
import type { RunningClient } from '../running-client.ts';
import type { Topic, TopicRecord } from '../topic.ts';
import type { Transaction, Workload, Writer } from './workload.ts';

/** Attributes violations to a client, and to CLT-091, the requirement on the results of a random scenario. */
const blame = (client: RunningClient, who: string, found: readonly Violation[]): ClientViolation[] =>
  found.map((each) => ({ ...each, requirement: 'CLT-091', client, message: `${who}: ${each.message}` }));

/**
 * Finds what the producers have lost, repeated or reordered. This can also be checked in a scenario that has
 * stalled.
 */
export async function writerViolations(topic: Topic, { writers }: Workload): Promise<ClientViolation[]> {
  const stored = await topic.stored('read_uncommitted');
  return writers.flatMap((writer) =>
    blame(writer.client, `the ${writer.kind} producer`, checkWriter(writer, stored)),
  );
}

/**
 * Finds the violations of all producers, transactions and consumers of a scenario. The records of the topic
 * have to be the committed ones.
 */
export async function historyViolations(topic: Topic, workload: Workload): Promise<ClientViolation[]> {
  const { transactions, members } = workload;
  const found = [
    ...(await writerViolations(topic, workload)),
    ...transactions.flatMap((each) =>
      blame(each.client, 'the transactional producer', checkTransaction(each, topic.records)),
    ),
  ];
  for (const member of members) found.push(...blame(member, 'a consumer', await checkMember(topic, member)));
  return [...found, ...blame(members[0]!, 'the group', checkGroup(topic, members))];
}

/** Finds the violations of one producer by comparing its results with the stored records. */
export function checkWriter({ kind, client, producer }: Writer, stored: readonly TopicRecord[]): Violation[] {
  const own = stored.filter((record) => producer.sent.some(({ value }) => value === record.value));
  return [...checkWrites(client, producer.sent, own, kind !== 'plain'), ...misplacedRecords(client, own)];
}

/** Checks that the records of a transaction are all committed or none, as its result says. */
export function checkTransaction(
  { values, result }: Transaction,
  committed: readonly TopicRecord[],
): Violation[] {
  const visible = values.filter((value) => committed.some((record) => record.value === value));
  const isAll = visible.length === values.length;
  const isRight = { committed: isAll, aborted: visible.length === 0, unknown: isAll || visible.length === 0 }[
    result
  ];
  const message = `the result of its transaction [${values}] is "${result}", and the committed records are [${visible}]`;
  return isRight ? [] : [{ consequence: result === 'committed' ? 'lost' : 'records', message }];
}

/** Finds the records that a consumer must not deliver, or has delivered at a wrong position. */
async function checkMember(topic: Topic, member: RunningClient): Promise<Violation[]> {
  const foreign = member.named('record').find((record) => !topic.records.some((one) => isSame(one, record)));
  if (foreign) return [await foreignRecord(member, topic, foreign)];
  return positionsOf(member, topic, true).flatMap(({ violation }) => violation ?? []);
}

/** Finds the records that all members of a group together have skipped. */
function checkGroup(topic: Topic, members: readonly RunningClient[]): Violation[] {
  const delivered = members.flatMap((member) => member.named('record'));
  const isRead = (record: TopicRecord): boolean => delivered.some((one) => isSame(one, record));
  return topic.indexes.flatMap((partition): Violation[] => {
    const records = topic.recordsIn(partition);
    const skipped = records.slice(0, records.findLastIndex(isRead) + 1).find((record) => !isRead(record));
    if (skipped === undefined) return [];
    const next = records.find((record) => record.offset > skipped.offset && isRead(record))!;
    const member = members.find((each) => each.named('record').some((one) => isSame(one, next)))!;
    const message = `it skipped offset ${skipped.offset} of partition ${partition}`;
    return [{ consequence: 'lost', message, focus: focusOnRecord(member, next) }];
  });
}
