import { expect, onTestFinished, test, vi } from 'vitest';
import { checkedState } from '../../conformance/judging/verdict/case-outcomes.ts';
import { buildBatch, parseBatches, specOf } from '../../conformance/wire/batch.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { briefly, casesNamed, libraryRuns, verdictsOf } from '../support/library-runs.ts';
import { smallLog } from '../support/small-log.ts';

const { options, reference, offering, wrapping, run } = await libraryRuns();

test.each([
  ['text', String],
  ['int32', (epoch) => BigInt.asIntN(32, BigInt(epoch))],
  ['uint32', (epoch) => BigInt.asUintN(32, BigInt(epoch))],
  ['floating-point numbers', Number],
])('a broker that compares its epochs as %s fails without --release', async (_, read) => {
  const call = async (name, { config, state, input }) => {
    const isStale = input.brokerEpoch !== '-1' && read(input.brokerEpoch) < read(config.brokerEpoch);
    return await reference.call(name, {
      config: { ...config, brokerEpoch: '2' },
      state,
      input: { ...input, brokerEpoch: isStale ? '1' : '2' },
    });
  };
  const results = await run({ ...reference, call }, casesNamed('decisions/leader-and-isr'));
  expect(checkedState('CTL-010', results, { profiles: ['apache'], release: newestRelease })).toBe(
    'covered-fail',
  );
});

/** The probe of a log start offset measures time. */
function stopClock(): void {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
}

const withInt64s = (value, change) =>
  JSON.parse(JSON.stringify(value), (_, each) =>
    typeof each === 'string' && /^\d+$/.test(each) ? String(change(BigInt(each))) : each,
  );

test.each([
  ['leader.replicate', 'decisions/high-watermark-of-leader'],
  ['follower.applyFetch', 'decisions/truncation'],
  ['follower.applyFetch', 'properties/cluster'],
  ['quorum.commit', 'properties/quorum'],
  ['transactions.aborted', 'markers/aborted-transactions'],
])('%s with offsets of 32 bits fails %s without naming a feature', async (operation, id) => {
  stopClock();
  const { call } = wrapping(operation, async (args, ask) =>
    withInt64s(await ask(args), (number) => BigInt.asUintN(32, number)),
  );
  const subject = { ...offering(operation), call, features: [] };
  expect(verdictsOf(await run(subject, casesNamed(id).map(briefly)))).toEqual(['fail']);
});

const passWithout = (part: string) => ({
  verdict: 'pass',
  gaps: expect.arrayContaining([expect.objectContaining({ text: expect.stringContaining(part) })]),
});

test.each([
  ['throws for another log start offset', (start) => expect(start).toBe(0), 'fails with offsets from 100'],
  ['fills its log from offset 0', (start) => vi.advanceTimersByTime(start), 'slows down'],
  ['reserves memory from offset 0', (start) => expect(start).toBeLessThan(2 ** 40), 'slows down or fails'],
])('a follower that %s passes without large offsets', async (_, prepare, reason) => {
  stopClock();
  const { call } = wrapping('follower.', async (args, ask) => {
    prepare(Number(args.config.epochs[0]?.startOffset ?? 0));
    return await ask(args);
  });
  const subject = { ...offering('follower.applyFetch'), call, features: [] };
  const results = await run(subject, casesNamed('decisions/truncation', 'properties/cluster').map(briefly));
  expect(results).toMatchObject([passWithout(reason), passWithout('any-log-start')]);
});

test.each([
  ['has ids of 16 bits', (id) => id & 0xffff, { verdict: 'fail' }],
  ['knows only the brokers 1 to 3', (id) => (id > 3 ? -1 : id), passWithout('any-broker-id')],
])('LeaderAndIsr at a broker that %s, and names no feature', async (_, stored, result) => {
  const subject = wrapping('broker.', async (args, call) => {
    const answer = await call(args);
    for (const partition of answer.state.partitions) partition.leader = stored(partition.leader);
    return answer;
  });
  expect(await run({ ...subject, features: [] }, casesNamed('decisions/leader-and-isr'))).toMatchObject([
    result,
  ]);
});

test.each([
  ['has offsets of 64 bits', (ok) => ok, { verdict: 'pass' }],
  ['has offsets of 32 bits', (ok) => withInt64s(ok, (each) => BigInt.asUintN(32, each)), { verdict: 'fail' }],
  ['has floating-point offsets', (ok) => withInt64s(ok, Number), passWithout('above 2^53')],
  [
    'always begins at 0',
    (ok) => (ok.logStartOffset ? { ...ok, logStartOffset: '0' } : ok),
    { verdict: 'inapplicable' },
  ],
])('large offsets without log.restartAt, in a log that %s', async (_, change, result) => {
  const log = await smallLog().open('', options);
  const call = async (name, args) => {
    const answer = await log.call(name, args);
    return answer.ok ? { ok: change(answer.ok) } : answer;
  };
  expect(await run({ ...log, call }, casesNamed('log/every-offset-large'))).toMatchObject([result]);
});

test.each([
  ['keeps 32 bits of a timestamp', (time) => BigInt.asIntN(32, time), { verdict: 'fail' }],
  [
    'refuses the future',
    (time) => (time < 2n ** 41n ? time : expect.unreachable()),
    passWithout('timestamps near'),
  ],
])('large timestamps in a log that %s', async (_, stored, result) => {
  const subject = wrapping('log.append', async ({ batch }, call) => {
    const spec = specOf(parseBatches(Buffer.from(batch, 'base64'))[0]);
    return await call({
      batch: buildBatch({ ...spec, baseTimestamp: stored(spec.baseTimestamp) }).toBase64(),
    });
  });
  expect(await run(subject, casesNamed('log/every-offset-timestamps'))).toMatchObject([result]);
});
