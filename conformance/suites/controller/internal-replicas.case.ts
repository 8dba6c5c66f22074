import { defineCase } from '../../case.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';

/** In the order of the key types of FindCoordinator. */
const topics = ['__consumer_offsets', '__transaction_state'];
const [attempts, pauseMs] = [5, 300];

export default defineCase({
  id: 'controller/internal-replicas',
  why: 'An internal topic keeps its initial replicas, even if only some brokers had started when it was created.',
  checks: ['TOP-058'],
  apis: { FindCoordinator: 1, Metadata: 4 },
  needs: ['config'],
  config: { 'offsets.topic.replication.factor': '50', 'transaction.state.log.replication.factor': '50' },

  async run({ client, expect, eachExample }) {
    const version = client.version('FindCoordinator', 3);
    await eachExample(topics.entries(), async ([keyType, name]) => {
      for (let attempt = 0; attempt < attempts; attempt++) {
        const { errorCode } = await client.call('FindCoordinator', version, { key: 'first', keyType });
        expect('TOP-058', errorCode, `error code of a key in ${name}`)
          .isError('COORDINATOR_NOT_AVAILABLE')
          .orStop();
        await client.sleep(pauseMs);
      }

      const body = { topics: [{ name }], allowAutoTopicCreation: false };
      const answer = await client.call('Metadata', client.version('Metadata', 12), body);
      expect('TOP-058', topicNamed(answer, name)?.errorCode, `error code of ${name}`).isError(
        'UNKNOWN_TOPIC_OR_PARTITION',
      );
    });
  },
});
