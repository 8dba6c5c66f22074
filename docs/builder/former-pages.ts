/** Former addresses of the site. Each gets a page that redirects to the page that now covers its topic. */
import { posix } from 'node:path';
import { propertyCases } from '../../conformance/properties/property-cases.ts';

const movedTo: Readonly<Record<string, string>> = {
  'bench-embedded': 'bench.html#start-of-the-embedded-broker',
  'bench-groups': 'bench.html#consumer-groups',
  'bench-metadata': 'bench.html#failover-of-the-active-controller',
  'bench-replication': 'bench.html#replication',
  'bench-simulation': 'bench.html#simulator',
  'bench-storage': 'bench.html#storage',
  'bench-zookeeper': 'bench.html#elections-in-zookeeper-mode',
  'crash-points': 'architecture.html#tools-for-data-directories',
  'folders/conformance-campaigns-compare': 'folders/conformance-properties-compare.html',
  'folders/conformance-campaigns-soak': 'folders/conformance-soak.html',
  'folders/conformance-client': 'folders/conformance-other-subjects-client-cases.html',
  'folders/conformance-verdict': 'folders/conformance-judging-verdict.html',
  'group-clients': 'clients.html',
  'guides/challenge-a-verdict': 'verdicts.html#dispute-a-verdict',
  'guides/change-the-voters': 'guides/run-the-reference.html#add-and-remove-controllers',
  'guides/check-a-history': 'guides/fuzz-your-broker.html#check-a-history-of-your-own-clients',
  'guides/damage-a-directory': 'guides/inspect-a-directory.html#damage-a-directory',
  'guides/fix-a-failure': 'guides/read-a-report.html#check-a-fix',
  'guides/migrate-from-zookeeper': 'guides/run-the-reference.html#migrate-from-zookeeper',
  'guides/mixed-cluster': 'guides/run-the-reference.html#join-a-cluster-of-apache-kafka',
  'guides/operate-the-reference': 'guides/run-the-reference.html',
  'guides/publish-the-site': 'contributing.html#the-site',
  'guides/run-your-own-cases': 'guides/write-a-case.html',
  'guides/simulate-a-cluster': 'commands.html#ktck-sim',
  'guides/test-a-secured-cluster': 'guides/test-a-running-cluster.html#log-in',
  'guides/test-kit': 'test-kit.html',
  'guides/test-your-broker': 'tutorial.html',
  'guides/test-your-cluster': 'tutorial.html',
  'guides/test-your-library': 'guides/write-an-adapter.html',
  'guides/test-your-proxy': 'guides/cluster-setups.html#a-proxy',
  'guides/tiered-storage': 'guides/run-the-reference.html#tiered-storage',
  'guides/write-a-mutant': 'contributing.html#5-the-mutant',
  'guides/write-a-property': 'guides/write-an-adapter.html#check-a-model',
  'kill-matrix': 'contributing.html#5-the-mutant',
  'mutation-score': 'detection.html#generated-mutants',
  readme: 'index.html',
  'source/CONTRIBUTING.md': 'contributing.html',
  'subject-file-score': 'detection.html#generated-mutants',
  'source/conformance/reports/triggers.ts': 'guides/read-a-report.html#failures',
};

/** Folders and modules that have moved into a group, with everything in them. */
const movedIntoGroups: Readonly<Record<string, string>> = {
  'conformance/emulated-clients': 'conformance/testkit/emulated-clients',
  'conformance/situations': 'conformance/faults',
  'conformance/campaigns/compare': 'conformance/properties/compare',
  'conformance/history': 'conformance/judging/history',
  'conformance/acknowledged': 'conformance/judging/acknowledged',
  'conformance/timeline': 'conformance/judging/timeline',
  'conformance/claims': 'conformance/judging/claims',
  'conformance/result': 'conformance/judging/result',
  'conformance/attempts': 'conformance/judging/attempts',
  'conformance/checks': 'conformance/judging/diagnosis',
  'conformance/verdict': 'conformance/judging/verdict',
  'conformance/library': 'conformance/other-subjects/library-cases',
  'conformance/client': 'conformance/other-subjects/client-cases',
  'conformance/campaigns/recording': 'conformance/runner/node-traffic',
  'conformance/ledger': 'conformance/reports/traceability',
  'conformance/campaigns/soak': 'conformance/soak',
  'conformance/model': 'spec/model-checker',
};

