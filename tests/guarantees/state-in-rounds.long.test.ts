/** Tests how the rounds of faults compare the state, on simulated brokers with wrong responses. */
import { describe, expect, test } from 'vitest';
import { thresholds } from '../../conformance/driver/thresholds.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { faultRounds } from '../../conformance/properties/models/fault-rounds.ts';
import { savedCase } from '../../conformance/properties/scenarios/model-case.ts';
import { caseOfRounds, changing, onThree, run, simplest } from './saved-rounds.ts';

test('a wrong earliest offset is shown with its ListOffsets, and not with the Fetch that disproves it', async () => {
  // The Fetch has the same number as its high watermark.
  const latest = (row) => (row.timestamp === -2n ? { ...row, timestamp: -1n } : row);
  const steps = [
    { do: 'round', ...simplest, until: 'clients' },
    { do: 'situation', situation: 'moved-leader' },
  ];
  const { checks } = await run(savedCase('own/situation', onThree, steps), (hasStopped) => ({
    apis: ['ListOffsets'],
    request: (sent) =>
      hasStopped() ? { ...sent, body: withRows(sent.body, 'topics.partitions', latest) } : sent,
  }));
  const wrong = checks.filter(({ req, verdict }) => req === 'LOF-002' && verdict === 'fail');
  expect(new Set(wrong.map(({ exchange }) => exchange?.api))).toEqual(new Set(['ListOffsets']));
  expect(wrong[0].exchange).toMatchObject({
    request: expect.stringContaining('timestamp: -2'),
    fieldName: 'offset',
  });
});

test.each([
  ['GUA-030', 'OffsetFetch', { committedOffset: -1n }],
  ['GUA-022', 'ListOffsets', { offset: 0n }],
  ['GUA-094', 'ListOffsets', { errorCode: 42 }],
])('%s fails if %s is wrong after a failover', async (requirement, api, wrong) => {
  const change = (topic) => ({ ...topic, partitions: topic.partitions.map((row) => ({ ...row, ...wrong })) });
  const { failed } = await run(caseOfRounds({}, {}), (hasStopped) => ({
    apis: [api],
    response: (body) => (hasStopped() ? { ...body, topics: body.topics.map(change) } : body),
  }));
  expect(failed).toContain(requirement);
});

test.each([
  ['by one record on any broker', { knownAs: undefined }, undefined],
  ['by one record on a release that is known for it', {}, 'FAULT-32'],
  ['to 0 on that release', { wrong: () => 0n }, undefined],
  ['in two answers of that release', { answers: 2 }, undefined],
  ['on that release, beside another bug', { apis: ['ListOffsets', 'OffsetFetch'] }, undefined],
])('a latest offset that goes back %s (%j) is the known bug %s', async (_, row, id) => {
  const usual = {
    knownAs: 'apache-kafka@4.3.1',
    apis: ['ListOffsets'],
    answers: 1,
    wrong: (offset) => offset - 1n,
  };
  const { knownAs, apis, answers, wrong } = { ...usual, ...row };
  let left = answers;
  const highest = new Map();
  const note = (body) => {
    for (const { name, partitions } of body.topics ?? [])
      if (partitions[0]?.offset > (highest.get(name) ?? 0n)) highest.set(name, partitions[0].offset);
    return body;
  };
  const change = (row, { api }, topic) => {
    if (api === 'OffsetFetch') return { ...row, metadata: '' };
    const isChanged = row.errorCode === 0 && highest.has(topic) && left-- > 0;
    return isChanged ? { ...row, offset: wrong(highest.get(topic)) } : row;
  };
  const { failed, knownFault } = await run(
    { ...caseOfRounds({ out: 'last' }), id: 'properties/fault-rounds' },
    (hasStopped) => ({
      apis,
      response: (body, sent) =>
        hasStopped()
          ? withRows(body, 'topics.partitions', (row) => change(row, sent, body.topics[0].name))
          : note(body),
    }),
    { knownAs },
  );
  expect([failed.includes('GUA-022'), knownFault?.id]).toEqual([true, id]);
});

test.each([
  ['GRP-022', 'DescribeGroups', 'groups', { members: [] }],
  ['GRP-034', 'DescribeGroups', 'groups.members', { clientId: '' }],
  ['GOF-004', 'OffsetFetch', 'topics.partitions', { metadata: '' }],
  ['GUA-035', 'Fetch', 'responses.partitions', { lastStableOffset: 0n }],
])('%s fails if %s stays wrong after a round', async (requirement, ...change) => {
  const { checks } = await run(caseOfRounds({}), changing(...change));
  const check = checks.find(({ req, verdict }) => req === requirement && verdict === 'fail');
  expect(check.isTransient).toBeUndefined();
});

