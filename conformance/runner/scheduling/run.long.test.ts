/**
 * Tests how a crash of the subject affects cases that run at the same time, with a subject that ends on an
 * unknown request: once the runner can start it again, once it cannot.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { type CaseDefinition, defineCase } from '../../case.ts';
import { type CrashBehaviour, crashingSubject } from '../testing/crashing.ts';
import { runWithDefaults } from '../testing/scheduled-cases.ts';
import type { RunOutcome } from './run-outcome.ts';

const make = (id: string, run: CaseDefinition['run']): CaseDefinition =>
  defineCase({ id, why: 'for this test', checks: ['META-001'], minEvidence: {}, run });

/** Sends a Metadata request on a new connection. */
const requestsMetadata: CaseDefinition['run'] = async ({ client, expect: checked }) => {
  const connection = await client.connect();
  const { kind } = await connection.tryRequest('Metadata', 12, { topics: [] });
  checked('META-001', kind, 'the reply').equals('answer');
};

/**
 * Five cases: one runs first, then three at the same time, the second of which ends the subject, then one
 * more.
 */
function casesWithOneCrash(): CaseDefinition[] {
  let arrived = 0;
  let go: () => void = () => undefined;
  const together = new Promise<void>((resolve) => {
    go = resolve;
  });
  const waitsForOthers: CaseDefinition['run'] = async (context) => {
    if (++arrived === 3) go();
    await together;
    await requestsMetadata(context);
  };
  return [
    make('metadata/a-before', async (context) => {
      await requestsMetadata(context);
    }),
    make('metadata/b-beside', waitsForOthers),
    make('metadata/c-ends-it', async (context) => {
      if (++arrived === 3) go();
      await together;
      const connection = await context.client.connect();
      await connection.sendFrame(Uint8Array.of(127, 127, 0, 0, 0, 0, 0, 1, 255, 255));
      context.expect('META-001', (await connection.receiveFrame()).kind, 'the reply').equals('frame');
    }),
    make('metadata/d-beside', waitsForOthers),
    make('metadata/e-after', requestsMetadata),
  ];
}

async function outcomeOf(
  behaviour: CrashBehaviour,
  cases = casesWithOneCrash(),
  more = {},
): Promise<RunOutcome> {
  return await runWithDefaults(crashingSubject(behaviour), cases, { jobs: 3, ...more });
}

const verdictsOf = ({ results }: RunOutcome): string[] =>
  results.map(({ caseId, verdict }) => `${caseId.replace('metadata/', '')} ${verdict}`).sort();

test('names the errors in the reason of an untestable case of a user', async () => {
  const declines = make('own/declines', async ({ untestable }) =>
    untestable('partition 3 got error 3, error -1 and error 999'),
  );
  const { results } = await outcomeOf({ canRestart: true }, [declines]);
  expect(results[0].reason).toBe(
    'partition 3 got UNKNOWN_TOPIC_OR_PARTITION (3), UNKNOWN_SERVER_ERROR (-1) and error 999',
  );
});

test('reports a crash only for its case and continues the run', async () => {
  const outcome = await outcomeOf({ canRestart: true });
  expect(verdictsOf(outcome)).toEqual([
    'a-before pass',
    'b-beside pass',
    'c-ends-it crash',
    'd-beside pass',
    'e-after pass',
  ]);
  expect(outcome.notRun).toBeUndefined();
});

test('a broker that is still ending is not taken for alive, so that the next case is not blamed', async () => {
  const endsIt = make('metadata/a-ends-it', async (context) => {
    const connection = await context.client.connect();
    await connection.sendFrame(Uint8Array.of(127, 127, 0, 0, 0, 0, 0, 1, 255, 255));
    context.expect('META-001', await connection.receiveFrame(), 'the reply').isAnswer();
  });
  const cases = [endsIt, make('metadata/b-after', requestsMetadata)];
  const outcome = await outcomeOf({ canRestart: true, isSlowToEnd: true }, cases, { jobs: 1 });
  expect(verdictsOf(outcome)).toEqual(['a-ends-it crash', 'b-after pass']);
});

test('a crash some time after its request is not taken to be caused by the next case', async () => {
  const endsIt = make('metadata/a-ends-it', async (context) => {
    await requestsMetadata(context);
    const connection = await context.client.connect();
    await connection.sendFrame(Uint8Array.of(127, 127, 0, 0, 0, 0, 0, 1, 255, 255));
  });
  const cases = [endsIt, make('metadata/b-after', requestsMetadata)];
  const { results } = await outcomeOf({ canRestart: true }, cases, { jobs: 1 });
  expect(results.filter(({ verdict }) => verdict === 'crash')).toMatchObject([{ ending: { isRace: true } }]);
});

