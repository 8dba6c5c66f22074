/**
 * Goal    bugs that need ordinary amounts are found, and an older bug neither hides a new one nor gives it
 *         the wrong name.
 * Method  the simulated reference behind the layers of product-bugs.ts.
 */

import { describe, expect, test } from 'vitest';
import { withLimits } from '../../adapters/common/limits.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { failedChecks, leftOutOf } from '../../conformance/judging/attempts.ts';
import { emptyBaseline } from '../../conformance/judging/baseline.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { asReal, nameOfCall } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { changed } from '../../conformance/reports/baseline/changed-baseline.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { outcomeOf } from '../../conformance/reports/verdict-words.ts';
import { timelineEvidence } from '../../conformance/runner/execution/timeline-evidence.ts';
import { VersionProbe } from '../../conformance/runner/execution/version-probe.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { withBaseline } from '../../conformance/runner/testing/made-results.ts';
import { allProfiles, lineOf, simRun } from '../support/sim-run.ts';
import {
  changing,
  closesOnSeveralPartitions,
  createsNamedTopics,
  earlySnapshot,
  exhaustedBuffers,
  hangingLock,
  lostCreations,
  partitionsOf,
  refusedLeaderEpochs,
  refusing,
  replacedAssignments,
  splitGroups,
} from './product-bugs.ts';

const claims = { ...allProfiles, profiles: ['protocol'] };
const many = 'guarantees/many-of-each';

/** Runs the tests. The last layer is the first to get each request. */
async function runWith(layers, select, options = {}) {
  const subject = layers.reduce((inner, layer) => layer(inner), await openSimulated(claims));
  const definitions = await loadCases(select.map((name) => name.split('[')[0]));
  const store = { store: () => ({ path: '', sha256: '' }) };
  const keepEvidence = (run) => timelineEvidence(run, store, false);
  const { results } = await simRun(
    subject,
    definitions,
    { keepEvidence },
    { claims, select, skipsRestarts: true, ...options },
  );
  const failed = results.flatMap(failedChecks);
  return {
    results,
    violated: [...new Set(failed.map(({ req }) => req))],
    text: failed.map(({ message }) => message).join('\n'),
    of: (id) => results.find(({ caseId }) => caseId === id),
  };
}

test('an epoch that Metadata does not know is no expected value', async () => {
  const response = (body) => withRows(body, 'topics.partitions', (row) => ({ ...row, leaderEpoch: -1 }));
  const select = ['lookups-are-fenced', 'end-of-an-epoch', 'epoch-questions-are-fenced'].map(
    (name) => `offsets/${name}[version=4]`,
  );
  const { results } = await runWith([changing({ apis: ['Metadata'], response })], select);
  expect(results.map(({ verdict }) => verdict)).toEqual(['untestable', 'untestable', 'untestable']);
});

describe('ordinary amounts', () => {
  const firstPage = (api, path, list) => {
    const cut = (row) => ({ ...row, [list]: row[list].slice(0, 100) });
    return changing({ apis: [api], response: (body) => (path ? withRows(body, path, cut) : cut(body)) });
  };

  test('writes that stop at the 512th partition fail', async () => {
    const { violated, text } = await runWith([exhaustedBuffers], [`${many}[of=partitions]`]);
    expect([violated, text]).toEqual([['GUA-099'], expect.stringMatching(/after 511 partitions.*Produce/)]);
  });

  test('each kind of resource gets its own verdict, also beside one that never works', async () => {
    const layers = [
      refusing('EndTxn', 'UNKNOWN_SERVER_ERROR', () => true),
      firstPage('ListGroups', '', 'groups'),
      firstPage('ConsumerGroupDescribe', 'groups', 'members'),
    ];
    const [result] = (await runWith(layers, [many])).results;
    expect(leftOutOf(result)).toEqual([expect.stringContaining('transactional ids')]);
    expect([...new Set(failedChecks(result).map(({ path }) => path))]).toEqual([
      expect.stringContaining('groups with a member'),
      expect.stringContaining('members of one group'),
    ]);
  });

  test('topics that are lost among concurrent creations fail', async () => {
    expect((await runWith([lostCreations], [`${many}[of=topics]`])).violated).toContain('TOP-059');
  });

  test('a retry that is stored twice after a clean stop under traffic fails', async () => {
    const { violated, of, results } = await runWith(
      [earlySnapshot],
      ['guarantees/stops-under-traffic', 'idempotence/restart[how=clean]'],
    );
    expect([violated, of('idempotence/restart').verdict]).toEqual([['ACK-003'], 'pass']);
    expect(entriesOf({ cases: results })[0].facts.lastFault).toContain('stopped cleanly');
  });

  test('a limit of topics gives a pass that names it', async () => {
    const { results } = await runWith(
      [(inner) => withLimits(inner, { maxTopics: 20 })],
      [`${many}[of=partitions]`],
    );
    expect(results).toMatchObject([
      { verdict: 'pass', gaps: [{ text: expect.stringContaining('at most 20') }] },
    ]);
  });

  test('a slow broker is tested with less, and the result says so', async () => {
    const slow = (inner) => ({
      ...inner,
      async call(name, args) {
        if (nameOfCall(name, args) === 'Produce') await inner.call('time.advance', { ms: 200 });
        return await inner.call(name, args);
      },
    });
    const { results } = await runWith([slow, asReal], [`${many}[of=batches]`]);
    expect(results).toMatchObject([
      {
        verdict: 'pass',
        gaps: [{ text: expect.stringContaining('lack of time'), requirements: ['GUA-099'] }],
      },
    ]);
  });
});