test('a wrong description is not forgotten while heartbeats keep its member', async () => {
  const oldGroups = new Set();
  const rounds = Array.from({ length: 20 }, () => ({}));
  const { failed, stopsMs } = await run(caseOfRounds(...rounds), (hasStopped) => ({
    apis: ['DescribeGroups'],
    response(body) {
      const [{ groupId }] = body.groups;
      if (!hasStopped()) oldGroups.add(groupId);
      const isWrong = hasStopped() && oldGroups.has(groupId);
      return isWrong ? withRows(body, 'groups.members', (row) => ({ ...row, clientId: '' })) : body;
    },
  }));
  expect(stopsMs.at(-1) - stopsMs[0]).toBeGreaterThan(160_000);
  expect(failed).toEqual(['GRP-034']);
});

test('a group that has become empty must keep a valid state', async () => {
  const forget = (row) => (row.groupState === 'Stable' ? row : { ...row, groupState: '' });
  const { failed } = await run(caseOfRounds({}), (hasStopped) => ({
    apis: ['DescribeGroups'],
    response: (body) => (hasStopped() ? withRows(body, 'groups', forget) : body),
  }));
  expect(failed).toEqual(['GRP-022']);
});

/** Replaces an error code in the responses of an API from the first stop on. */
const replacing = (api, right, errorCode) => (hasStopped) => ({
  apis: [api],
  response: (body) => (hasStopped() && body.errorCode === right ? { ...body, errorCode } : body),
});

test.each([
  ['GUA-033', 1, 'ConsumerGroupHeartbeat', 0, 25],
  ['TXN-014', 1, 'InitProducerId', 90, 0],
  ['GRP-039', 8, 'Heartbeat', 27, 25],
])('%s fails within %i rounds if %s has a wrong error code', async (requirement, count, ...change) => {
  const rounds = Array.from({ length: count }, () => ({ out: 'last', how: 'restart' }));
  expect((await run(caseOfRounds(...rounds), replacing(...change))).failed).toContain(requirement);
});

test('an open transaction may be aborted by a failover, but not by a restart', async () => {
  const aborted = replacing('AddOffsetsToTxn', 0, 90);
  const kills = Array.from({ length: 3 }, () => ({ do: 'kill', busy: 0, hasBurst: false }));
  expect((await run(caseOfRounds({}, {}), aborted)).failed).toEqual([]);
  expect((await run(savedCase('own/kills', faultRounds.at(-1), kills), aborted)).failed).toEqual(['TXN-011']);
});

test('no question of the rounds aborts a transaction', async () => {
  const errorCodes = new Set();
  const response = (body) => {
    errorCodes.add(body.errorCode);
    return body;
  };
  await run(caseOfRounds({}), () => ({ apis: ['AddOffsetsToTxn', 'EndTxn'], response }));
  expect(errorCodes).toContain(0);
  expect(errorCodes).not.toContain(90);
});

test('an old state that a node soon corrects passes, and no kind of client is left out', async () => {
  let left = 8;
  const stale = changing('DescribeGroups', 'groups', { members: [] }, () => left-- > 0);
  const { verdict, gaps } = await run(caseOfRounds({}), stale);
  expect([verdict, gaps, left < 0]).toEqual(['pass', undefined, true]);
});

/** DescribeConfigs returns a week as `retention.ms` of the topics that change, while `isWrong` says so. */
const forgettingSettings = (isWrong) => ({
  apis: ['DescribeConfigs'],
  response: (body) =>
    withRows(body, 'results.configs', (row) =>
      row.name === 'retention.ms' && row.value.startsWith('8640000') && isWrong()
        ? { ...row, value: '604800000' }
        : row,
    ),
});

describe('an answer that is wrong before the first fault', () => {
  const always = (limitation) => () => limitation(() => true);

  test.each([
    ['GRP-022', changing('DescribeGroups', 'groups', { members: [] })],
    ['GOF-004', changing('OffsetFetch', 'topics.partitions', { committedOffset: 77n })],
    ['PIPE-011', changing('OffsetCommit', 'topics.partitions', { errorCode: -1 })],
    ['LOF-008', changing('ListOffsets', 'topics.partitions', { timestamp: 5n })],
  ])('fails %s, and the faults go on', async (requirement, wrong) => {
    const { failed, faults } = await run(caseOfRounds({}), always(wrong));
    expect([failed[0], faults.kill]).toEqual([requirement, 1]);
  });

  test('fails TOP-024 if a producer id is returned twice', async () => {
    const response = (body) => ({ ...body, producerId: 7n });
    expect((await run(caseOfRounds({}), () => ({ apis: ['InitProducerId'], response }))).failed).toContain(
      'TOP-024',
    );
  });

  test('is undecided if it may lag for longer than the rounds wait', async () => {
    const { failed, gaps } = await run(caseOfRounds({}), always(forgettingSettings));
    expect(failed).toEqual([]);
    expect(gaps).toContainEqual(expect.objectContaining({ cause: 'undecided', requirements: ['CFG-007'] }));
  });
});

