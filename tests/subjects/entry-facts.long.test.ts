/**
 * Goal    an entry shows the request and the events of its own failure, and its facts follow from them. No
 *         test waits for a state that an error or an exit has ruled out.
 * Method  simulated brokers with one bug each, which the runner takes for real processes.
 */
import { expect, onTestFinished, test } from 'vitest';
import { loadMutants, openMutant } from '../../adapters/reference/mutant-adapter.ts';
import { defineCase } from '../../conformance/case.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { thresholds } from '../../conformance/driver/thresholds.ts';
import { asReal } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { linesOf } from '../../conformance/reports/entry-text.ts';
import { timelineEvidence } from '../../conformance/runner/execution/timeline-evidence.ts';
import { untilServed } from '../../conformance/testkit/records/list-offsets.ts';
import { oneRecordBatch } from '../../conformance/testkit/records/waiting-fetch.ts';
import { CORRUPT_MESSAGE } from '../../spec/protocol/generated/error-codes.ts';
import { isrClaims } from '../support/equal-nodes.ts';
import { faultyBroker } from '../support/faulty-broker.ts';
import { briefSuite, seed, simRun } from '../support/sim-run.ts';

const suite = await briefSuite();
const casesNamed = (...ids: string[]) => suite.filter(({ id }) => ids.includes(id));
const store = { store: () => ({ path: 'evidence', sha256: '' }) };

async function brokerWith(bug): Promise<Subject> {
  const subject = await openMutant({ id: 'planted', ...bug }, 'builtin:mutant/planted', seed);
  onTestFinished(subject.stop);
  return subject;
}

/**
 * Runs the cases, and returns the entries, the longest simulated time of a cluster, and the started nodes.
 */
async function entriesAfterRun(inner: Subject, cases) {
  let longestMs = 0;
  const started: number[] = [];
  const call: Subject['call'] = async (operation, args) => {
    longestMs = Math.max(longestMs, inner.virtualMs!());
    if (operation === 'node.start') started.push(args.node);
    return await inner.call(operation, args);
  };
  const keepEvidence = (run) => timelineEvidence(run, store, false);
  const { results } = await simRun(
    asReal({ ...inner, call }),
    cases,
    { keepEvidence },
    { claims: isrClaims },
  );

  const entries = entriesOf({ cases: results }).map((entry) => ({
    ...entry,
    ...Object.fromEntries(
      Object.values(linesOf(entry))
        .flat()
        .map(({ label, text }) => [label, text]),
    ),
    events: entry.timeline?.lines.map(({ who, text }) => `${who} ${text}`),
  }));
  return { entries, longestMs, started };
}

const refusesSmallFetches = async (): Promise<Subject> =>
  await faultyBroker([
    {
      api: 'Fetch',
      when: ({ body }) => body.topics[0]?.partitions[0]?.partitionMaxBytes < 61,
      response: ({ records }) =>
        records?.length > 0 && { errorCode: CORRUPT_MESSAGE, records: new Uint8Array(0) },
    },
  ]);

test.each([
  [['index/across-restarts']],
  [['index/across-restarts', 'fetch/backlog']],
  [['index/across-restarts', 'fetch/backlog', 'index/every-offset-and-time']],
])('a refused Fetch has one entry with its request in %j, and is not repeated', async (ids) => {
  const { entries, longestMs } = await entriesAfterRun(await refusesSmallFetches(), casesNamed(...ids));

  expect(entries).toMatchObject([
    {
      failures: ids.length,
      Sent: expect.stringMatching(/^Fetch .*partitionMaxBytes: \d\d?}/),
      Received: expect.stringContaining('CORRUPT_MESSAGE'),
    },
  ]);
  expect(longestMs).toBeLessThan(thresholds.recoveryMs);
});

const restartsEmptyLogAtZero = {
  file: 'reference/storage/log/load-log.ts',
  from: 'if (loaded.logEndOffset >= loaded.logStartOffset) return loaded;',
  to: `if (loaded.logEndOffset > loaded.logStartOffset || loaded.logEndOffset === 0) return loaded;
    options = { ...options, logStartOffset: 0 };`,
};

