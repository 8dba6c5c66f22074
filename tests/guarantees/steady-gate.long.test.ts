/**
 * Goal    neither chance nor the order of the tests decides a run with a baseline, and a known loss covers
 *         only its own kind.
 * Method  the simulated reference behind layers with bugs, of which some occur only once.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { readBaseline } from '../../cli/io/baseline-file.ts';
import { attemptsOf } from '../../conformance/judging/attempts.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { lostCommit, skippedFirstBatch } from '../../conformance/mutants/messages/wrong-data.ts';
import * as code from '../../spec/protocol/generated/error-codes.ts';
import { ktck, recordedGate } from './gate-runs.ts';

const bug = (...limitations) => ({ limitations });
const named = (name) => bug(limitationNamed(`fault:${name}`));

const lossesIn = (path) => Object.values(readBaseline(path).conditions).flatMap(({ losses = [] }) => losses);

/** Returns a function that says whether its call has one of these numbers. */
function inCalls(...numbers) {
  let calls = 0;
  return () => numbers.includes(++calls);
}

describe('a test that differs from the baseline is repeated', () => {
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

  test('a new failure stops the gate only if it recurs', async () => {
    const { run } = await recordedGate([], settings);
    expect(outcomeOf(await run([]))).toEqual([0, 'pass', 1]);
    expect(outcomeOf(await run([wrongError()]))).toEqual([1, 'fail', 2]);

    const once = await run([wrongError(inCalls(1))]);
    expect(outcomeOf(once)).toEqual([0, 'fail', 2]);
    expect(once.text).toMatch(/chance +produce.invalid-acks.*did not recur/);
    expect((await run([wrongError(inCalls(1))], { strict: true })).exitCode).toBe(1);
  });

  test('a listed failure is fixed only after three passes', async () => {
    const { run } = await recordedGate([wrongError()], settings);
    expect(outcomeOf(await run([wrongError()]))).toEqual([0, 'fail', 1]);
    expect(outcomeOf(await run([]))).toEqual([3, 'pass', 3]);

    const race = await run([wrongError(inCalls(5))]);
    expect(outcomeOf(race)).toEqual([0, 'fail', 3]);
    expect(race.text).not.toContain('Fixed');
  });

  test('a listed test that fails in another way stops the gate only if it does so three times', async () => {
    const { run } = await recordedGate([wrongError()], settings);
    expect(outcomeOf(await run([answering(() => code.NONE)]))).toEqual([1, 'fail', 3]);

    // Each attempt has two such requests.
    const isThirdAttempt = inCalls(5, 6);
    const race = await run([answering(() => (isThirdAttempt() ? code.INVALID_REQUEST : code.NONE))]);
    expect(outcomeOf(race)).toEqual([0, 'fail', 3]);
    expect(race.text).toMatch(/chance +produce.invalid-acks.*did not recur/);
  });

  test('a missing response gets a retry only if the baseline does not list it', async () => {
    const [silent, closing] = ['drops', 'closes'].map((how) =>
      bug(limitationNamed(`${how}:DeleteRecords:0`)),
    );
    const select = ['retention/start-persists'];
    const clean = await recordedGate([], { ...settings, select });
    expect(outcomeOf(await clean.run([silent]))).toEqual([1, 'fail', 3]);

    const { run } = await recordedGate([silent], { ...settings, select });
    expect(outcomeOf(await run([silent]))).toEqual([0, 'fail', 1]);
    expect((await run([closing])).exitCode).toBe(1);
    expect((await run([])).exitCode).toBe(3);
  });

  test('lost records stop the gate at once', async () => {
    const { run } = await recordedGate([], { select: ['log/restarted'], briefly: true, isReal: true });
    expect(outcomeOf(await run([bug({ apis: [], losesDisk: true })]))).toEqual([1, 'fail', 1]);
  });

  test('a wrong offset that a test has met by the way is never called fixed', async () => {
    const select = ['transactions/right-after-the-end[next=AddPartitionsToTxn]'];
    const { run, path } = await recordedGate([named('base-offset-zero')], { select });
    expect(lossesIn(path)).toEqual(['records misplaced without a fault']);
    expect(await run([])).toMatchObject({ exitCode: 0, text: expect.not.stringContaining('Fixed') });
  });
});

