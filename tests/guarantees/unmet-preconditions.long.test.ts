/**
 * Goal    no unmet precondition hides wrong data, and none fails a correct broker.
 * Method  each bug × each precondition. The bug begins at a drawn step, and hits only the first attempt of a
 *         case.
 */

import { describe, expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { promised } from '../../conformance/driver/waits.ts';
import { attemptsOf } from '../../conformance/judging/attempts.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { nameOfCall } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { withNumbers } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import {
  acknowledgedFencedWrite,
  emptiedLog,
  lostCommit,
  skippedFirstBatch,
  storedRetry,
  unreadableFetch,
} from '../../conformance/mutants/messages/wrong-data.ts';
import { fetchStableOffset, storeOffsets } from '../../conformance/testkit/groups/committed-offsets.ts';
import { IdempotentProducer } from '../../conformance/testkit/producers/idempotent-producer.ts';
import { isrClaims } from '../support/equal-nodes.ts';
import { repeating, seed, simRun } from '../support/sim-run.ts';
import { statedAbout } from '../support/statement.ts';

const again = repeating('tests/guarantees/unmet-preconditions.long.test.ts');
const steps = 4;
const aboutData = /LOST|served incorrectly/;

const bugs = {
  emptiedLog,
  skippedFirstBatch,
  storedRetry,
  lostCommit,
  acknowledgedFencedWrite,
  unreadableFetch,
};

/** What the statement and the summary say about each. */
const kinds = {
  emptiedLog: [/ACK-002/, aboutData],
  skippedFirstBatch: [/ACK-002/, aboutData],
  storedRetry: [/ACK-003/, aboutData],
  lostCommit: [/ACK-004/, aboutData],
  acknowledgedFencedWrite: [/IDM-003/, /^/],
  unreadableFetch: [/PIPE-011/, /^(?!.*survived)/],
};

const refusal = ({ expect: check }, id = 'PRD-009') => check(id, 6, 'the error').isError('NONE');
const missedDeadline = async ({ client }) =>
  await client.waitFor(promised('PRD-009', 'it'), async () => undefined, undefined, { intervalMs: 10_000 });
const without = (how, name, value) => ({ limitations: [`${how}:${name}`], configs: { [name]: value } });
const raising = (api, field) => (state) => ({
  apis: [api],
  response: (body) => withNumbers(body, field, (value) => value + Number(state.isOn)),
});

/**
 * How each precondition is broken, and the `symptom` that it explains. `fails`: the circumstance is a failure
 * itself.
 */
const circumstances = {
  machine: {
    symptom: missedDeadline,
    options: { troubleBetween: () => ({ kind: 'blocked', cause: 'blocked' }) },
  },
  restriction: { change: raising('Produce', /^throttleTimeMs$/) },
  'auxiliary-setting': without('ignores', 'min.cleanable.dirty.ratio', '0.01'),
  setting: without('ignores', 'max.message.bytes', '5000'),
  'retention-setting': without('ignores', 'retention.ms', '-1'),
  'refused-condition': {
    ...without('refuses', 'flush.messages', '1'),
    symptom: (context) => refusal(context, 'RCV-001'),
    label: 'auxiliary-setting',
  },
  'early-read': {
    async symptom(context, producer) {
      context.client.restrictions.hasUnaskedReplicas = true;
      await context.client.produce(context.topicName('first'), 0, producer.bytes(0), { acks: 1 });
      refusal(context);
    },
  },
  'undone-stop': {
    facts: { destructive: true },
    before(name, state) {
      if (name !== 'node.alive' || !state.isPaused) return undefined;
      state.isPaused = false;
      return { error: { code: 'ANSWERS_AGAIN', message: 'x' } };
    },
    async symptom(context, _, state) {
      await context.cluster.pause(1);
      state.isPaused = true;
      refusal(context);
    },
  },
  'no-background-work': {
    limitations: ['fault:no-cleaner'],
    facts: { waitsFor: ['compaction'] },
    fails: true,
  },
  'shortened-wait': {
    async symptom(context) {
      context.client.waits.shorten({ 'PRD-009': 15_000 }, []);
      await missedDeadline(context);
    },
  },
  outage: {
    fails: true,
    before(name, state) {
      state.isSilent &&= name !== 'cluster.start';
      return state.isSilent && name === 'Metadata' ? { ok: {} } : undefined;
    },
    async symptom({ client }, _, state) {
      state.isSilent = true;
      await client.call('Metadata', 9, { topics: [] });
    },
  },
};

