import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'metadata/without-leader-epochs',
  why: 'Sarama fetches with the leader epoch from Metadata, and with 0 if its version has none.',
  checks: ['META-038'],
  apis: { Fetch: 9 },

  async run({ client, expect, topicName }) {
    const name = topicName();
    await client.createTopic(name);
    await fillPartition(client, name, { batches: 1, recordsEach: 1 });
    const fetchAsSarama = async () => {
      const metadata = await client.call('Metadata', client.version('Metadata', 9), { topics: [{ name }] });
      const currentLeaderEpoch = topicNamed(metadata, name)?.partitions[0]?.leaderEpoch ?? 0;
      return await client.fetch(name, 0, 0n, { currentLeaderEpoch });
    };
    const { errorCode } = await client.within(10_000, fetchAsSarama, (fetched) => fetched.errorCode === NONE);
    expect('META-038', errorCode, 'error code of the Fetch').isError('NONE');
  },
});
