/** Tests that a broker recognises its own write when it repeats one whose response was lost. */
import { beforeEach, expect, test } from 'vitest';
import { race } from '../../cluster/zk-controller/election.ts';
import { ZkDatabase } from '../../zookeeper/tree/zk-database.ts';
import { encodeControllerEpoch } from '../../zookeeper/znodes/controller.ts';
import { brokerPath, CONTROLLER_EPOCH_PATH } from '../../zookeeper/znodes/paths.ts';
import { register } from './registration.ts';

let database: ZkDatabase;
let sessionId: bigint;
const openSession = () => database.openSession(6_000, new Uint8Array(16), 0).id;
const write = (request) => database.write(request, sessionId, 0);

beforeEach(() => {
  database = new ZkDatabase();
  sessionId = openSession();
  for (const path of ['/brokers', '/brokers/ids'])
    write({ op: 'create', path, data: null, mode: 'persistent' });
});

/** Runs the steps. Each multi is carried out twice, and gets only the second response. */
function withLostResponses(steps, meanwhile = () => undefined) {
  const answerTo = (request) => {
    if (request.op === 'exists' || request.op === 'getData') return database.read(request);
    if (request.op === 'multi') {
      write(request);
      meanwhile();
    }
    return write(request);
  };
  let next = steps.next();
  while (!next.done) next = steps.next(next.value.requests.map(answerTo));
  return next.value;
}

const registering = (previous?: bigint) =>
  register(1, new Uint8Array([1]), { current: () => sessionId, previous: () => previous });
const brokerEpoch = () => database.znodes.get(brokerPath(1)).czxid;

test('MEM-003: a broker whose own session has the znode is registered', () => {
  expect(withLostResponses(registering())).toBe(brokerEpoch());
});

test('MEM-006: a broker replaces the znode of its expired session', () => {
  const [former, formerEpoch] = [sessionId, withLostResponses(registering())];
  sessionId = openSession();
  expect(withLostResponses(registering(former))).toBeGreaterThan(formerEpoch);
});

const racing = () => race({ brokerId: 1, zookeeper: { sessionId } }, 0);

test('CEL-001: a broker whose own session has /controller is the controller', () => {
  expect(withLostResponses(racing())).toEqual({ epoch: 1, epochVersion: 1 });
});

test('CEL-002: it does not take over an epoch that it has not written', () => {
  const raise = () =>
    write({ op: 'setData', path: CONTROLLER_EPOCH_PATH, data: encodeControllerEpoch(7), version: -1 });
  expect(withLostResponses(racing(), raise)).toBeUndefined();
});
