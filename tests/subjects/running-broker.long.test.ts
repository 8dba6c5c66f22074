/**
 * Goal    an address is enough for a fair verdict: known bugs are named, and count unless the broker derives
 *         from their release; waits come from the broker's settings.
 * Method  simulated brokers with default settings, which ktck can neither start nor configure.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { endingText } from '../../cli/run/run-ending.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { described } from '../../cli/subjects/stated-facts.ts';
import { anyAdapterFor } from '../../cli/subjects/subjects.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { formats } from '../../conformance/reports/formats/formats.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { advertisedVersions } from '../../spec/protocol/api-keys.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const out = folderOfFile('ktck-running-');
const screen = { columns: 300, isTTY: false, colour: false, write() {} };
const address = 'tcp:127.0.0.1:9092';

const advertising = (broker) => {
  const apiKeys = [...advertisedVersions(broker)].map(([apiKey, { min, max }]) => ({
    apiKey,
    minVersion: min,
    maxVersion: max,
  }));
  return { apis: ['ApiVersions'], response: (body) => ({ ...body, apiKeys }) };
};

/** The end of the description by which the code of Apache Kafka is recognised. */
const apacheWords = {
  apis: ['DescribeConfigs'],
  response: (body) =>
    withRows(body, 'results.configs', (row) =>
      row.name === 'num.io.threads' ? { ...row, documentation: 'Work which may include disk I/O' } : row,
    ),
};

async function run(
  simulated,
  select,
  { versions, words = [apacheWords], file = {}, isStarted, ...flags } = {},
) {
  const open = async (_, options) => {
    const inner = await (await anyAdapterFor(simulated)).open(simulated, options);
    const { openAnother: _another, ...subject } = withLimitations(
      inner,
      versions ? [advertising(versions), ...words] : [],
      1,
    );
    const capabilities = isStarted ? subject.capabilities : new Set(['wire', 'time']);
    return described({ ...subject, address, capabilities }, file);
  };
  const outcome = await runSubject({
    address,
    adapter: { open },
    out,
    briefly: true,
    selection: { select, skip: ['metadata/usable-versions'], reqs: [], levels: [] },
    progress: new Progress(screen),
    argv: ['run'],
    ...flags,
  });
  return { ...outcome, text: endingText(outcome, screen) };
}

describe('a failure with the signature of a known bug', () => {
  const runBug = (options) =>
    run('builtin:mutant/LOF-003-e', ['compaction/search-past-empty-segment'], options);
  const versions = '4.3.1-kraft';

  test('counts on another broker, and every format names the bug and its releases', async () => {
    const { exitCode, text, report } = await runBug();
    expect(exitCode).toBe(1);
    const page = readFileSync(join(out, 'report.html'), 'utf8');
    for (const each of [text, page, formats.junit(report), formats.markdown(report)])
      expect(each).toContain('FAULT-8 of Apache Kafka, from 2.8 to before 4.5');
    expect(text).toContain('--derived-from RELEASE');
  });

  test.each([
    [{ versions }, 0, 'is taken for Apache Kafka 4.3.1'],
    [{ versions, isStarted: true }, 0, 'is taken for Apache Kafka 4.3.1'],
    [{ versions, words: [] }, 1, 'FAULT-8 of Apache Kafka'],
    [{ versions, words: [], isStarted: true }, 1, 'FAULT-8 of Apache Kafka'],
    [{ derivedFrom: '4.3.0' }, 0, 'known bugs of Apache Kafka 4.3.0'],
    [{ file: { derivedFrom: '4.3.0' } }, 0, 'known bugs of Apache Kafka 4.3.0'],
    [{ derivedFrom: '2.7.0', release: '4.3.1' }, 1, 'FAULT-8 of Apache Kafka'],
    [{ versions, file: { derivedFrom: 'none' } }, 1, 'FAULT-8 of Apache Kafka'],
    [{ versions, file: { derivedFrom: '4.3.1' }, derivedFrom: 'none' }, 1, 'FAULT-8 of Apache Kafka'],
  ])('with %j exits with %i', async (options, code, sentence) => {
    const { exitCode, text } = await runBug(options);
    expect(text).toContain(sentence);
    expect(exitCode).toBe(code);
  });
});

test.each([
  [{ versions: '4.3.1-kraft' }, 'FAULT-8', []],
  [{ derivedFrom: '4.3.1' }, undefined, expect.arrayContaining(['FAULT-8', 'FAULT-28'])],
])('with %j, a generated case shows %s, and avoids %j', async (options, shown, avoided) => {
  const select = ['situations/admin[situation=moved-leader]'];
  const { exitCode, report } = await run('builtin:mutant/LOF-003-e', select, {
    ...options,
    isStarted: true,
    seed: 1,
  });
  const [{ knownFault, gaps = [] }] = report.cases;
  expect([exitCode, knownFault?.id, gaps.flatMap(({ knownBug }) => knownBug ?? [])]).toEqual([
    0,
    shown,
    avoided,
  ]);
});

test('another bug counts on a broker that is taken for Apache Kafka', async () => {
  const { exitCode, text, report } = await run('builtin:mutant/CMP-001-a', ['compaction/last-value-stays'], {
    versions: '4.3.1-kraft',
  });
  expect(exitCode).toBe(1);
  expect(text).not.toContain('FAULT-');
  expect(assess(report).nextStage).toBeUndefined();
});

test.each([
  [{}, '3.9.2'],
  [{ derivedFrom: 'none' }, '3.9.2'],
  [{ release: '4.3.1' }, '4.3.1'],
])('with %j, a broker with the versions of 3.9.2 is tested as %s', async (flags, release) => {
  const { report } = await run('builtin:reference', ['protocol/correlation-ids'], {
    versions: '3.9.2-kraft',
    ...flags,
  });
  expect(report.header.subject.claims.release).toBe(release);
});

test('no stage is advised for one failure that is not a first test', async () => {
  const { exitCode, report } = await run('builtin:mutant/PRD-002-a', ['produce/invalid-acks']);
  expect(exitCode).toBe(1);
  expect(assess(report).nextStage).toBeUndefined();

  const [failed] = report.cases;
  const cases = [failed, { ...failed, caseId: 'produce/bad-checksum' }];
  expect(assess({ ...report, cases }).nextStage.text).toContain('and 1 more pass');
});

test.each([
  [{}, ['pass', expect.stringContaining('add --max-wait 5m')]],
  [{ maxWait: 300_000 }, ['pass', 'pass']],
  [
    { maxWait: 1_000, file: { waits: { retentionMs: 300_000 } } },
    [expect.stringContaining('add --max-wait 15s'), 'pass'],
  ],
])('with %j, the settings decide whether compaction and retention are tested', async (options, expected) => {
  const ids = ['compaction/last-value-stays', 'retention/by-age'];
  const { report } = await run('builtin:reference', ids, options);
  const results = ids.map((id) => report.cases.find(({ caseId }) => caseId === id));
  expect(results.map(({ verdict, reason }) => reason ?? verdict)).toEqual(expected);
});

test('--max-wait is refused for a broker that ktck starts', async () => {
  const running = run('builtin:reference', ['retention/by-age'], { isStarted: true, maxWait: 1_000 });
  await expect(running).rejects.toThrow('only for a broker that already runs');
});
