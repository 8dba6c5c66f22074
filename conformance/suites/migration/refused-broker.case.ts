import { defineCase } from '../../case.ts';
import { FakeBroker } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'migration/refused-broker',
  why: 'A broker in ZooKeeper mode that such a controller accepted would never get a request from it.',
  checks: ['MIG-017'],
  controllers: 1,

  async run(context) {
    // A fake broker registers as a migrating ZooKeeper broker at a controller whose migration is disabled. It
    // is refused, but accepted as a KRaft broker.
    const { expect } = context;
    const broker = await FakeBroker.open(context);
    const migrating = await broker.register('first', { isMigratingZkBroker: true });
    expect('MIG-017', migrating.errorCode, 'error code of a broker in ZooKeeper mode').isError(
      'BROKER_ID_NOT_REGISTERED',
    );
    const { errorCode } = await broker.register('first');
    expect('MIG-017', errorCode, 'error code of the same broker in KRaft mode').isError('NONE');
  },
});
