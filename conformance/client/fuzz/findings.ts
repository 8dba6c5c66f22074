/** Compares what the clients of a scenario have told their applications with the log. */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Violation } from '../expect-none.ts';
import { faultsOfReads, faultsOfWrites, isSame } from '../histories.ts';
import type { BrokerProxy } from '../proxy/proxy.ts';
import { shown, whyForeign } from '../record-texts.ts';
import type { RunningClient } from '../running-client.ts';
import type { Topic, TopicRecord } from '../topic.ts';
import type { Transaction, Workload, Writer } from './workload.ts';

export interface Finding extends Violation {
  readonly requirement: RequirementId;
  readonly client: RunningClient;
}

const of = (client: RunningClient, who: string, faults: readonly Violation[]): Finding[] =>
  faults.map((fault) => ({ ...fault, requirement: 'CLT-091', client, message: `${who}: ${fault.message}` }));

/** These can also be checked in a scenario that has stalled. */
export async function writerFindings(topic: Topic, { writers }: Workload): Promise<Finding[]> {
  const stored = await topic.stored('read_uncommitted');
  return writers.flatMap((writer) =>
    of(writer.client, `the ${writer.kind} producer`, faultsOfWriter(writer, stored)),
  );
}

/** The records of the topic have to be the committed ones. */
export async function historyFindings(
  topic: Topic,
  workload: Workload,
  proxy: BrokerProxy,
): Promise<Finding[]> {
  const { transactions, members } = workload;
  const rebalances = proxy.sent('SyncGroup').length - 1;
  const found = [
    ...(await writerFindings(topic, workload)),
    ...transactions.flatMap((each) =>
      of(each.client, 'the transactional producer', faultsOfTransaction(each, topic.records)),
    ),
  ];
  for (const member of members)
    found.push(...of(member, 'a consumer', await faultsOfMember(topic, member, rebalances)));
  return [...found, ...of(members[0]!, 'the group', faultsOfGroup(topic, members))];
}

export function faultsOfWriter(
  { kind, client, producer }: Writer,
  stored: readonly TopicRecord[],
): Violation[] {
  const own = stored.filter((record) => producer.sent.some(({ value }) => value === record.value));
  const misplaced = client
    .named('sent')
    .filter(
      ({ value, offset }) => offset >= 0 && !own.some((one) => one.value === value && one.offset === offset),
    );
  return [
    ...faultsOfWrites(producer.sent, client.events, own, kind !== 'plain'),
    ...misplaced.map(
      ({ value, offset }): Violation => ({
        consequence: 'offset',
        message: `${shown(value)} is not at the reported offset ${offset}`,
      }),
    ),
  ];
}

export function faultsOfTransaction(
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

/** A member may go back once for each rebalance and each error. */
async function faultsOfMember(topic: Topic, member: RunningClient, rebalances: number): Promise<Violation[]> {
  const delivered = member.named('record');
  const foreign = delivered.find((record) => !topic.records.some((one) => isSame(one, record)));
  if (foreign) return [{ consequence: 'records', message: await whyForeign(topic, foreign) }];
  const allowed = rebalances + member.allErrors.length;
  return [...new Set(delivered.map(({ partition }) => partition))].flatMap((partition): Violation[] => {
    const records = delivered.filter((record) => record.partition === partition);
    const repeated = records.filter(({ offset }, at) => at > 0 && offset <= records[at - 1]!.offset);
    if (repeated.length <= allowed) return [];
    const message = `it went back to offset ${repeated.at(-1)!.offset} of partition ${partition} without a rebalance or an error`;
    return [{ consequence: 'records', message }];
  });
}

/** Together the members skip nothing. A plain producer may have stored a value twice, so the checker gets each with its offset. */
function faultsOfGroup({ records }: Topic, members: readonly RunningClient[]): Violation[] {
  const unique = (record: TopicRecord): TopicRecord => ({
    ...record,
    value: `${record.value} at ${record.offset}`,
  });
  const delivered = members.flatMap((member) => member.named('record'));
  const read = records.filter((record) => delivered.some((one) => isSame(one, record)));
  return faultsOfReads(records.map(unique), read.map(unique), false);
}
