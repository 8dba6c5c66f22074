import { defineCase } from '../../case.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';
import { outageMs } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { metadataTopic } from './segment-metadata.ts';

export default defineCase({
  id: 'tiered/metadata-replicas',
  why: 'With fewer replicas of the metadata, one disk failure can lose the remote records of a replicated topic.',
  checks: ['TIR-061'],
  since: '3.9',
  needs: ['remote', 'config'],
  config: { 'rlmm.config.remote.log.metadata.topic.replication.factor': '50' },
  apis: { Metadata: 4 },

  async run(context) {
    // Ask for 50 replicas of __remote_log_metadata, more than there are brokers. The broker must not create
    // it with fewer, and must keep serving the records that it cannot copy.
    const { client, expect } = context;
    const topic = await TieredTopic.create(context);
    await topic.write(11);
    await client.sleep(outageMs);
    const body = { topics: [{ name: metadataTopic }], allowAutoTopicCreation: false };
    const answer = await client.call('Metadata', client.version('Metadata', 12), body);
    expect('TIR-061', topicNamed(answer, metadataTopic)?.errorCode, `error code of ${metadataTopic}`).isError(
      'UNKNOWN_TOPIC_OR_PARTITION',
    );
    await topic.expectRead('TIR-061', 'the records');
  },
});
