/**
 * Goal:   changes of ACLs, credentials, quotas and tokens do not undo each other, and cost the same among
 *         many unrelated entries.
 * Method: simulated clusters. Work is counted in entries of maps and sets that all nodes walk over.
 */
import { expect, test } from 'vitest';
import { codec } from '../../reference/core/protocol/codec.ts';
import { decodeResponseHeader, encodeRequest } from '../../reference/core/protocol/headers.ts';
import { ask } from '../../reference/testing/sim-client.ts';
import { visitedEntries } from '../../reference/testing/visited-entries.ts';
import { apiKeys } from '../../spec/protocol/api-keys.ts';
import { errorCodes } from '../../spec/protocol/errors.ts';
import { hasError } from '../support/has-error.ts';
import { ACLS, CREDENTIAL, USER } from './security-samples.ts';
import { askOn } from './sim-login.ts';
import { UsedCluster } from './used-cluster.ts';

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const SHAPES = ['secured', 'secured-zk'] as const;
const MAX_INT64 = 2n ** 63n - 1n;

/** Sends all requests before any time passes. Each is a connection, an API, its version and the body. */
function atOnce({ sim }: UsedCluster, requests) {
  for (const [line, api, version, body] of requests)
    sim.send(line, encodeRequest(api, version, { correlationId: 1, clientId: 'test' }, body));
  return requests.map(([line, api, version]) => {
    const { frame } = sim.receive(line, 10_000);
    const { end } = decodeResponseHeader(apiKeys[api], version, frame);
    return codec(`${api}Response`, version).decode(frame, end).value;
  });
}

test.each([1, 2])(
  'ZooKeeper: a deleted credential stays deleted while broker %i sets a quota of its user',
  (other) => {
    const cluster = new UsedCluster('secured-zk', other);
    const names = range(20).map((at) => `name${at}`);
    ask(cluster.sim, 1, 'AlterUserScramCredentials', 0, {
      upsertions: names.map((name) => ({ ...CREDENTIAL, name })),
    });
    const requests = names.flatMap((name) => {
      const entries = [
        {
          entity: [{ entityType: 'user', entityName: name }],
          ops: [{ key: 'producer_byte_rate', value: 9 }],
        },
      ];
      return [
        [cluster.open(1), 'AlterUserScramCredentials', 0, { deletions: [{ name, mechanism: 1 }] }],
        [cluster.open(other), 'AlterClientQuotas', 1, { entries }],
      ];
    });
    expect(atOnce(cluster, requests).filter(hasError)).toEqual([]);
    cluster.sim.advance(500);
    for (const broker of cluster.brokers) {
      const { results } = ask(cluster.sim, broker, 'DescribeUserScramCredentials', 0, { users: null })!;
      expect(results.map(({ user }) => user)).toEqual([USER]);
      expect(ask(cluster.sim, broker, 'DescribeClientQuotas', 1, {})!.entries).toHaveLength(names.length + 1);
    }
  },
);

test('ZooKeeper: a renewal does not undo the expiry of a token at another broker', () => {
  const cluster = new UsedCluster('secured-zk', 1);
  const [first, second] = [cluster.open(1, 'admin'), cluster.open(2, 'admin')];
  for (const _ of range(20)) {
    const { hmac, tokenId } = askOn(cluster.sim, first, ['CreateDelegationToken', 2, { maxLifetimeMs: -1 }])!;
    cluster.sim.advance(100);
    const [expired, renewed] = atOnce(cluster, [
      [first, 'ExpireDelegationToken', 2, { hmac, expiryTimePeriodMs: -1 }],
      [second, 'RenewDelegationToken', 2, { hmac, renewPeriodMs: -1 }],
    ]);
    expect(expired.errorCode).toBe(errorCodes.NONE);
    expect([errorCodes.NONE, errorCodes.DELEGATION_TOKEN_NOT_FOUND]).toContain(renewed.errorCode);
    cluster.sim.advance(100);
    const { tokens } = askOn(cluster.sim, second, ['DescribeDelegationToken', 2, { owners: null }])!;
    expect(tokens.map((token) => token.tokenId)).not.toContain(tokenId);
  }
});

