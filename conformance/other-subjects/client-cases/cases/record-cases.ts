/**
 * Cases for a client library on the parts of a record: key, value, headers and timestamp. They must pass
 * unchanged from the log to the application, and from the application to the log.
 */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { CaseEnded } from '../../../driver/endings.ts';
import type { ClientArgs, ClientFeature } from '../../../driver/subject/client-adapter.ts';
import { type ClientCase, type ClientContext, consumerCase, producerCase } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { expectNone, type Violation, violation } from '../expect-none.ts';
import { Producer } from '../producer.ts';
import { errorsIn } from '../proxy/answers.ts';
import { described, type Field, shown } from '../record-texts.ts';
import { answerTo, batchAt } from '../situations.ts';
import { type RecordContent, Topic, type TopicRecord } from '../topic.ts';

type Compression = NonNullable<ClientArgs<'producer.open'>['compression']>;
type Parts = Pick<TopicRecord, Field>;

const compressions: readonly Compression[] = ['gzip', 'snappy', 'lz4', 'zstd'];
const dayMs = 86_400_000;
/** Retention would delete records with old timestamps. */
const keptForEver = { 'retention.ms': '-1' };
const logAppendTime = { 'message.timestamp.type': 'LogAppendTime' };

/** Texts whose length in bytes differs from that in characters, or needs a varint of two bytes. */
const withKeys: readonly RecordContent[] = ['k', null, '', 'schlüssel-€', 'k'.repeat(200)].map((key, at) => ({
  key,
  value: `key-${at}`,
}));

const withHeaders: readonly RecordContent[] = [
  {
    value: 'two-headers',
    headers: [
      { key: 'trace', value: 'abc' },
      { key: 'größe', value: '€'.repeat(100) },
    ],
  },
  { value: 'no-header', headers: [] },
  { value: 'empty-header', headers: [{ key: 'empty', value: '' }] },
];

/** A library that keeps headers in a map cannot hold these. */
const withUnusualHeaders: readonly RecordContent[] = [
  { value: 'repeated-header', headers: ['first', 'second'].map((value) => ({ key: 'via', value })) },
  { value: 'null-header', headers: [{ key: 'none', value: null }] },
];

/** Differences from the first timestamp can be negative, and larger than an int32. */
const withTimestamps = (): RecordContent[] =>
  [30 * dayMs, 30 * dayMs + 1, 0, 60 * dayMs, 1_234].map((ageMs, at) => ({
    value: `time-${at}`,
    timestamp: Date.now() - ageMs,
  }));

/** A record that fills several blocks of snappy and lz4, and that each codec makes smaller. */
const large: RecordContent = {
  value: Array.from({ length: 7_000 }, (_, at) => `part ${at} of a large value`).join(),
};

/** Records with all parts that the adapter knows, and the names of these parts. */
function withAllParts({ subject }: ClientContext): { records: RecordContent[]; fields: Field[] } {
  const parts: readonly (readonly [ClientFeature, Field, readonly RecordContent[]])[] = [
    ['keys', 'key', withKeys],
    ['headers', 'headers', withHeaders],
    ['timestamps', 'timestamp', withTimestamps()],
  ];
  const known = parts.filter(([feature]) => subject.features.has(feature));
  return {
    records: [large, ...known.flatMap(([, , records]) => records), { value: 'last' }],
    fields: known.map(([, field]) => field),
  };
}

/**
 * Returns a field of a record in the form in which it is compared. Only headers with the same key have an
 * order.
 */
const comparable = (record: Parts, field: Field): unknown =>
  field === 'headers' ? record.headers?.toSorted((a, b) => a.key.localeCompare(b.key)) : record[field];

/** Describes the first part in which each record differs from the one with its value. */
function differences(
  expected: readonly Parts[],
  found: readonly Parts[],
  fields: readonly Field[],
  sentence: (record: string, part: string, instead: string) => string,
): (string | undefined)[] {
  return expected.map((record) => {
    const other = found.find(({ value }) => value === record.value);
    const differs = (field: Field): boolean =>
      field in record && !isDeepStrictEqual(comparable(record, field), comparable(other!, field));
    const field = other && fields.find(differs);
    return field && sentence(shown(record.value), described(field, record[field]), shown(other![field]));
  });
}

/**
 * Stores the records in one batch, which the consumer has to deliver with these parts as the log has them.
 */
async function reads(
  context: ClientContext,
  { topic, consumer }: { readonly topic: Topic; readonly consumer: Consumer },
  requirement: RequirementId,
  records: readonly RecordContent[],
  fields: readonly Field[],
): Promise<void> {
  const { axis, expect, proxy } = context;
  proxy.situation(batchAt(topic.records.length));
  await topic.write(records, 0, { codec: (axis.codec ?? 'none') as Compression });
  await consumer.delivers(requirement);
  const stored = (await topic.stored('read_uncommitted')).slice(-records.length);
  expectNone(
    expect,
    requirement,
    differences(
      stored,
      consumer.delivered,
      fields,
      (record, part, instead) => `the record ${record} has ${part}; it delivered ${instead}`,
    ),
    { consequence: 'records' },
  );
}

