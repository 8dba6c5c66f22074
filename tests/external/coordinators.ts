/**
 * What only a coordinator writes: a group with a member and its offsets, and transactions from the first to
 * the last word. Afterwards the internal topics of a broker have something in them.
 *
 * Shape   `writeGroup` and `writeTransactions` speak old versions, so that any release from 0.11 on
 *         understands them.
 * Units   offsets are bigint.
 * Errors  a request that is refused is an error with its API and code; it is sent again while the coordinator
 *         is busy.
 * Source  KIP-98 for the order of a transaction.
 */

import type { Client } from '../../conformance/driver/client/client.ts';
import { errorCodeOf } from '../../conformance/driver/client/response-errors.ts';
import { busyCoordinatorErrors } from '../../conformance/driver/client/retriable-errors.ts';
import { untilSucceeded } from '../../conformance/testkit/cluster/retries.ts';
import { ClassicRequests, encodeSubscription } from '../../conformance/testkit/groups/classic-requests.ts';
import { TransactionalProducer } from '../../conformance/testkit/producers/transactional-producer.ts';
import { wallClock } from '../../conformance/testkit/records/appends.ts';
import type { Api, Request, ResponseOf } from '../../conformance/wire/messages.ts';

async function asked<Name extends Api>(client: Client, request: Request<Name>): Promise<ResponseOf<Name>> {
  const attempt = async () => {
    const response = await client.call(...request);
    return { response, errorCode: errorCodeOf(request[0], response) };
  };
  return (await untilSucceeded(client, request[0], attempt, busyCoordinatorErrors)).response;
}

/**
 * An assignment of version 0 with partition 0 of one topic. Apache Kafka 2.8.2 parses it, and does not
 * respond if it is invalid.
 */
function assignmentOf(topic: string): Uint8Array {
  const bytes = Buffer.alloc(2 + 4 + 2 + topic.length + 4 + 4 + 4);
  bytes.writeInt32BE(1, 2);
  bytes.writeInt16BE(topic.length, 6);
  bytes.write(topic, 8, 'latin1');
  for (const [at, number] of [1, 0, -1].entries()) bytes.writeInt32BE(number, 8 + topic.length + at * 4);
  return bytes;
}

const offsetsOf = (name: string, committedOffset: bigint, committedMetadata: string | null) => [
  { name, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata }] },
];

/** One member joins, commits an offset of partition 0, and another offset when it is gone. */
export async function writeGroup(client: Client, topic: string, groupId: string): Promise<void> {
  await client.coordinatorOf('group', groupId);
  const protocols = [{ name: 'range', metadata: encodeSubscription(topic) }];
  const member = new ClassicRequests(groupId, {
    protocols,
    sessionTimeoutMs: 30_000,
    rebalanceTimeoutMs: 30_000,
  });
  const commit = async (who: ClassicRequests, offset: bigint) =>
    await asked(client, who.commitRequest(5, topic, offset, { topics: offsetsOf(topic, offset, 'so far') }));
  const { memberId, generationId } = await asked(client, member.joinRequest(2));
  member.id = memberId;
  member.generation = generationId;
  await asked(
    client,
    member.syncRequest(1, null, { assignments: [{ memberId, assignment: assignmentOf(topic) }] }),
  );
  await commit(member, 3n);
  await asked(client, member.leaveRequest(1));
  await commit(new ClassicRequests(groupId), 5n);
}

/**
 * One producer: a transaction that is committed, with offsets of a group, one that is aborted, one that stays
 * open.
 */
export async function writeTransactions(
  client: Client,
  topic: string,
  transactionalId: string,
): Promise<void> {
  const groupId = `${transactionalId}-group`;
  await client.coordinatorOf('transaction', transactionalId);
  await client.coordinatorOf('group', groupId);
  const producer = new TransactionalProducer(client, transactionalId, {
    timeoutMs: 600_000,
    versions: {
      InitProducerId: 1,
      AddPartitionsToTxn: 1,
      Produce: 12,
      AddOffsetsToTxn: 1,
      TxnOffsetCommit: 2,
      EndTxn: 1,
    },
    retry: async (api, attempt) => await untilSucceeded(client, api, attempt, busyCoordinatorErrors),
  });
  await producer.init();
  for (const ending of [true, false, undefined]) {
    await producer.add(topic);
    for (let count = 0; count < 4; count++) {
      const timestamp = await wallClock(client);
      await producer.write(
        topic,
        [0, 1].map((at) => ({ key: `t${at}`, value: 'x'.repeat(300), timestamp })),
      );
    }
    if (ending === true) {
      await producer.addOffsets(groupId);
      await producer.commitOffsets(groupId, offsetsOf(topic, 1n, null));
    }
    if (ending !== undefined) await producer.end(ending);
  }
}
