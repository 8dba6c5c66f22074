import {
  COORDINATOR_LOAD_IN_PROGRESS,
  NOT_COORDINATOR,
} from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';

const each = 5;

export default defineCase({
  id: 'controller/producer-ids',
  why: "With the same id, the records of one producer would be dropped as duplicates of the other's.",
  checks: ['TOP-024', 'TOP-066'],
  axes: { version: { api: 'InitProducerId' } },
  minEvidence: { ids: 2 * each },

  async run({ client, expect, evidence, axis }) {
    const version = Number(axis.version);
    const body = { transactionalId: null, transactionTimeoutMs: 60_000 };
    const given: bigint[] = [];
    for (const connection of [await client.connect(), await client.connect()]) {
      for (let i = 0; i < each; i++) {
        // After an error, a producer may name its earlier id and epoch.
        const earlier = version >= 3 && i === each - 1 ? { producerId: given.at(-1)!, producerEpoch: 0 } : {};
        const answer = await client.eventually(
          async () => {
            const request = ['InitProducerId', version, { ...body, ...earlier }] as const;
            const response = await connection.call(...request);
            // A broker that answers NOT_COORDINATOR violates another requirement, GUA-098. Ask the others
            // then.
            return response.errorCode === NOT_COORDINATOR ? await client.call(...request) : response;
          },
          ({ errorCode }) => errorCode !== COORDINATOR_LOAD_IN_PROGRESS,
          { timeoutMs: 60_000 },
        );
        expect('TOP-024', answer.errorCode, 'error code').isOneOfErrors(['NONE'], 'AMB-TOP-1').orStop();
        expect('TOP-024', answer.producerId, 'producer id', 'other').atLeast(0n);
        expect('TOP-024', answer.producerEpoch, 'producer epoch').atLeast(0);
        expect('TOP-066', answer.producerEpoch, 'producer epoch').equals(0);
        given.push(answer.producerId);
        evidence('ids');
      }
    }
    expect('TOP-024', new Set(given).size, 'number of different ids').equals(given.length);
  },
});