describe('a finding of a random history', () => {
  const history = 'properties/committed-offsets[history=1]';
  const forgetful = named('forgets-commit-epoch');

  test('is found by chance in a mechanism with known failures, and counts under --strict', async () => {
    const { run } = await recordedGate([named('always-stable')], {
      select: ['groups/administration', history],
      briefly: true,
    });
    const bugs = [named('always-stable'), forgetful];
    const found = await run(bugs, { select: [history] });
    expect(found.text).toMatch(/chance +properties.committed-offsets.*has known failures/);
    expect(found.exitCode).toBe(0);
    expect((await run(bugs, { select: [history], strict: true })).exitCode).toBe(1);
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

  test('stops the gate in any other mechanism', async () => {
    const select = ['produce/bad-checksum[version=9]', history];
    const { run } = await recordedGate([named('wrong-checksum-error')], { select });
    expect((await run([named('wrong-checksum-error'), forgetful])).exitCode).toBe(1);
  });

  test('stops the gate if it is a crash at another API than the known one', async () => {
    const crash = (api) => ({ ends: { api, how: 'crash' } });
    const select = ['committed-offsets/deleted', history];
    const { run } = await recordedGate([crash('OffsetCommit')], { select: select.slice(0, 1) });
    expect((await run([crash('OffsetCommit')], { select })).exitCode).toBe(0);
    expect((await run([crash('OffsetFetch')], { select: [history] })).exitCode).not.toBe(0);

    const ofHistory = await recordedGate([forgetful], { select: [history] });
    expect((await ofHistory.run([forgetful, crash('OffsetCommit')])).exitCode).toBe(1);
  });
});

describe('a known loss in the rounds of faults', () => {
  const settings = { select: ['properties/fault-rounds-on-one-broker'] };
  const afterKill = (wrongData) => ({ afterStops: { count: 1, bug: wrongData } });
  const [skipping, dropping] = [afterKill(skippedFirstBatch), afterKill(writesFromZero)];

  /** Acknowledges each batch at offset 0, as a broker does that has lost its log. */
  function writesFromZero(isOn) {
    const replaced = (row) => ({ ...row, baseOffset: 0n });
    return [
      {
        apis: ['Produce'],
        response: (body) => (isOn() ? withRows(body, 'responses.partitionResponses', replaced) : body),
      },
    ];
  }

  test('covers its own kind with any seed, and no other', async () => {
    const { run, path } = await recordedGate([skipping], settings);
    expect(lossesIn(path)).toEqual(['records skipped after kill']);
    expect((await run([skipping], { seed: 2 })).exitCode).toBe(0);

    const other = await run([dropping]);
    expect([other.exitCode, other.text]).toEqual([1, expect.stringContaining('records dropped after kill')]);
    expect((await run([skipping, afterKill(lostCommit)])).exitCode).toBe(1);
  });

  test('covers every kind in the baseline of an earlier release, and the output says so', async () => {
    const { run, path } = await recordedGate([dropping], settings);
    const earlier = parse(readFileSync(path, 'utf8'), (key, value) => (key === 'losses' ? undefined : value));
    writeFileSync(path, stringify(earlier));

    const { exitCode, text } = await run([dropping]);
    expect([exitCode, text]).toEqual([0, expect.stringMatching(/ACK-002.* covers every kind of loss/)]);
  });
});

test('a listed kind of loss in the restart after another test is found by chance', async () => {
  const [one, other] = ['fetch/limits', 'offsets/by-time'];
  const forgetful = bug({ apis: [], losesDisk: true });
  const { run, path } = await recordedGate([], { select: [one, other], briefly: true });
  expect((await run([forgetful], { select: [one] })).exitCode).toBe(1);
  await ktck('baseline', 'update', join(dirname(path), 'report'), '--baseline', path);

  const { exitCode, text } = await run([forgetful], { select: [other] });
  expect([exitCode, text]).toEqual([0, expect.stringMatching(/chance +offsets.*the restart after the test/)]);
  expect((await run([forgetful], { select: [other], strict: true })).exitCode).toBe(1);
});

test('a broker that accepts invalid topic names fails each version in the same way', async () => {
  const created = new Set();
  const accept = (row) => {
    if (row.errorCode !== code.INVALID_TOPIC_EXCEPTION) return row;
    const errorCode = created.has(row.name) ? code.TOPIC_ALREADY_EXISTS : code.NONE;
    created.add(row.name);
    return { ...row, errorCode };
  };
  const describeAsValid = (row) =>
    row.errorCode === code.INVALID_TOPIC_EXCEPTION
      ? { ...row, errorCode: created.has(row.name) ? code.NONE : code.UNKNOWN_TOPIC_OR_PARTITION }
      : row;
  const accepting = bug(
    { apis: ['CreateTopics'], response: (body) => withRows(body, 'topics', accept) },
    { apis: ['Metadata'], response: (body) => withRows(body, 'topics', describeAsValid) },
  );

  const tests = ['controller/topic-names[version=3]', 'metadata/impossible-names[version=9]'];
  const { run } = await recordedGate([accepting], {
    select: ['controller/topic-names[version=2]', ...tests],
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
