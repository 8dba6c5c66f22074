import { defineCase } from '../../case.ts';
import type { TopicOptions } from '../../driver/client/client.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended } from '../../testkit/records/appends.ts';
import { batch, flipBit, records } from '../../testkit/records/batches.ts';

const topicOptions: Readonly<Record<string, TopicOptions>> = {
  timestamp: { configs: { 'message.timestamp.before.max.ms': '3600000' } },
  'segment-size': { configs: { 'segment.bytes': '1048576', 'max.message.bytes': '2097152' } },
};

export default defineCase({
  id: 'idempotence/refused-leaves-no-trace',
  why: 'A producer corrects a refused batch and sends it again with the same sequence, which must still be free.',
  checks: ['IDM-010'],
  apis: { InitProducerId: 0 },
  axes: { wrong: ['checksum', 'size', 'segment-size', 'count', 'timestamp', 'epoch'] },
  minEvidence: { appended: 3 },

  async run(context) {
    const { client, axis, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic, topicOptions[String(axis.wrong)] ?? {});
    const producer = await IdempotentProducer.openManual(client, topic);
    const good = producer.bytes(1);
    const { producerId, newest } = producer;
    const header = { producerId, producerEpoch: producer.epoch(0), baseSequence: 1 };
    const wrong: Record<string, () => Uint8Array> = {
      checksum: () => flipBit(good, good.length - 1, 0),
      size: () => batch([{ ...records(1, newest)[0]!, value: new Uint8Array(1_200_000) }], header),
      'segment-size': () => wrong.size!(),
      count: () => batch(records(1, newest), { ...header, recordsCount: 2 }),
      timestamp: () => batch(records(1, newest - 7_200_000n), header),
      epoch: () => batch(records(1, newest), { ...header, producerEpoch: producer.epoch(1) }),
    };

    await expectAppended(context, 'IDM-010', topic, producer.bytes(0), { what: 'sequence 0' });
    const bad = wrong[String(axis.wrong)]!();
    // Whether such a batch must be refused is decided by other requirements.
    const { errorCode } = await client.produce(topic, 0, bad);
    if (errorCode === 0) untestable(`the subject accepts a batch with a wrong ${axis.wrong}`);
    await expectAppended(context, 'IDM-010', topic, good, { what: 'sequence 1, corrected' });
    await expectAppended(context, 'IDM-010', topic, producer.bytes(2), { what: 'sequence 2' });
    await client.expectAlive();
  },
});