describe('a wrong answer that a lag may explain', () => {
  const rounds = caseOfRounds({}, {}, {}, {});
  /** The third partition of each topic is missing from Metadata while `isWrong` says so. */
  const hidingPartition = (isWrong) => (hasStopped) => ({
    apis: ['Metadata'],
    response: (body) =>
      withRows(body, 'topics', (topic) =>
        topic.name.includes('cycle') && isWrong(hasStopped)
          ? { ...topic, partitions: topic.partitions.slice(0, 2) }
          : topic,
      ),
  });

  test.each([
    ['after a failover', caseOfRounds({}, {}, {}, {})],
    ['before any failover', caseOfRounds({ out: 'last' }, { out: 'next' }, {}, {})],
  ])('delays no fault %s, and fails after the last one', async (_, definition) => {
    const wrong = hidingPartition((hasStopped) => hasStopped());
    const { failed, faults, lateWaits } = await run(definition, wrong);
    expect([failed, faults.kill]).toEqual([['GUA-010', 'ACK-001'], 4]);
    expect(lateWaits[0].text).toMatch(/number of partitions .*2, not 3.*goes on with its faults/);
  });

  test('is undecided if a later fault corrects it', async () => {
    const wrong = hidingPartition((hasStopped) => hasStopped() && !hasStopped(4));
    expect(await run(rounds, wrong)).toMatchObject({
      failed: [],
      gaps: [{ cause: 'undecided', requirements: ['GUA-010'] }],
    });
  });

  test('is decided before the next fault if it comes again', async () => {
    const afterTwoOfThreeStops = (hasStopped) =>
      forgettingSettings(
        () => Array.from({ length: 20 }).findIndex((_, at) => !hasStopped(at + 1)) % 3 !== 0,
      );
    const { failed } = await run(caseOfRounds(...Array(6).fill({ out: 'last' })), afterTwoOfThreeStops);
    expect(failed).toEqual(['GUA-010']);
  });

  test('leaves the time between the faults as it is', async () => {
    const gapsOf = ({ stopsMs }) => stopsMs.slice(1).map((ms, at) => ms - stopsMs[at]);
    const usual = gapsOf(await run(rounds));
    const wrong = gapsOf(
      await run(
        rounds,
        hidingPartition((hasStopped) => hasStopped()),
      ),
    );
    expect(Math.max(...wrong)).toBeLessThan(Math.max(...usual) + thresholds.settleMs / 2);
  });
});

describe('a wrong answer that no lag explains', () => {
  /** The response is wrong from the first stop until the second one, which would hide it. */
  const untilNextStop = (api, change) => (hasStopped) => ({
    apis: [api],
    response: (body) => (hasStopped() && !hasStopped(2) ? change(body) : body),
  });
  const inRows = (path, fields) => (body) => withRows(body, path, (row) => ({ ...row, ...fields }));
  const missTime = (row) => (row.timestamp > 0n ? { ...row, offset: -1n } : row);

  test.each([
    ['LOF-003', 'leader', 'ListOffsets', (body) => withRows(body, 'topics.partitions', missTime)],
    ['GOF-004', 'group coordinator', 'OffsetFetch', inRows('topics.partitions', { metadata: '' })],
    ['TXN-006', 'transaction coordinator', 'EndTxn', (body) => ({ ...body, errorCode: 48 })],
  ])('fails %s before the next fault, once the %s has proved its role', async (requirement, _, ...wrong) => {
    expect((await run(caseOfRounds({}, {}), untilNextStop(...wrong))).failed).toEqual([requirement]);
  });

  test('passes if the node acknowledges no write, and a later fault corrects it', async () => {
    const { verdict } = await run(caseOfRounds({}, {}), (hasStopped) => {
      const stale = untilNextStop('OffsetFetch', inRows('topics.partitions', { metadata: '' }))(hasStopped);
      const refusing = untilNextStop(
        'OffsetCommit',
        inRows('topics.partitions', { errorCode: 15 }),
      )(hasStopped);
      return {
        apis: ['OffsetFetch', 'OffsetCommit'],
        response: (body, { api }) => (api === 'OffsetFetch' ? stale : refusing).response(body),
      };
    });
    expect(verdict).toBe('pass');
  });
});

test('a fenced write counts if it is accepted only once', async () => {
  let left = 1;
  const { failed } = await run(caseOfRounds({ out: 'last', how: 'restart' }), (hasStopped) => ({
    apis: ['InitProducerId'],
    response: (body) =>
      hasStopped() && body.errorCode === 90 && left-- > 0 ? { ...body, errorCode: 0 } : body,
  }));
  expect(failed).toContain('TXN-014');
});

test('two questions fail separately under one requirement', async () => {
  const refuse = (row) => ({ ...row, errorCode: 42 });
  const left = new Set(['ListOffsets', 'OffsetCommit']);
  const { checks } = await run(caseOfRounds({}), (hasStopped) => ({
    apis: [...left],
    response: (body, { api }) =>
      hasStopped() && left.delete(api) ? withRows(body, 'topics.partitions', refuse) : body,
  }));
  expect(checks.filter(({ req, verdict }) => req === 'GUA-094' && verdict === 'fail')).toHaveLength(2);
});

test('a broker with a short session timeout for consumers passes', async () => {
  const config = {
    'group.consumer.min.session.timeout.ms': '6000',
    'group.consumer.session.timeout.ms': '6000',
  };
  expect((await run({ ...caseOfRounds({ out: 'next' }, { out: 'last' }, {}), config })).verdict).toBe('pass');
});
