/**
 * Tests that an account with one prefix, quotas and stated limits gets no false failure. The broker is the
 * simulated reference, which the runner takes for a running cluster.
 */

import { expect, test } from 'vitest';
import { withLimits } from '../../adapters/common/limits.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { Transcript } from '../../conformance/driver/client/transcript.ts';
import type { Limits, Subject } from '../../conformance/driver/subject/subject.ts';
import { hasRequiredGap } from '../../conformance/judging/attempts.ts';
import { ClusterHost } from '../../conformance/runner/execution/cluster-host.ts';
import { runCases } from '../../conformance/runner/scheduling/run.ts';
import { buildBatch } from '../../conformance/wire/build-batch.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';

const claims = { profiles: ['protocol'], release: newestRelease } as const;
const prefix = 'team.';

/** Runs the cases as `user1`, who may do everything with topics of the prefix. */
async function run(
  bodies: CaseDefinition['run'][],
  {
    limits = {},
    quotas = {},
    brokers = 1,
  }: { limits?: Limits; quotas?: Record<string, number>; brokers?: number } = {},
) {
  const simulated = await openSimulated(claims);
  const host = new ClusterHost(simulated, { timeoutScale: 1, claims });
  await host.start({ nodes: brokers, secured: true });
  const operator = new KafkaClient(host.session, new Transcript());
  await operator.createTopic('orders');
  const acl = {
    resourceType: 2,
    resourceName: prefix,
    resourcePatternType: 4,
    principal: 'User:user1',
    host: '*',
    operation: 2,
    permissionType: 3,
  };
  await operator.request('CreateAcls', 2, { creations: [acl] });
  const ops = Object.entries(quotas).map(([key, value]) => ({ key, value, remove: false }));
  await operator.request('AlterClientQuotas', 1, {
    entries: [{ entity: [{ entityType: 'user', entityName: 'user1' }], ops }],
  });
  await operator.sleep(1000);
  const call = (async (operation: never, args: object) => {
    if (operation === 'cluster.start') return { ok: { nodes: host.session.nodes } };
    if (operation === 'cluster.stop') return { ok: {} };
    return await simulated.call(
      operation,
      (operation === 'wire.open' ? { ...args, account: 'user1' } : args) as never,
    );
  }) as Subject['call'];
  const attached: Subject = {
    ...simulated,
    call,
    clock: 'real',
    capabilities: new Set(['wire', 'time', 'nodes']),
  };
  const ignore = () => undefined;
  const { results, leftovers } = await runCases({
    subject: withLimits(attached, { prefix, ...limits }),
    cases: bodies.map((body, at) => ({ id: `own/${at}`, why: '', checks: ['PRD-001'], run: body })),
    select: [],
    claims,
    allowCrash: false,
    jobs: limits.maxTopics ? bodies.length : 1,
    seed: 1,
    timeoutScale: 1,
    failFast: false,
    listener: { opened: ignore, started: ignore, judged: ignore, note: ignore, keepEvidence: () => [] },
  });
  await operator.sleep(1000);
  const { topics } = await operator.request('Metadata', 9, { topics: null });
  expect([
    leftovers,
    (topics as Tree[]).map(({ name }) => name).filter((name) => !String(name).startsWith('__')),
  ]).toEqual([[], ['orders']]);
  return results
    .toSorted((a, b) => (a.caseId < b.caseId ? -1 : 1))
    .map(({ verdict, reason, gaps }) =>
      reason ? `${hasRequiredGap({ gaps }) ? 'undecided' : verdict}: ${reason}` : verdict,
    );
}

const records = (size: number) => buildBatch({ records: [{ value: new Uint8Array(size) }] });
const aTopic = (name: string, more = {}) => ({ name, numPartitions: 1, replicationFactor: 1, ...more });

const writesAndReads: CaseDefinition['run'] = async ({ client, expect: check, topicName }) => {
  await client.createTopic(topicName());
  await client.store(topicName(), 0, records(30_000));
  for (let i = 0; i < 6; i++)
    check('PRD-001', (await client.fetch(topicName(), 0, 0n)).batches.length, 'batches').equals(1);
};

