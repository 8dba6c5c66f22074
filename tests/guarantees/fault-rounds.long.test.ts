/** Tests the rounds of faults on simulated brokers, with and without wrong responses. */
import { describe, expect, test } from 'vitest';
import { loadMutants, openMutant } from '../../adapters/reference/mutant-adapter.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { CaseEnded } from '../../conformance/driver/endings.ts';
import { thresholds } from '../../conformance/driver/thresholds.ts';
import { drawRoundGroups, outdatedVoter, roundValues } from '../../conformance/faults/rounds/round.ts';
import { failedChecks, isIntermittent } from '../../conformance/judging/attempts.ts';
import { faultsText } from '../../conformance/judging/timeline/fault-counts.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { faultRounds, majorities } from '../../conformance/properties/models/fault-rounds.ts';
import { roundsCase, savedCase } from '../../conformance/properties/scenarios/model-case.ts';
import { otherAttemptLines } from '../../conformance/reports/attempts-text.ts';
import { selectCases } from '../../conformance/runner/selection.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { seed, simRun } from '../support/sim-run.ts';

const [onThree] = faultRounds;
const simplest = Object.fromEntries(Object.entries(roundValues).map(([name, [first]]) => [name, first]));
const playing = (...rounds) =>
  savedCase(
    'own/rounds',
    onThree,
    rounds.map((round) => ({ do: 'round', ...simplest, until: 'clients', ...round })),
  );

/** `limitationOf` gets a function that says whether a node has been stopped. */
async function run(definition, limitationOf = () => ({ apis: [] }), more = {}) {
  const inner = await openSimulated(isrClaims, '?brokers=3&combined', seed);
  const stopsMs = [];
  const call = (name, args) => {
    if (name === 'node.stop') stopsMs.push(inner.virtualMs());
    return inner.call(name, args);
  };
  const hasStopped = (least = 1) => stopsMs.length >= least;
  const subject = withLimitations({ ...inner, call }, [limitationOf(hasStopped)], 3);
  const scenarios = [];
  const lateWaits = [];
  const keepEvidence = ({ executed }) => {
    scenarios.push(...(executed.scenarios ?? []));
    return [];
  };
  const { results, faults } = await simRun(
    { ...subject, ...more },
    [definition],
    { keepEvidence, late: (wait) => lateWaits.push(wait) },
    { claims: isrClaims },
  );
  const failed = results[0].checks.filter(({ verdict }) => verdict === 'fail').map(({ req }) => req);
  return { ...results[0], failed: [...new Set(failed)], scenarios, faults, lateWaits, stopsMs };
}

test('the first rounds have every kind of fault', () => {
  const first = drawRoundGroups(chanceOf(seed, 'rounds'))
    .flat()
    .slice(0, 2 * roundValues.how.length);
  expect(new Set(first.map(({ how }) => how))).toEqual(new Set(roundValues.how));
});

test('the first rounds on equal nodes let an outdated node campaign while the other voter restarts', async () => {
  expect(await run(playing(...outdatedVoter))).toMatchObject({
    verdict: 'pass',
    faults: { kill: 2, partition: 1 },
  });
});

test('a correct cluster passes, with a burst of the stated size, and the run counts its faults', async () => {
  const rounds = playing(
    { how: 'cut', writes: 5, hasBurst: true },
    { how: 'wipe' },
    { how: 'pause', restart: 'all' },
  );
  const { verdict, faults, readBack, scenarios } = await run(rounds, undefined, {
    limits: { burst: { writes: 200, bytes: 1 } },
  });
  expect([verdict, scenarios]).toEqual(['pass', []]);
  expect(readBack.found).toBeGreaterThan(200);
  expect(faultsText(faults)).toMatch(
    /^2 × kill, 1 × pause, 1 × partition, 1 × wipe. Offered, but not used: restart.$/,
  );
});

test('lost records are one failure, whose scenario ends with their round and fails again', async () => {
  const request = (sent) => ({ ...sent, body: { ...sent.body, acks: 1 } });
  const early = () => ({ apis: ['Produce'], request });
  const { failed, scenarios } = await run(roundsCase(onThree), early);
  expect(failed).toEqual(['ACK-002']);
  expect(scenarios[0].steps.length).toBeLessThan(roundValues.how.length);
  expect((await run(savedCase('own/saved', onThree, scenarios[0].steps), early)).failed).toEqual(['ACK-002']);
});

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
  const { failed } = await run(playing({}, {}), (hasStopped) => ({
    apis: [api],
    response: (body) => (hasStopped() ? { ...body, topics: body.topics.map(change) } : body),
  }));
  expect(failed).toContain(requirement);
});

