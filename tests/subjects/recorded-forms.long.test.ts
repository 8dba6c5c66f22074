/** Each form that a real client has sent is also sent by a case of the profile `protocol`. */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { clientFeatures } from '../../conformance/testkit/emulated-clients/client-features.ts';
import { formsOf } from '../../conformance/testkit/emulated-clients/forms.ts';
import { decodeRecording, recordings } from '../../conformance/testkit/emulated-clients/recorded.ts';
import { recordedCase } from '../../conformance/testkit/emulated-clients/recorded-case.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { simRun } from '../support/sim-run.ts';
import { tapped } from '../support/tapped.ts';

const claims = { profiles: ['protocol'], release: newestRelease };

test('the cases send every recorded form', { timeout: 120_000 }, async () => {
  const requests = [];
  const subject = tapped(await openSimulated(claims), requests);
  const { results } = await simRun(
    subject,
    clientFeatures.map(recordedCase),
    {},
    { claims, skipsRestarts: true },
  );
  const others = results.filter(({ verdict }) => verdict !== 'pass');
  expect(others.map(({ axes, reason, checks }) => `${axes.request}: ${reason ?? checks[0].message}`)).toEqual(
    [],
  );
  const sent = new Set(requests.flatMap(formsOf));
  const recorded = new Set(recordings.map(decodeRecording).flatMap(formsOf));
  expect([...recorded].filter((form) => !sent.has(form))).toEqual([]);
  expect(recorded.size).toBeGreaterThan(1_000);
});