const movedModules: Readonly<Record<string, string>> = {
  'conformance/driver/pauses': 'conformance/driver/waits',
  'conformance/runner/result': 'conformance/judging/result',
  'conformance/runner/claims': 'conformance/judging/claims',
  'conformance/runner/grouped': 'conformance/driver/grouped',
  'conformance/runner/check-names': 'conformance/judging/diagnosis/check-names',
  'conformance/runner/execution/circumstances': 'conformance/runner/execution/unmet-preconditions',
  'conformance/runner/execution/disturbance': 'conformance/judging/verdict/rule',
  'conformance/runner/execution/history/recheck': 'conformance/runner/execution/recording/recheck',
  'conformance/runner/execution/history/recorder': 'conformance/runner/execution/recording/recorder',
  'conformance/runner/execution/history/replay': 'conformance/runner/execution/recording/replay',
  'conformance/runner/judging/attempts': 'conformance/judging/verdict/result-of',
  'conformance/runner/judging/crashes': 'conformance/judging/verdict/crashes',
  'conformance/runner/judging/excuses': 'conformance/judging/verdict/preconditions',
  'conformance/runner/judging/repetitions': 'conformance/judging/verdict/result-of',
  'conformance/runner/judging/verdicts': 'conformance/judging/verdict/attempt',
  'conformance/runner/judging/checks': 'conformance/judging/diagnosis/checks',
  'conformance/runner/judging/dependence': 'conformance/judging/diagnosis/dependence',
  'conformance/runner/judging/exchanges': 'conformance/judging/diagnosis/exchanges',
  'conformance/runner/judging/challenges': 'conformance/runner/challenges',
  'conformance/runner/judging/summary': 'conformance/runner/summary',
  'conformance/runner/judging/case-result': 'conformance/runner/case-result',
  'conformance/runner/judging/checked-field': 'conformance/judging/diagnosis/checked-field',
  'conformance/runner/judging/data-outcome': 'conformance/judging/verdict/data',
  'conformance/runner/judging/first-cause': 'conformance/judging/diagnosis/first-cause',
  'conformance/runner/judging/known-faults': 'conformance/judging/verdict/known-faults',
  'conformance/runner/judging/machine-trouble': 'conformance/judging/verdict/machine-trouble',
  'conformance/runner/judging/missing-entries': 'conformance/driver/responses/entries',
  'conformance/runner/judging/result-of': 'conformance/judging/verdict/result-of',
  'conformance/runner/judging/unserved-versions': 'conformance/judging/diagnosis/checks',
  'conformance/runner/acknowledged/data-checks': 'conformance/judging/verdict/data',
  'conformance/runner/judging/data-checks': 'conformance/judging/verdict/data',
  'conformance/runner/execution/acknowledged/restarts': 'conformance/runner/execution/restarts',
  'conformance/runner/acknowledged/kept-attempts': 'conformance/runner/scheduling/kept-attempts',
  'conformance/runner/scheduling/fault-rounds': 'conformance/runner/scheduling/run-cohorts',
  'conformance/runner/rounds': 'conformance/runner/scheduling/run-list',
  'conformance/runner/scheduling/passes': 'conformance/runner/scheduling/run-list',
  'conformance/runner/scheduling/opening': 'conformance/runner/scheduling/run-list',
  'conformance/runner/scheduling/group-order': 'conformance/runner/scheduling/run-list',
  'conformance/runner/chance': 'conformance/driver/chance',
  'conformance/runner/crowded': 'conformance/judging/verdict/result-of',
  'conformance/runner/deadline-failures': 'conformance/judging/verdict/result-of',
  'conformance/runner/failed-run': 'conformance/runner/scheduling/run-record',
  'reference/hosts/node/ports/accepted-socket': 'reference/hosts/node/ports/socket-io',
  'reference/storage/compaction/round-tools': 'reference/storage/compaction/cleaning-tools',
};

const reportDeclarations = [
  'Challenge',
  'ClientCell',
  'Footer',
  'Header',
  'LeftOut',
  'NotRun',
  'OpenWait',
  'QuickRun',
  'Report',
  'RequirementState',
  'Suggestion',
  'Summary',
];

