import { defineCase } from '../../case.ts';
import {
  bodyStart,
  clientId,
  expectMalformed,
  joinFrame,
  sendOnNewConnection,
} from '../../testkit/cluster/raw-requests.ts';
import { encodeRequest } from '../../wire/request.ts';

export default defineCase({
  id: 'protocol/missing-tag-count',
  why: 'Without this count all following fields would be read from the wrong position.',
  checks: ['WIRE-008', 'WIRE-006'],
  axes: { version: { api: 'Metadata', from: 9 } },
  minEvidence: { refused: 1 },

  async run({ client, expect, evidence, axis }) {
    const version = Number(axis.version);
    const name = 'no-such-topic';
    const body = { topics: [{ name }], allowAutoTopicCreation: false };
    const whole = encodeRequest('Metadata', version, body, { correlationId: 7, clientId });
    // The number of topics, from version 10 on an id of 16 bytes, and the name with its length.
    const tagCount = bodyStart('Metadata', version) + 1 + (version >= 10 ? 16 : 0) + 1 + name.length;
    const reply = await sendOnNewConnection(
      client,
      joinFrame(whole.slice(0, tagCount), whole.slice(tagCount + 1)),
    );
    if (expectMalformed(expect, 'WIRE-008', reply, 'a topic without the number of tagged fields'))
      evidence('refused');
    const cut = await sendOnNewConnection(client, whole.slice(0, -1));
    expectMalformed(expect, 'WIRE-008', cut, 'a body without the number of tagged fields');
    await client.expectAlive();
  },
});
