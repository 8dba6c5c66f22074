/**
 * Which clients a failure affects: those that would send its request to this broker, in a version that fails.
 *
 * Shape   pure functions. A crash affects every client.
 * Source  spec/protocol/client-usage.json, and emulated-clients/clients.ts for the lowest versions of the clients that it has.
 */

import usage from '../../spec/protocol/client-usage.json' with { type: 'json' };
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { isCutShort, triggerOfCheck } from '../checks/checks.ts';
import { wrongResponse } from '../checks/first-cause.ts';
import { noTopicId } from '../driver/responses/cluster-view.ts';
import { type VersionRange, withoutTopicIds } from '../driver/subject/ranges.ts';
import { isPlayed, negotiated, playedClients } from '../emulated-clients/clients.ts';
import { features } from '../emulated-clients/features.ts';
import type { CaseResult, CheckResult, ClientCell } from '../result.ts';
import { mechanismOfRequirement } from '../runner/mechanisms.ts';

const clients: Readonly<Record<string, Readonly<Record<string, readonly number[]>>>> = usage.clients;
const everyClient = Object.keys(clients);

/** The requests that a mechanism answers. For a mechanism that is not here, the evidence tells them. */
const requestsOf: Readonly<Record<string, readonly string[]>> = {
  protocol: ['ApiVersions'],
  requests: ['ApiVersions'],
  purgatory: ['Produce', 'Fetch'],
  records: ['Produce', 'Fetch'],
  metadata: ['Metadata'],
  controller: ['CreateTopics', 'DeleteTopics', 'CreatePartitions'],
  produce: ['Produce'],
  validation: ['Produce'],
  idempotence: ['InitProducerId'],
  fetch: ['Fetch'],
  'fetch-sessions': ['Fetch'],
  offsets: ['ListOffsets', 'OffsetForLeaderEpoch'],
  log: ['Produce', 'Fetch'],
  index: ['Fetch', 'ListOffsets'],
  compaction: ['Fetch'],
  config: ['DescribeConfigs', 'IncrementalAlterConfigs', 'AlterConfigs'],
  retention: ['DeleteRecords'],
  markers: ['EndTxn', 'TxnOffsetCommit'],
  transactions: ['AddPartitionsToTxn', 'AddOffsetsToTxn', 'TxnOffsetCommit', 'EndTxn'],
  directories: ['DescribeLogDirs', 'AlterReplicaLogDirs'],
  groups: ['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup', 'DescribeGroups', 'ListGroups'],
  'committed-offsets': ['OffsetCommit', 'OffsetFetch', 'OffsetDelete'],
};

/** The names of the clients that a failed check affects, or the end of a case. */
export type Senders = (result: CaseResult, check?: CheckResult) => readonly string[];

/** `apiVersions` is as in the header of a report; without it the broker counts as having all versions. */
export function sendersIn(
  results: readonly CaseResult[],
  apiVersions?: Readonly<Record<string, string>>,
): Senders {
  const versionsRun = new Map<string, Set<unknown>>();
  for (const { caseId, axes } of results)
    versionsRun.set(caseId, (versionsRun.get(caseId) ?? new Set()).add(axes?.version));
  const lacksTopicIds = results.some(({ checks }) => checks.some(({ key }) => key === noTopicId));
  // Without topic ids, clients fall back to the versions that name topics.
  const offered = (api: string): VersionRange | undefined => {
    const [, min, max] = /^(\d+)-(\d+)$/.exec(apiVersions ? (apiVersions[api] ?? '') : '0-999') ?? [];
    const range = min === undefined ? undefined : { min: Number(min), max: Number(max) };
    return lacksTopicIds ? withoutTopicIds(api, range) : range;
  };
  const sending = (apis: readonly string[], version?: number): string[] =>
    everyClient.filter((name) =>
      apis.some((api) => versionsSent(name, api, offered(api)).some((each) => each === (version ?? each))),
    );
  return (result, check) => {
    if (check === undefined) return everyClient;
    if (result.surface === 'client' || isAboutFiles(check) || triggerOfCheck(check) === 'invalid') return [];
    // Only a client that is newer than the broker gets the response to an unsupported ApiVersions.
    if (check.req === 'META-001' && apiVersions)
      return everyClient.filter((name) =>
        clients[name]!.ApiVersions!.some((each) => each > (offered('ApiVersions')?.max ?? -1)),
      );
    const { api, version } = (check.diag === 'wrong-correlation' ? undefined : check.exchange) ?? {};
    const ofMechanism = requestsOf[mechanismOfRequirement(check.req)];
    if (api === undefined) return sending(ofMechanism ?? []);
    if (check.diag === wrongResponse) return sending([api]);
    // Only a case that has tried several versions shows that the others work.
    const hasTriedOthers = result.axes?.version === version && versionsRun.get(result.caseId)!.size > 1;
    const isOfVersion = check.req === 'META-002' || mechanismOfRequirement(check.req) === 'protocol';
    // A state that never came is missing in every version of the request that asked for it.
    if (check.diag === 'timed-out' && !hasTriedOthers) return sending([api]);
    if (isCutShort(check) || hasTriedOthers || isOfVersion) return sending([api], version);
    return sending(ofMechanism === undefined || ofMechanism.includes(api) ? [api] : ofMechanism);
  };
}

function versionsSent(name: string, api: string, offered: VersionRange | undefined): number[] {
  if (offered === undefined) return [];
  const played = playedClients.find(({ recordedAs }) => recordedAs === name);
  if (played && isPlayed(api)) return [negotiated(played, api, offered) ?? []].flat();
  return (clients[name]![api] ?? [])
    .map((seen) => Math.min(seen, offered.max))
    .filter((each) => each >= offered.min);
}

/** The emulated clients that have sent this API in a feature that works, by the names that `Senders` returns. */
export const servedClients = (cells: readonly ClientCell[], api: string): string[] =>
  playedClients
    .filter((played) =>
      cells.some(({ client, feature, state }) => {
        const sent: readonly string[] = ['ApiVersions', 'Metadata', ...features[feature].apis(played)];
        return client === played.name && state === 'works' && sent.includes(api);
      }),
    )
    .map(({ recordedAs }) => recordedAs);

/** In words, for the end of "Affects …". */
export function affectedText(broken: readonly string[]): string {
  if (broken.length === everyClient.length) return 'every client';
  if (broken.length === 0) return 'none of the known clients';
  // Those of the table of clients come first, under the same names.
  const played = playedClients.filter(({ recordedAs }) => broken.includes(recordedAs));
  const others = broken.filter((name) => !played.some(({ recordedAs }) => recordedAs === name));
  const known = [...played.map(({ name }) => name), ...others.map((name) => name.replace(/ \(.*/, ''))];
  const names = known.slice(0, 2).join(' and ');
  return broken.length <= 2
    ? names
    : `${broken.length} of ${everyClient.length} known clients, such as ${names}`;
}

const isAboutFiles = ({ req }: CheckResult): boolean =>
  requirements[req as RequirementId]?.profile === 'disk';