/** It writes with retries, commits and reads, and compares offsets as ordinary cases do. */
const caseOf = ({ configs, facts, symptom = (context) => refusal(context) }, moment, state) => ({
  id: 'a/traffic',
  why: '',
  checks: ['PRD-007', 'GOF-004', 'IDM-003'],
  ...facts,
  async run(context) {
    const { client, expect: check } = context;
    const isFirst = !state.isOn;
    const topic = context.topicName(isFirst ? 'first' : 'again');
    await client.createTopic(topic, { configs });
    const producer = await IdempotentProducer.openManual(client, topic);
    for (let step = 0; step < steps; step++) {
      state.isOn ||= step === moment;
      const bytes = producer.bytes(step, { epoch: 1 });
      for (const _ of ['first', 'retry'])
        check('PRD-007', (await client.produce(topic, 0, bytes)).baseOffset).equals(BigInt(step));
      await storeOffsets(client, topic, [{ topic, offset: BigInt(step) }]);
      check('GOF-004', (await fetchStableOffset(client, topic, topic)).committedOffset).equals(BigInt(step));
      await client.call('Metadata', 9, { topics: [{ name: topic }] });
      check('PRD-007', BigInt((await client.fetchAll(topic, 0)).length)).equals(BigInt(step + 1));
    }
    check('IDM-003', (await producer.send(0)).errorCode).isError('INVALID_PRODUCER_EPOCH');
    if (isFirst) await symptom({ ...context, expect: check.undeclared }, producer, state);
  },
});

async function runCell(precondition, kind) {
  const { limitations = [], change, before, options, ...ofCase } = circumstances[precondition];
  const state = { isOn: false };
  const isHit = ({ body: { topics, topicData } }) =>
    state.isOn && (topics ?? topicData).some(({ name, topic }) => (name ?? topic).endsWith('-first'));
  const inner = await openSimulated(isrClaims);
  const limited = withLimitations(inner, [
    ...['max:Produce:9', 'max:Fetch:11', 'max:OffsetFetch:7', ...limitations].map(limitationNamed),
    ...(change ? [change(state)] : []),
    ...(kind ? bugs[kind](isHit) : []),
  ]);
  const call = async (operation, args) => {
    const answer =
      (await before?.(nameOfCall(operation, args), state, inner)) ?? (await limited.call(operation, args));
    return operation === 'time.advance' ? { ok: { monotonicMs: inner.virtualMs() } } : answer;
  };
  const moment = 1 + chanceOf(seed, `${precondition} ${kind}`)(steps - 1);
  const all = { claims: isrClaims, skipsRestarts: true, ...options };
  const { results } = await simRun(
    { ...limited, clock: 'real', call },
    [caseOf(ofCase, moment, state)],
    {},
    all,
  );
  return { ...statedAbout(results, isrClaims), attempts: attemptsOf(results[0]) };
}

describe.each(Object.keys(circumstances))('without the precondition %s', (precondition) => {
  const { fails, label = precondition } = circumstances[precondition];

  test('a correct broker does not fail', async () => {
    const { exitCode, violated, text, attempts } = await runCell(precondition);
    expect(
      attempts[0].checks.map(({ excusedBy }) => excusedBy),
      attempts[0].reason,
    ).toContain(label);
    expect(`${violated} ${text}`, again).not.toMatch(/ACK-|PRD-|GOF-|IDM-|RCV-|LOST|served incorrectly/);
    if (!fails) expect(exitCode, again).not.toBe(1);
  });

  test.each(Object.keys(kinds))('%s fails', async (kind) => {
    const { exitCode, violated, text } = await runCell(precondition, kind);
    // After an outage nothing can be read back, and the checks of the case count.
    const patterns = precondition === 'outage' ? [/(PRD|GOF|IDM|PIPE)-/, /^(?!.*survived)/] : kinds[kind];
    const [inStatement, inSummary] = patterns.map((pattern) => expect.stringMatching(pattern));
    expect([exitCode, violated.join(), text], again).toEqual([1, inStatement, inSummary]);
  });
});
