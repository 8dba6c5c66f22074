/**
 * Goal    in a fixed case, an input that goes wrong hides and spoils no independent later one.
 * Method  see wrong-steps.ts. It takes a sample of the cases.
 */
import { describe, expect, test } from 'vitest';
import { independently } from '../../conformance/testkit/cluster/independent-steps.ts';
import { expectRefused } from '../../conformance/testkit/records/appends.ts';
import { batch, records } from '../../conformance/testkit/records/batches.ts';
import { briefSuite, isInSample, limits, repeating } from '../support/sim-run.ts';
import { dependentCases } from './dependent-cases.ts';
import { spoilingInputs } from './wrong-steps.ts';

describe('the search', () => {
  const inTurn = async (_, ...steps) => {
    for (const step of steps) await step();
  };
  const refusing = (runSteps, refuse) => ({
    id: 'a/b',
    why: '',
    checks: ['PRD-002'],
    async run(context) {
      const topic = context.topicName();
      await context.client.createTopic(topic);
      await runSteps(context, ...[2, 3].map((acks) => () => refuse(context, topic, acks)));
    },
  });
  const bytes = batch(records(1, 0n));
  const againstOffsetBefore = (context, topic, acks) =>
    expectRefused(context, 'PRD-002', topic, bytes, { what: `acks=${acks}`, acks });
  const againstEmptyLog = async ({ client, expect }, topic, acks) => {
    const { errorCode } = await client.produce(topic, 0, bytes, { acks });
    expect('PRD-002', errorCode, `error code for acks=${acks}`).isError('INVALID_REQUIRED_ACKS');
    expect('PRD-002', await client.endOffset(topic, 0), `log end offset after acks=${acks}`).equals(0n);
  };

  test.each([
    ['a plain loop', inTurn, againstOffsetBefore, [/closed .* hides PRD-002 error code for acks=3/]],
    [
      'a fixed offset',
      independently,
      againstEmptyLog,
      [/accepted .* spoils PRD-002 log end offset after acks=3/],
    ],
    ['nothing in a protected case', independently, againstOffsetBefore, []],
  ])('finds %s', async (_, runSteps, refuse, found) => {
    expect(await spoilingInputs(refusing(runSteps, refuse))).toEqual(
      found.map((each) => expect.stringMatching(each)),
    );
  });
});

test(
  `no input of a case hides a later one: ${repeating('tests/guarantees/wrong-steps.long.test.ts')}`,
  limits,
  async () => {
    const cases = (await briefSuite()).filter(
      ({ id, isDrawn }) =>
        !isDrawn && !id.startsWith('situations/') && !id.endsWith('known-clients') && !(id in dependentCases),
    );
    const sample = cases.filter((each) => isInSample(each, 'wrong steps', 25));
    const found = [];
    for (const definition of sample) found.push(...(await spoilingInputs(definition)));

    expect(sample).not.toEqual([]);
    expect(found, 'use eachExample, eachRefusal or independently').toEqual([]);
  },
);
