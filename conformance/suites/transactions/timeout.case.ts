import { defineCase } from '../../case.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import {
  beginExpiringTransaction,
  finalErrorOfEndTxn,
  openPatientProducer,
  openProducer,
  retryUntilFinal,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

export default defineCase({
  id: 'transactions/timeout',
  why: 'A producer that crashed in a transaction would hold back every READ_COMMITTED consumer.',
  checks: ['TXN-010'],
  apis: transactionApis,
  optionalConfig: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' },

  async run(context) {
    // `slow` leaves a transaction open until it times out. The coordinator must abort it, which releases the
    // record of `other` behind it, and fence `slow`. `patient` has a longer timeout, and can still commit.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    await client.createTopic(topicName('patient'));
    const patient = await openPatientProducer(context, 'patient');
    await patient?.add(topicName('patient'));
    const slow = await beginExpiringTransaction(context, topic);
    const other = await openProducer(context, { name: 'other' });
    await other.add(topic);
    await other.write(topic, 'in time ');
    await other.end(true);
    const values = await committedValues(client, topic, 1);
    expect('TXN-010.1', values, 'committed records after the timeout', 'records').equals(['in time 0']);
    // The abort has no deadline. But with one timeout for all transactions, the older one has been aborted
    // too.
    if (patient) {
      const kept = await finalErrorOfEndTxn(client, patient.followCoordinator(), true);
      expect(
        'TXN-010.1',
        kept,
        'error code of EndTxn for an older transaction with a longer timeout',
      ).isError('NONE');
    } else
      context.noteGap(
        'not-offered',
        'a transaction with a timeout of minutes, which the subject refuses',
        [],
      );
    const fenced = (api: string): string =>
      client.version(api) < 2 ? 'INVALID_PRODUCER_EPOCH' : 'PRODUCER_FENCED';
    // The coordinator completes the abort only after its markers.
    // EndTxn has at most version 4, so TXN-021 does not apply.
    const ended = await retryUntilFinal(client, async () => await slow.tryEnd(true));
    expect('TXN-010.2', ended.errorCode, 'error code of a late EndTxn').isError(fenced('EndTxn'));
    if (client.versions('AddOffsetsToTxn')) {
      const added = await retryUntilFinal(client, async () => ({
        errorCode: await slow.tryAddOffsets(groupIdFor(topic)),
      }));
      expect('TXN-010.2', added.errorCode, 'error code of a late AddOffsetsToTxn').isError(
        fenced('AddOffsetsToTxn'),
      );
    }
    const written = await retryUntilFinal(client, async () => await slow.tryWrite(topic, 'later still '));
    expect('TXN-010.2', written.errorCode, 'error code of a late Produce').isError('INVALID_PRODUCER_EPOCH');
  },
});
