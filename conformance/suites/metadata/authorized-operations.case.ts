import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { metadataRequest, topicNamed } from '../../testkit/cluster/metadata.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

const notAsked = -2_147_483_648;
/** Bits 3 to 14, which stand for the existing operations. */
const known = 0x7ff8;
/** READ, WRITE and DESCRIBE. */
const used = (1 << 3) | (1 << 4) | (1 << 8);
/** The bit fields with every operation that applies to a topic, and to the cluster. */
const [allOfTopic, allOfCluster] = [3_576, 8_096];
const inTopic = { api: 'Metadata', field: 'topicAuthorizedOperations' };
const inCluster = { api: 'Metadata', field: 'clusterAuthorizedOperations' };

/** A broker without an authorizer answers DescribeAcls with SECURITY_DISABLED. */
async function hasAuthorizer(client: Client): Promise<boolean> {
  if (!client.versions('DescribeAcls')) return false;
  const names = { resourceNameFilter: null, principalFilter: 'User:ktck', hostFilter: null };
  const filter = { ...names, resourceTypeFilter: 1, operation: 1, permissionType: 1 };
  return (await client.call('DescribeAcls', filter)).errorCode === NONE;
}

export default defineCase({
  id: 'metadata/authorized-operations',
  why: 'Clients have to distinguish "not requested" from "no operation is authorized".',
  checks: ['META-011', 'META-016', 'RSP-019'],
  axes: { version: { api: 'Metadata', from: 8 } },

  async run({ client, expect, axis, topicName, untestable }) {
    // Ask for Metadata without and with the authorized operations. They are the minimum int32 unless
    // requested, and include every operation if there is no authorizer. Only versions 8 to 10 have the field
    // of the cluster.
    const version = Number(axis.version);
    const name = topicName();
    await client.createTopic(name);
    await fillPartition(client, name, { batches: 1, recordsEach: 1 });
    await client.fetchAll(name, 0);
    const cluster = version <= 10;
    const plain = await client.call('Metadata', version, metadataRequest(version, [name]));
    expect(
      'RSP-019',
      topicNamed(plain, name)?.topicAuthorizedOperations,
      'topic, not requested',
      inTopic,
    ).equals(notAsked);
    if (cluster)
      expect('RSP-019', plain.clusterAuthorizedOperations, 'cluster, not requested', inCluster).equals(
        notAsked,
      );

    const asked = { ...metadataRequest(version, [name]), includeTopicAuthorizedOperations: true };
    const body = cluster ? { ...asked, includeClusterAuthorizedOperations: true } : asked;
    const answer = await client.call('Metadata', version, body);
    const ofTopic = topicNamed(answer, name)?.topicAuthorizedOperations;
    const bits = (value: number): boolean => (value & ~known) === 0;
    expect('META-011.1', ofTopic, 'requested authorized operations of the topic', inTopic).holds(
      bits,
      'only bits 3 to 14 are set',
    );
    expect('META-011.2', ofTopic, 'authorized operations of a topic in use', inTopic).holds(
      (value: number) => (value & used) === used,
      'READ, WRITE and DESCRIBE are set',
    );
    const ofCluster = answer.clusterAuthorizedOperations;
    if (cluster)
      expect('META-011.1', ofCluster, 'requested authorized operations of the cluster', inCluster).holds(
        bits,
        'only bits 3 to 14 are set',
      );

    const isAll = ofTopic === allOfTopic && (!cluster || ofCluster === allOfCluster);
    if (!isAll && (await hasAuthorizer(client))) untestable('the subject has an authorizer');
    expect('META-016', ofTopic, 'topic, without an authorizer', inTopic).equals(allOfTopic);
    if (cluster)
      expect('META-016', ofCluster, 'cluster, without an authorizer', inCluster).equals(allOfCluster);
  },
});
