/**
 * Tests what the author of one mechanism reads: its failures, its result, and the help for its operations.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { explanationOf } from '../../cli/commands/explain.ts';
import { offerRows } from '../../cli/explain/library-offer.ts';
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { linesOf } from '../../conformance/reports/entry-text.ts';
import { statementOf } from '../../conformance/reports/statement.ts';
import { endAll, start } from '../support/children.ts';
import { briefly, casesNamed, libraryRuns } from '../support/library-runs.ts';
import { logBugs, smallLog } from '../support/small-log.ts';

const { workDirectory, options, wrapping, run } = await libraryRuns();
afterAll(endAll);

/** The observed lines of the first entry, which must have exactly one mark. */
async function entryOf(subject: LibrarySubject, caseId: string): Promise<string> {
  const [first] = entriesOf({ cases: await run(subject, casesNamed(caseId).map(briefly)) });
  const entry = linesOf(first)
    .observed.map(({ label, text }) => `${label} ${text}`)
    .join('\n');
  expect(entry.match(/<- here/g), entry).toHaveLength(1);
  return entry;
}

test('a leader that drops its proposal after a timeout commits too much', async () => {
  const subject = wrapping('leader.replicate', async (args, call) => {
    for (const event of args.input) if (event.errorCode === 7) event.errorCode = 107;
    return await call(args);
  });
  expect(await entryOf(subject, 'decisions/isr-at-leader')).toContain(
    'the controller answers REQUEST_TIMED_OUT',
  );
});

test('heartbeats are listed up to the wrong response', async () => {
  const subject = wrapping('controller.heartbeats', async (args, call) => {
    const answer = await call(args);
    if (answer.response.length === 7) answer.response[4].shouldShutDown = true;
    return answer;
  });
  expect(await entryOf(subject, 'decisions/heartbeats')).toMatch(
    /\nBefore partition .*(\nHeartbeat .*){5}shouldShutDown <- here$/,
  );
});

test('a model lists its steps, and then the wrong decision', async () => {
  const subject = wrapping('controller.expireSession', async (args, call) => {
    const answer = await call(args);
    answer.state.partition.partitionEpoch = args.state.partition.partitionEpoch;
    return answer;
  });
  expect(await entryOf(subject, 'properties/cluster')).toMatch(
    /\nStep 1 .*\nSent controller.expireSession .*\nAfter /s,
  );
});

test('a cleaner that spares future timestamps without a lag is shown the segment', async () => {
  const subject = wrapping(
    'log.compact',
    async (args, call) =>
      await call({
        ...args,
        minCompactionLagMs: args.minCompactionLagMs === '0' ? '1' : args.minCompactionLagMs,
      }),
  );
  expect(await entryOf(subject, 'compaction/one-round')).toMatch(
    /max timestamp \d+.*<- here: this segment should have been cleaned/,
  );
});

test('the model of the cleaner marks the batch that was removed too early', async () => {
  const subject = wrapping(
    'log.compact',
    async (args, call) => await call({ ...args, minCompactionLagMs: '0' }),
  );
  expect(await entryOf(subject, 'properties/cleaner')).toMatch(/\nSegment .* <- here.*\nReturned /s);
});

test('a wrong index is named, and its entries are decoded', async () => {
  const subject = wrapping('index.build', async (args, call) => {
    const answer = await call(args);
    const timeIndex = Buffer.from(answer.timeIndex, 'base64');
    timeIndex.writeBigInt64BE(timeIndex.readBigInt64BE() - 1n);
    return { ...answer, timeIndex: timeIndex.toString('base64') };
  });
  expect(await entryOf(subject, 'properties/indexes')).toMatch(
    /\nReturned timeIndex: \d+ at offset \d+ <- here$/,
  );
});

test('a wrong list of epochs is shown with the two changes that matter', async () => {
  const subject = wrapping('leaderEpochs.update', async ({ changes }, call) => {
    const isRepeated = ({ leaderEpoch }, at) =>
      leaderEpoch >= 0 && changes[at - 1]?.leaderEpoch === leaderEpoch;
    return await call({ changes: changes.filter((change, at) => !isRepeated(change, at)) });
  });
  expect((await entryOf(subject, 'log/leader-epochs')).match(/\nSent changes/g)).toHaveLength(2);
});

test('a failure of a log lists the appends, the kill, the damage and the reopening', async () => {
  expect(await entryOf(await smallLog(logBugs[0]).open('', options), 'properties/log-with-faults')).toMatch(
    /log\.append 2 records.*the process is killed\n.*of the last .*log\.open/s,
  );
});

test('a library with one function gets the result of that function, and of no feature', async () => {
  const [adapter, out] = [join(workDirectory, 'epochs.mjs'), join(workDirectory, 'epochs')];
  writeFileSync(
    adapter,
    `import { referenceLibrary } from '${new URL('../../adapters/reference-library/reference-library.ts', import.meta.url)}';
    const open = async (...given) => ({ ...(await referenceLibrary.open(...given)), operations: new Set(['leaderEpochs.update']) });
    export default { adapterVersion: 1, scheme: 'epochs', open };`,
  );
  const { status, stdout, stderr } = await start(['run', '--adapter', adapter, '--out', out]).ended;
  expect(status, stderr).toBe(0);
  expect(stdout + stderr).toMatch(/✓ Leader epochs +1 of 1 requirement met\n +leaderEpochs.update\n/);
  expect(stdout + stderr).not.toContain('Storage');
  expect(statementOf(JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')))).toMatchObject({
    summary: expect.stringContaining('library with 1 operation. Requirements met'),
    features: [],
    mechanisms: [{ title: 'Leader epochs', state: 'passed' }],
  });
}, 60_000);

test('explain knows the operations, and the chapters lead to them', async () => {
  expect(await explanationOf('leader.replicate')).toMatch(
    /REQUEST_TIMED_OUT.*24-isr\.md.*decisions\/isr-at-leader/s,
  );
  expect(await explanationOf('compaction')).toContain('log.compact');
});

test('the next operation completes a mechanism that the library has begun', () => {
  const rows = offerRows(new Set(['log.compact']));
  expect(rows[0]).toEqual(['offers', 'Log cleaner: log.compact']);
  expect(rows.at(-1)[1]).toMatch(/^offsetMap\.lookup /);
});
