/**
 * Goal    a change of a topic that times out, as during the election of a controller, fails no history.
 * Method  the simulated reference performs each request, and some of its responses become timeouts.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { withNumbers } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { errorCodes } from '../../spec/protocol/errors.ts';
import { allProfiles, lineOf, simRun } from '../support/sim-run.ts';

/** Runs the history on a broker that gives the timeout in place of those responses that `isHit` chooses. */
async function failuresWith(api, isHit) {
  let responses = 0;
  const response = (body) =>
    isHit(++responses, body) ? withNumbers(body, /^errorCode$/, () => errorCodes.REQUEST_TIMED_OUT) : body;
  const subject = withLimitations(await openSimulated(allProfiles), [{ apis: [api], response }]);
  const { results } = await simRun(subject, await loadCases(['properties/topics'])).finally(() =>
    subject.stop(),
  );
  return results.filter(({ verdict }) => verdict !== 'pass').map(lineOf);
}

test.each(['CreateTopics', 'DeleteTopics', 'CreatePartitions', 'IncrementalAlterConfigs'])(
  'every third %s may time out',
  async (api) => {
    expect(await failuresWith(api, (count) => count % 3 === 0)).toEqual([]);
  },
);

test('the creation of an existing topic must not time out for ever', async () => {
  const exists = (_, { topics }) => topics[0].errorCode === errorCodes.TOPIC_ALREADY_EXISTS;
  expect(await failuresWith('CreateTopics', exists)).toContainEqual(
    expect.stringMatching(/is 7, expected 36$/),
  );
});
