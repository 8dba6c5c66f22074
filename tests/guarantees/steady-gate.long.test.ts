/**
 * Goal    a run with a baseline passes on an unchanged broker, also one that loses records at random, and
 *         stops at whatever the baseline does not list.
 * Method  the simulated reference behind layers with bugs, of which some occur only once.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { attemptsOf, failedChecks } from '../../conformance/judging/attempts.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { lostCommit, skippedFirstBatch } from '../../conformance/mutants/messages/wrong-data.ts';
import * as code from '../../spec/protocol/generated/error-codes.ts';
import { ktck, newFolder, recordedGate } from './gate-runs.ts';

const bug = (...limitations) => ({ limitations });
const named = (name) => bug(limitationNamed(`fault:${name}`));

/** Returns a function that says whether its call has one of these numbers. */
function inCalls(...numbers) {
  let calls = 0;
  return () => numbers.includes(++calls);
}

describe('a test that differs from the baseline', () => {
  const settings = { select: ['produce/invalid-acks[version=9]'], isReal: true };
  /** Answers acks=2 with the error code that `codeOf` returns. */
  const answering = (codeOf) =>
    bug({
      apis: ['Produce'],
      response: (body, sent) => {
        if (sent.body.acks !== 2) return body;
        const errorCode = codeOf();
        return withRows(body, 'responses.partitionResponses', (row) => ({ ...row, errorCode }));
      },
    });
  /** Returns another error for acks=2 while `isOn` says so. */
  const wrongError = (isOn = () => true) =>
    answering(() => (isOn() ? code.INVALID_REQUEST : code.INVALID_REQUIRED_ACKS));
  const outcomeOf = ({ exitCode, cases: [result] }) => [exitCode, result.verdict, attemptsOf(result).length];

  test('a new failure stops the gate, also if it occurs only once', async () => {
    const { run } = await recordedGate([], settings);
    expect(outcomeOf(await run([]))).toEqual([0, 'pass', 1]);
    expect(outcomeOf(await run([wrongError(inCalls(1))]))).toEqual([1, 'fail', 1]);
  });

  test('a listed failure is fixed only after three passes', async () => {
    const { run } = await recordedGate([wrongError()], settings);
    expect(outcomeOf(await run([wrongError()]))).toEqual([0, 'fail', 1]);
    expect(outcomeOf(await run([]))).toEqual([3, 'pass', 3]);

    const race = await run([wrongError(inCalls(5))]);
    expect(outcomeOf(race)).toEqual([0, 'fail', 3]);
    expect(race.text).toContain('0 fixed, 1 still failing');
  });

  test('a missing response gets a retry only if the baseline does not list it', async () => {
    const silent = bug(limitationNamed('drops:DeleteRecords:0'));
    const select = ['retention/start-persists'];
    const clean = await recordedGate([], { ...settings, select });
    expect(outcomeOf(await clean.run([silent]))).toEqual([1, 'fail', 2]);

    const { run } = await recordedGate([silent], { ...settings, select });
    expect(outcomeOf(await run([silent]))).toEqual([0, 'fail', 1]);
    expect((await run([])).exitCode).toBe(3);
  });

  test('lost records stop the gate at once', async () => {
    const { run } = await recordedGate([], { select: ['log/restarted'], briefly: true, isReal: true });
    expect(outcomeOf(await run([bug({ apis: [], losesDisk: true })]))).toEqual([1, 'fail', 1]);
  });
});

describe('a failure in a random history', () => {
  const history = 'properties/committed-offsets[history=1]';
  const forgetful = named('forgets-commit-epoch');

  test('is covered by the row of its requirement in any test, and by no other row of its mechanism', async () => {
    const select = ['groups/administration', history];
    const { run } = await recordedGate([named('always-stable')], { select, briefly: true });
    expect((await run([named('always-stable'), forgetful], { select: [history] })).exitCode).toBe(1);

    const ofOtherTest = await recordedGate([forgetful], { select: [history] });
    expect(
      await ofOtherTest.run([forgetful], { select: ['properties/committed-offsets[history=2]'] }),
    ).toMatchObject({
      exitCode: 0,
      cases: expect.arrayContaining([expect.objectContaining({ verdict: 'fail' })]),
    });
  });

  test('that is skipped for lack of a session leaves the exit code to the fixed cases', async () => {
    const declining = bug(limitationNamed('design:no-fetch-sessions'));
    const exitCodeOf = async (...select) => {
      const { run } = await recordedGate([], { select });
      return (await run([declining])).exitCode;
    };
    const history = 'properties/fetch-sessions[history=1]';
    expect(await exitCodeOf(history, 'fetch/limits')).toBe(0);
    expect(await exitCodeOf(history, 'fetch/limits', 'fetch-sessions/forgotten')).toBe(2);
  });

  test('stops the gate if it is a crash, and the row of a crash does not name its case', async () => {
    const crash = { ends: { api: 'OffsetCommit', how: 'crash' } };
    const { run } = await recordedGate([crash], { select: ['committed-offsets/deleted'] });
    expect((await run([crash], { select: [history] })).exitCode).toBe(1);
  });

  test('is not covered by a row about another requirement of its mechanisms', {
    timeout: 120_000,
  }, async () => {
    const [id, test] = ['public-fixes-08', 'properties/mixed[history=1]'];
    const cwd = newFolder();
    const row = '{ requirement: VAL-008, onPurpose: true, reason: They are those of the producer. }';
    writeFileSync(join(cwd, 'guide.yaml'), `schemaVersion: 1\nfailures: [${row}]`);
    const flags = [
      '--select',
      test,
      '--seed',
      '1',
      '--baseline',
      join(cwd, 'guide.yaml'),
      '--out',
      join(cwd, 'r'),
    ];
    expect((await ktck('run', `builtin:mutant/${id}`, ...flags)).exitCode).toBe(1);
  });
});

