/**
 * Goal    a serious fault that strikes only once, in a round with a shared fault, fails the run.
 * Method  processes of the reference. Only the first cluster has the fault, from its first stop or kill on,
 *         so the repetition passes. `KTCK_SEED` chooses the other case of the round and the seed of the run.
 */
import { globSync, rmSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { referenceProcessAdapter } from '../../adapters/reference/reference-process-adapter.ts';
import { readReport } from '../../cli/io/read-report.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { buildBatch, readBatches, specOf } from '../../conformance/wire/batch.ts';
import { joinBytes } from '../../conformance/wire/bytes.ts';
import { withFaults } from '../support/faulty-broker.ts';
import { lineOf, repeating, seed } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-once-');

const batches = (api, side, change) => ({
  api,
  [side]: ({ records }) =>
    records?.length > 0 && {
      records: joinBytes(change(readBatches(records).batches.map(specOf)).map(buildBatch)),
    },
});
const fetched = (change) => batches('Fetch', 'response', change);
const eachRecord = (change) =>
  fetched((all) =>
    all.map((batch) => ({ ...batch, records: batch.records.map((each) => ({ ...each, ...change(each) })) })),
  );
const field = (api, name, change) => ({
  api,
  response: (row, request) => name in row && row.errorCode === 0 && { [name]: change(row, request) },
});
const listed = (timestamp, change) =>
  field('ListOffsets', 'offset', ({ offset }, { topics }) =>
    topics[0].partitions[0].timestamp === timestamp ? change(offset) : offset,
  );
const files = (pattern, change) => ({
  afterStop: (home) =>
    globSync(join(home, '**/ktck-*-restarted-0', pattern)).forEach((path) => void change(path)),
});
const withoutFirst = fetched((all) =>
  all.map((batch) =>
    batch.baseOffset === 0n ? { ...batch, lastOffsetDelta: batch.records.length - 1, records: [] } : batch,
  ),
);
const withoutSequences = batches('Produce', 'request', (all) =>
  all.map((batch) => ({ ...batch, producerId: -1n, producerEpoch: -1, baseSequence: -1 })),
);

const [restarted, deletedRecords, transactions, killedLeader] = [
  'log/restarted',
  'retention/start-persists',
  'markers/restarts[how=clean]',
  'guarantees/killed-leader',
];
const faults = [
  ['all records are lost', restarted, files('*', rmSync)],
  ['the first segment is lost', restarted, files('00000000000000000000.*', rmSync)],
  [
    'the end of each segment is lost',
    restarted,
    files('*.log', (path) => truncateSync(path, Math.max(0, statSync(path).size - 9))),
  ],
  ['the topic is lost', restarted, { ...field('ListOffsets', 'errorCode', () => 3), skipsPauses: true }],
  ['a batch is lost', restarted, withoutFirst],
  ['batches are served twice', restarted, fetched((all) => [all[0], ...all])],
  ['values are changed', restarted, eachRecord(() => ({ value: 'other' }))],
  ['keys are lost', restarted, eachRecord(() => ({ key: null }))],
  ['headers are lost', restarted, eachRecord(() => ({ headers: [] }))],
  [
    'the high watermark goes back',
    restarted,
    {
      ...field('Fetch', 'highWatermark', (row) => row.highWatermark - 1n),
      also: [listed(-1n, (offset) => offset - 1n)],
    },
  ],
  ['an offset is acknowledged again', restarted, field('Produce', 'baseOffset', () => 0n)],
  ['a retry is stored again', 'idempotence/restart[how=clean]', withoutSequences],
  ['deleted records come back', deletedRecords, listed(-2n, () => 0n)],
  ['aborted records are visible', transactions, field('Fetch', 'abortedTransactions', () => [])],
  [
    'an open transaction is visible',
    transactions,
    { ...field('Fetch', 'lastStableOffset', (row) => row.highWatermark), skipsPauses: true },
  ],
  ['the broker ends during its start', restarted, { endsAfterRequests: 0 }],
  ['the broker ends soon after its start', restarted, { endsAfterRequests: 4 }],
  ['a new leader lacks a record', killedLeader, withoutFirst],
  ['a new leader stores a retry again', killedLeader, withoutSequences],
  ['a new leader has a lower latest offset', killedLeader, listed(-1n, () => 1n)],
];

const strikingOnce = (fault) => ({
  scheme: 'reference-process',
  open: async (address, options) => {
    const sound = await referenceProcessAdapter.open(address, options);
    const faulty = withFaults(sound, [fault, ...(fault.also ?? [])]);
    let [clusters, requests, stopped] = [0, 0, undefined];
    const call = async (operation, args) => {
      if (operation === 'cluster.start') clusters++;
      if (clusters > 1) return await sound.call(operation, args);
      if (stopped === undefined) {
        const answer = await sound.call(operation, args);
        if (operation !== 'node.stop') return answer;
        stopped = args.node;
        fault.afterStop?.(options.workDirectory);
        return answer;
      }
      if (operation === 'wire.send' && requests++ === fault.endsAfterRequests)
        await sound.call('node.stop', { node: stopped, how: 'kill' });
      // A wait counts its pauses, so it times out without taking its 90 seconds.
      return await faulty.call(
        operation,
        operation === 'time.advance' && fault.skipsPauses ? { ms: 1 } : args,
      );
    };
    return { ...sound, call };
  },
});

/** Returns the cases that can run with this one. Quick tests share theirs only with each other. */
function partnersOf(victim) {
  if (victim === killedLeader) return ['guarantees/leader-epochs', 'guarantees/leader-hints'];
  if (victim === transactions) return [deletedRecords];
  if (victim === deletedRecords) return [transactions];
  return ['metadata/across-a-restart[how=clean]', 'config/deleted-topic'];
}

async function run(name, victim, fault) {
  const others = partnersOf(victim);
  const { exitCode, folder: out } = await runSubject({
    address: 'reference-process',
    adapter: strikingOnce(fault),
    selection: {
      select: [victim, others[chanceOf(seed, name)(others.length)]],
      skip: [],
      reqs: [],
      levels: [],
    },
    jobs: 4,
    seed,
    out: join(folder, name),
    progress: new Progress({ write: () => undefined }),
    argv: [],
  });
  return { exitCode, cases: readReport(out).cases };
}

test('without a fault the run passes', { timeout: 300_000 }, async () => {
  const { exitCode, cases } = await run('none', restarted, {});
  expect([exitCode, cases.map(({ verdict }) => verdict)]).toEqual([0, ['pass', 'pass']]);
});

test.each(faults)('%s', { timeout: 300_000 }, async (name, victim, fault) => {
  const { exitCode, cases } = await run(name, victim, fault);
  const context = `${cases.map(lineOf).join('\n')}\n${repeating('tests/subjects/seen-once.long.test.ts')}`;
  const failed = cases.filter(({ verdict }) => verdict === ('endsAfterRequests' in fault ? 'crash' : 'fail'));
  expect(exitCode, context).toBe(1);
  // The first failover of a run has a cluster of its own, so it is not repeated.
  expect(
    failed.map(({ otherAttempts }) => otherAttempts?.at(-1).verdict),
    context,
  ).toContain(victim === killedLeader ? undefined : 'pass');
});