test.each(SHAPES)('%s: the times of a token have 64 bits, also after a restart', (shape) => {
  const lifetimes = ['max.lifetime', 'expiry.time'].map((name) => [
    `delegation.token.${name}.ms`,
    `${MAX_INT64}`,
  ]);
  const cluster = new UsedCluster(shape, 1, Object.fromEntries(lifetimes));
  const asked = 2n ** 60n + 1n;
  const created = askOn(cluster.sim, cluster.open(1, USER), [
    'CreateDelegationToken',
    2,
    { maxLifetimeMs: asked },
  ])!;
  const end = BigInt(created.issueTimestampMs) + asked;
  expect([created.expiryTimestampMs, created.maxTimestampMs]).toEqual([end, end]);
  cluster.restart();
  cluster.sim.advance(5_000);
  const { tokens } = askOn(cluster.sim, cluster.open(1, USER), [
    'DescribeDelegationToken',
    2,
    { owners: null },
  ])!;
  const times = tokens.flatMap((token) => [token.expiryTimestamp, token.maxTimestamp]);
  expect(times.sort()).toEqual([end, end, MAX_INT64, MAX_INT64]);
});

/** The entries that each kind of change visits in a cluster with so many other ACLs, users and tokens. */
function costsAmong(shape, entries: number): number[] {
  const cluster = new UsedCluster(shape, 1);
  const line = cluster.open(1, 'admin');
  const send = (api, version, body) => {
    const answer = askOn(cluster.sim, line, [api, version, body], { waitMs: 60_000 });
    expect(hasError(answer), api).toBe(false);
    return answer;
  };
  const aclOf = (name: string) => ({ ...ACLS[0], resourceName: name, principal: `User:${name}`, host: name });
  const filter = {
    resourceTypeFilter: 1,
    resourceNameFilter: null,
    patternTypeFilter: 1,
    principalFilter: null,
    hostFilter: null,
    operation: 1,
    permissionType: 1,
  };
  const newToken = () => send('CreateDelegationToken', 2, { maxLifetimeMs: -1 });
  const others = range(entries).map((at) => `other${at}`);
  send('CreateAcls', 3, { creations: others.map(aclOf) });
  send('AlterUserScramCredentials', 0, { upsertions: others.map((name) => ({ ...CREDENTIAL, name })) });
  const { hmac } = others.map(newToken).at(-1);
  const changes = [
    () => send('CreateAcls', 3, { creations: ['a', 'b', 'c'].map(aclOf) }),
    () =>
      send('DeleteAcls', 3, {
        filters: [{ resourceNameFilter: 'a' }, { principalFilter: 'User:b' }, { hostFilter: 'c' }].map(
          (one) => ({ ...filter, ...one }),
        ),
      }),
    () => send('AlterUserScramCredentials', 0, { upsertions: [CREDENTIAL] }),
    newToken,
    () => send('RenewDelegationToken', 2, { hmac, renewPeriodMs: -1 }),
  ];
  const round = (): number[] => changes.map((change) => visitedEntries(change));
  // A broker lists the notifications of the last 15 minutes. The first change after them deletes the old
  // ones.
  const now = cluster.sim.now.bind(cluster.sim);
  cluster.sim.now = () => ({ ...now(), wallMs: now().wallMs + 1_000_000 });
  round();
  // The cheapest of several, since timers of the nodes can fire during a change.
  const rounds = range(4).map(round);
  return changes.map((_, at) => Math.min(...rounds.map((costs) => costs[at]!)));
}

test.each(SHAPES)('%s: a change does not visit unrelated ACLs, users and tokens', (shape) => {
  const [few, many] = [costsAmong(shape, 100), costsAmong(shape, 300)];
  for (const [at, cost] of many.entries()) expect(cost - few[at]!, `change ${at}`).toBeLessThan(100);
});
