import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';

/** The newest versions that clients of Apache Kafka 2.1 send, by API key. */
const oldestClientVersions: readonly (readonly [api: string, key: number, version: number])[] = [
  ['Produce', 0, 7],
  ['Fetch', 1, 10],
  ['ListOffsets', 2, 4],
  ['Metadata', 3, 7],
  ['OffsetCommit', 8, 6],
  ['OffsetFetch', 9, 5],
  ['FindCoordinator', 10, 2],
  ['JoinGroup', 11, 3],
  ['Heartbeat', 12, 2],
  ['LeaveGroup', 13, 2],
  ['SyncGroup', 14, 2],
  ['DescribeGroups', 15, 2],
  ['ListGroups', 16, 2],
  ['SaslHandshake', 17, 1],
  ['ApiVersions', 18, 2],
  ['CreateTopics', 19, 3],
  ['DeleteTopics', 20, 3],
  ['DeleteRecords', 21, 1],
  ['InitProducerId', 22, 1],
  ['OffsetForLeaderEpoch', 23, 2],
  ['AddPartitionsToTxn', 24, 1],
  ['AddOffsetsToTxn', 25, 1],
  ['EndTxn', 26, 1],
  ['TxnOffsetCommit', 28, 2],
  ['DescribeAcls', 29, 1],
  ['CreateAcls', 30, 1],
  ['DeleteAcls', 31, 1],
  ['DescribeConfigs', 32, 2],
  ['AlterConfigs', 33, 1],
  ['AlterReplicaLogDirs', 34, 1],
  ['DescribeLogDirs', 35, 1],
  ['SaslAuthenticate', 36, 0],
  ['CreatePartitions', 37, 1],
  ['CreateDelegationToken', 38, 1],
  ['RenewDelegationToken', 39, 1],
  ['ExpireDelegationToken', 40, 1],
  ['DescribeDelegationToken', 41, 1],
  ['DeleteGroups', 42, 1],
];

/** librdkafka turns a feature off if the range of the broker lacks this version. */
const featureVersions: typeof oldestClientVersions = [
  ['Produce', 0, 3],
  ['Fetch', 1, 4],
  ['FindCoordinator', 10, 0],
];

export default defineCase({
  id: 'metadata/versions-of-common-clients',
  why: 'A client that finds no common version of an API treats the API as unsupported.',
  checks: ['META-027', 'META-028', 'META-034'],

  async run({ client, expect }) {
    const advertised = asList((await client.call('ApiVersions', 0, {})).apiKeys);
    const lowestOf = (key: number): number =>
      Number(advertised.find(({ apiKey }) => apiKey === key)?.minVersion ?? 0);
    expect('META-027', lowestOf(0), 'lowest version of Produce').equals(0);
    for (const [api, key, version] of oldestClientVersions)
      expect('META-028', lowestOf(key), `lowest version of ${api}`).atMost(version);
    for (const [api, key, version] of featureVersions) {
      const highest = Number(advertised.find(({ apiKey }) => apiKey === key)?.maxVersion ?? version);
      expect('META-034', lowestOf(key), `lowest version of ${api}`).atMost(version);
      expect('META-034', highest, `highest version of ${api}`).atLeast(version);
    }
  },
});
