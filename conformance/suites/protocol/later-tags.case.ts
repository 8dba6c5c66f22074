import { defineCase } from '../../case.ts';
import { fetchBody, produceBody } from '../../driver/client/data-requests.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { misplacedTags } from '../../wire/misplaced-tags.ts';

/** The versions of responses to clients that have tagged fields, and lack one that a later version has. */
const versions = { Produce: [9], Fetch: [12, 13, 14, 15] };

export default defineCase({
  id: 'protocol/later-tags',
  why: 'An encoder that checks the versions of ordinary fields may forget those of tagged fields.',
  checks: ['WIRE-023'],
  axes: { api: Object.keys(versions) },
  minEvidence: { responses: 1 },

  async run({ client, expect, axis, evidence, topicName, untestable, eachExample }) {
    // Ask for an existing and an unknown partition in these versions. No response may contain a tagged field
    // that only later versions define.
    const api = axis.api as keyof typeof versions;
    const newest = client.version(api);
    const oldest = client.versions(api)!.min;
    const offered = versions[api].filter((each) => oldest <= each && each <= newest);
    if (offered.length === 0) untestable(`the case needs ${api} in version ${versions[api].join(' or ')}`);
    const topic = topicName();
    const { topicId: id } = await client.createTopic(topic);
    const sent = batch(records(1, await wallClock(client)));
    await client.store(topic, 0, sent);
    for (const version of offered)
      await eachExample([0, 1_000], async (partition) => {
        const body =
          api === 'Produce'
            ? produceBody(version, { topic, id, partition, records: sent })
            : fetchBody(version, { topic, id, partition, offset: 0n });
        const reply = await client.tryRequest(api, version, body);
        if (reply.kind !== 'answer') return;
        const what = `fields of later versions in ${api} v${version}`;
        expect('WIRE-023', misplacedTags(api, version, reply.frame), what).equals([]);
        evidence('responses');
      });
  },
});
