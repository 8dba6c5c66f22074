/** Tests that cases share their faults without a change of any verdict. */

import { expect, test } from 'vitest';
import type { CaseContext, CaseDefinition } from '../../case.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import { recheck } from '../execution/recording/recheck.ts';
import { claims, make, noting, verdictsOf } from '../testing/scheduled-cases.ts';

const sharing = { destructive: true, sharesFaults: true };
const restarts = (id: string, hows: string[], outcome = (): string => 'right'): CaseDefinition =>
  make(
    id,
    async ({ cluster }) => {
      for (const how of hows) await cluster.restart(1, how);
      return outcome();
    },
    sharing,
  );

test('cases that need the same restart share it', async () => {
  const log: string[] = [];
  const cases = [restarts('a', ['clean']), restarts('b', ['clean', 'kill']), restarts('c', ['clean'])];
  expect(await verdictsOf(noting(log), cases)).toEqual(['a pass', 'b pass', 'c pass']);
  expect(log).toEqual(['cluster', 'clean', 'start', 'kill', 'start']);
});

test('with one job each case has its own cluster', async () => {
  const log: string[] = [];
  await verdictsOf(noting(log), [restarts('a', ['clean']), restarts('b', ['clean'])], { jobs: 1 });
  expect(log).toEqual(['cluster', 'clean', 'start', 'cluster', 'clean', 'start']);
});

test('a case that becomes untestable after a fault does not leave it to its next value', async () => {
  const log: string[] = [];
  const body = async ({ cluster, untestable }: CaseContext): Promise<void> => {
    await cluster.stop(1, 'kill');
    untestable('it lacks something');
  };
  await verdictsOf(noting(log), [make('a', body, { destructive: true, axes: { value: [1, 2] } })]);
  expect(log).toEqual(['cluster', 'kill', 'cluster', 'kill']);
});

test('a case that needs another fault begins again after that of the others', async () => {
  const log: string[] = [];
  const killed = make(
    'a',
    async ({ cluster }) => {
      log.push('prepare');
      await cluster.restart(1, 'kill');
      return 'right';
    },
    sharing,
  );
  const cases = [killed, restarts('b', ['clean']), restarts('c', ['clean'])];
  expect(await verdictsOf(noting(log), cases)).toEqual(['a pass', 'b pass', 'c pass']);
  expect(log).toEqual(['cluster', 'prepare', 'clean', 'start', 'prepare', 'kill', 'start']);
});

test('a case that needs the fault at another node tries for that of the others', async () => {
  const log: string[] = [];
  const leaders = [2, 3, 1];
  const drawn = async ({ cluster }: CaseContext): Promise<string> => {
    await cluster.restart(leaders.shift()!, 'kill');
    return 'right';
  };
  const cases = [restarts('a', ['kill']), make('b', drawn, sharing)];
  expect(await verdictsOf(noting(log), cases)).toEqual(['a pass', 'b pass']);
  expect(log).toEqual(['cluster', 'kill', 'start']);
});

test('a wrong value after a shared fault fails, also if the case passes alone', async () => {
  const log: string[] = [];
  const outcomes = ['wrong', 'right'];
  const cases = [
    restarts('once', ['kill'], () => outcomes.shift()!),
    restarts('always', ['kill'], () => 'wrong'),
    restarts('never', ['kill']),
  ];
  expect(await verdictsOf(noting(log), cases)).toEqual(['always fail', 'never pass', 'once fail']);
  expect(log.join(' ')).toBe('cluster kill start cluster kill start cluster kill start');
});

test('a case that keeps the others waiting runs again after them', async () => {
  const log: string[] = [];
  const slow = make(
    'slow',
    async ({ client, cluster }) => {
      while (!log.includes('start')) {
        await client.call('Metadata', 12, { topics: [] }, { timeoutMs: 1e9 });
        await client.sleep(1);
      }
      await cluster.restart(1, 'clean');
      return 'right';
    },
    sharing,
  );
  const verdicts = await verdictsOf(noting(log), [restarts('a', ['clean']), slow], { timeoutScale: 0.002 });
  expect(verdicts).toEqual(['a pass', 'slow pass']);
  expect(log).toEqual(['cluster', 'clean', 'start', 'clean', 'start']);
});

test('a case that has shared its faults can be judged again from its own record', async () => {
  const recordings: Uint8Array[] = [];
  const results = [];
  const listener = {
    keepEvidence: ({ recorder }) => [
      { kind: 'history', path: `${recordings.push(recorder.recording()) - 1}` },
    ],
    judged: (result) => results.push(result),
  };
  const cases = [restarts('a', ['kill']), restarts('b', ['kill'])];
  await verdictsOf(noting([]), cases, { listener });
  const header = { subject: { name: 'n', version: '1', address: 'a', claims }, invocation: { seed: 1 } };
  const frames = new Map(recordings.map((bytes, at) => [`${at}`, bytes]));
  const definition = cases.find(({ id }) => id === results[1].caseId);
  expect(await recheck({ result: results[1], header, frames }, definition, {})).toMatchObject({
    verdict: 'pass',
  });
});

test('failures after a shared fault are repeated side by side', async () => {
  const { promise: gate, resolve } = Promise.withResolvers<void>();
  const open = (): Subject => ({ ...noting([]), openAnother: async () => open() });
  let runs = 0;
  const body = async (): Promise<string> => {
    if (++runs === 4) resolve();
    if (runs > 2) await gate;
    return 'wrong';
  };
  expect(await verdictsOf(open(), [make('a', body, sharing), make('b', body, sharing)])).toEqual([
    'a fail',
    'b fail',
  ]);
});
