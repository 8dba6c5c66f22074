/**
 * Says whether a later request of a case can depend on an earlier response, so that a wrong response may
 * explain its failure. It can if it carries a value of that response, or if cases use that value to prepare
 * requests of its API.
 */

import type { TranscriptFrame } from '../../driver/client/transcript.ts';
import { isReading } from '../../driver/responses/response-checks.ts';
import { endOfResponse, type WrongResponse } from '../../driver/responses/wrong-response.ts';
import { allFieldsOf, nameOf } from './checked-field.ts';

export const ofLogs: readonly string[] = [
  'Produce',
  'Fetch',
  'ListOffsets',
  'DeleteRecords',
  'OffsetForLeaderEpoch',
  'DescribeProducers',
];

/**
 * For the API of a wrong response, the other APIs whose requests or expected responses cases derive from it.
 */
const derived: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(ofLogs.map((api) => [api, ofLogs])),
  ...Object.fromEntries(['InitProducerId', 'AddPartitionsToTxn', 'EndTxn'].map((api) => [api, ofLogs])),
  JoinGroup: ['SyncGroup', 'DescribeGroups'],
  SyncGroup: ['DescribeGroups'],
  Heartbeat: ['JoinGroup', 'DescribeGroups'],
  ConsumerGroupHeartbeat: ['ConsumerGroupDescribe'],
};

/** Cases compare the result of a lookup by time, and prepare nothing with it. */
const ofLookupsByTime: readonly WrongResponse['rule'][] = ['LOF-004', 'LOF-008.1'];

/** These responses decide where any later request goes, and how it names its topic. */
const routing: readonly string[] = ['Metadata', 'FindCoordinator', 'CreateTopics'];

/** Whether the `later` request and its response can depend on the wrong response. */
export function dependsOn(
  { exchange: { api, received }, rule, field, actual }: WrongResponse,
  later: readonly TranscriptFrame[],
): boolean {
  const laterApi = later.at(-1)?.api;
  if (laterApi === undefined || laterApi === api || routing.includes(api)) return true;
  if (derived[api]?.includes(laterApi) && !ofLookupsByTime.includes(rule)) return true;

  // After a wrong header, any field may have been read at the wrong position.
  if (field === endOfResponse)
    return allFieldsOf(received).some(
      (node) => Boolean(node.value) && carries(later, nameOf(node), node.value),
    );
  return carries(later, field, actual);
}

/**
 * Whether the requests or responses have this value in a field whose name contains `field`. For example,
 * `generationId` of a response returns in a request as `generationIdOrMemberEpoch`.
 */
const carries = (frames: readonly TranscriptFrame[], field: string, value: unknown): boolean =>
  field !== 'correlationId' &&
  frames
    .flatMap(allFieldsOf)
    .some((node) => node.value === value && nameOf(node).toLowerCase().includes(field.toLowerCase()));

const resourceFields = /^(name|topic|topicId|resourceName|groupId|(v3AndBelowT|t)ransactionalId)$/;

const resourcesIn = (frames: readonly TranscriptFrame[]): unknown[] =>
  frames
    .flatMap(allFieldsOf)
    .flatMap((node) => (node.value && resourceFields.test(nameOf(node)) ? [node.value] : []));

/**
 * Whether two exchanges name the same topic, group or transactional id. Without any name, their API decides.
 */
export function shareResource(
  earlier: readonly TranscriptFrame[],
  later: readonly TranscriptFrame[],
): boolean {
  const named = new Set(resourcesIn(earlier));
  return named.size > 0
    ? resourcesIn(later).some((name) => named.has(name))
    : earlier[0]?.api === later[0]?.api;
}

/** Whether a refusal of this API leaves the broker in the state that the case assumes. */
export const changesNothing = (api = ''): boolean =>
  isReading(api) || ['Fetch', 'OffsetFetch', 'Heartbeat'].includes(api);