test('a known loss in the rounds of faults covers its requirement with any seed, and no other', async () => {
  const afterKill = (wrongData) => ({ afterStops: { count: 1, bug: wrongData } });
  const skipping = afterKill(skippedFirstBatch);
  const { run } = await recordedGate([skipping], { select: ['properties/fault-rounds-on-one-broker'] });
  expect((await run([skipping], { seed: 2 })).exitCode).toBe(0);
  expect((await run([skipping, afterKill(lostCommit)])).exitCode).toBe(1);
});

test('a loss at the restart after the tests is one row, which covers no wider loss', async () => {
  const forgetful = bug({ apis: [], losesDisk: true });
  const { run, text } = await recordedGate([forgetful], { select: ['fetch/limits'], briefly: true });
  expect(text).toMatch(
    /^\+ ACK-\d+ \(lost after restart\) +restart\/after-tests \(the records of fetch\/limits\)$/m,
  );
  expect((await run([forgetful])).exitCode).toBe(0);
  expect((await run([forgetful], { select: ['fetch/limits', 'offsets/by-time'] })).exitCode).toBe(1);
});

test('a broker that loses its disk at random passes with a baseline of three runs', async () => {
  // Each run has the same seed, and the broker draws anew at each start of a node.
  const draw = chanceOf(1, 'losses');
  const atRandom = bug({
    apis: [],
    get losesDisk() {
      return draw(2) === 0;
    },
  });
  const durable = ['log/restarted', 'log/killed', 'log/written-after-recovery', 'offsets/across-restarts'];
  const select = [...durable, 'fetch/limits', 'produce/bad-checksum'];
  const { run, text } = await recordedGate([atRandom], { select, briefly: true }, 3);
  expect(text).toMatch(/comes and goes, so its row covers all tests. No run now stops for this/);

  for (let count = 0; count < 3; count++) {
    const gate = await run([atRandom]);
    expect(gate.exitCode, `${text}${gate.text}`).toBe(0);
  }
  expect((await run([atRandom, named('wrong-checksum-error')])).exitCode).toBe(1);
});

test('a loss is one row, also if its test misses the records under a requirement of its own', async () => {
  const skipping = { afterStops: { count: 1, bug: skippedFirstBatch } };
  const { run, text } = await recordedGate([skipping], { select: ['guarantees/killed-leader'] });
  expect(new Set(text.match(/(?<=^\+ )\S+/gm))).toEqual(new Set(['ACK-002']));

  const { exitCode, cases } = await run([skipping]);
  expect(exitCode).toBe(0);
  expect(cases.flatMap(failedChecks).map(({ req }) => req)).toContain('GUA-014');
  expect((await run([skipping], { select: ['guarantees/every-broker'] })).exitCode).toBe(1);
});

test('a broker that accepts invalid topic names fails each version in the same way', async () => {
  const created = new Set();
  const accept = (row) => {
    if (row.errorCode !== code.INVALID_TOPIC_EXCEPTION) return row;
    const errorCode = created.has(row.name) ? code.TOPIC_ALREADY_EXISTS : code.NONE;
    created.add(row.name);
    return { ...row, errorCode };
  };
  const describeAsValid = (row, { topics }) => {
    if (row.errorCode !== code.INVALID_TOPIC_EXCEPTION) return row;
    const valid = topics.find(({ errorCode }) => errorCode === code.NONE);
    return created.has(row.name) && valid
      ? { ...row, errorCode: code.NONE, partitions: valid.partitions }
      : { ...row, errorCode: code.UNKNOWN_TOPIC_OR_PARTITION };
  };
  const accepting = bug(
    { apis: ['CreateTopics'], response: (body) => withRows(body, 'topics', accept) },
    { apis: ['Metadata'], response: (body) => withRows(body, 'topics', (row) => describeAsValid(row, body)) },
  );

  const tests = ['controller/topic-names[version=3]', 'metadata/impossible-names[version=9]'];
  const { run } = await recordedGate([accepting], {
    select: ['controller/topic-names[version=2]', ...tests],
    profiles: ['protocol', 'apache'],
  });
  for (const name of tests) {
    created.clear();
    const { exitCode, text } = await run([accepting], { select: [name] });
    expect(exitCode, text).toBe(0);
  }
});

test('a connection that a known crash has closed is no failure of the client on it', async () => {
  const select = ['produce/known-clients[client=java]'];
  const { run } = await recordedGate([{ ends: { api: 'Produce', how: 'crash' } }], { select });
  const { exitCode, text, cases } = await run([{ endsAtHandshake: true }]);
  expect([exitCode, cases[0].verdict], text).toEqual([0, 'crash']);
});
