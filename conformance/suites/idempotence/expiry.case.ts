import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended, expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

const expirationMs = 6_000;
/** Between the two batches of the producer. */
const pauseMs = 2_000;
/** The clocks of broker and case may differ. */
const toleranceMs = 1_000;

export default defineCase({
  id: 'idempotence/expiry',
  why: 'Every short-lived producer leaves an entry in the producer state, which must not grow for ever.',
  checks: ['IDM-009', 'IDM-002', 'IDM-021'],
  needs: ['config'],
  since: '3.4',
  apis: { InitProducerId: 0 },
  // Long enough that the producer does not expire during a pause of the machine.
  config: {
    'producer.id.expiration.ms': String(expirationMs),
    'producer.id.expiration.check.interval.ms': '500',
  },
  minEvidence: { refused: 1, appended: 1 },

  async run(context) {
    // A batch with a gap in its sequence is refused while the producer is known. It must be accepted once the
    // producer has expired, and not before the expiration time has passed since its latest batch.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await IdempotentProducer.openManual(client, topic);
    await expectAppended(context, 'IDM-009', topic, producer.bytes(0), { what: 'sequence 0' });
    await independently(context, async () => {
      await expectRefused(context, 'IDM-002', topic, producer.bytes(9), {
        what: 'a gap while the producer is known',
      });
    });
    await client.sleep(pauseMs);
    const latestMs = await wallClock(client);
    const latest = batch(records(1, latestMs), {
      producerId: producer.producerId,
      producerEpoch: producer.epoch(0),
      baseSequence: 1,
    });
    await expectAppended(context, 'IDM-009', topic, latest, { what: 'sequence 1' });

    await client.sleep(500);
    const { errorCode } = await client.eventually(
      async () => await producer.send(9),
      (result) => result.errorCode === NONE,
      { timeoutMs: 60_000, intervalMs: 500 },
    );
    expect('IDM-009', errorCode, 'error code of the same batch after the producer expired').isError('NONE');
    expect(
      'IDM-021',
      (await wallClock(client)) - latestMs,
      'milliseconds from the latest batch until expiry',
      'duration',
    ).atLeast(BigInt(expirationMs - toleranceMs));
  },
});
