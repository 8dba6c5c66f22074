import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import { defineCase } from '../../case.ts';
import { inapplicable } from '../../driver/endings.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import {
  isRefusal,
  type RawReply,
  sendOnNewConnection,
  validPayload,
} from '../../testkit/cluster/raw-requests.ts';
import { decodeResponse } from '../../wire/request.ts';
import { messageOf, versionsOf } from '../../wire/schema.ts';

const apis = [
  'ApiVersions',
  'Metadata',
  'CreateTopics',
  'DeleteTopics',
  'Produce',
  'Fetch',
  'ListOffsets',
  'OffsetForLeaderEpoch',
  'InitProducerId',
  'FindCoordinator',
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'LeaveGroup',
  'OffsetCommit',
  'OffsetFetch',
  'OffsetDelete',
  'ListGroups',
  'DescribeGroups',
  'DeleteGroups',
  'AddOffsetsToTxn',
  'EndTxn',
  'TxnOffsetCommit',
  'DeleteRecords',
  'CreatePartitions',
  'DescribeConfigs',
  'AlterConfigs',
  'IncrementalAlterConfigs',
  'DescribeCluster',
] as const;

/** Whether the reply can be read as a response of this version. */
function isAnswer(api: string, version: number, reply: RawReply): boolean {
  if (reply.kind !== 'frame') return false;
  try {
    decodeResponse(api, version, reply.frame);
    return true;
  } catch {
    return false;
  }
}

export default defineCase({
  id: 'metadata/advertised-is-served',
  why: 'Clients use the highest advertised version and do not try others.',
  checks: ['META-002'],
  axes: { api: apis },
  minEvidence: { versions: 1 },

  async run({ client, expect, evidence, axis, eachExample }) {
    // Send a plain request in each advertised version of the API: each must get a readable response. The
    // versions just outside the range must be rejected.
    const api = axis.api as (typeof apis)[number];
    const rows = (await client.call('ApiVersions', 0, {})).apiKeys;
    const row = rows.find((entry) => entry.apiKey === apiKeys[api]);
    if (!row || row.maxVersion < 0) return inapplicable(`${api} is not advertised`);
    const min = row.minVersion;
    const max = row.maxVersion;
    const request = messageOf(`${api}Request`);
    await eachExample(numberRange(min, max + 1), async (version) => {
      if (!request.isValid(version)) return;
      const reply = await sendOnNewConnection(client, validPayload(api, version));
      const served = isAnswer(api, version, reply);
      // AMB-META-1: a broker may advertise Produce v0 to v2 for old clients, but close the connection on such
      // a request.
      const excused = api === 'Produce' && version < 3 && reply.kind === 'closed';
      const what = `reply to ${api} v${version} of the advertised ${min} to ${max}`;
      expect('META-002.2', reply, what).holds(() => served || excused, 'a valid response of this version');
      evidence('versions');
    });
    // META-001 covers the response to an ApiVersions version above the range.
    if (api === 'ApiVersions') return;
    // A broker of a newer release advertises versions that the specification does not define.
    const newest = versionsOf(request.validVersions).findLast((version) => version <= max) ?? max;
    await eachExample(
      [max + 1, min - 1].filter((each) => each !== -1 || min === 0),
      async (version) => {
        // The request is valid where the version exists, so that the rejection does not come from an invalid
        // body.
        const form = request.isValid(version) ? version : newest;
        const reply = await sendOnNewConnection(client, validPayload(api, form, { apiVersion: version }));
        expect('META-002.2', reply, `reply to ${api} v${version}`, { trigger: 'invalid' }).holds(
          isRefusal,
          'a rejection, because the version is not advertised',
        );
      },
    );
    await client.expectAlive();
  },
});
