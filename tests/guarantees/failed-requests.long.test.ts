/**
 * Goal    a failed preparation is not blamed on the requirement of its case, no quota or permission hides a
 *         wrong answer, and no field makes a loss.
 * Method  real cases on the simulated reference with changed messages, which the runner takes for real
 *         processes.
 */
import { describe, expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { checkedState } from '../../conformance/judging/verdict/case-outcomes.ts';
import { withNumbers, withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { clientFeatureOf } from '../../conformance/testkit/emulated-clients/client-features.ts';
import { batch } from '../../conformance/testkit/records/batches.ts';
import { buildBatch, readBatches, specOf } from '../../conformance/wire/batch.ts';
import { joinBytes } from '../../conformance/wire/bytes.ts';
import { errorCodes } from '../../spec/protocol/errors.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { withLateMetadata } from '../support/late-metadata.ts';
import { runCase } from '../support/one-case.ts';
import { refusing } from '../support/refused-api.ts';
import { briefSuite, everyNth, isCheap, limits, lineOf, simRun } from '../support/sim-run.ts';

const cheapCases = (await briefSuite()).filter(isCheap);

/** `delayMs` gets the name of each request and how often it has occurred. */
async function run(caseId, limitations, delayMs = () => 0) {
  const inner = await openSimulated(isrClaims);
  const before = async (name, count) => {
    const ms = delayMs(name, count);
    if (ms) await inner.call('time.advance', { ms });
  };
  return await runCase(caseId, inner, limitations, before, { skipsRestarts: true });
}

const changing = (api, fields) => ({ apis: [api], response: (body) => ({ ...body, ...fields }) });
const failing = (api, error) => ({
  apis: [api],
  response: (body) => withNumbers(body, /^errorCode$/, () => errorCodes[error]),
});
const unassigned = changing('SyncGroup', { assignment: new Uint8Array() });

describe('what is not known to be excusable counts', () => {
  test('the metadata of members, once, before a late response', async () => {
    let left = 1;
    const response = (body) =>
      body.members.length === 3 && left-- > 0
        ? withRows(body, 'members', (row) => ({ ...row, metadata: body.members[0].metadata }))
        : body;
    const late = (name, count) => name === 'SyncGroup' && count === 3 && 2_100;
    const result = await run('groups/generations', [{ apis: ['JoinGroup'], response }], late);
    expect(result).toMatchObject({ exitCode: 1, failed: ['GRP-004'], disturbance: expect.any(String) });
  });

  test.each([
    ['LeaveGroup', 'GROUP', 'groups/leaving', 'fail'],
    ['JoinGroup', 'GROUP', 'groups/leaving', 'untestable'],
    ['Fetch', 'TOPIC', 'produce/read-your-write', 'untestable'],
  ])('%s with %s_AUTHORIZATION_FAILED makes %s %s', async (api, resource, caseId, verdict) => {
    const result = await run(caseId, [failing(api, `${resource}_AUTHORIZATION_FAILED`)]);
    expect(result.verdict, lineOf(result)).toBe(verdict);
  });

  test.each([
    ['no wrong assignment', unassigned, 1],
    ['an expired member', changing('SyncGroup', { errorCode: 25, assignment: new Uint8Array() }), 2],
  ])('a throttle explains %s', async (_, bug, exitCode) => {
    const result = await run('groups/generations', [bug, changing('JoinGroup', { throttleTimeMs: 1 })]);
    expect(result.exitCode, lineOf(result)).toBe(exitCode);
  });
});

describe('a valid request that fails leaves the requirement of its case undecided', () => {
  test.each([
    ['DeleteTopics', 'config/deleted-topic', 'CFG-038'],
    ['SyncGroup', 'groups/generations', 'GRP-015'],
    ['JoinGroup', 'groups/slow-members', 'GRP-010'],
    ['Fetch', 'validation/max-timestamp', 'VAL-024'],
  ])('%s in %s', async (api, caseId, requirement) => {
    const result = await run(caseId, [failing(api, 'UNKNOWN_SERVER_ERROR'), unassigned]);
    expect([result.exitCode, result.failed, checkedState(requirement, [result])], lineOf(result)).toEqual([
      1,
      ['PIPE-011'],
      'untestable',
    ]);
  });

  const withoutRecords = {
    apis: ['Fetch'],
    response: (body) =>
      withRows(body, 'responses.partitions', (row) => ({ ...row, records: new Uint8Array() })),
  };

  async function resultsWith(limitations, isWanted) {
    const subject = withLimitations(await openSimulated(isrClaims), limitations);
    return (await simRun(subject, cheapCases.filter(isWanted), {}, { skipsRestarts: true })).results;
  }

  const violated = (results) => [
    ...new Set(
      results
        .flatMap(({ checks }) => checks.filter(({ verdict }) => verdict === 'fail'))
        .map(({ req }) => req),
    ),
  ];

  test.each(
    [
      ['AddOffsetsToTxn', 'transactions/offsets-without-a-transaction'],
      ['DeleteGroups', 'properties/committed-offsets'],
      ['DeleteRecords', 'retention/in-flight'],
      ['DeleteRecords', 'fetch-sessions/offsets-move', 'INVALID_REQUEST'],
      ['DescribeClientQuotas', 'quotas/produce'],
      ['DescribeClientQuotas', 'quotas/invalid-entries'],
      ['Fetch', 'fetch/inside-a-batch', 'KAFKA_STORAGE_ERROR'],
      ['Fetch', 'fetch/same-bytes-every-version'],
      ['OffsetFetch', 'properties/transactions'],
      ['OffsetFetch', 'transactions/offsets-of-two-producers'],
      ['Produce', 'idempotence/no-exact-retry', 'INVALID_RECORD'],
      ['Produce', 'validation/log-append-time', 'INVALID_RECORD'],
      ['Produce', 'purgatory/no-lost-wake-up'],
      ['SyncGroup', 'properties/one-group'],
    ].map(([api, caseId, error = 'UNKNOWN_SERVER_ERROR']) => [api, caseId, error]),
  )('a refused %s in %s (%s)', async (api, caseId, error) => {
    const results = await resultsWith([refusing(api, error)], ({ id }) => id === caseId);
    expect(violated(results), lineOf(results[0])).toEqual(['PIPE-011']);
  });

  test.each([
    ['Produce', 'validation'],
    ['InitProducerId', 'transactions'],
    ['IncrementalAlterConfigs', 'config'],
  ])('%s with UNKNOWN_SERVER_ERROR, where a case of %s checks that it succeeds', async (api, suite) => {
    const isWanted = ({ id }) => id.startsWith(`${suite}/`) && !clientFeatureOf(id);
    const results = await resultsWith([refusing(api, 'UNKNOWN_SERVER_ERROR')], isWanted);
    const blamed = results
      .flatMap(({ checks }) => checks)
      .filter(({ verdict, difference }) => verdict === 'fail' && difference?.expected === 'NONE');
    expect(violated(results)).toContain('PIPE-011');
    // VAL-020 says which batches get this error.
    expect(blamed.filter(({ req }) => req !== 'VAL-020').map(({ checkId }) => checkId)).toEqual([]);
  });

  test('but a refusal violates the requirement that says to accept the request', async () => {
    const stub = refusing('Produce', 'MESSAGE_TOO_LARGE');
    expect(violated(await resultsWith([stub], ({ checks }) => checks[0] === 'PRD-017'))).toContain('PRD-017');
  });

  test('a refused LeaveGroup that prepares a state', async () => {
    const stub = refusing('LeaveGroup', 'UNKNOWN_SERVER_ERROR');
    const results = await resultsWith([stub], ({ id }) => id === 'groups/changed-protocols');
    expect([results[0].verdict, violated(results)], lineOf(results[0])).toEqual(['fail', ['PIPE-011']]);
  });

  test.each(['UNKNOWN_SERVER_ERROR', 'KAFKA_STORAGE_ERROR'])(
    'reads that get %s after an invalid batch was rightly refused',
    async (error) => {
      let hasRefused = false;
      const reads = ['ListOffsets', 'Fetch'].map((api) => {
        const stub = refusing(api, error);
        return { ...stub, answer: (...args) => (hasRefused ? stub.answer(...args) : undefined) };
      });
      const result = await run('validation/undecompressable', reads, (name, count) => {
        if (name === 'CreateTopics' || name === 'Produce') hasRefused = name === 'Produce' && count > 0;
      });
      expect([result.exitCode, result.failed], lineOf(result)).toEqual([1, ['PIPE-011']]);
      expect(checkedState('VAL-011', [result])).not.toBe('covered-warn');
    },
  );

  test('a Fetch that returns no records below the high watermark', async () => {
    const results = await resultsWith([withoutRecords], ({ id }) => id === 'records/codecs');
    expect(violated(results), lineOf(results[0])).toEqual(['PIPE-011']);
  });

  test('ConsumerGroupHeartbeat with UNSUPPORTED_VERSION, in each case of CGP-003', async () => {
    const stub = refusing('ConsumerGroupHeartbeat', 'UNSUPPORTED_VERSION');
    const cases = await resultsWith([stub], ({ checks }) => checks.includes('CGP-003'));
    const { requirements, exitCode } = assess({ cases });
    expect(cases.map(({ caseId }) => caseId)).toContain('properties/consumer-groups');
    expect(
      [requirements.find(({ id }) => id === 'CGP-003').state, exitCode],
      cases.map(lineOf).join('\n'),
    ).toEqual(['undecided', 1]);
  });

  test('but a refused API that the case does without hides no wrong answer', async () => {
    const stubs = ['DescribeConfigs', 'LeaveGroup'].map((api) => refusing(api, 'UNKNOWN_SERVER_ERROR'));
    const results = await resultsWith([...stubs, unassigned], ({ id }) => id === 'properties/one-group');
    expect(violated(results)).toContain('GRP-015');
  });

  test.each([700, 900, 1_400, 2_100, 4_100])(
    'members that expire while each request takes %i ms',
    async (ms) => {
      const result = await run('groups/slow-members', [], (name) => /^(Join|Sync)Group$/.test(name) && ms);
      expect(result.failed, lineOf(result)).toEqual([]);
    },
  );

  test('a new coordinator that never answers OffsetFetch ends the case at that wait', async () => {
    let hasMoved = false;
    const { response } = failing('OffsetFetch', 'NOT_COORDINATOR');
    const stuck = { apis: ['OffsetFetch'], response: (body) => (hasMoved ? response(body) : body) };
    const result = await run('groups/moved-coordinator', [stuck], (name) => {
      if (name === 'CreateTopics' || name === 'AlterPartitionReassignments')
        hasMoved = name !== 'CreateTopics';
    });
    expect(JSON.stringify(result)).toContain('waiting for the next coordinator to load the group');
    expect(result.failed).not.toContain('GRP-035');
  });
});

test('a single broker may show a new topic in Metadata later than it serves it', limits, async () => {
  const asksAtOnce = async ({ client, topicName, expect: check }) => {
    const name = topicName();
    await client.call('CreateTopics', 4, {
      topics: [{ name, numPartitions: 1, replicationFactor: 1 }],
      timeoutMs: 5_000,
    });
    const { topics } = await client.call('Metadata', 9, { topics: [{ name }] });
    check('META-005', topics[0].errorCode).isError('NONE');
  };
  const cases = [{ id: 'a/b', why: '', checks: ['META-005'], run: asksAtOnce }, ...everyNth(12, cheapCases)];
  const subject = withLateMetadata(await openSimulated(isrClaims));
  const { results } = await simRun(subject, cases, {}, { skipsRestarts: true });
  const failed = results.filter(({ verdict }) => !['pass', 'untestable', 'inapplicable'].includes(verdict));
  expect(failed.map(lineOf)).toEqual([expect.stringContaining('a/b: fail')]);
});

test.each([
  ['an unreadable response', { apis: ['Metadata'], frame: (payload) => payload.subarray(0, 9) }],
  ['a response without brokers', changing('Metadata', { brokers: [] })],
])('a known client that %s stops cannot connect', async (_, bug) => {
  expect((await run('metadata/known-clients', [bug])).failed).toContain('META-035');
});

test('a Produce with a negative number of topics that ends the broker is found', async () => {
  const inner = await openSimulated(isrClaims);
  const call = async (operation, args) => {
    const bytes = Buffer.from(operation === 'wire.send' ? args.bytes : '', 'base64');
    const isFatal =
      bytes.length > 20 && bytes.readInt16BE(4) === 0 && bytes.readInt32BE(bytes.length - 4) === -2;
    const answer = await inner.call(operation, args);
    if (isFatal) await inner.call('node.stop', { node: 1, how: 'kill' });
    return answer;
  };
  expect((await runCase('protocol/bad-neighbours', { ...inner, call }, [])).verdict).toBe('crash');
});

test.each([
  [undefined, 'covered-pass'],
  [2 ** 30, 'untestable'],
])('with max_bytes replaced by %s, the check of a full response is %s', async (maxBytes, state) => {
  const request = (sent) => ({ ...sent, body: { ...sent.body, ...(maxBytes && { maxBytes }) } });
  expect(checkedState('FET-044', [await run('fetch/no-room-left', [{ apis: ['Fetch'], request }])])).toBe(
    state,
  );
});

test('a latest offset inside a batch, at which Fetch returns nothing, fails no rule about appends', async () => {
  const latestInside = {
    apis: ['ListOffsets'],
    response: (body) =>
      withRows(body, 'topics.partitions', (row) => ({ ...row, offset: row.offset && row.offset - 1n })),
  };
  // Each batch of the case has two records.
  const toNextBatch = (row) => ({ ...row, fetchOffset: row.fetchOffset + (row.fetchOffset % 2n) });
  const skipsBatch = {
    apis: ['Fetch'],
    request: (sent) => ({ ...sent, body: withRows(sent.body, 'topics.partitions', toNextBatch) }),
  };
  const result = await run('idempotence/no-producer-id', [latestInside, skipsBatch]);
  expect(checkedState('IDM-011', [result]), lineOf(result)).toBe('covered-pass');
});

describe('a loss needs a record that the broker had to keep', () => {
  test('an earliest offset above records that Fetch returns is a wrong offset', async () => {
    const response = (body) =>
      withRows(body, 'topics.partitions', (row) => ({ ...row, offset: row.offset || 1n }));
    const result = await run('offsets/both-ends', [{ apis: ['ListOffsets'], response }]);
    expect([result.failed, result.state]).toEqual([expect.arrayContaining(['LOF-002']), undefined]);
  });

  const withoutFirstBatch = (row) => {
    const kept = readBatches(row.records ?? new Uint8Array()).batches.filter((each) => each.baseOffset > 0n);
    return { ...row, records: joinBytes(kept.map((each) => buildBatch(specOf(each)))) };
  };

  test.each([
    [8, {}, 'survived'],
    [6, {}, 'lost'],
    [8, { 'retention.ms': '-1' }, 'lost'],
  ])('after a record of %i days is dropped under %o, the data has %s', async (days, configs, state) => {
    const write = async ({ client, cluster, topicName }) => {
      await client.createTopic(topicName(), { configs });
      for (const age of [days, 0]) {
        const timestamp = BigInt(Math.round((await client.now()).wallMs) - age * 86_400_000);
        await client.store(topicName(), 0, batch([{ key: 'k', value: `${age} days`, timestamp }]));
      }
      await cluster.restart(cluster.nodes[0], 'clean');
    };
    const response = (body) => withRows(body, 'responses.partitions', withoutFirstBatch);
    const subject = withLimitations(await openSimulated(isrClaims), [{ apis: ['Fetch'], response }], 1);
    const definition = { id: 'a/b', why: '', checks: ['ACK-002'], destructive: true, run: write };
    expect(durabilityOf({ cases: (await simRun(subject, [definition])).results }).state).toBe(state);
  });
});

test.each([
  ['two brokers refer to a coordinator once each', (count) => count === 1 || count === 4, 'pass'],
  ['a broker keeps referring to a coordinator', (count) => count !== 3, 'fail'],
])('producer ids when %s', async (_, isRefused, verdict) => {
  let count = 0;
  const refusal = { errorCode: errorCodes.NOT_COORDINATOR, producerId: -1n, producerEpoch: -1 };
  const response = (body) => (body.errorCode === 0 && isRefused(++count) ? { ...body, ...refusal } : body);
  const subject = withLimitations(await openEqualNodes(1), [{ apis: ['InitProducerId'], response }], 3);
  const definition = (await briefSuite()).find(({ id }) => id === 'guarantees/producer-ids');
  const fromStart = (context) => {
    count = 0;
    return definition.run(context);
  };
  const { results } = await simRun(subject, [{ ...definition, run: fromStart }], {}, { skipsRestarts: true });
  expect(results[0].verdict, lineOf(results[0])).toBe(verdict);
});

test.each([
  ['REQUEST_TIMED_OUT', 2, []],
  ['NOT_CONTROLLER', 2, []],
  ['REQUEST_TIMED_OUT', Infinity, ['PIPE-011']],
  ['UNKNOWN_SERVER_ERROR', 1, ['PIPE-011']],
])('the deletion of each topic gets %s %d times, which violates %j', async (error, times, failed) => {
  const counts = new Map();
  const answer = ({ body: { topicNames } }) => {
    const count = (counts.get(topicNames[0]) ?? 0) + 1;
    counts.set(topicNames[0], count);
    const responses = topicNames.map((name) => ({ name, errorCode: errorCodes[error] }));
    return count <= times ? { responses } : undefined;
  };
  const result = await run('log/every-name', [{ apis: ['DeleteTopics'], answer }]);
  expect([result.failed, result.exitCode], lineOf(result)).toEqual([failed, failed.length]);
});

test('the time of slow responses counts towards the limit of a deletion', async () => {
  let requests = 0;
  const answer = ({ body: { topicNames } }) => {
    if (topicNames.length === 1) requests++;
    const responses = topicNames.map((name) => ({ name, errorCode: errorCodes.REQUEST_TIMED_OUT }));
    return requests < 30 ? { responses } : undefined;
  };
  const result = await run(
    'log/every-name',
    [{ apis: ['DeleteTopics'], answer }],
    (name) => name === 'DeleteTopics' && 5_000,
  );
  expect(result.verdict, lineOf(result)).not.toBe('pass');
});

test('an error that outlasts a missing remote object fails the requirement about that object', async () => {
  let isStuck = false;
  const stuck = (row) => {
    isStuck ||= row.errorCode === errorCodes.UNKNOWN_SERVER_ERROR;
    const isRemote =
      row.partitionIndex === 0 && readBatches(row.records ?? new Uint8Array()).batches[0]?.baseOffset < 20n;
    return isStuck && isRemote ? { ...row, errorCode: errorCodes.UNKNOWN_SERVER_ERROR, records: null } : row;
  };
  const inner = await openSimulated(isrClaims);
  const response = (body) => withRows(body, 'responses.partitions', stuck);
  const subject = {
    ...withLimitations(inner, [{ apis: ['Fetch'], response }]),
    capabilities: inner.capabilities,
  };

  const { results } = await simRun(subject, await loadCases(['tiered/missing-object']));
  expect(results[0].checks.filter(({ verdict }) => verdict === 'fail').map(({ req }) => req)).toEqual([
    'TIR-034',
  ]);
});
