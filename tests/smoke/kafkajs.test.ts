/**
 * Tests kafkajs with the reference broker: records are stored as sent, in every codec and after a restart.
 * The stored batches are read with the runner's codec. `npm run test:external` compares with Apache Kafka,
 * and also uses kcat.
 */
import { expect, test } from 'vitest';
import { kafkajsScript } from '../real-clients/kafkajs.ts';
import { checkStored, firstDifference, manyRecords, type StoredRecord } from '../real-clients/script.ts';
import { recordsOf, withBroker } from '../support/client-brokers.ts';

test('kafkajs works with the reference: admin, five codecs, nulls, headers, 10,000 records, transactions and a restart', {
  timeout: 180_000,
}, async () => {
  const result = await withBroker('reference-process', kafkajsScript);
  expect(recordsOf(result)).toBe(manyRecords + 5 * 64);
  expect(result.stored['kafkajs-zstd']?.slice(0, 3)).toMatchObject([
    {
      offset: '0',
      codec: 'zstd',
      key: 'key-0',
      headers: [
        ['trace', 'a-1'],
        ['empty', ''],
      ],
    },
    { offset: '1', codec: 'zstd', key: 'key-1', value: null },
    { offset: '2', codec: 'zstd', key: null },
  ]);
  const { created, again, refused, empty, afterRestart } = result.answers;
  const configured = { refused: 'INVALID_CONFIG', partitions: 3, altered: [0, { configValue: '6000' }, {}] };
  expect(result.answers.configured).toMatchObject(configured);
  expect({ created, again, refused }).toEqual({
    created: true,
    again: false,
    refused: ['INVALID_TOPIC_EXCEPTION'],
  });
  const values = ['a', 'c', 'last'];
  expect(result.answers.transactions).toEqual({ values: [values, values], offset: '4' });
  const end = (high: string) => [{ partition: 0, offset: high, high, low: '0' }];
  expect(empty).toEqual([end('0'), [{ partition: 0, offset: '0' }]]);
  expect(afterRestart).toEqual(end(String(manyRecords)));
});

test('the comparison finds lost, repeated and changed records', () => {
  const sent = ['a', 'b'].map((value) => ({ key: null, value, headers: [] }));
  const stored = sent.map((record, index): StoredRecord => {
    return { ...record, offset: String(index), codec: 'gzip', timestampType: 'CreateTime' };
  });
  expect(checkStored(stored, sent, 'gzip')).toBeUndefined();
  expect(checkStored(stored.slice(1), sent, 'gzip')).toBe('1 records are stored, 2 were sent');
  expect(checkStored(stored, sent, 'lz4')).toBe('record 0 is stored with gzip, not with lz4');
  expect(checkStored([stored[0]!, { ...stored[0]!, offset: '1' }], sent, 'gzip')).toBe(
    'record 1.value: "a" is not "b"',
  );
  expect(firstDifference({ a: [1, null] }, { a: [1, 2] }, 'it')).toBe('it.a.1: null is not 2');
});