/** Declarations that were renamed, moved or removed, by module. Each redirects to the page of that module. */
const formerDeclarations: Readonly<Record<string, readonly string[]>> = {
  'conformance/driver/topics/case-topics': ['leaderTimeoutMs'],
  'conformance/driver/topics/defaults': ['defaultsToSay'],
  'conformance/driver/client/client': ['Answered', 'Reply', 'RequestOptions'],
  'conformance/driver/checks/expectations': ['show'],
  'conformance/driver/subject/operations': ['Hurry', 'tooManyTopics'],
  'conformance/driver/pauses': ['Pauses', 'WaitClock', 'clockOf'],
  'conformance/driver/security/refusals': ['policyForbids'],
  'conformance/driver/security/restrictions': ['throttled'],
  'conformance/driver/subject/session': ['stoppedServing'],
  'conformance/driver/waits': ['hurriedText', 'pollInRealTime', 'waitInRealTime'],
  'conformance/reports/traceability/collect': ['marksOf', 'readMarks'],
  'conformance/runner/acknowledged/data-checks': ['withUnreadData'],
  'conformance/runner/attempts': ['notRepeatedInTime'],
  'conformance/runner/background-work': ['statedWaitMsOf'],
  'conformance/runner/case-attempts': ['Suspect'],
  'conformance/runner/case-subject': ['disturbances'],
  'conformance/runner/chance': ['chanceOf', 'digest'],
  'conformance/runner/crashes': ['withOneBlamed'],
  'conformance/runner/crowded': ['isCrowded'],
  'conformance/runner/deadline-failures': ['DeadlineFailures'],
  'conformance/runner/durations': ['tableOf'],
  'conformance/runner/evidence': ['traceFrame'],
  'conformance/runner/exchanges': ['withExchanges'],
  'conformance/runner/execution/history/replay': ['BadHistory'],
  'conformance/runner/failed-run': ['FailedRun'],
  'conformance/runner/judging/case-result': ['Known'],
  'conformance/runner/long-waits': ['hasWaitedInVain'],
  'conformance/runner/repetitions': ['Repetitions'],
  'conformance/runner/result': ['notAlone', ...reportDeclarations],
  'conformance/runner/rounds': ['Round', 'roundsOf'],
  'conformance/runner/scheduling/fault-rounds': ['RoundParts', 'runInRounds'],
  'conformance/runner/scheduling/shared-faults': ['FaultRound'],
  'conformance/runner/suite': ['caseFiles'],
  'conformance/runner/verdicts': ['Claims', 'isClaimed', 'isEnforced', 'specUrlOf', 'tooLittleEvidence'],
  'conformance/judging/result': reportDeclarations,
  'conformance/judging/verdict/comparison': ['isRandomHistory'],
  'conformance/judging/verdict/preconditions': ['without'],
  'conformance/judging/verdict/rule': ['Answer', 'answerOf', 'isPassingError'],
  'reference/cluster/controller/partition-changes': ['electedAgain'],
  'reference/cluster/election/change-partition': ['Wanted'],
  'reference/cluster/election/elect-leader': ['IsFit'],
  'reference/cluster/membership/registration': ['leavingRecords'],
  'reference/cluster/migration/migrate-credentials': ['changesCredentials', 'writeAllCredentials'],
  'reference/cluster/quorum/role-requests': ['CollectionParts'],
  'reference/cluster/zk-controller/credential-znodes': ['removeToken'],
  'reference/cluster/zk-controller/reassignment': ['forgetOrders'],
  'reference/cluster/zk-controller/write-settings': ['notifyOfSettings', 'writeSettings'],
  'reference/core/base/ids': ['ControllerEpoch', 'ControllerEpochZkVersion'],
  'reference/hosts/node/launch/temporary-directory': ['watcherPipes'],
  'reference/hosts/node/ports/accepted-socket': ['Reads', 'adoptSocket', 'canReadInPlace', 'openSocket'],
  'reference/hosts/node/ports/key-stores': ['OwnKey'],
  'reference/hosts/node/remote/remote-settings': ['withCredentials'],
  'reference/node/apis/authentication/token-apis': ['inMetadataLog', 'inZooKeeper'],
  'reference/partitions/fetch/fetch': ['SortedTargets', 'sortTargets'],
  'reference/partitions/fetch/read-partition': ['shownTo'],
  'reference/partitions/produce/entries': ['lastWins'],
  'reference/partitions/produce/whole-request': ['firstLook', 'producersOf'],
  'reference/storage/compaction/batch-filter': ['RoundRules'],
  'reference/storage/compaction/clean-log': ['Round'],
  'reference/storage/compaction/round-tools': ['RoundTools'],
  'reference/storage/log/append': ['endBehind'],
  'reference/storage/log/checkpoint-file': ['isCountable'],
  'reference/storage/log/segment-files': ['MadeSegment'],
};