test('a harmless value of a case is not blamed for the late crash of another value', async () => {
  const run: CaseDefinition['run'] = async (context) => {
    await requestsMetadata(context);
    if (context.axis.input === 'harmless') return;
    const connection = await context.client.connect();
    await connection.sendFrame(Uint8Array.of(127, 127, 0, 0, 0, 0, 0, 1, 255, 255));
    if (context.axis.input === 'fatal')
      context.expect('META-001', await connection.receiveFrame(), 'the reply').isAnswer();
  };
  const cases = [{ ...make('metadata/inputs', run), axes: { input: ['fatal', 'late', 'harmless'] } }];
  const { results } = await outcomeOf({ canRestart: true }, cases, { jobs: 1 });
  const verdicts = Object.fromEntries(results.map(({ axes, verdict }) => [axes.input, verdict]));
  expect(verdicts).toMatchObject({ fatal: 'crash', harmless: 'pass' });
});

test('without a restart, reports how many cases did not run, and why', async () => {
  const outcome = await outcomeOf({ canRestart: false });
  expect(verdictsOf(outcome)).toEqual([
    'a-before pass',
    'b-beside untestable',
    'c-ends-it crash',
    'd-beside untestable',
    'e-after untestable',
  ]);
  expect(outcome.notRun?.cases).toBe(3);
  expect(outcome.notRun?.reason).toContain('ended during metadata/c-ends-it and did not come back');
});

test('reports a crash that does not happen again, with the cases that were running', async () => {
  const { results } = await outcomeOf({ canRestart: true, once: true });
  const crashes = results.filter(({ verdict }) => verdict === 'crash');
  expect(crashes.map(({ caseId }) => caseId)).toEqual(['metadata/c-ends-it']);
  expect(crashes[0]!.reason).toContain('metadata/b-beside, metadata/c-ends-it, metadata/d-beside');
  expect(results.filter(({ verdict }) => verdict === 'pass')).toHaveLength(4);
});

test('after a second crash, cases that time out do not all do so one after the other', async () => {
  const ids = ['a', 'b', 'c', 'd'];
  let [arrived, waiting, mostWaiting] = [0, 0, 0];
  const run: CaseDefinition['run'] = async (context) => {
    const round = Math.ceil(++arrived / ids.length);
    if (round > 2) {
      mostWaiting = Math.max(mostWaiting, ++waiting);
      await delay(2_000);
      waiting--;
      return void context.expect('META-001', 1, 'a value').equals(2);
    }
    await expect.poll(() => arrived, { timeout: 30_000 }).toBeGreaterThanOrEqual(round * ids.length);
    const connection = await context.client.connect();
    await connection.sendFrame(Uint8Array.of(127, 127, 0, 0, 0, 0, 0, 1, 255, 255));
    context.expect('META-001', (await connection.receiveFrame()).kind, 'the reply').equals('frame');
  };
  const cases = ids.map((id) => make(`metadata/${id}`, run));
  const options = { jobs: 4, timeoutScale: 0.01, hasRoom: () => true };
  const { results } = await outcomeOf({ canRestart: true }, cases, options);
  expect(
    results.map(({ verdict }) => verdict).sort(),
    results.map(({ reason }) => reason).join('\n'),
  ).toEqual(['crash', 'fail', 'fail', 'fail']);
  expect(mostWaiting).toBeGreaterThan(1);
});

test('what a failed case leaves behind is not blamed on the next one', async () => {
  const stopsHalfway = defineCase({
    id: 'metadata/a-halfway',
    why: 'for this test',
    checks: ['META-001'],
    minEvidence: {},
    axes: { round: [1, 2] },
    destructive: true,
    async run({ client, cluster, expect: checked }) {
      await requestsMetadata({ client, expect: checked });
      await cluster.stop(1, 'clean');
      checked('META-001', 1, 'a value').equals(2).orStop();
      await cluster.start(1);
    },
  });
  const outcome = await outcomeOf({ canRestart: true }, [stopsHalfway]);
  expect(verdictsOf(outcome)).toEqual(['a-halfway fail', 'a-halfway fail']);
});

describe('after one version has timed out', () => {
  /** Version 0 fails after its deadline; the others end only when all three are running. */
  function waiting(more: Partial<CaseDefinition>): CaseDefinition {
    const { promise: together, resolve } = Promise.withResolvers<void>();
    let arrived = 0;
    const run: CaseDefinition['run'] = async ({ axis, expect: checked }) => {
      if (axis.version === 0) await delay(400);
      else if (++arrived === 3) resolve();
      if (axis.version !== 0) await together;
      checked('META-001', axis.version, 'the version').notEquals(0);
    };
    return { ...make('metadata/waits', run), axes: { version: [0, 1, 2, 3] }, ...more };
  }
  const oneByOne = { jobs: 1, timeoutScale: 0.005 };

  test('the others run at the same time', async () => {
    const outcome = await outcomeOf({ canRestart: true }, [waiting({})], oneByOne);
    expect(verdictsOf(outcome)).toEqual(['waits fail', 'waits pass', 'waits pass', 'waits pass']);
  });

  test('those of a destructive case still run', async () => {
    const run = async ({ axis, expect: checked }) => {
      if (axis.version === 0) await delay(400);
      checked('META-001', axis.version, 'the version').notEquals(0);
    };
    const outcome = await outcomeOf({ canRestart: true }, [waiting({ destructive: true, run })], oneByOne);
    expect(verdictsOf(outcome)).toEqual(['waits fail', 'waits pass', 'waits pass', 'waits pass']);
  });
});
