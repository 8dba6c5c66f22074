import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { markersApi, Txn, verificationOff, writeMarkers } from '../../testkit/producers/markers.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'markers/each-partition',
  why: 'When one topic is deleted during a transaction, the other partitions still get their markers.',
  checks: ['MARK-014', 'MARK-015'],
  apis: markersApi,
  config: verificationOff,
  axes: { version: { api: 'WriteTxnMarkers' } },
  minEvidence: { written: 4, unknown: 3 },

  async run(context) {
    // Send one WriteTxnMarkers request that mixes existing and unknown partitions. Each existing partition
    // gets its marker, and each unknown one UNKNOWN_TOPIC_OR_PARTITION (3).
    const { client, expect, axis, evidence, topicName } = context;
    const [topic, other, nowhere] = [topicName(), topicName('other'), topicName('nowhere')];
    const version = Number(axis.version);
    await client.createTopic(topic, { partitions: 2 });
    await client.createTopic(other);
    const [a, b] = [await Txn.init(context, topic), await Txn.init(context, topic)];
    await a.send(0);
    await a.send(0, { partition: 1 });
    await b.send(0);
    const who = (txn: Txn) => ({ producerId: txn.id, producerEpoch: txn.epoch(), committed: true });
    const codes = await writeMarkers(
      context,
      [
        {
          ...who(a),
          partitions: [
            [topic, 0],
            [topic, 7],
            [topic, 1],
            [nowhere, 0],
          ],
        },
        {
          ...who(b),
          committed: false,
          partitions: [
            [topic, 0],
            [topic, -1],
            [other, 0],
          ],
        },
      ],
      version,
    );
    expect('MARK-014', codes, 'error codes', 'error').equals({
      [`${a.id} ${topic}-0`]: 0,
      [`${a.id} ${topic}-7`]: 3,
      [`${a.id} ${topic}-1`]: 0,
      [`${a.id} ${nowhere}-0`]: 3,
      [`${b.id} ${topic}-0`]: 0,
      [`${b.id} ${topic}--1`]: 3,
      [`${b.id} ${other}-0`]: 0,
    });
    for (const code of Object.values(codes)) evidence(code === 0 ? 'written' : 'unknown');
    const ends = [
      await readEndOffset(client, topic),
      await readEndOffset(client, topic, 1),
      await readEndOffset(client, other),
    ];
    expect('MARK-014', ends, 'log end offsets').equals([4n, 2n, 1n]);

    const twice = await writeMarkers(
      context,
      [
        { ...who(a), partitions: [[topic, 0]] },
        { ...who(a), partitions: [[topic, 0]] },
      ],
      version,
    );
    expect('MARK-014', twice, 'error codes of two markers of one producer', 'error').equals({
      [`${a.id} ${topic}-0`]: 0,
    });
    expect(
      'MARK-014',
      await writeMarkers(context, [], version),
      'response to a request without markers',
    ).equals({});

    // A marker with a negative producer id or epoch gets UNKNOWN_SERVER_ERROR (-1), and is not appended.
    const before = await readEndOffset(client, topic);
    await context.eachExample([{ producerId: -1n }, { producerEpoch: -1 }], async (wrong) => {
      const answered = await invalidRequest(
        'MARK-015',
        'WriteTxnMarkers',
        writeMarkers(context, [{ ...who(a), ...wrong, partitions: [[topic, 0]] }], version),
      );
      expect(
        'MARK-015',
        Object.values(answered),
        'error codes of a marker with a negative producer id or epoch',
        'error',
      ).equals([-1]);
    });
    expect('MARK-015', await readEndOffset(client, topic), 'log end offset after them').equals(before);
    await client.expectAlive();
  },
});
