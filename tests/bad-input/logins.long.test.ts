/**
 * Goal    no bytes before or during a login end the broker, leave a connection behind, or open it without the
 *         password.
 * Method  the messages of each mechanism with random damage, in both versions of the handshake, and requests
 *         of any API instead of a login.
 */
import * as fc from 'fast-check';
import { beforeAll, expect, test } from 'vitest';
import { mechanismOf } from '../../adapters/common/secured-cluster.ts';
import { oauthBearer, unsecuredToken } from '../../conformance/driver/sasl/oauth-bearer.ts';
import { plain } from '../../conformance/driver/sasl/plain.ts';
import { scram } from '../../conformance/driver/sasl/scram.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { damaged, someDamage, wellFormed } from './frames.ts';
import { SCRAM_PASSWORD, USER } from './security-samples.ts';
import { askOn, logIn, SASL_LISTENER } from './sim-login.ts';
import { UsedCluster } from './used-cluster.ts';

let cluster: UsedCluster;
beforeAll(() => {
  cluster = new UsedCluster('secured', 1);
});

const scramWith = (password, extensions = {}) =>
  scram({ name: 'SCRAM-SHA-256', user: USER, password, nonce: 'abc', extensions });
const FAR_SECONDS = 4e9;
const right = [
  mechanismOf(USER),
  scramWith(SCRAM_PASSWORD),
  oauthBearer(unsecuredToken({ sub: USER, exp: FAR_SECONDS })),
];
const wrong = [plain(USER, 'wrong'), scramWith('wrong'), scramWith(SCRAM_PASSWORD, { tokenauth: 'true' })];

/** What the grammars of the mechanisms give a meaning. */
const WORDS = [
  '',
  '\0',
  '\x01',
  ',',
  '=',
  '=2',
  '.',
  'a=admin',
  'n=admin',
  'p=',
  'r=',
  '__proto__=a,',
  '\xff',
  'A'.repeat(100_000),
];
const edit = fc.record({
  message: fc.nat(1),
  at: fc.nat(1_000),
  removed: fc.constantFrom(0, 0, 1, 5, 1_000),
  added: fc.oneof(fc.constantFrom(...WORDS), fc.string({ unit: 'binary-ascii', maxLength: 3 })),
});

const edited = (mechanism, edits) => ({
  name: mechanism.name,
  next(received) {
    const step = mechanism.next(received);
    if (step.kind !== 'send') return step;
    let text = Buffer.from(step.message).toString('latin1');
    for (const { at, removed, added } of edits.filter(({ message }) => message === received.length)) {
      const place = at % (text.length + 1);
      text = text.slice(0, place) + added + text.slice(place + removed);
    }
    return { kind: 'send', message: Buffer.from(text, 'latin1') };
  },
});

/** Whether the connection is served after `before`. */
function isServedAfter(before): boolean {
  const { sim } = cluster;
  const line = sim.open(1, SASL_LISTENER);
  before(line);
  // Metadata v0 with the correlation id 7
  sim.send(line, Buffer.from('0000000e0003000000000007000000000000', 'hex'));
  const received = sim.receive(line, 2_000);
  sim.close(line);
  cluster.expectAlive();
  const frame = 'frame' in received ? Buffer.from(received.frame) : Buffer.alloc(0);
  // It lists the broker.
  return frame.length >= 8 && frame.readInt32BE(0) === 7 && frame.readInt32BE(4) === 1;
}

const isLoggedInBy = (mechanism, version) =>
  isServedAfter((line) => logIn(cluster.sim, line, mechanism, version));

test.each([0, 1])('undamaged logins succeed after handshake v%i', (version) => {
  expect([...right, ...wrong].map((mechanism) => isLoggedInBy(mechanism, version))).toEqual([
    true,
    true,
    true,
    false,
    false,
    false,
  ]);
});

test('damaged messages end no broker, and make no wrong password right', async () => {
  const logins = [
    fc.constantFrom(...right, ...wrong),
    fc.array(edit, { minLength: 1, maxLength: 3 }),
    fc.nat(1),
  ] as const;
  const property = fc.property(...logins, (mechanism, edits, version) => {
    const isServed = isLoggedInBy(edited(mechanism, edits), version);
    if (wrong.includes(mechanism)) expect(isServed).toBe(false);
  });
  await fc.assert(property, { numRuns: 120 });
});

test('tokens with claims of any type end no broker', async () => {
  const claim = fc.oneof(
    fc.jsonValue({ maxDepth: 1 }),
    fc.constantFrom(1e308, -1e308, 2 ** 53, FAR_SECONDS + 0.5, 'x'.repeat(40_000)),
  );
  const claims = fc.dictionary(fc.constantFrom('sub', 'exp', 'iat', 'nbf', 'scope'), claim, { maxKeys: 2 });
  const property = fc.property(claims, (some) => {
    const mechanism = oauthBearer(unsecuredToken({ sub: USER, exp: FAR_SECONDS, ...some }));
    isServedAfter((line) => {
      // The principal is forwarded to the controller, and stored.
      if (logIn(cluster.sim, line, mechanism))
        askOn(cluster.sim, line, ['CreateDelegationToken', 2, { maxLifetimeMs: 1 }]);
    });
  });
  await fc.assert(property, { numRuns: 60 });
});

test('no frame in the place of a login opens the connection', async () => {
  const requests = await wellFormed(1, '12'.repeat(16), newestRelease);
  const property = fc.property(someDamage, fc.constantFrom(undefined, 0, 1), (damage, handshakeVersion) => {
    const { sim } = cluster;
    const isServed = isServedAfter((line) => {
      if (handshakeVersion !== undefined)
        askOn(sim, line, ['SaslHandshake', handshakeVersion, { mechanism: 'PLAIN' }]);
      sim.send(line, damaged(requests, damage));
      sim.receive(line, 200);
    });
    expect(isServed).toBe(false);
  });
  await fc.assert(property, { numRuns: 120 });
});

test('afterwards no connection is left, and a login succeeds', () => {
  cluster.sim.advance(5_000);
  const server = cluster.sim.node(1).actors.find(({ name }) => name === 'socket-server');
  expect(server.connectionCount).toBe(0);
  expect(isLoggedInBy(right[1], 1)).toBe(true);
});