export type Redirect = readonly [slug: string, target: string];

/** Returns the path or address as it was before `conformance/` had groups. */
function ungrouped(path: string): string {
  for (const [from, to] of Object.entries(movedIntoGroups)) {
    const former = path.replace(new RegExp(`${to}(?=[/.]|$)`), from);
    if (former !== path) return former;
  }
  return path;
}

/** The runner and the driver once had no subfolders, and the emulated clients had another name. */
const formerPath = (path: string): string =>
  ungrouped(path)
    .replace('/emulated-clients/', '/played-clients/')
    .replace(/(?<=conformance\/runner\/)(judging|execution|scheduling)\//, '')
    .replace(/(?<=conformance\/driver\/)(checks|client|security|subject|topics)\//, '');

const moves: readonly Redirect[] = Object.entries(movedModules).flatMap(([from, to]) =>
  [...new Set([from, formerPath(from)])]
    .filter((former) => former !== to)
    .map((former): Redirect => [former, to]),
);

const codeRedirects: readonly Redirect[] = [
  ['source/conformance/client/cases/index', 'source/conformance/other-subjects/client-cases/index.html'],
  ...moves.flatMap(([from, to]): Redirect[] => [
    [`code/${from}`, `code/${to}.html`],
    [`source/${from}.ts`, `source/${to}.ts.html`],
  ]),
  ...propertyCases.map(
    ({ id }): Redirect => [
      `source/conformance/${id}.property.ts`,
      'source/conformance/properties/property-cases.ts.html',
    ],
  ),
  ...Object.entries(formerDeclarations).flatMap(([module, names]) => {
    const to = moves.find(([from]) => from === module)?.[1] ?? module;
    return [module, formerPath(module)].flatMap((former) =>
      names.map((name): Redirect => [`code/${former}/${name}`, `code/${to}.html`]),
    );
  }),
];

/** The script keeps the anchor of the former address, which a refresh would drop. */
function redirectPage([slug, target]: Redirect): [url: string, html: string] {
  const link = posix.relative(posix.dirname(slug), target);
  const html = `<!doctype html><html lang="en"><meta charset="utf-8"><title>Moved</title>
<script>location.replace(location.hash ? '${link.split('#')[0]}' + location.hash : '${link}')</script>
<meta http-equiv="refresh" content="0; url=${link}">
<p>This topic is now on <a href="${link}">another page</a>.</p></html>\n`;
  return [`${slug}.html`, html];
}

/** A declaration that has moved with its module keeps its name. */
function withoutMoves(url: string): string[] {
  const ofModules = moves.flatMap(([from, to]) =>
    url.startsWith(`code/${to}/`) ? [url.replace(to, from)] : [],
  );
  const former = [...ofModules, ...ofModules.map(ungrouped), ungrouped(url), formerPath(url)];
  return [...new Set(former)].filter((each) => each !== url);
}

/** HTML by address. `urls` are the pages of the code and the listings, `others` further moves. */
export function formerPages(
  hasCode: boolean,
  urls: readonly string[],
  others: readonly Redirect[] = [],
): Map<string, string> {
  const current = [...urls.map((url): Redirect => [url.replace(/\.html$/, ''), url]), ...others];
  const moved = current.flatMap(([slug, target]) =>
    withoutMoves(slug).map((former): Redirect => [former, target]),
  );
  return new Map(
    [...Object.entries(movedTo), ...(hasCode ? codeRedirects : []), ...moved, ...others].map(redirectPage),
  );
}
