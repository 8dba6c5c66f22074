/**
 * Tests which requirement fails if a case that sends valid and invalid requests gets an unreadable response.
 */

import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { isCutShort, isViolation, triggerIn } from '../../conformance/judging/diagnosis/checks.ts';
import { errorsIn } from '../../conformance/judging/diagnosis/exchanges.ts';
import { unlessInvalid } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { decodeResponse } from '../../conformance/wire/request.ts';
import { errorName } from '../../spec/protocol/errors.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { allProfiles, briefSuite, isCheap, limits, simRun } from '../support/sim-run.ts';

/** Under a SHOULD, a missing mark would turn a warning into a failure. */
const needsMarks = (each) =>
  each.checks.some((id) => triggerIn(each, id) === 'invalid' || requirements[id].level !== 'MUST');
const cases = (await briefSuite()).filter((each) => isCheap(each) && !each.isDrawn && needsMarks(each));

/** The checks at which cases have ended, on a broker that cuts some responses short. */
async function endingsWith(isCut) {
  const frame = (payload, { api, version }) => {
    const response = unlessInvalid(() => decodeResponse(api, version, new Uint8Array(payload)));
    return response && isCut(`${api} v${version}`, errorsIn(response.body).map(errorName))
      ? payload.subarray(0, 6)
      : payload;
  };
  const { results } = await simRun(withLimitations(await openSimulated(allProfiles), [{ frame }]), cases);
  const endings = results.flatMap(({ checks }) => checks.filter(isViolation).filter(isCutShort));
  expect(endings.length).toBeGreaterThan(15);
  return endings.map(({ req, checkId, message }) => `${req} ${checkId}: ${message}`);
}

test('a valid request fails PIPE-011, also if an invalid one would follow', limits, async () => {
  // The creation of a topic uses an older version of ListOffsets.
  const cut = /^(Fetch|DescribeConfigs|Heartbeat|DescribeClientQuotas) |^ListOffsets v11/;
  const endings = await endingsWith((request, errors) => cut.test(request) && errors.length === 0);
  // FET-023 is about a Fetch without topics, which gets no error.
  expect(endings.filter((ending) => !/^(PIPE-011|FET-023)/.test(ending))).toEqual([]);
});

test('an invalid request fails the requirement about its refusal', limits, async () => {
  const ofInvalid =
    /^(INVALID_(RE|TOPIC|GROUP|FETCH|TIMESTAMP|TRANSACTION)|CORRUPT|MISMATCHED|UNKNOWN_SERVER)/;
  const endings = await endingsWith((_, errors) => errors.some((name) => ofInvalid.test(name)));
  expect(endings.filter((ending) => ending.startsWith('PIPE-011'))).toEqual([]);
});
