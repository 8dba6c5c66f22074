import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { busyCoordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { raiseTransactionVersion } from '../../testkit/admin/features.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

/** A transactional producer id, or `undefined` if no coordinator returns one within 20 seconds. */
async function initTransactional(client: Client, transactionalId: string) {
  const init = async () => {
    await client.call('FindCoordinator', client.version('FindCoordinator', 3), {
      key: transactionalId,
      keyType: 1,
    });
    return await new TransactionalProducer(client, transactionalId).tryInit(
      client.version('InitProducerId', 4),
    );
  };
  const { errorCode, ...id } = await client.within(
    20_000,
    init,
    (result) => !busyCoordinatorErrors.has(result.errorCode),
    { intervalMs: 200 },
  );
  return errorCode === NONE ? id : undefined;
}

export default defineCase({
  id: 'idempotence/transactional-beginning',
  why: 'The first batch of a transaction has sequence 0. Any other sequence means that an earlier batch is missing.',
  checks: ['IDM-018'],
  needs: ['config', 'restart'],
  since: '4.1',
  apis: { FindCoordinator: 1, InitProducerId: 3, Produce: 12, UpdateFeatures: 1 },
  // The feature stays raised, so no other case may share the cluster.
  destructive: true,
  minEvidence: { refused: 3, appended: 1 },

  async run({ client, expect, evidence, topicName, untestable, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    await raiseTransactionVersion(client);
    const transactionalId = `${topic}-transactions`;
    const producer = await initTransactional(client, transactionalId);
    if (producer === undefined) return untestable('the subject returns no producer id for transactions');
    const content = records(1, await wallClock(client));
    const send = async (baseSequence: number) => {
      const bytes = batch(content, { ...producer, baseSequence, transactional: true });
      return await client.produce(topic, 0, bytes, { version: 12, transactionalId });
    };
    await eachExample([1, 5, 2_147_483_647], async (sequence) => {
      const { errorCode } = await send(sequence);
      const what = `error code for sequence ${sequence} of an unknown producer`;
      expect('IDM-018', errorCode, what).isError('OUT_OF_ORDER_SEQUENCE_NUMBER');
      expect('IDM-018', await readEndOffset(client, topic), 'log end offset after it').equals(0n);
      evidence('refused');
    });
    const first = await send(0);
    expect('IDM-018', first.errorCode, 'error code for sequence 0').isError('NONE');
    evidence('appended');
  },
});
