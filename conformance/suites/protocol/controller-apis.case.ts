import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import { defineCase } from '../../case.ts';
import { clientId, joinFrame, sendOnNewConnection } from '../../testkit/cluster/raw-requests.ts';
import { encodeRequest } from '../../wire/request.ts';

const names = [
  'LeaderAndIsr',
  'StopReplica',
  'UpdateMetadata',
  'ControlledShutdown',
  'Vote',
  'BeginQuorumEpoch',
  'EndQuorumEpoch',
  'AlterPartition',
  'Envelope',
  'BrokerRegistration',
  'BrokerHeartbeat',
] as const;

export default defineCase({
  id: 'protocol/controller-apis',
  why: 'Clients of a broker listener must not be able to send controller requests.',
  checks: ['WIRE-017'],
  axes: { api: names },
  minEvidence: { closed: 1 },

  async run({ client, expect, evidence, axis }) {
    // A broker must not advertise this controller API, and must close the connection on a request with its
    // key.
    const key = apiKeys[axis.api as (typeof names)[number]];
    const advertised = (await client.call('ApiVersions', 0, {})).apiKeys;
    const entry = advertised.find((row) => row.apiKey === key);
    expect('WIRE-017', entry, `entry of ${axis.api} in ApiVersions`).isAbsent();

    const header = { correlationId: 7, clientId, apiKey: key, apiVersion: 0, headerVersion: 2 };
    const payload = joinFrame(encodeRequest('Metadata', 0, { topics: [] }, header), new Uint8Array(60));
    if (expect('WIRE-017', await sendOnNewConnection(client, payload), String(axis.api)).isClosed().passed)
      evidence('closed');
    await client.expectAlive();
  },
});