test.each([
  ['any broker', {}, 'fail'],
  ['a release that is known for it', { knownAs: 'apache-kafka@4.3.1' }, 'pass'],
])('with the bug of FAULT-9, the rounds on %s (%j) %s', async (_, facts, verdict) => {
  const mutant = (await loadMutants()).find(({ id }) => id === 'MARK-007-c');
  const subject = await openMutant(mutant, `builtin:mutant/${mutant.id}`, 1);
  const running = simRun({ ...subject, ...facts }, [roundsCase(faultRounds.at(-1))], {}, { seed: 1 });
  expect((await running.finally(() => subject.stop())).results[0].verdict).toBe(verdict);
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
    { ...playing({ out: 'last' }), id: 'properties/fault-rounds' },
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

test('leaders that take writes and refuse Fetch are a late wait before the final read', async () => {
  const refuse = (row) => ({ ...row, errorCode: 56 });
  const { failed, lateWaits } = await run(playing({}, {}, {}), (hasStopped) => ({
    apis: ['Fetch'],
    response: (body) => (hasStopped() ? withRows(body, 'responses.partitions', refuse) : body),
  }));
  expect(lateWaits[0].text).toMatch(/3 rounds .* Fetch at offset \d+ with KAFKA_STORAGE_ERROR/);
  expect(failed).toContain('ACK-002');
});

/** Changes the rows of a response from the first stop on, for as long as `lasts` says. */
const changing =
  (api, path, change, lasts = () => true) =>
  (hasStopped) => ({
    apis: [api],
    response: (body) =>
      hasStopped() && lasts() ? withRows(body, path, (row) => ({ ...row, ...change })) : body,
  });

test.each([
  ['GRP-022', 'DescribeGroups', 'groups', { members: [] }],
  ['GRP-034', 'DescribeGroups', 'groups.members', { clientId: '' }],
  ['GOF-004', 'OffsetFetch', 'topics.partitions', { metadata: '' }],
  ['GUA-035', 'Fetch', 'responses.partitions', { lastStableOffset: 0n }],
])('%s fails if %s stays wrong after a round', async (requirement, ...change) => {
  const { checks } = await run(playing({}), changing(...change));
  const check = checks.find(({ req, verdict }) => req === requirement && verdict === 'fail');
  expect(check.isTransient).toBeUndefined();
});

test('a wrong description is not forgotten while heartbeats keep its member', async () => {
  const oldGroups = new Set();
  const rounds = Array.from({ length: 20 }, () => ({}));
  const { failed, stopsMs } = await run(playing(...rounds), (hasStopped) => ({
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
  const { failed } = await run(playing({}), (hasStopped) => ({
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
  expect((await run(playing(...rounds), replacing(...change))).failed).toContain(requirement);
});

test('an open transaction may be aborted by a failover, but not by a restart', async () => {
  const aborted = replacing('AddOffsetsToTxn', 0, 90);
  const kills = Array.from({ length: 3 }, () => ({ do: 'kill', busy: 0, hasBurst: false }));
  expect((await run(playing({}, {}), aborted)).failed).toEqual([]);
  expect((await run(savedCase('own/kills', faultRounds.at(-1), kills), aborted)).failed).toEqual(['TXN-011']);
});

test('no question of the rounds aborts a transaction', async () => {
  const errorCodes = new Set();
  const response = (body) => {
    errorCodes.add(body.errorCode);
    return body;
  };
  await run(playing({}), () => ({ apis: ['AddOffsetsToTxn', 'EndTxn'], response }));
  expect(errorCodes).toContain(0);
  expect(errorCodes).not.toContain(90);
});

test('an old state that a node soon corrects passes, and no kind of client is left out', async () => {
  let left = 8;
  const stale = changing('DescribeGroups', 'groups', { members: [] }, () => left-- > 0);
  const { verdict, leftOut } = await run(playing({}), stale);
  expect([verdict, leftOut, left < 0]).toEqual(['pass', undefined, true]);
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
    const { failed, faults } = await run(playing({}), always(wrong));
    expect([failed[0], faults.kill]).toEqual([requirement, 1]);
  });

  test('fails TOP-024 if a producer id is returned twice', async () => {
    const response = (body) => ({ ...body, producerId: 7n });
    expect((await run(playing({}), () => ({ apis: ['InitProducerId'], response }))).failed).toContain(
      'TOP-024',
    );
  });

  test('is undecided if it may lag for longer than the rounds wait', async () => {
    const { failed, gaps } = await run(playing({}), always(forgettingSettings));
    expect(failed).toEqual([]);
    expect(gaps).toContainEqual(expect.objectContaining({ cause: 'undecided', requirements: ['CFG-007'] }));
  });
});

test.each([
  ['after a failover', 2],
  ['before any failover', 1],
])('a stall %s needs no retry, and no node is restarted for it', async (_, stops) => {
  const refusal = changing('Produce', 'responses.partitionResponses', { errorCode: 6 });
  const { checks, faults } = await run(playing({}, {}), (hasStopped) => refusal(() => hasStopped(stops)));
  const check = checks.find(({ verdict }) => verdict === 'fail');
  expect([check.req, check.isTransient, faults.kill]).toEqual(['GUA-003', undefined, stops]);
  expect(check.message).toMatch(/absent for 60 s.*waits\.failoverMs/);
});

describe('a wrong answer that a lag may explain', () => {
  const rounds = playing({}, {}, {}, {});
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
    ['after a failover', playing({}, {}, {}, {})],
    ['before any failover', playing({ out: 'last' }, { out: 'next' }, {}, {})],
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
    const { failed } = await run(playing(...Array(6).fill({ out: 'last' })), afterTwoOfThreeStops);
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
    expect((await run(playing({}, {}), untilNextStop(...wrong))).failed).toEqual([requirement]);
  });

  test('passes if the node acknowledges no write, and a later fault corrects it', async () => {
    const { verdict } = await run(playing({}, {}), (hasStopped) => {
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

test('the rounds go on after lost records, and find a second bug', async () => {
  const request = (sent) => (sent.api === 'Produce' ? { ...sent, body: { ...sent.body, acks: 1 } } : sent);
  const forget = (body) => withRows(body, 'groups', (row) => ({ ...row, members: [] }));
  const { failed } = await run(playing({ how: 'cut', writes: 1 }, { out: 'last' }), (hasStopped) => ({
    apis: ['Produce', 'DescribeGroups'],
    request,
    response: (body) => (hasStopped() && body.groups ? forget(body) : body),
  }));
  expect(failed.sort()).toEqual(['ACK-002', 'GRP-022']);
});

test('after lost records, the rounds do not wait again for clients that were never served', async () => {
  const request = (sent) => (sent.api === 'Produce' ? { ...sent, body: { ...sent.body, acks: 1 } } : sent);
  const groupsIn = async (...rounds) => {
    const groups = new Set();
    const response = (body, sent) => {
      if (sent.api !== 'JoinGroup') return body;
      groups.add(sent.body.groupId);
      return { ...body, errorCode: 15 };
    };
    const { failed } = await run(playing(...rounds), () => ({
      apis: ['Produce', 'JoinGroup'],
      request,
      response,
    }));
    expect(failed).toEqual(['ACK-002']);
    return groups.size;
  };

  const loss = { how: 'cut', writes: 1 };
  expect(await groupsIn(loss, { out: 'last' })).toBe(await groupsIn(loss));
});

/** Plays four rounds. A node is found dead before the second one, and `limitationOf` can depend on that. */
async function runWithCrash(limitationOf, options = {}) {
  const inner = await openSimulated(isrClaims, '?brokers=3&combined', seed);
  let [cuts, hasCrashed] = [0, false];
  const call = async (name, args) => {
    if (name === 'link.set' && args.isCut) cuts++;
    if (name !== 'node.alive' || cuts === 0 || hasCrashed) return await inner.call(name, args);
    hasCrashed = true;
    return { ok: { alive: false } };
  };
  const subject = withLimitations({ ...inner, call }, [limitationOf(() => hasCrashed)], 3);
  const select = ['properties/fault-rounds[form=short]'];
  const { results } = await simRun(
    subject,
    [roundsCase(onThree)],
    {},
    { claims: isrClaims, select, ...options },
  );
  return results[0];
}

test('the rounds go on after a crash, on a new cluster, and find a second bug', async () => {
  const request = (sent, hasCrashed) => (hasCrashed() ? { ...sent, body: { ...sent.body, acks: 1 } } : sent);
  const result = await runWithCrash((hasCrashed) => ({
    apis: ['Produce'],
    request: (sent) => request(sent, hasCrashed),
  }));
  expect(result.verdict).toBe('crash');
  expect(failedChecks(result).map(({ req }) => req)).toContain('ACK-002');
});

test('rounds that pass after a crash neither clear it nor make it intermittent', async () => {
  const result = await runWithCrash(() => ({ apis: [] }));
  expect([result.verdict, isIntermittent(result)]).toEqual(['crash', false]);
  expect(otherAttemptLines(result)).toEqual(['Attempt 2, from round 3 on a new cluster: passed']);
});

test('the rounds go on with a new cluster if the old one does not recover, and find a second bug', async () => {
  const inner = await openSimulated(isrClaims, '?brokers=3&combined', seed);
  let [clusters, faults] = [0, 0];
  const call = (name, args) => {
    if (name === 'cluster.start') [clusters, faults] = [clusters + 1, 0];
    if (['node.stop', 'node.pause', 'link.set'].includes(name)) faults++;
    return inner.call(name, args);
  };
  const bugs = [
    changing('Produce', 'responses.partitionResponses', { errorCode: 6 })(() => clusters === 1 && faults > 8),
    changing('OffsetFetch', 'topics.partitions', { metadata: '' })(() => clusters > 1 && faults > 0),
  ];
  const subject = withLimitations({ ...inner, call }, bugs, 3);
  const { results } = await simRun(subject, [roundsCase(onThree)], {}, { claims: isrClaims });

  const failed = failedChecks(results[0]).map(({ req }) => req);
  expect(failed).toEqual(expect.arrayContaining(['GUA-003', 'GOF-004']));
});

test('the rounds also go on after a crash before their first fault', async () => {
  let starts = 0;
  const begin = async (stage) => {
    if (starts++ === 0) throw new CaseEnded({ kind: 'gone', how: 'crash', message: 'x' });
    return await onThree.begin(stage);
  };
  const { results } = await simRun(
    await openSimulated(isrClaims, '?brokers=3&combined', seed),
    [roundsCase({ ...onThree, begin })],
    {},
    { claims: isrClaims, select: ['properties/fault-rounds[form=short]'] },
  );
  expect(otherAttemptLines(results[0])).toEqual(['Attempt 2, from round 2 on a new cluster: passed']);
});

test('with --fail-fast a crash ends the rounds', async () => {
  const { verdict, otherAttempts } = await runWithCrash(() => ({ apis: [] }), { failFast: true });
  expect([verdict, otherAttempts]).toEqual(['crash', undefined]);
});

test('a fenced write counts if it is accepted only once', async () => {
  let left = 1;
  const { failed } = await run(playing({ out: 'last', how: 'restart' }), (hasStopped) => ({
    apis: ['InitProducerId'],
    response: (body) =>
      hasStopped() && body.errorCode === 90 && left-- > 0 ? { ...body, errorCode: 0 } : body,
  }));
  expect(failed).toContain('TXN-014');
});

test('two questions fail separately under one requirement', async () => {
  const refuse = (row) => ({ ...row, errorCode: 42 });
  const left = new Set(['ListOffsets', 'OffsetCommit']);
  const { checks } = await run(playing({}), (hasStopped) => ({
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
  expect((await run({ ...playing({ out: 'next' }, { out: 'last' }, {}), config })).verdict).toBe('pass');
});

test('a situation is played on the cluster of the rounds, and looks up old records', async () => {
  const steps = [
    { do: 'round', ...simplest, until: 'clients' },
    { do: 'situation', situation: 'isolated' },
  ];
  const definition = savedCase('own/situation', onThree, steps);
  expect(await run(definition)).toMatchObject({ verdict: 'pass', faults: { kill: 1, partition: 1 } });

  const miss = (row) => (row.timestamp > 0n ? { ...row, offset: row.offset + 1n } : row);
  const { failed } = await run(definition, (hasStopped) => ({
    apis: ['ListOffsets'],
    response: (body) =>
      hasStopped() && body.topics[0].name.endsWith('compacted')
        ? withRows(body, 'topics.partitions', miss)
        : body,
  }));
  expect(failed).toEqual(['LOF-003']);
});

test('a situation does not take the late records of earlier rounds for new ones', async () => {
  const options = { claims: isrClaims, seed: 2 };
  const { results } = await simRun(await openEqualNodes(2), [roundsCase(onThree)], {}, options);
  expect(results[0].verdict).toBe('pass');
});

test('a saved scenario of majorities is played as rounds', async () => {
  const steps = [
    { do: 'leave-controller', how: 'pause' },
    { do: 'leave-two', how: 'kill', without: 'last' },
  ];
  expect(await run(savedCase('own/walk', majorities, steps))).toMatchObject({
    verdict: 'pass',
    faults: { kill: 1 },
  });
});

test.each([
  ['properties/majorities[scenario=older-log]', 'properties/fault-rounds'],
  ['properties/majorities-with-faults', 'properties/fault-rounds'],
  ['guarantees/kills-under-load', 'properties/fault-rounds-on-one-broker'],
  ['durability', 'properties/fault-rounds-on-one-broker'],
  ['replication', 'properties/fault-rounds'],
  ['replication', 'situations/links'],
])('--select %s has %s', async (pattern, id) => {
  const cases = selectCases(await loadSuite(), { select: [pattern], skip: [], reqs: [], levels: [] });
  expect(cases.map((each) => each.id)).toContain(id);
});
