import { defineCase } from '../../case.ts';
import { inapplicable } from '../../driver/endings.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { sendOnNewConnection, validPayload } from '../../testkit/cluster/raw-requests.ts';

/** First versions of release 4. */
const firstVersions = {
  Fetch: 4,
  ListOffsets: 1,
  CreateTopics: 2,
  DeleteTopics: 1,
  OffsetForLeaderEpoch: 2,
} as const;

const apiKeys: Readonly<Record<keyof typeof firstVersions, number>> = {
  Fetch: 1,
  ListOffsets: 2,
  CreateTopics: 19,
  DeleteTopics: 20,
  OffsetForLeaderEpoch: 23,
};

export default defineCase({
  id: 'legacy/release-four',
  why: 'Release 4.0 removed the API versions that need message conversion.',
  checks: ['OLD-029'],
  since: '4.0',
  axes: { api: Object.keys(firstVersions) },
  minEvidence: { refused: 1 },

  async run({ client, expect, evidence, axis, eachExample }) {
    const api = axis.api as keyof typeof firstVersions;
    const rows = (await client.call('ApiVersions', 0, {})).apiKeys;
    const row = rows.find(({ apiKey }) => apiKey === apiKeys[api]);
    if (row === undefined) return inapplicable(`${api} is not advertised`);
    expect('OLD-029', row.minVersion, `lowest version of ${api}`).equals(firstVersions[api]);
    await eachExample(numberRange(0, firstVersions[api]), async (version) => {
      const reply = await sendOnNewConnection(client, validPayload(api, version));
      expect('OLD-029', reply, `reply to ${api} v${version}`).isClosed();
      evidence('refused');
    });
    await client.expectAlive();
  },
});
