/**
 * Goal    no requirement is met on a broker that lacks what it needs.
 * Method  the reference without an API or a feature runs the deciding cases of the requirements whose titles
 *         name it.
 */

import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { leftOutOf } from '../../conformance/judging/attempts.ts';
import { isEnforced } from '../../conformance/judging/claims.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { decidingCases } from '../../conformance/judging/verdict/deciding-cases.ts';
import { smallBugs } from '../../conformance/mutants/messages/bugs.ts';
import { drawableLimitations, limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { withNumbers } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { requirementIds, requirements } from '../../spec/requirements/index.ts';
import { briefly } from '../../tools/mutants/limited/limited-run.ts';
import { isrClaims } from '../support/equal-nodes.ts';
import { isThorough, limits, repeating, simRun } from '../support/sim-run.ts';
import { statedAbout } from '../support/statement.ts';

const again = repeating('tests/guarantees/missing-features.long.test.ts');

const ended = /transaction (survives|keeps|continues)|offsets of a (committed )?transaction|^EndTxn/i;
const transactions = /transactions?\b(?! coordinator)|marker/i;
const commits = /committed offset|^Commits|what was committed/i;
const members = /stable group|generation/i;
const compaction = /^Compaction|compaction removed|cleaning/;

/** Further words by which a title names what needs the API or feature. */
const words = {
  InitProducerId: new RegExp(
    `${transactions.source}|idempotent|sequence|producer (state|epoch)|duplicate d|sent again|retry`,
    'i',
  ),
  AddPartitionsToTxn: /(?<!offsets of an )open transaction|aborted transaction|ended transaction/i,
  EndTxn: ended,
  TxnOffsetCommit: /offsets of a (committed )?transaction/i,
  OffsetCommit: commits,
  OffsetFetch: commits,
  JoinGroup: members,
  SyncGroup: /stable group/i,
  ConsumerGroupHeartbeat: /consumer protocol|member epoch/i,
  DeleteTopics: /deleted topic|recreated|created again/i,
  AlterPartitionReassignments: /reassignment/i,
  ElectLeaders: /preferred (leader|election)/i,
  'ListOffsets:6': /^Timestamp −3/,
  'cleanup.policy': compaction,
  'no-cleaner': compaction,
  'retention.bytes': /Size-based/,
  'retention.ms': /Time-based/,
  'no-retention': /retention deletes/i,
};

/** The situation of these occurs without it too. */
const independent = [
  // They also say what holds without transactions, and for another API.
  ...['FET-027', 'TOP-021', 'GUA-002', 'ISR-026'],
  // They need only an internal topic, or a setting that is described or accepted.
  ...['DRC-005', 'RSP-018', 'PRD-006', 'ELE-017'],
];

const hidden = drawableLimitations.filter((name) => name.startsWith('hides:'));
const limitations = [
  ...hidden,
  'max:ListOffsets:6',
  ...hidden.map((name) => `${name.replace('hides', 'rejects')}:UNKNOWN_SERVER_ERROR`).filter(limitationNamed),
  ...drawableLimitations.filter((name) => /^(refuses|ignores):|^fault:no-(cleaner|retention)/.test(name)),
];

function needing(limitation) {
  const what = limitation.replace(/^\w+:|:UNKNOWN_SERVER_ERROR$/g, '');
  return requirementIds.filter((id) => {
    const { title } = requirements[id];
    const isNamed = new RegExp(`(?<![\\w.])${what}\\b`).test(title) || words[what]?.test(title);
    return isNamed && !independent.includes(id) && isEnforced(requirements[id], isrClaims);
  });
}

/**
 * The other situations and the mixed models make the same checks as `situations/kill`, and take much longer.
 */
const suite = (await loadSuite()).filter(
  ({ id }) => !/^situations\/(?!kill)|^properties\/(mixed|situations)/.test(id),
);

async function runWith(names, cases, others = []) {
  const subject = withLimitations(await openSimulated(isrClaims), [...names.map(limitationNamed), ...others]);
  const brief = cases.map((each) => briefly(each, names));
  return (await simRun(subject, brief, {}, { claims: isrClaims, skipsRestarts: true })).results;
}

const rows = limitations.filter((name) => needing(name).length > 0);

test.each(rows)(
  'with %s, no requirement that needs it is met',
  async (name) => {
    const ids = needing(name);
    const results = await runWith(
      [name],
      suite.filter((each) => ids.some((id) => decidingCases[id]?.flat().includes(each.id))),
    );
    const casesOf = (id) =>
      results.filter((each) => statedAbout([each], isrClaims).met.includes(id)).map(({ caseId }) => caseId);
    const met = statedAbout(results, isrClaims).met.filter((id) => ids.includes(id));
    expect(
      met.map((id) => `${id} ${requirements[id].title}: ${casesOf(id)}`),
      again,
    ).toEqual([]);
  },
  limits.timeout,
);

const stateOf = (wanted, cases) => assess({ cases }).requirements.find(({ id }) => id === wanted).state;

async function runWhole(caseId, ...changes) {
  const subject = withLimitations(await openSimulated(isrClaims), changes);
  const cases = suite.filter(({ id }) => id === caseId);
  return (await simRun(subject, cases)).results;
}

test.each([
  ['metadata/advertised-is-served', 'hides:DeleteRecords'],
  ['legacy/release-four', 'hides:DeleteTopics'],
  ['produce/versions-below-three', 'min:Produce:2'],
  ['protocol/null-is-not-empty', 'min:Metadata:1'],
  ['protocol/fields-no-errors', 'max:ElectLeaders:0'],
])('a parameter of %s does not apply with %s', async (caseId, name) => {
  const results = await runWhole(caseId, limitationNamed(name));
  expect(new Set(results.map(({ verdict }) => verdict))).toEqual(new Set(['pass', 'inapplicable']));
});

test('a broker with fewer APIs meets the rule about advertised versions only if it serves them', async () => {
  const fewer = limitationNamed('hides:DeleteRecords');
  const stateWith = async (...others) =>
    stateOf('META-002', await runWhole('metadata/advertised-is-served', fewer, ...others));
  const unreadable = { apis: ['ListGroups'], frame: (payload) => payload.subarray(0, 5) };
  expect([await stateWith(), await stateWith(unreadable)]).toEqual(['covered-pass', 'covered-fail']);
});

test('an API that is offered only in versions that a case cannot ask leaves its requirement undecided', async () => {
  const results = await runWhole(
    'protocol/fields-named-partitions',
    limitationNamed('max:TxnOffsetCommit:2'),
  );
  expect(results.find(({ axes }) => axes.api === 'TxnOffsetCommit').verdict).toBe('untestable');
});

test('no law of the admin model holds if no change succeeds, and the result names these APIs', async () => {
  const apis = [
    'AlterConfigs',
    'IncrementalAlterConfigs',
    'CreatePartitions',
    'DeleteTopics',
    'ElectLeaders',
    'AlterPartitionReassignments',
  ];
  const failing = { apis, response: (body) => withNumbers(body, /^errorCode$/, () => -1) };
  const adminCases = suite.filter(({ id }) => id === 'properties/administration');
  const results = await runWith([], adminCases, [failing]);
  expect(statedAbout(results, isrClaims).met).toEqual([]);
  expect(leftOutOf(results[0])).toContain(
    'the effects of DeleteTopics, because it was always refused in this sequence',
  );
  expect(statedAbout(await runWith([], adminCases), isrClaims).met).toContain('GUA-093');
});

test('a leader epoch that is always wrong for a missing offset violates only its own requirement', async () => {
  const fault = 'wrong:OffsetFetch.groups.topics.partitions.committedLeaderEpoch:zero:empty';
  const results = await runWith(
    [fault],
    suite.filter(({ id }) => id === 'properties/committed-offsets-with-faults'),
  );
  expect(statedAbout(results, isrClaims).violated).toEqual(['GOF-002']);
});

const isAboutCrash = (id) =>
  requirements[id]?.trigger === 'node-loss' && isEnforced(requirements[id], isrClaims);
const wrongValues = Object.entries(smallBugs).filter(
  ([, { response, violates }]) => response && !isAboutCrash(violates),
);

test(
  'values that are wrong without a crash violate no rule about a crash',
  async () => {
    const cases = suite.filter(
      ({ checks, nodes = 1 }) => checks.some(isAboutCrash) && (isThorough || nodes === 1),
    );
    const results = await runWith(
      wrongValues.map(([name]) => `fault:${name}`),
      cases,
    );
    const wrong = results.flatMap(({ caseId, checks }) =>
      checks
        .filter(({ req, verdict }) => verdict === 'fail' && isAboutCrash(req))
        .map(({ req, message }) => `${caseId} ${req} ${message}`),
    );
    expect(wrong, again).toEqual([]);
  },
  limits.timeout,
);
