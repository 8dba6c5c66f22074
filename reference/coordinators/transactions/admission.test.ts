/**
 * Goal    a broker asks again for a while if the transaction before is still being completed.
 * Method  the test plays the coordinator, and lets the time pass.
 */
import { expect, test } from 'vitest';
import { parseBrokerConfig } from '../../core/config/broker-config.ts';
import { Timers } from '../log/timers.ts';
import { AdmissionGate } from './admission.ts';

/** The error codes of an admission, if the coordinator answers 51 until `busyMs`. */
function admitted(busyMs, adds) {
  const now = { monotonicMs: 0, wallMs: 0 };
  const timers = new Timers(0);
  const ask = (_broker, _api, _version, _request, answered) => {
    const resultsByPartition = [{ partitionIndex: 0, partitionErrorCode: now.monotonicMs < busyMs ? 51 : 0 }];
    answered({ resultsByTransaction: [{ topicResults: [{ name: 't', resultsByPartition }] }] }, { ...now });
  };
  const config = parseBrokerConfig({});
  const gate = new AdmissionGate({ link: { ask }, timers, config: () => config, coordinatorOf: () => 1 });
  const partitions = [{ topic: 't', partition: 0 }];
  const answers = [];
  const asked = { transactionalId: 'p', producerId: 1, producerEpoch: 0, partitions, adds };
  gate.admit(asked, { ...now }, (refusals) => answers.push([...refusals.values()]));
  for (; now.monotonicMs < 1_000; now.monotonicMs++) timers.fire({ ...now });
  return answers;
}

test.each([
  [70, true, []],
  [500, true, [51]],
  [70, false, [19]],
])('a coordinator that is busy for %i ms, adds=%s: %j', (busyMs, adds, codes) => {
  expect(admitted(busyMs, adds)).toEqual([codes]);
});
