import { type CaseContext, defineCase } from '../../case.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';
import { controlTypeOf } from '../../wire/batch.ts';

const hex = (bytes: Uint8Array | null | undefined): string => Buffer.from(bytes ?? []).toString('hex');

async function expectOneMarkerEach(context: CaseContext, first: string, committed: boolean): Promise<void> {
  const { client, expect, topicName } = context;
  const second = topicName('second');
  await client.createTopic(second);
  const producer = await openProducer(context, { name: 'two-topics' });
  for (const topic of [first, second]) {
    await producer.add(topic);
    await producer.write(topic, 'record');
  }
  await producer.end(committed);
  await context.eachRequiredExample([first, second], async (topic) => {
    const markers = await client.eventually(
      async () =>
        (await client.fetchAll(topic, 0)).filter(
          (one) => one.control && one.producerId === producer.producerId,
        ),
      ({ length }) => length > 0,
    );
    expect('MARK-001.1', markers.length, `markers in ${topic} of a transaction with two topics`).equals(1);
  });
}

export default defineCase({
  id: 'markers/form',
  why: 'Consumers recognise a marker by its control bit and by the type in its key.',
  checks: ['MARK-001', 'MARK-002'],
  apis: transactionApis,
  axes: { committed: [true, false], compression: ['producer', 'gzip'] },

  async run(context) {
    // End a transaction of three records. Exactly one control batch must follow them: uncompressed, with the
    // producer's id and epoch, and with one record whose key says COMMIT or ABORT.
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'compression.type': String(axis.compression) } });
    const txn = await TxnWriter.open(context, topic, 'producer');
    await txn.add(3);
    const before = await readEndOffset(client, topic);
    const committed = axis.committed === true;
    await txn.askToEnd(committed);
    const after = await client.eventually(
      async () => await readEndOffset(client, topic),
      (end) => end > before,
    );
    expect('MARK-001.1', after, 'log end offset after the marker')
      .equals(before + 1n)
      .orStop();

    const [marker, ...more] = (await client.fetchAll(topic, 0, before)).filter(
      ({ baseOffset }) => baseOffset >= before,
    );
    expect('MARK-001.1', [marker !== undefined, more.length], 'a marker, and batches after it')
      .equals([true, 0])
      .orStop();
    const { control, transactional, codec, producerId, producerEpoch, baseSequence, baseOffset } = marker!;
    expect(
      'MARK-001.1',
      { control, transactional, codec, producerId, producerEpoch, baseOffset },
      'header of the marker',
    ).equals({
      control: true,
      transactional: true,
      codec: 'none',
      producerId: txn.id,
      producerEpoch: txn.epoch,
      baseOffset: before,
    });
    expect.undeclared('MARK-032', baseSequence, 'base sequence of the marker', 'detail').equals(-1);
    expect('MARK-001.1', marker!.records.length, 'records of the marker').equals(1).orStop();
    const record = marker!.records[0]!;
    expect('MARK-002.1', controlTypeOf(record), 'type in the key', 'records').equals(
      committed ? 'COMMIT' : 'ABORT',
    );
    expect('MARK-002.1', hex(record.key), 'key').equals(committed ? '00000001' : '00000000');
    expect('MARK-002.2', hex(record.value), 'value').holds(
      (value: string) => /^0000[0-7][0-9a-f]{7}$/.test(value),
      'the version 0000 and a coordinator epoch of four bytes that is not negative',
    );
    await expectOneMarkerEach(context, topic, committed);
  },
});
