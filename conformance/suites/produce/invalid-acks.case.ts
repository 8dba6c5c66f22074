import { defineCase } from '../../case.ts';
import { produceBody } from '../../driver/client/data-requests.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/invalid-acks',
  why: 'A client must not get a success for a guarantee that does not exist.',
  checks: ['PRD-002', 'PRD-029'],
  axes: { version: { api: 'Produce', from: 3 } },

  async run({ client, expect, axis, topicName, eachExample }) {
    const [topic, other] = [topicName(), topicName('other')];
    const { topicId } = await client.createTopic(topic);
    const version = Number(axis.version);
    const bytes = batch(records(1, await wallClock(client)));
    await eachExample([2, -2, 32_767, -32_768], async (acks) => {
      const result = await invalidRequest(
        'PRD-002',
        'Produce',
        client.produce(topic, 0, bytes, { acks, version }),
      );
      expect('PRD-002', result.errorCode, `error code for acks=${acks}`).isError('INVALID_REQUIRED_ACKS');
      expect('PRD-029', result.baseOffset, `base offset for acks=${acks}`).equals(-1n);
      expect('PRD-029', result.logAppendTimeMs, `log append time for acks=${acks}`, 'time').equals(-1n);
    });
    expect('PRD-002', await readEndOffset(client, topic), 'log end offset').equals(0n);

    const { topicId: otherId } = await client.createTopic(other);
    if ((await client.leaderOf(other)) === (await client.leaderOf(topic))) {
      const asked = { partition: 0, records: bytes, acks: 2 };
      const first = produceBody(version, { ...asked, topic, id: topicId });
      const second = produceBody(version, { ...asked, topic: other, id: otherId });
      const topicData = [...first.topicData!, ...second.topicData!];
      const { responses } = await invalidRequest(
        'PRD-002',
        'Produce',
        client.call('Produce', version, { ...first, topicData }),
      );
      for (const at of [0, 1]) {
        const code = responses[at]?.partitionResponses[0]?.errorCode;
        expect('PRD-002', code, `error code of topic ${at + 1} of 2`).isError('INVALID_REQUIRED_ACKS');
      }
    }
    await client.expectAlive();
  },
});
