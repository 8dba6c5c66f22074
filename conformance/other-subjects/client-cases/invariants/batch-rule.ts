/**
 * Checks the batches in a client's Produce requests: their form, their producer id and their sequences. It
 * remembers the batches that may have been stored, because a retry must keep their sequences.
 */
import { errorName } from '../../../../spec/protocol/errors.ts';
import type { ParsedBatch } from '../../../wire/batch.ts';
import { partitionsIn, textOf } from '../proxy/answers.ts';
import type { Exchange } from '../proxy/proxy-connection.ts';
import { shown } from '../record-texts.ts';
import type { Broken, Rule, Seen } from './request-rules.ts';
import { batchesOf, type ToldPartition } from './told.ts';

/** One attempt to send a record. */
interface Attempt {
  readonly producer: string;
  readonly sequence: number;
  readonly value: string | null;
  readonly exchange: Exchange;
}

/** The results of a Produce after which its batch may be in the log. */
const afterAppend = [
  'NONE',
  'REQUEST_TIMED_OUT',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'DUPLICATE_SEQUENCE_NUMBER',
];
/** The broker says that it expects other sequences, so a producer may begin anew. */
const ofOtherSequences = ['OUT_OF_ORDER_SEQUENCE_NUMBER', 'UNKNOWN_PRODUCER_ID', 'UNKNOWN_TOPIC_ID'];
/** From this version on, a broker adds the partition to the transaction itself (KIP-890). */
const addsPartitionsSince = 12;

/** Says what is malformed in a batch, or false. */
function checkForm({
  error,
  crcValid,
  records,
  lastOffsetDelta,
  baseOffset,
  control,
}: ParsedBatch): string | false {
  if (!crcValid || error !== undefined)
    return `has a batch ${crcValid ? 'that cannot be read' : 'with a wrong checksum'}`;
  if (control) return 'has a control batch';
  const isNumbered = records.every(({ offset }, at) => offset === baseOffset + BigInt(at));
  return (
    !(isNumbered && lastOffsetDelta === records.length - 1) &&
    'has a batch whose records are not numbered from 0'
  );
}

/** Yields the violations in a batch's producer id, epoch and transaction. */
function* checkIdentity(
  { exchange, told, calls }: Seen,
  batch: ParsedBatch,
  known: ToldPartition,
): Iterable<Broken> {
  const { producerId, producerEpoch, transactional } = batch;
  const { transactionalId = null } = exchange.request;
  const opened = calls('producer.open').filter((each) => each.transactionalId === transactionalId);
  if (opened.length === 0 || transactional !== (transactionalId !== null))
    yield { requirement: 'CLT-106', what: 'disagrees with the transactional id of the application' };
  const given = told.producerEpochs.get(producerId) ?? [];
  // Without a transactional id, a producer may raise its epoch itself (KIP-360).
  const isGiven = given.some((epoch) => (transactional ? epoch === producerEpoch : epoch <= producerEpoch));
  if (producerId < 0n && opened.length > 0 && opened.every(({ idempotent }) => idempotent))
    yield { requirement: 'CLT-105', what: 'has a batch without a producer id' };
  if (producerId >= 0n && !isGiven && opened.some(({ idempotent }) => idempotent))
    yield {
      requirement: 'CLT-105',
      what: `has producer id ${producerId} with epoch ${producerEpoch}, which no response had`,
    };
  const addedMs = known.addedMs.get(`${producerId} ${producerEpoch}`) ?? -1;
  if (
    transactional &&
    exchange.version < addsPartitionsSince &&
    addedMs < (told.endedMs.get(producerId) ?? 0)
  )
    yield { requirement: 'CLT-106', what: 'writes to a partition that it has not added to this transaction' };
}

/**
 * Yields the violations in the sequences of records, given the earlier attempts that may have been stored.
 */
function* checkSequences(attempts: readonly Attempt[], earlier: readonly Attempt[]): Iterable<Broken> {
  for (const { producer, sequence, value } of attempts) {
    const own = earlier.filter((each) => each.producer === producer);
    const other = own.find((each) => each.sequence === sequence && each.value !== value);
    const same = own.find((each) => value && each.value === value && each.sequence !== sequence);
    const first = other ?? same;
    if (first === undefined) continue;
    const what = `has sequence ${sequence} for ${shown(value)}, and in the same epoch ${shown(first.value)} may have been stored with sequence ${first.sequence}`;
    yield { requirement: 'CLT-105', what, earlier: first.exchange };
  }
}

/**
 * Whether a producer's next EndTxn is a commit. The Java client gives the sequence of an expired batch to the
 * next one, and then allows only an abort.
 */
const isCommitted = ({ producerId }: ParsedBatch, later: readonly Exchange[]): boolean =>
  later.find(({ api, request }) => api === 'EndTxn' && request.producerId === producerId)?.request
    .committed === true;

/** Returns the rule that checks the form, identity and sequences of every batch in a Produce request. */
export function batchRule(all: readonly Exchange[]): Rule {
  const mayBeStored = new Map<ToldPartition, Attempt[]>();
  let topicIds = 0;
  return function* (seen) {
    const { exchange, told } = seen;
    if (exchange.api !== 'Produce') return;
    // A new topic id may belong to a recreated topic, in which the sequences begin anew.
    if (told.topicNames.size > topicIds) mayBeStored.clear();
    topicIds = told.topicNames.size;
    const results = typeof exchange.outcome === 'object' ? partitionsIn(exchange.outcome) : [];
    for (const { topic, index: partition, row } of partitionsIn(exchange.request)) {
      const known = told.partition(topic, partition);
      const result =
        errorName(Number(results.find(({ index }) => index === partition)?.row.errorCode ?? 0)) ?? '';
      for (const batch of batchesOf(row).filter(({ magic }) => magic === 2)) {
        const earlier = mayBeStored.get(known) ?? [];
        const attempts = (batch.producerId < 0n || batch.baseSequence < 0 ? [] : batch.records).map(
          ({ value }, at) => ({
            producer: `${batch.producerId} ${batch.producerEpoch}`,
            sequence: batch.baseSequence + at,
            value: textOf(value),
            exchange,
          }),
        );
        const what = checkForm(batch);
        if (what) yield { requirement: 'CLT-105', what, partition };
        const isVisible = !batch.transactional || isCommitted(batch, all.slice(all.indexOf(exchange)));
        const ofSequences = isVisible ? checkSequences(attempts, earlier) : [];
        for (const broken of [...checkIdentity(seen, batch, known), ...ofSequences])
          yield { ...broken, partition };
        if (afterAppend.includes(result)) mayBeStored.set(known, [...earlier, ...attempts]);
        if (ofOtherSequences.includes(result)) mayBeStored.delete(known);
      }
    }
  };
}