test('a missing permission is named, a change to the topic of another is not sent, and a true failure stays', async () => {
  const asks =
    (api: string, version: number, body: Tree): CaseDefinition['run'] =>
    async ({ client, expect: check }) =>
      void check('PRD-001', await client.request(api, version, body), 'the response').equals({});
  expect(
    await run([
      writesAndReads,
      async ({ client }) => void (await client.produce('orders', 0, records(1))),
      asks('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['billing'] }),
      asks('ListPartitionReassignments', 0, { timeoutMs: 1000, topics: null }),
      asks('DeleteTopics', 5, { topicNames: ['orders'], timeoutMs: 1000 }),
      asks('ApiVersions', 0, {}),
      asks('DescribeLogDirs', 1, { topics: null }),
    ]),
  ).toEqual([
    'pass',
    'untestable: the account lacks the permission Write on the topic "orders": Produce answered TOPIC_AUTHORIZATION_FAILED',
    expect.stringMatching(/^untestable: .* Describe on the group "billing"/),
    expect.stringMatching(/^untestable: .* Describe on the cluster/),
    expect.stringMatching(/^untestable: the case would change the topic orders/),
    'fail',
    expect.stringMatching(/^untestable: .* Describe on the cluster/),
  ]);
});

test('an account that may create no topic is told about the prefix, and its run is undecided', async () => {
  expect(await run([writesAndReads], { limits: { prefix: 'other.' } })).toEqual([
    expect.stringMatching(/^undecided: .* Create on the topic "other\..*limits.prefix/),
  ]);
});

test('throttled fetches and creations are repeated, and a throttled case that is late gets no verdict', async () => {
  const createsThree: CaseDefinition['run'] = async ({ client, expect: check, topicName }) => {
    const topics = ['a', 'b', 'c'].map((suffix) => aTopic(topicName(suffix), { numPartitions: 8 }));
    const answer = await client.request('CreateTopics', 7, { topics, timeoutMs: 1000 });
    check(
      'PRD-001',
      (answer.topics as Tree[]).map(({ errorCode }) => errorCode),
      'error codes',
    ).equals([0, 0, 0]);
  };
  const isSlow: CaseDefinition['run'] = async (context) => {
    const before = await context.client.now();
    await writesAndReads(context);
    context
      .expect(
        'PRD-001',
        (await context.client.now()).monotonicMs - before.monotonicMs,
        'its time',
        'duration',
      )
      .atMost(2000);
  };
  const quotas = { consumer_byte_rate: 10_000, controller_mutation_rate: 1 };
  expect(await run([createsThree, writesAndReads, isSlow], { quotas })).toEqual([
    'pass',
    'pass',
    expect.stringMatching(/^undecided: the account was throttled for/),
  ]);
});

test('cases that together exceed maxTopics run again alone, and refused topics do not count', async () => {
  const isRefused: CaseDefinition['run'] = async ({ client, expect: check, topicName }) => {
    await client.request('CreateTopics', 7, {
      topics: [aTopic(`${topicName()} is invalid`)],
      timeoutMs: 1000,
    });
    check('PRD-001', 1, 'one').equals(1);
  };
  expect(await run([isRefused, writesAndReads, writesAndReads], { limits: { maxTopics: 1 } })).toEqual([
    'pass',
    'pass',
    'pass',
  ]);
});

test('topics get the stated replication factor, and cases that need another one are untestable', async () => {
  const hasThree: CaseDefinition['run'] = async ({ client, expect: check, topicName }) => {
    await client.createTopic(topicName());
    const { topics } = await client.request('Metadata', 9, { topics: [{ name: topicName() }] });
    check('PRD-001', ((topics as Tree[])[0]!.partitions as Tree[])[0]!.replicaNodes, 'replicas').equals([
      1, 2, 3,
    ]);
  };
  const needsTwo: CaseDefinition['run'] = async ({ client, topicName }) =>
    void (await client.createTopic(topicName(), { replicas: [1, 2] }));
  expect(await run([hasThree, needsTwo], { brokers: 3, limits: { replicationFactor: 3 } })).toEqual([
    'pass',
    expect.stringContaining('needs a replication factor of 2'),
  ]);
});
