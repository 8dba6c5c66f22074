/**
 * Runs the quickest cases of each core mechanism on the simulated reference in both modes, with the first
 * value of each axis. `tests/subjects/reference.long.test.ts` runs the other cases and values.
 */
import { describe, expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { claimsOf } from '../../cli/run/run-subject.ts';
import { recordedDurations } from '../../conformance/runner/durations.ts';
import { firstOfEachAxis, refusalOf } from '../../conformance/runner/plan.ts';
import { loadCases, outlineSuite } from '../../conformance/runner/suite.ts';
import { lineOf, repeating, seed, simRun } from '../support/sim-run.ts';

const casesOfEach = 4;

/** The cases of each mechanism, by their ids or requirements. */
const inBothModes = {
  'replication and the ISR': /^(replication|isr)\//,
  'request processing': /^requests\//,
  'storage and indexes': /^(log|index)\//,
  compaction: /^compaction\//,
};
const inKraftMode = {
  membership: /^membership\//,
  controllers: /^quorum\//,
  'epoch fencing': /^FEN-/,
  'leader election, which takes the place of LeaderAndIsr': /^election\//,
};
const inZooKeeperMode = {
  membership: /^zookeeper-membership\//,
  controllers: /^controller-election\//,
  'epoch fencing': /^(CTL-01[0-2]|CEL-005|FET-010)$/,
  LeaderAndIsr: /^leader-and-isr\//,
};

const suite = (await outlineSuite())
  .filter(({ isDrawn }) => !isDrawn)
  .sort((a, b) => recordedDurations.of(a.id) - recordedDurations.of(b.id));
const command = repeating('tests/smoke/core-mechanisms.test.ts');

describe.each([
  ['KRaft', '', inKraftMode],
  ['ZooKeeper', '?mode=zk', inZooKeeperMode],
])('in %s mode', (_, query, own) => {
  const claims = claimsOf({ address: `builtin:reference${query}` });

  test.each(Object.entries({ ...own, ...inBothModes }))('%s', async (_, pattern) => {
    const subject = await openSimulated(claims, query, seed);
    const chosen = suite
      .filter((each) => refusalOf(each, subject, claims) === undefined)
      .filter(({ id, checks }) => [id, ...checks].some((name) => pattern.test(name)))
      .slice(0, casesOfEach);
    const cases = (await loadCases(chosen.map(({ id }) => id))).map((definition) =>
      firstOfEachAxis(definition, claims.release),
    );
    const { results } = await simRun(subject, cases, {}, { claims });
    // The others need an API of the other mode or of another release.
    const ran = results.filter(({ verdict }) => verdict !== 'inapplicable' && verdict !== 'untestable');
    expect(ran.filter(({ verdict }) => verdict !== 'pass').map(lineOf), command).toEqual([]);
    expect(ran.length, command).toBeGreaterThanOrEqual(cases.length / 2);
  });
});
