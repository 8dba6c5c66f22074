/**
 * Checks in every case that the response to a group member, or to a producer that asks for an id, fits its
 * request. A wrong id or epoch would otherwise show only as a refusal of some later request. A call
 * `wrong(rule, field, expected)` reports a field with the requirement that it violates. Its `reach` says
 * which later failures of the case the field can explain (wrong-response.ts).
 */

import { MEMBER_ID_REQUIRED } from '../../../spec/protocol/generated/error-codes.ts';
import { sameValue, type Tree } from '../../wire/tree.ts';
import { show } from '../checks/values.ts';
import { asList } from '../client/destinations.ts';
import { zeroTopicId } from '../topics/topics.ts';
import { type Exchange, type Report, reporterOf } from './wrong-response.ts';

const stall = { consequence: 'stall', reach: 'state' } as const;
const ofOwnValue = { reach: 'value' } as const;

/** Checks the ids, epochs and protocols in a response to a group member, to InitProducerId or to EndTxn. */
export function checkMember(exchange: Exchange, report: Report): void {
  const { api, body, response } = exchange;
  const wrong = reporterOf(report, exchange, response, stall);
  if (api === 'JoinGroup' && response.errorCode === MEMBER_ID_REQUIRED && !response.memberId)
    wrong('GRP-003.1', 'memberId', 'a new member id');
  if (response.errorCode !== 0) return;

  if (api === 'JoinGroup' || api === 'SyncGroup')
    for (const field of ['protocolType', 'protocolName'])
      if (body[field] && (response[field] ?? body[field]) !== body[field])
        wrong('RSP-003.2', field, show(body[field]), ofOwnValue);
  if (api === 'JoinGroup') checkJoined(exchange, report);

  if (api === 'ConsumerGroupHeartbeat' && Number(body.memberEpoch) >= 0) {
    if (Number(response.memberEpoch) <= 0) wrong('CGP-001.1', 'memberEpoch', 'an epoch above 0');
    if (Number(response.heartbeatIntervalMs) <= 0)
      wrong('CGP-001.1', 'heartbeatIntervalMs', 'an interval', ofOwnValue);
    const hasWrongId = body.memberId
      ? (response.memberId ?? body.memberId) !== body.memberId
      : !response.memberId;
    if (hasWrongId) wrong('CGP-001.1', 'memberId', 'the id of the member');
    for (const topic of asList((response.assignment as Tree | null)?.topicPartitions))
      if (topic.topicId === zeroTopicId)
        reporterOf(report, exchange, topic, stall)('CGP-001.2', 'topicId', 'the id of a topic');
  }

  if (api === 'EndTxn' && response.producerId === -1n && Number(response.producerEpoch) >= 0)
    wrong('TXN-050', 'producerId', 'the producer id of this epoch', { needsFailure: true });

  if (api !== 'InitProducerId') return;
  const isIdempotent = body.transactionalId === null;
  const rule = isIdempotent ? 'TOP-024.1' : 'TXN-002';
  const ofProducer = { reach: 'data' } as const;
  if (Number(response.producerId) < 0) wrong(rule, 'producerId', 'a producer id', ofProducer);
  if (Number(response.producerEpoch) < 0) wrong(rule, 'producerEpoch', 'an epoch', ofProducer);
}

/**
 * Checks the generation, protocol, member id, leader and list of members in a successful JoinGroup response.
 */
function checkJoined(exchange: Exchange, report: Report): void {
  const { body, response } = exchange;
  const wrong = reporterOf(report, exchange, response, stall);
  const { memberId, leader } = response;
  const members = asList(response.members);
  const protocol = asList(body.protocols).find(({ name }) => name === response.protocolName);
  const own = members.find((member) => member.memberId === memberId);

  if (Number(response.generationId) < 0) wrong('GRP-004.1', 'generationId', 'a generation');
  if (!protocol) wrong('GRP-008.1', 'protocolName', 'a protocol of the request');
  if (!memberId || (body.memberId && memberId !== body.memberId))
    wrong('GRP-004', 'memberId', body.memberId ? `${show(body.memberId)}, as in the request` : 'a member id');
  else if (members.length > 0 && leader !== memberId)
    wrong('GRP-004', 'leader', 'the member that gets the list of members');
  else if (leader === memberId && members.length === 0) wrong('GRP-004.2', 'members', 'all members');
  else if (leader === memberId && !own)
    reporterOf(report, exchange, members[0]!, stall)('GRP-004.2', 'memberId', 'a list with the leader');
  if (own && protocol) checkOwnEntry(exchange, own, protocol, report);
}

/**
 * Checks that the leader's own entry in the list of members has the metadata and instance id that it sent.
 */
function checkOwnEntry(exchange: Exchange, own: Tree, protocol: Tree, report: Report): void {
  const wrong = reporterOf(report, exchange, own, stall);
  const { groupInstanceId = null } = exchange.body;
  // The member may have joined again on another connection.
  if (!sameValue(own.metadata!, protocol.metadata ?? new Uint8Array(0)))
    wrong('GRP-004.2', 'metadata', 'that of the request', { ...ofOwnValue, needsFailure: true });
  if (groupInstanceId !== null && own.groupInstanceId !== groupInstanceId)
    wrong('RSP-003.1', 'groupInstanceId', show(groupInstanceId), {
      ...ofOwnValue,
      consequence: 'state',
      trigger: 'fault',
    });
}
