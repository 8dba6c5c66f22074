import { defineCase } from '../../case.ts';
import {
  lastVersionWithAddPartitions,
  markersApi,
  Txn,
  verificationOff,
} from '../../testkit/producers/markers.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'markers/verification-off',
  why: `With verification disabled the broker accepts transactional batches without contacting a coordinator.`,
  checks: ['MARK-024'],
  since: '3.6',
  apis: markersApi,
  config: verificationOff,
  axes: { version: { api: 'Produce', from: 3, to: lastVersionWithAddPartitions } },
  minEvidence: { appended: 2 },

  async run(context) {
    const { client, expect, axis, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const txn = await Txn.init(context, topic);
    for (const sequence of [0, 1]) {
      const before = await readEndOffset(client, topic);
      const { errorCode, baseOffset } = await txn.send(sequence, { version: Number(axis.version) });
      expect('MARK-024', errorCode, `error code of a transactional batch with sequence ${sequence}`).isError(
        'NONE',
      );
      expect('MARK-024', baseOffset, 'its base offset').equals(before);
      if (errorCode === 0) evidence('appended');
    }
  },
});
