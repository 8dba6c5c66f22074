/** Tests what a broker does around its registration. The tests act as the controller. */
import { expect, test } from 'vitest';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { BrokerLifecycle } from './broker-lifecycle.ts';

test('a broker that waits for the session of its last process says so once', () => {
  const warnings: string[] = [];
  const now = { monotonicMs: 0, wallMs: 0 };
  const refusal = { errorCode: errorCodes.DUPLICATE_BROKER_REGISTRATION };
  const lifecycle = new BrokerLifecycle({
    controller: { send: (_name, _version, _body, replied) => replied(refusal, now) },
    brokerId: 2,
    registration: {},
    isCaughtUp: () => true,
    load: () => -1,
    warn: (warning) => warnings.push(warning),
  });
  for (; now.monotonicMs < 9_000; now.monotonicMs += 500) lifecycle.turn(now);
  expect(warnings).toEqual([expect.stringMatching(/^Broker 2 starts when .*broker\.session\.timeout\.ms/)]);
});

test('REG-046: a new process follows no metadata before it has applied its own registration', () => {
  const now = { monotonicMs: 0, wallMs: 0 };
  const accepted = { errorCode: errorCodes.NONE, brokerEpoch: 9, isFenced: true };
  let metadataOffset = 0;
  const followedAt: number[] = [];
  const lifecycle = new BrokerLifecycle({
    controller: { send: (_name, _version, _body, replied) => replied(accepted, now) },
    brokerId: 2,
    registration: {},
    isCaughtUp: () => true,
    load: () => -1,
    metadataOffset: () => metadataOffset,
    follow: () => followedAt.push(metadataOffset),
  });
  for (; metadataOffset < 12; metadataOffset++) lifecycle.turn(now);
  expect(followedAt).toEqual([9]);
});