/** Creates a topic with these settings, and opens a consumer of it. */
async function openConsumer(
  context: ClientContext,
  configs = {},
): Promise<{ topic: Topic; consumer: Consumer }> {
  const topic = await Topic.create(context, 1, { ...keptForEver, ...configs });
  return { topic, consumer: await Consumer.open(context, topic) };
}

/** Sends the records, which have to be in the log with these parts. */
async function writes(
  context: ClientContext,
  { topic, producer }: { readonly topic: Topic; readonly producer: Producer },
  requirement: RequirementId,
  records: readonly RecordContent[],
  fields: readonly Field[],
): Promise<void> {
  await producer.sendRecords(records.map((record) => ({ partition: 0, ...record })));
  await producer.reportsTruly(requirement);
  const stored = await topic.stored('read_uncommitted');
  expectNone(context.expect, requirement, [
    ...records.map(({ value }) =>
      violation(
        'error',
        producer.failureOf(value) && `it gave up ${shown(value)} with "${producer.failureOf(value)}"`,
      ),
    ),
    ...differences(
      records,
      stored,
      fields,
      (record, part, instead) => `the record ${record} was sent with ${part}; the log has ${instead}`,
    ).map((message) => violation('records', message)),
  ]);
}

/** Creates a topic with these settings, and opens a producer for it with the case's codec. */
async function openProducer(
  context: ClientContext,
  configs = {},
): Promise<{ topic: Topic; producer: Producer }> {
  const topic = await Topic.create(context, 1, { ...keptForEver, ...configs });
  const compression = context.axis.codec as Compression | undefined;
  context.proxy.situation(answerTo('Produce'));
  return { topic, producer: await Producer.open(context, topic, compression && { compression }) };
}

/**
 * Sends 1.5 MB in records whose given part is large. Returns a violation if the producer gives up a refused
 * batch.
 */
async function sendLarge(
  { proxy, subject }: ClientContext,
  producer: Producer,
  part: string,
): Promise<Violation | undefined> {
  const records = Array.from({ length: 30 }, (_, at) => {
    // Random bytes stay large in a library that compresses by default.
    const text = createHash('shake256', { outputLength: 37_500 }).update(`${at}`).digest('base64');
    return {
      partition: 0,
      value: `${part}-${at}${part === 'values' ? text : ''}`,
      ...(part === 'keys' && { key: text }),
      ...(part === 'headers' && { headers: [{ key: 'large', value: text }] }),
    };
  });
  await producer.sendRecords(records);
  await producer.results();

  const failure = records.map(({ value }) => producer.failureOf(value)).find(Boolean);
  const refused = proxy.exchanges.findLast(({ outcome = {} }) =>
    errorsIn(outcome).includes('MESSAGE_TOO_LARGE'),
  );
  if (!failure || !refused) return undefined;
  const request = `a Produce of ${refused.requestBytes.length} bytes with large ${part}`;
  const message = `the broker refused ${request} with MESSAGE_TOO_LARGE, and it gave up the records with "${failure}"`;
  return { message, consequence: 'error', focus: { client: subject, exchanges: [refused] } };
}

