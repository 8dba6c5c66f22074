import { defineCase } from '../../case.ts';
import type { Reply } from '../../driver/client/client.ts';
import { stablePartOfMetadata } from '../../testkit/cluster/metadata.ts';

const tags = [
  { tag: 9_999, data: Uint8Array.of(0xaa, 0xbb, 0xcc) },
  { tag: 100_000, data: new Uint8Array(0) },
  { tag: 2_000_000_000, data: new Uint8Array(300) },
];

export default defineCase({
  id: 'protocol/unknown-tags',
  why: 'Newer clients use tagged fields that older brokers do not know.',
  checks: ['WIRE-007'],
  axes: { version: { api: 'Metadata', from: 9 } },

  async run({ client, expect, axis, topicName, eachExample }) {
    const version = Number(axis.version);
    const name = topicName();
    await client.createTopic(name);
    const body = { topics: [{ name }], allowAutoTopicCreation: false };
    const nested = { ...body, topics: [{ name, unknownTags: tags }] };
    const usual = stablePartOfMetadata(await client.request('Metadata', version, body));
    await eachExample(
      [
        ['header', body, { header: tags }],
        ['body', body, { body: tags }],
        ['nested struct', nested, {}],
      ] as const,
      async ([where, asked, unknownTags]) => {
        const reply = await client.tryRequest('Metadata', version, asked, { unknownTags });
        expect('WIRE-007', said(reply), `response with tags in the ${where}`).equals(usual);
      },
    );
  },
});

/** The response without the fields that may differ between two requests. */
const said = (reply: Reply): unknown => (reply.kind === 'answer' ? stablePartOfMetadata(reply.body) : reply);
