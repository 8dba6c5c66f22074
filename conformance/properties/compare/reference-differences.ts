/**
 * Where the reference broker of this project answers differently from Apache Kafka, and why it may. An *edge
 * value* is an unusual or invalid value in a generated request, such as `topics=0` for an empty list.
 *
 * A comparison with the reference accepts these, so that a broker that answers as Apache Kafka shows no
 * difference.
 */

import { asList } from '../../driver/client/destinations.ts';
import { appliesTo } from '../../driver/subject/releases.ts';
import { settingsIn } from '../../properties/requests/descriptions.ts';
import type { Difference } from './differences.ts';

interface KnownDifference {
  /** A pattern for `field: value of Apache Kafka / value of the reference`. */
  readonly shows: RegExp;
  /** A pattern for an edge value of the request. */
  readonly edge?: RegExp;
  /** A pattern for an edge value of an earlier request for the same topic, group or transaction. */
  readonly earlierEdge?: RegExp;
  readonly request?: (trigger: Difference['trigger']) => boolean;
  /** The first release without it. */
  readonly until?: string;
  readonly why: string;
}

const knownDifferences: readonly KnownDifference[] = [
  {
    shows: /^Fetch.*\.abortedTransactions: .* \/ absent$/,
    why: 'Apache Kafka also lists aborted transactions that begin behind the returned records. Consumers get the same records (MARK-008).',
  },
  {
    shows: /^AlterUserScramCredentials.*: RESOURCE_NOT_FOUND \/ DUPLICATE_RESOURCE$/,
    why: 'The request names a user twice, and deletes a credential that does not exist. Both errors apply.',
  },
  {
    shows: /^DescribeTopicPartitions.*(: UNKNOWN_SERVER_ERROR|nextCursor: null) \/ /,
    edge: /^name=$/,
    why: 'Apache Kafka fails the whole request for a topic with an empty name. The reference fails only that topic.',
  },
  {
    shows: /^Fetch.*\.abortedTransactions: null \/ \[\]$/,

    why: 'Both values say that no transaction is aborted. Apache Kafka sends null where it has not read the log.',
  },
  {
    shows: /^AlterPartitionReassignments\.allowReplicationFactorChange: true \/ false$/,
    edge: /^topics=0$/,
    why: 'Apache Kafka answers a request without topics with the default. The reference always repeats the option (RSP-020).',
  },
  {
    shows: /^ConsumerGroupHeartbeat\.errorCode: NONE \/ INVALID_REGULAR_EXPRESSION$/,
    why: 'Apache Kafka does not look at the expression of a member that leaves. No client sends an invalid one only then.',
  },
  {
    shows: /^ConsumerGroupHeartbeat\.memberEpoch: /,
    edge: /^subscribedTopicNames=0$/,
    why: 'The reference also raises the group epoch for a new member without a subscription. Members only send their epoch back.',
  },
  {
    shows: /^DescribeClientQuotas\.entries/,
    edge: /^entries=twice$/,
    why: 'Apache Kafka refuses an entity that a request has twice, but applies its first entry. The reference applies none (GUA-090).',
  },
  {
    shows:
      /^DescribeGroups\.groups\.groupState: Empty \/ Dead$|^(OffsetDelete|DeleteGroups\.results)\.errorCode: NONE \/ GROUP_ID_NOT_FOUND$|^ListGroups\.groups: .* \/ absent$/,
    earlierEdge: /^committedMetadata=/,
    why: 'Apache Kafka creates an empty group for a commit whose metadata is too large. The reference creates none.',
  },
  {
    shows: /^DescribeUserScramCredentials\.results.*: (absent|RESOURCE_NOT_FOUND) \/ /,
    request: ({ body }) =>
      asList(body.deletions).some(({ mechanism }) =>
        asList(body.upsertions).some((added) => added.mechanism === mechanism),
      ),
    why: 'A fault of Apache Kafka (ScramDelta#apply): a request that deletes the last credential of a mechanism can lose those that it adds.',
  },
  {
    shows: /^Fetch\.errorCode: UNSUPPORTED_VERSION \/ NONE$/,
    request: ({ version, body }) => version < 12 && Number(body.sessionEpoch) > 0,
    why: 'A session has a diverging epoch, and continues in a version without that field. No client lowers its version in a session.',
  },
  {
    shows: /^ConsumerGroup(Heartbeat|Describe)\.[\w.]*Epoch: 1 \/ 2$/,
    why: 'The first member of a group gets the epoch 1 in Apache Kafka 4.1, and 2 in 4.3 and the reference.',
  },
  {
    shows: /^(Incremental)?AlterConfigs\.responses\.errorCode: NONE \/ INVALID_REQUEST$/,
    request: ({ body }) => settingsIn(body).some((name) => /^(sasl|ssl)\./.test(name)),
    why: 'Apache Kafka 4.3.1 accepts the current value of some SASL and TLS settings without the prefix of a listener. The reference refuses any.',
  },
  {
    shows: /^(Renew|Expire)DelegationToken\.expiryTimestampMs: 0 \/ -1$/,
    why: 'The time beside an error has no meaning.',
  },
  {
    shows: /^DescribeConfigs.*\.documentation: null \/ ""$/,
    edge: /=unknown\.setting$/,
    why: 'An unknown setting has no documentation.',
  },
  {
    shows: /^DescribeGroups\.groups\.authorizedOperations: 328 \/ 3400$/,
    until: '4.0',
    why: 'The reference lists the operations on settings of groups in both releases.',
  },
  {
    shows: /^DescribeGroups.*\.memberAssignment: "" \/ /,
    until: '4.0',
    why: 'After a member has joined again, the reference still describes its assignment, as release 4 does.',
  },
  {
    shows:
      /^(DeleteGroups|OffsetDelete).*: GROUP_ID_NOT_FOUND \/ NONE$|groupState: Dead \/ Empty$|^DescribeGroups.*protocolType: "" \/ |^ListGroups\.groups: absent \/ /,
    until: '4.0',
    why: 'The old coordinator removes empty groups without offsets at once, or when a topic is deleted. The reference does so when offsets expire.',
  },
  {
    shows:
      /^OffsetCommit.*: (ILLEGAL_GENERATION \/ GROUP_ID_NOT_FOUND|UNSUPPORTED_VERSION \/ UNKNOWN_TOPIC_OR_PARTITION)$|^Produce.*: TRANSACTION_ABORTABLE \/ INVALID_TXN_STATE$/,
    until: '4.0',
    why: 'Both errors apply to the request.',
  },
  {
    shows: /\.transactionStartTimeMs: now \/ -1$|^ListTransactions.*: absent \/ .*transactionState: Empty/,
    until: '4.0',
    why: 'A transactional id without a transaction has a start time there, and none in the reference. The filter by duration uses that time.',
  },
  {
    shows: /^OffsetCommit.*: ILLEGAL_GENERATION \/ UNKNOWN_MEMBER_ID$/,
    until: '4.0',
    why: 'The old coordinator has removed the group of a former member, and the reference only the member. The consumer joins again in both.',
  },
  {
    shows:
      /^Fetch.*\.records: (.*(gzip|snappy|lz4) magic [01] \/ absent|absent \/ .*(gzip|snappy|lz4) magic [01])$/,
    until: '4.0',
    why: 'Converted records are cut at their stored size, so the compressor decides whether the last batch fits. The next Fetch returns it.',
  },
  {
    shows: /^UpdateFeatures\.errorCode: NONE \/ INVALID_UPDATE_VERSION$/,
    until: '4.0',
    why: 'Those releases answer for each feature. The reference refuses the whole request, as release 4 does.',
  },
];

export const isKnownDifference = (
  { field, values, trigger, earlierEdges }: Difference,
  release: string,
): boolean =>
  knownDifferences.some(
    ({ shows, edge, earlierEdge, request, until }) =>
      shows.test(`${field}: ${values.join(' / ')}`) &&
      (!edge || trigger.edges.some((each) => edge.test(each))) &&
      (!earlierEdge || earlierEdges.some((each) => earlierEdge.test(each))) &&
      (!request || request(trigger)) &&
      appliesTo(release, undefined, until),
  );
