/**
 * AddPartitionsToTxn: partitions become a part of a transaction. Up to version 3 a producer asks for it; from
 * version 4 on other brokers do, for several transactions at a time, and may only ask whether the partitions
 * are in it.
 *
 * Shape   each partition has a verdict; all of a transaction are added or none.
 * Errors  UNKNOWN_TOPIC_OR_PARTITION; TOPIC_AUTHORIZATION_FAILED for forbidden or internal topics;
 *         OPERATION_NOT_ATTEMPTED for the other partitions of such a request; those of the coordinator.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala#handleAddPartitionsToTxnRequest;
 *         KIP-890
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import type { Now } from '../../core/base/actor.ts';
import type { PartitionName } from '../../core/base/ids.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { accessOf } from '../../security/authorization/access.ts';
import { GROUP_TOPIC } from '../groups/group-coordinator.ts';
import { nameOf, type Partitions, partitionsOf } from '../transactions/transaction.ts';
import { TRANSACTION_TOPIC } from '../transactions/transaction-coordinator.ts';
import type { CoordinatorContext } from './coordinator-context.ts';
import { errorFor, FENCED_SINCE } from './producer-errors.ts';

type Body = Messages['AddPartitionsToTxnRequest'];
type Asked = Body['transactions'][number];
/** One code for all partitions, or one for each. */
type Verdict = number | ReadonlyMap<string, number>;

export const FROM_BROKERS_SINCE = 4;
/** Only brokers write to them in a transaction. */
const INTERNAL_TOPICS: ReadonlySet<string> = new Set([GROUP_TOPIC, TRANSACTION_TOPIC, '__share_group_state']);

export const addPartitionsToTxnHandler =
  (context: CoordinatorContext): ApiHandler<'AddPartitionsToTxn'> =>
  (request, respond, now) => {
    const { apiVersion, body } = request;
    if (apiVersion < FROM_BROKERS_SINCE) {
      const asked = ofProducer(body);
      const mayWrite = (topic: string): boolean =>
        !INTERNAL_TOPICS.has(topic) && accessOf(request).allows('Write', 'Topic', topic);
      add(context, asked, mayWrite, now, (verdict) => {
        const known = typeof verdict === 'number' ? errorFor(verdict, apiVersion, FENCED_SINCE) : verdict;
        respond.answer({ resultsByTopicV3AndBelow: resultsOf(asked, known) });
      });
      return;
    }
    const results: { transactionalId: string; topicResults: ReturnType<typeof resultsOf> }[] = [];
    const answer = (): void => respond.answer({ resultsByTransaction: results });
    if (body.transactions.length === 0) answer();
    for (const asked of body.transactions) {
      const { transactionalId } = asked;
      add(
        context,
        asked,
        () => true,
        now,
        (verdict) => {
          results.push({ transactionalId, topicResults: resultsOf(asked, verdict) });
          if (results.length === body.transactions.length) answer();
        },
      );
    }
  };

const ofProducer = (body: Body): Asked => ({
  transactionalId: body.v3AndBelowTransactionalId,
  producerId: body.v3AndBelowProducerId,
  producerEpoch: body.v3AndBelowProducerEpoch,
  verifyOnly: false,
  topics: body.v3AndBelowTopics,
});

function add(
  { transactions, image }: CoordinatorContext,
  asked: Asked,
  mayWrite: (topic: string) => boolean,
  now: Now,
  done: (verdict: Verdict) => void,
): void {
  const partitions = partitionsOf(
    asked.topics.flatMap(({ name: topic, partitions: numbers }) =>
      numbers.map((partition) => ({ topic, partition })),
    ),
  );
  const errors = new Map(
    [...partitions].map(([name, partition]) => [name, checkPartition(partition, mayWrite, image())]),
  );
  if (asked.transactionalId === '') done(errorCodes.INVALID_REQUEST);
  else if ([...errors.values()].some((error) => error !== undefined))
    // TXN-007
    done(new Map([...errors].map(([name, error]) => [name, error ?? errorCodes.OPERATION_NOT_ATTEMPTED])));
  else if (asked.verifyOnly) done(verified(transactions.missing(asked, partitions), partitions));
  else transactions.add(asked, partitions, now, done);
}

function checkPartition(
  { topic, partition }: PartitionName,
  mayWrite: (topic: string) => boolean,
  image: MetadataImage,
): number | undefined {
  if (!mayWrite(topic)) return errorCodes.TOPIC_AUTHORIZATION_FAILED;
  return image.topics.get(topic)?.partitions.has(partition)
    ? undefined
    : errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
}

function verified(missing: number | ReadonlySet<string>, partitions: Partitions): Verdict {
  if (typeof missing === 'number') return missing;
  const codeOf = (name: string): number =>
    missing.has(name) ? errorCodes.TRANSACTION_ABORTABLE : errorCodes.NONE;
  return new Map([...partitions.keys()].map((name) => [name, codeOf(name)]));
}

const resultsOf = ({ topics }: Pick<Asked, 'topics'>, verdict: Verdict) =>
  topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode:
        typeof verdict === 'number'
          ? verdict
          : (verdict.get(nameOf({ topic: name, partition: partitionIndex })) ?? errorCodes.NONE),
    })),
  }));
