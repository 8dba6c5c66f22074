/**
 * Tests that the cluster cases need little of their subject, and do not judge after a fault without an
 * effect.
 */

import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { leftOutOf } from '../../conformance/judging/attempts.ts';
import { formFor } from '../../conformance/runner/case-needs.ts';
import { caseDigest } from '../../conformance/runner/case-result.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { briefSuite, lineOf, repeating, seed, simRun } from '../support/sim-run.ts';

const suite = await briefSuite();
const limits = { timeout: 600_000 };
const command = repeating('tests/subjects/equal-nodes.long.test.ts');
const resultsOf = async (subject, cases) => (await simRun(subject, cases, {}, { claims: isrClaims })).results;
const named = (pattern) => suite.filter(({ id }) => pattern.test(id));

/** The reference, on which an operation only returns this. */
async function withoutEffect(operation, ok = {}) {
  const inner = await openSimulated(isrClaims, '', seed);
  return {
    ...inner,
    call: async (name, args) => (name === operation ? { ok } : await inner.call(name, args)),
  };
}

test('three equal nodes get a verdict from at least 60 cluster cases', limits, async () => {
  const cases = named(/^(isr|replication|election|guarantees|membership|quorum|reassignment)\//);
  const results = await resultsOf(await openEqualNodes(seed), cases);
  const others = results.filter(({ verdict }) => !['pass', 'inapplicable', 'untestable'].includes(verdict));
  expect(others.map(lineOf), command).toEqual([]);
  expect(results.filter(({ verdict }) => verdict === 'pass').length, command).toBeGreaterThanOrEqual(60);
});

test('a fallback checks only requirements of its case', async () => {
  const subject = await openEqualNodes(seed);
  for (const definition of suite)
    expect(definition.checks, definition.id).toEqual(
      expect.arrayContaining([...formFor(definition, subject).checks]),
    );
});

test('a fallback has the digest of its case, so that --continue keeps its result', async () => {
  const subject = await openEqualNodes(seed);
  const weakened = suite.filter((each) => formFor(each, subject) !== each);
  expect(weakened).not.toEqual([]);
  expect(weakened.map((each) => caseDigest(formFor(each, subject)))).toEqual(weakened.map(caseDigest));
});

test('no case that needs links gives a verdict if cuts have no effect', limits, async () => {
  const cases = suite.filter(({ needs = [] }) => needs.includes('partition'));
  const results = await resultsOf(await withoutEffect('link.set'), cases);
  const reasons = results
    .filter(({ verdict }) => verdict !== 'inapplicable')
    .map(({ verdict, reason }) => `${verdict}: ${reason}`);
  expect(reasons).not.toEqual([]);
  for (const reason of reasons) expect(reason, command).toMatch(/^untestable: .*KTCK_ADVERTISED_PORT_/);
});

test('other cases pause or kill the node that a cut does not reach', limits, async () => {
  const cases = named(/\/(below-minimum|alternating-leaders|lost-controllers)$/);
  const results = await resultsOf(await withoutEffect('link.set'), cases);
  expect(
    results.map(({ verdict }) => verdict),
    command,
  ).toEqual(['pass', 'pass', 'pass']);
  expect(results.flatMap(leftOutOf)).toEqual([expect.stringContaining('it had no effect')]);
});

test('a wipe that removes nothing gives no verdict', limits, async () => {
  const subject = await withoutEffect('node.wipe', { noEffect: 'no data' });
  expect((await resultsOf(subject, named(/^guarantees\/empty-disk$/))).map(lineOf)).toEqual([
    'guarantees/empty-disk: untestable: the wipe removed nothing: no data',
  ]);
});
