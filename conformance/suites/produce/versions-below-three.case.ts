import { defineCase } from '../../case.ts';
import { inapplicable } from '../../driver/endings.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { legacyMessage } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/versions-below-three',
  why: 'Release 4.0 advertises these versions only for librdkafka.',
  checks: ['PRD-030'],
  since: '4.0',
  apis: { Produce: 3 },
  axes: { version: [0, 1, 2] },

  async run({ client, expect, axis, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const version = Number(axis.version);
    const advertised = (await client.call('ApiVersions', 0, {})).apiKeys;
    const produce = advertised.find(({ apiKey }) => apiKey === 0);
    if (Number(produce?.minVersion) > version)
      inapplicable(`the subject does not advertise Produce v${version}`);
    const message = legacyMessage(version === 2 ? 1 : 0, 'k', 'v', await wallClock(client));
    const connection = await client.connect();
    const partitionData = [{ index: 0, records: message }];
    const body = { acks: 1, timeoutMs: 5_000, topicData: [{ name: topic, partitionData }] };
    const reply = await connection.tryRequest('Produce', version, body);
    expect('PRD-030', reply, `the reply to Produce v${version}`).isClosed();
    await client.expectAlive();
  },
});
