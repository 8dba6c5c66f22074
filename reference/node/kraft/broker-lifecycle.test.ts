/** Tests what a broker says while the controller refuses its registration. The test plays the controller. */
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