export const recordCases: readonly ClientCase[] = [
  consumerCase({
    id: 'clients/keys-read',
    why: 'Keys are null, empty, long, and not ASCII.',
    checks: ['CLT-070'],
    features: ['keys'],
    run: async (context) => await reads(context, await openConsumer(context), 'CLT-070', withKeys, ['key']),
  }),

  consumerCase({
    id: 'clients/headers-read',
    why: 'Records have no header, several, an empty and a null one, and one key twice.',
    checks: ['CLT-071', 'CLT-072'],
    features: ['headers'],
    async run(context) {
      const opened = await openConsumer(context);
      await reads(context, opened, 'CLT-071', withHeaders, ['headers']);
      await reads(context, opened, 'CLT-072', withUnusualHeaders, ['headers']);
    },
  }),

  consumerCase({
    id: 'clients/timestamps-read',
    why: 'The timestamps of one batch are weeks apart, and in no order.',
    checks: ['CLT-073'],
    features: ['timestamps'],
    run: async (context) =>
      await reads(context, await openConsumer(context), 'CLT-073', withTimestamps(), ['timestamp']),
  }),

  consumerCase({
    id: 'clients/log-append-time-read',
    why: 'The broker has set the time in the header of a batch, whose records still have that of the producer.',
    checks: ['CLT-074'],
    features: ['timestamps'],
    run: async (context) =>
      await reads(context, await openConsumer(context, logAppendTime), 'CLT-074', withTimestamps(), [
        'timestamp',
      ]),
  }),

  consumerCase({
    id: 'clients/timestamp-type-read',
    why: 'A compressed batch has one of the two types of timestamps, in the same field as its codec.',
    checks: ['CLT-075'],
    features: ['timestamp-types'],
    axes: { type: ['CreateTime', 'LogAppendTime'] },
    async run(context) {
      const configs = { 'message.timestamp.type': context.axis.type, 'compression.type': 'gzip' };
      await reads(context, await openConsumer(context, configs), 'CLT-075', withKeys, ['timestampType']);
    },
  }),

  consumerCase({
    id: 'clients/compressed-records-read',
    why: 'A compressed batch has a large record, and others with all parts that the adapter reports.',
    checks: ['CLT-076'],
    axes: { codec: compressions },
    async run(context) {
      const { axis, subject } = context;
      const { topic, consumer } = await openConsumer(context);
      await topic.write(1, 0, { codec: axis.codec as Compression });
      await subject.prepares(
        'read a small batch',
        () => consumer.missing.length === 0 || subject.allErrors.length > 0,
      );
      if (consumer.missing.length > 0)
        throw new CaseEnded({
          kind: 'inapplicable',
          reason: `the client does not read ${axis.codec}: "${subject.allErrors[0]}"`,
        });
      const { records, fields } = withAllParts(context);
      await reads(context, { topic, consumer }, 'CLT-076', records, fields);
    },
  }),

  producerCase({
    id: 'clients/keys-written',
    why: 'The application sends keys that are null, empty, long, and not ASCII.',
    checks: ['CLT-077'],
    features: ['keys'],
    run: async (context) => await writes(context, await openProducer(context), 'CLT-077', withKeys, ['key']),
  }),

  producerCase({
    id: 'clients/tombstone-written',
    why: 'The application sends a null value and an empty one.',
    checks: ['CLT-078'],
    features: ['keys', 'tombstones'],
    async run(context) {
      const records = [null, ''].map((value) => ({ key: 'k', value }));
      await writes(context, await openProducer(context), 'CLT-078', records, []);
    },
  }),

  producerCase({
    id: 'clients/headers-written',
    why: 'The application sends no header, several, an empty and a null one, and one key twice.',
    checks: ['CLT-079', 'CLT-072'],
    features: ['headers'],
    async run(context) {
      const opened = await openProducer(context);
      await writes(context, opened, 'CLT-079', withHeaders, ['headers']);
      await writes(context, opened, 'CLT-072', withUnusualHeaders, ['headers']);
    },
  }),

  producerCase({
    id: 'clients/batch-size',
    why: 'The keys or headers of many records together exceed the largest batch that the broker accepts.',
    checks: ['CLT-109'],
    features: ['keys', 'headers'],
    async run(context) {
      const { producer } = await openProducer(context);
      // Only a library that divides large values into batches must do the same for large headers and keys.
      await sendLarge(context, producer, 'values');
      if (!producer.isSettled || context.subject.named('failed').length > 0)
        throw new CaseEnded({
          kind: 'inapplicable',
          reason: 'the client leaves the size of a batch to the application',
        });

      const refusal =
        (await sendLarge(context, producer, 'headers')) ?? (await sendLarge(context, producer, 'keys'));
      if (refusal) expectNone(context.expect, 'CLT-109', [refusal]);
      else await producer.reportsTruly('CLT-109');
    },
  }),

  producerCase({
    id: 'clients/timestamps-written',
    why: 'The application sends timestamps that are weeks apart, and in no order.',
    checks: ['CLT-080'],
    features: ['timestamps'],
    run: async (context) =>
      await writes(context, await openProducer(context), 'CLT-080', withTimestamps(), ['timestamp']),
  }),

  producerCase({
    id: 'clients/compressed-records-written',
    why: 'The producer compresses a large record, and others with all parts that the adapter sends.',
    checks: ['CLT-081'],
    features: ['compression'],
    axes: { codec: compressions },
    async run(context) {
      const { axis, expect } = context;
      const opened = await openProducer(context);
      const { records, fields } = withAllParts(context);
      await writes(context, opened, 'CLT-081', records, fields);
      // A library may leave a batch uncompressed that would not get smaller.
      const [first] = await opened.topic.batches();
      expectNone(expect, 'CLT-081', [
        first && first.codec !== axis.codec && `the batch with the large record has the codec ${first.codec}`,
      ]);
    },
  }),

  producerCase({
    id: 'clients/reported-timestamps',
    why: 'The broker replaces the timestamps of several records.',
    checks: ['CLT-082'],
    features: ['timestamps'],
    async run(context) {
      const opened = await openProducer(context, logAppendTime);
      await writes(context, opened, 'CLT-082', withTimestamps(), []);
      const reported = context.subject.named('sent').filter(({ timestamp = -1 }) => timestamp >= 0);
      if (reported.length === 0)
        throw new CaseEnded({ kind: 'inapplicable', reason: 'the client reports no timestamps' });
      const stored = await opened.topic.stored('read_uncommitted');
      expectNone(
        context.expect,
        'CLT-082',
        differences(
          stored,
          reported,
          ['timestamp'],
          (record, part, instead) => `the record ${record} has ${part}; it reported ${instead}`,
        ),
        { consequence: 'records' },
      );
    },
  }),
];