const emptiedLog = defineCase({
  id: 'log/emptied',
  why: 'A log without records must keep its end.',
  checks: ['PRD-007'],
  needs: ['restart'],
  destructive: true,

  async run({ client, cluster, expect: check, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    for (let count = 0; count < 5; count++)
      await client.store(topic, 0, await oneRecordBatch(client, Uint8Array.of(count)));
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset: 5n }] }];
    await client.call('DeleteRecords', 1, { topics, timeoutMs: 15_000 });
    // These responses are nearer to the failure than the deletion.
    for (let time = 1n; time < 9n; time++) await client.listOffset(topic, 0, time);

    await cluster.restart(await client.leaderOf(topic), 'clean');
    await untilServed(client, topic);
    const { baseOffset } = await client.store(topic, 0, await oneRecordBatch(client, Uint8Array.of(5)));
    check('PRD-007', baseOffset, 'offset of the next record', 'offset').equals(5n);
  },
});

test('an end that goes back below the start of a log is shown with the deletion', async () => {
  const { entries } = await entriesAfterRun(await brokerWith(restartsEmptyLogAtZero), [emptiedLog]);

  expect(entries[0]!.events).toEqual(
    expect.arrayContaining([
      'node 1 answers DeleteRecords: the log starts at offset 5',
      'node 1 is stopped cleanly',
      expect.stringMatching(/^node 1 acknowledges offset 0 again/),
    ]),
  );
  expect(entries[0]!.Facts).toContain('to offset 5, and its end has then gone back to offset 0.');
  expect(entries[0]!.Facts).not.toContain('had offset 0 before its restart');
});

const endsAtDeletion = {
  file: 'reference/cluster/metadata/apply.ts',
  from: 'removeTopic(image, record.value.topicId, delta);',
  to: "throw new TypeError('the topic has no partitions');",
};

const startAfterDeletion = defineCase({
  id: 'controller/start-after-deletion',
  why: 'A broker must start after a topic was deleted in its absence.',
  checks: ['TOP-010'],
  nodes: 3,
  needs: ['restart'],
  destructive: true,

  async run({ client, cluster, expect: check, topicName }) {
    const [first, , absent] = cluster.nodes;
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });
    await cluster.stop(absent!, 'clean');
    const connection = await client.connect(first);
    await connection.send('DeleteTopics', 5, { topicNames: [topic], timeoutMs: 15_000 });
    await client.sleep(100);

    await cluster.start(absent!);
    check('TOP-010', true, 'the broker has started').equals(true);
  },
});

test('the exit of a controller ends the waits, and has one entry with its request', async () => {
  const cases = [
    ...casesNamed('controller/made-again-with-replicas', 'guarantees/agreement'),
    startAfterDeletion,
  ];
  const { entries, longestMs, started } = await entriesAfterRun(await brokerWith(endsAtDeletion), cases);

  expect(entries).toMatchObject([
    { verdict: 'crash', failures: 3, Found: 'node 4 is gone: TypeError: the topic has no partitions' },
  ]);
  for (const { result } of entries[0]!.members) {
    const { lines } = result!.evidence.find(({ account }) => account)!.account!;
    expect(lines.map(({ text }) => text)).toContainEqual(expect.stringMatching(/^is sent DeleteTopics v\d/));
  }
  expect(started).not.toContain(3);
  expect(longestMs).toBeLessThan(thresholds.recoveryMs);
});

test('a follower that joins too early is named, and a leader that serves is not called lost', async () => {
  const mutant = (await loadMutants()).find(({ id }) => id === 'GUA-014-a');
  const { entries } = await entriesAfterRun(await brokerWith(mutant), casesNamed('isr/joining-follower'));

  expect(entries.map(({ Facts }) => Facts)).toEqual([
    'Node 1 has joined the ISR before it had the acknowledged offset 0: its last Fetch was at offset 0.',
  ]);
});
