/**
 * Which clients a failure breaks, by the requests that they were seen to send.
 *
 * Shape   pure functions. A crash concerns every client; an invalid request that is accepted without harm concerns none that sends correct ones.
 * Source  spec/protocol/client-usage.json
 */
import usage from '../../spec/protocol/client-usage.json' with { type: 'json' };
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { mechanismOf, mechanismOfRequirement } from '../runner/mechanisms.ts';
import type { CaseResult, CheckResult } from '../runner/result.ts';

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

/** The clients that one failure breaks, by name. */
export function clientsBrokenBy(result: CaseResult, check?: CheckResult): readonly string[] {
  if (result.verdict === 'crash' || result.verdict === 'timeout') return everyClient;
  if (result.surface === 'client') return [];
  if (check && ((isMisuse(check) && !isHarmful(check)) || isAboutFiles(check))) return [];
  const slug = check ? mechanismOfRequirement(check.req) : mechanismOf(result.caseId);
  const named = /\b([A-Z]\w+) v(\d+)\b/.exec(check?.checkId.endsWith('#unexpected') ? check.message : '');
  if (named) return senders([[named[1]!, Number(named[2])]]);
  const seen = (result.evidence ?? []).flatMap(({ label = '' }): [string, number][] => {
    const [, api, version] = /^(\w+?)(?:Request|Response) v(\d+) /.exec(label) ?? [];
    return api === undefined ? [] : [[api, Number(version)]];
  });
  const expected = requestsOf[slug];
  if (expected === undefined) return senders(seen);
  const relevant = seen.filter(([api]) => expected.includes(api));
  return senders(relevant.length > 0 ? relevant : expected.map((api) => [api]));
}

/** In words, for the end of "Affects …". */
export function affectedText(broken: readonly string[]): string {
  if (broken.length === everyClient.length) return 'every client';
  if (broken.length === 0) return 'no correct request of the known clients';
  const known = everyClient.filter((name) => broken.includes(name)).map((name) => name.replace(/ \(.*/, ''));
  const names = known.slice(0, 2).join(' and ');
  return broken.length <= 2
    ? names
    : `${broken.length} of ${everyClient.length} known clients, such as ${names}`;
}

/** Clients that send one of the requests, in this version if there is one. */
const senders = (asked: readonly (readonly [string, number?])[]): string[] =>
  everyClient.filter((name) =>
    asked.some(([api, version]) => {
      const versions = clients[name]![api];
      return versions !== undefined && (version === undefined || versions.includes(version));
    }),
  );

/** The subject should have refused something, or filled a field beside an error differently. */
function isMisuse({ diag, expected = '', actual = '', path = '' }: CheckResult): boolean {
  if (/^(anything but 0|a closed connection)/.test(expected)) return true;
  if (expected === '-1' && /offset|watermark/.test(path)) return true;
  return diag === 'is-error' && !/^(0|NONE)/.test(expected) && /^(0\b|-?\d+ [A-Z_]+$)/.test(actual);
}

const isAboutFiles = ({ req }: CheckResult): boolean =>
  requirements[req as RequirementId]?.profile === 'disk';

/** Correct clients send such requests too, for example a member that has not yet learned that it lost a partition. */
const isHarmful = ({ req }: CheckResult): boolean =>
  ['data', 'client'].includes(requirements[req as RequirementId]?.harm);
