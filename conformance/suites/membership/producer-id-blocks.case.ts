import { defineCase } from '../../case.ts';
import { FakeBroker, fakeBrokerConfig, unusedBrokerId } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'membership/producer-id-blocks',
  why: 'Brokers assign producer ids from their blocks without contacting the controller, so blocks must not overlap.',
  checks: ['REG-042'],
  controllers: 1,
  config: fakeBrokerConfig,

  async run(context) {
    const { expect } = context;
    const [one, other] = [await FakeBroker.join(context), await FakeBroker.join(context)];
    const allocate = async (brokerId: number, brokerEpoch: bigint) =>
      await one.call('AllocateProducerIds', { brokerId, brokerEpoch });

    await context.eachExample(
      [
        ['an earlier broker epoch', one.id, one.epoch - 1n],
        ['a later broker epoch', one.id, one.epoch + 1n],
        ['an unknown broker', unusedBrokerId(context), one.epoch],
      ] as const,
      async ([what, id, epoch]) => {
        expect('REG-042', (await allocate(id, epoch)).errorCode, `error code for ${what}`).isError(
          'STALE_BROKER_EPOCH',
        );
      },
    );

    let end = 0n;
    for (const { id, epoch } of [one, other, one]) {
      const { errorCode, producerIdStart, producerIdLen } = await allocate(id, epoch);
      expect('REG-042', errorCode, 'error code').isError('NONE').orStop();
      expect('REG-042', producerIdLen, 'length of the block').atLeast(1).orStop();
      expect('REG-042', producerIdStart, 'first id of the block').atLeast(end).orStop();
      end = producerIdStart + BigInt(producerIdLen);
    }
  },
});