describe('an older bug', () => {
  test('that accepts one invalid request does not spoil the next ones', async () => {
    const clampsOffset = changing({
      apis: ['DeleteRecords'],
      request: (sent) => ({
        ...sent,
        body: withRows(sent.body, 'topics.partitions', (row) =>
          row.offset === 13n || row.offset === -2n ? { ...row, offset: -1n } : row,
        ),
      }),
    });
    const { results } = await runWith([clampsOffset], ['retention/delete-records[version=0]']);
    expect(failedChecks(results[0]).map(({ path }) => path.split(' ').at(-1))).toEqual(['13', '-2']);
  });

  test('that creates every named topic fails only its own requirement', async () => {
    const select = ['metadata/not-created[version=9]', 'controller/many-at-once', 'guarantees/agreement'];
    const { violated } = await runWith([createsNamedTopics], select, { probe: new VersionProbe() });
    expect(violated).toEqual(['META-006']);
  });

  test.each([
    ['fails no other case', [], /pass/],
    ['hides no other bug', [closesOnSeveralPartitions], /fail.*closed/],
  ])('that blocks the cluster %s', async (_, others, line) => {
    const select = ['produce/independent-partitions[version=9]', 'produce/several-topics[version=9]'];
    // The longest case runs first, and that must be the one that blocks the cluster.
    const durations = { of: (id) => (id === 'produce/independent-partitions' ? 2 : 1) };
    const { of } = await runWith([...others, hangingLock, asReal], select, { durations });
    expect(lineOf(of('produce/independent-partitions'))).toMatch(/fail.*not answered/);
    expect(lineOf(of('produce/several-topics'))).toMatch(line);
    expect(of('produce/several-topics').otherAttempts[0].reason).toContain('not answered');
  });

  test('in SyncGroup does not hide that the members reach different coordinators', async () => {
    const select = ['groups/any-connection', 'groups/generations[version=5]'];
    const { results } = await runWith([replacedAssignments], select);
    const baseline = changed(emptyBaseline, { results, exists: () => true, reason: '' });

    const now = await runWith([replacedAssignments, splitGroups], select);
    expect(outcomeOf(withBaseline(baseline, now.of('groups/any-connection')))).toBe('failed');
    expect(
      entriesOf({ cases: now.results })
        .map(({ found }) => found)
        .join(),
    ).toContain('do not share one group');
  });
});

test('a JoinGroup that is refused at once is the exchange of the failure', async () => {
  const admitsAtOnce = changing(limitationNamed('fault:admits-at-once'));
  const refusesSecond = refusing(
    'JoinGroup',
    'INCONSISTENT_GROUP_PROTOCOL',
    ({ body }) => body.protocols.length === 1,
  );
  const { results } = await runWith([admitsAtOnce, refusesSecond], ['groups/changed-protocols']);
  expect(results.flatMap(failedChecks).map(({ exchange }) => exchange)).toMatchObject([
    { api: 'JoinGroup', error: 'INCONSISTENT_GROUP_PROTOCOL' },
  ]);
});

describe('a refusal by a healthy cluster', () => {
  const timingOut = (isRefused) => refusing('Produce', 'REQUEST_TIMED_OUT', isRefused);

  test.each([
    ['each write to several partitions', (sent) => partitionsOf(sent).length > 1],
    ['each write of a preparation', () => true],
  ])('of %s fails, but a single one is cleared by the retry', async (_, isRefused) => {
    const select = ['produce/several-topics[version=9]'];
    expect((await runWith([timingOut(isRefused), asReal], select)).violated).toEqual(['PIPE-011']);

    let count = 0;
    const once = timingOut((sent) => isRefused(sent) && count++ === 0);
    expect((await runWith([once, asReal], select)).results).toMatchObject([{ verdict: 'pass', attempt: 2 }]);
  });

  test.each([
    ['for a minute', Infinity, ['TOP-007']],
    ['for a few seconds', 100, []],
  ])('to serve one acknowledged topic %s', async (_, most, violated) => {
    const names = [];
    const unserved = refusing(
      'ListOffsets',
      'NOT_LEADER_OR_FOLLOWER',
      ({ body: { topics } }) => names.push(topics[0].name) <= most && topics[0].name === names[0],
    );
    expect((await runWith([unserved, asReal], ['produce/read-your-write[acks=1]'])).violated).toEqual(
      violated,
    );
  });

  test('of a batch with a leader epoch violates no rule about checksums', async () => {
    const select = ['records/flipped-bit[codec=none]', 'validation/leader-fields[codec=none]'];
    expect((await runWith([refusedLeaderEpochs], select)).violated).toEqual(['VAL-007']);
  });
});
