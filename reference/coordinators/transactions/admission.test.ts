/**
 * Goal    a broker asks again for a while if the transaction before is still being completed, and refuses a
 *         batch that its marker has overtaken.
 * Method  the test acts as the coordinator, and lets the time pass.
 */
import { expect, test } from 'vitest';
import { parseBrokerConfig } from '../../core/config/broker-config.ts';
import { watchForMarker } from '../../partitions/produce/transactional.ts';
import { ReplicaRig } from '../../testing/replica-rig.ts';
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

test.each([
  [false, []],
  [true, [48]],
])('a batch that the coordinator has accepted, marker before the answer=%s: %j', (hasMarker, codes) => {
  const rig = new ReplicaRig();
  rig.topic('t', 'd0'.repeat(16));
  const partition = rig.replicas.find('t', 0);
  const producer = { producerId: 1, producerEpoch: 0 };
  const marker = { ...producer, committed: false, coordinatorEpoch: 0, transactionVersion: 0 };
  partition.appendMarker(marker, rig.now);
  const ask = (_broker, _api, _version, _request, answered) => {
    rig.advance(1);
    if (hasMarker) partition.appendMarker(marker, rig.now);
    answered({ resultsByTransaction: [{ topicResults: [] }] }, rig.now);
  };
  const gate = new AdmissionGate({
    link: { ask },
    timers: new Timers(0),
    config: () => rig.config,
    coordinatorOf: () => 1,
  });
  const partitions = [{ topic: 't', partition: 0, hasEnded: watchForMarker(partition.log, 1, 0) }];
  const answers = [];
  gate.admit({ transactionalId: 'p', ...producer, partitions, adds: false }, rig.now, (refusals) =>
    answers.push([...refusals.values()]),
  );
  expect(answers).toEqual([codes]);
});
