/** Tests that the profile `protocol` assumes no replication, placement, stable leaders or quick flushes. */

import { expect, test } from 'vitest';
import { withLimits } from '../../adapters/common/limits.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import { withChangedMessages } from '../../conformance/mutants/messages/changed-messages.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { briefly } from '../../tools/mutants/limited/limited-run.ts';
import { allProfiles, isThorough, limits, lineOf, repeating, seed, simRun } from '../support/sim-run.ts';
import { onSharedStorage } from './shared-storage.ts';

const cases = await loadSuite();
test('a correct cluster on shared storage violates no MUST of the guarantees', {
  timeout: 300_000,
}, async () => {
  const subject = onSharedStorage(await openSimulated(allProfiles, '', seed));
  const guarantees = cases.filter(({ id }) => id.startsWith('guarantees/'));
  const { results } = await simRun(subject, guarantees);
  const others = results
    .filter(({ verdict }) => verdict !== 'pass')
    .map(({ caseId, verdict, reason, checks }) => [
      caseId,
      verdict,
      reason ?? checks.find((check) => check.verdict !== 'pass')?.req,
    ]);
  expect(others, repeating('tests/guarantees/shared-storage.long.test.ts')).toEqual([
    [
      'guarantees/leader-epochs',
      'untestable',
      'every broker serves the partition, and the leader epoch stays the same',
    ],
    ['guarantees/leader-hints', 'untestable', 'a broker that does not lead the partition gives no hint'],
    ['guarantees/lost-controllers', 'untestable', expect.stringContaining('needs 3 controllers')],
    ['guarantees/lost-with-controller', 'untestable', 'the controller leads every partition'],
    ['guarantees/isolated-controller', 'untestable', expect.stringContaining('does not support partition')],
    ['guarantees/lost-power', 'untestable', 'the subject does not support powerLoss'],
  ]);
});

const claims = { profiles: ['protocol'], release: newestRelease };
const variants = [
  { leaders: 'hash', flushMs: 100 },
  { leaders: 'rotate', flushMs: 250 },
  { leaders: 'rotate', flushMs: 1_000, refusesReplicas: true },
];
const passing = [
  ...[
    'fetch/limits',
    'fetch/no-room-left',
    'fetch/error-is-immediate',
    'fetch/progress',
    'fetch/known-clients',
  ],
  ...['produce/independent-partitions', 'produce/known-clients', 'produce/acks-zero-many'],
  ...[
    'fetch-sessions/changes-only',
    'fetch-sessions/same-reads',
    'metadata/described-partitions',
    'protocol/unknown-tags',
  ],
];
const withThreeReplicas = ['guarantees/every-broker', 'guarantees/placement', 'guarantees/lone-leader'];
/** They ask for the settings of each broker, which only the one behind the three has. */
const ofBrokerSettings = ['config/listed-resources', 'config/not-described', 'config/sources'];

async function resultsOn(subject, selected) {
  const brief = selected.map((each) => briefly(each, []));
  return (await simRun(subject, brief, {}, { claims, allowCrash: false }).finally(() => subject.stop()))
    .results;
}

test.each(variants)('the variant %o fails no case', limits, async (variant) => {
  const mustPass = [...passing, ...withThreeReplicas];
  const isFixed = ({ id }) => !/^(situations|properties)/.test(id) && !ofBrokerSettings.includes(id);
  const selected = cases.filter((each) => (isThorough ? isFixed(each) : mustPass.includes(each.id)));

  const results = await resultsOn(onSharedStorage(await openSimulated(claims, '', seed), variant), selected);
  const wrong = results.filter(({ caseId, verdict }) =>
    mustPass.includes(caseId)
      ? verdict !== 'pass'
      : !['pass', 'warn', 'untestable', 'inapplicable'].includes(verdict),
  );
  expect(wrong.map(lineOf), repeating('tests/guarantees/shared-storage.long.test.ts')).toEqual([]);
});

test.each([
  ['shared storage', 'pass', async () => onSharedStorage(await openSimulated(claims), { leaders: 'hash' })],
  ['local disks', 'untestable', () => openSimulated(claims, '?brokers=3')],
])('with one replica on %s, the verdict on a failover is %s', limits, async (_, verdict, open) => {
  const subject = withLimits(await open(), { replicationFactor: 1 });
  const [result] = await resultsOn(
    subject,
    cases.filter(({ id }) => id === 'guarantees/killed-leader'),
  );
  expect(result.verdict, lineOf(result)).toBe(verdict);
});

test.each(['produce/acks-zero-many', 'produce/known-clients'])(
  '%s fails if records with acks=0 are dropped, and calls none lost',
  limits,
  async (id) => {
    let requests = 0;
    const dropping = {
      apis: ['Produce'],
      request: (sent) =>
        sent.body.acks === 0 && ++requests > 8 ? { ...sent, body: { ...sent.body, topicData: [] } } : sent,
    };
    const subject = withChangedMessages(await openSimulated(claims), [dropping]);
    const [{ checks }] = await resultsOn(
      subject,
      cases.filter((each) => each.id === id),
    );
    expect(checks.filter(isViolation).map(({ req }) => req)).toContain('PRD-001');
    expect(checks.map(({ consequence }) => consequence)).not.toContain('lost');
  },
);

test('a partition that gets another leader ends the wait for a partition without one', limits, async () => {
  const subject = onSharedStorage(await openSimulated(claims), { leaders: 'hash' });
  const selected = cases.filter(({ id }) => id === 'transactions/lost-leader');
  const { results } = await simRun(subject, selected, {}, { claims, seed: 1 }).finally(() => subject.stop());
  expect(lineOf(results[0])).toContain('untestable: the partition still has a leader');
});
