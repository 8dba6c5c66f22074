/**
 * Goal    no answer of a broker ends a run as a bug of the kit or keeps it running, and a real bug of a case
 *         is still reported.
 * Method  the simulated reference answers with missing, repeated and wrong entries. Of the cases that share a
 *         cluster one in five runs; with `KTCK_ALL_CASES=1` all do.
 */
import { describe, expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { defineCase } from '../../conformance/case.ts';
import { noTopic } from '../../conformance/driver/topics/topics.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { withChangedMessages } from '../../conformance/mutants/messages/changed-messages.ts';
import { WrongAnswers } from '../../conformance/mutants/messages/wrong-answers.ts';
import { unusableAnswers } from '../../conformance/runner/execution/unusable-answers.ts';
import {
  allProfiles,
  briefSuite,
  isCheap,
  isInSample,
  isThorough,
  limits,
  lineOf,
  repeating,
  seed,
  simRun,
} from '../support/sim-run.ts';

const suite = await briefSuite();

test('wrong answers give verdicts, and no case throws or runs for ever', limits, async () => {
  const cases = suite.filter(
    (definition) => isThorough || (isCheap(definition) && isInSample(definition, 'wrong answers', 5)),
  );
  const broker = new WrongAnswers(await openSimulated(allProfiles, '', seed));
  const faults = [];
  const { results } = await simRun(broker.subject, cases, {
    started: ({ id }) => broker.begin(`${seed} ${id}`),
    judged: (result) => {
      if (broker.isEndless || result.verdict.endsWith('-fault'))
        faults.push(`${lineOf(result)} (${broker.changed})`);
      broker.end();
    },
  });
  const command = repeating('tests/subjects/wrong-answers.long.test.ts');
  expect(faults, command).toEqual([]);
  expect(assess({ cases: results }).exitCode, command).toBe(1);
});

/**
 * The reference, with the responses of these APIs changed. It keeps its topics, as a broker does that ktck
 * did not start.
 */
async function answering(changes) {
  const limitations = Object.entries(changes).map(([api, response]) => ({ apis: [api], response }));
  return { ...withChangedMessages(await openSimulated(allProfiles), limitations), keepsTopics: true };
}

const caseOf = (run) => defineCase({ id: 'metadata/x', why: 'for this test', checks: ['META-001'], run });
const resultOf = async (changes, definition) =>
  (await simRun(await answering(changes), [definition])).results[0];
const metadata = async ({ client }, topics = []) =>
  await client.request('Metadata', 4, { topics, allowAutoTopicCreation: false });
const directories = async ({ client }) =>
  (await client.request('DescribeLogDirs', 1, { topics: null })).results;
// No check of responses notices this, as one would an empty list of brokers.
const noDirectories = { DescribeLogDirs: (body) => ({ ...body, results: [] }) };

describe('a case that throws', () => {
  const readsDirectory = async (context) =>
    context.expect('META-001', (await directories(context))[0].errorCode).equals(0);

  test('is a bug of the kit if it also throws on right answers', async () => {
    const mistyped = caseOf(async (context) => (await directories(context)).resultz[0]);
    expect((await resultOf({}, mistyped)).verdict).toBe('kit-fault');
    expect((await resultOf(noDirectories, mistyped)).verdict).toBe('kit-fault');
  });

  test('is inconclusive, and names the last response, if only the subject makes it throw', async () => {
    const { verdict, reason } = await resultOf(noDirectories, caseOf(readsDirectory));
    expect(verdict).toBe('inconclusive');
    expect(reason).toContain(`${unusableAnswers}, the last of them to DescribeLogDirs v1`);
  });

  test('is repeated on a reference with its optional settings', async () => {
    const needsSetting = caseOf(async (context) => {
      const topics = [{ name: context.topicName(), numPartitions: -1, replicationFactor: -1 }];
      const created = await context.client.call('CreateTopics', 5, { topics, timeoutMs: 5_000 });
      if (created.topics[0].numPartitions !== 3) throw new Error('the setting is not in effect');
      await readsDirectory(context);
    });
    const definition = { ...needsSetting, optionalConfig: { 'num.partitions': '3' } };
    expect((await resultOf(noDirectories, definition)).verdict).toBe('inconclusive');
  });

  test('fails if a check had failed before', async () => {
    const counts = caseOf(async (context) => {
      context.expect('META-001', (await directories(context)).length).equals(1);
      await readsDirectory(context);
    });
    expect((await resultOf(noDirectories, counts)).verdict).toBe('fail');
  });

  test('fails if the response lacks an entry that the request named', async () => {
    const readsTopic = caseOf(async (context) => {
      const { topics } = await metadata(context, [{ name: 'absent' }]);
      context.expect('META-001', topics[0].errorCode).equals(3);
    });
    const result = await resultOf({ Metadata: (body) => ({ ...body, topics: [] }) }, readsTopic);
    expect(lineOf(result)).toBe(
      'metadata/x: fail: topics of the Metadata response is [], expected an entry for "absent"',
    );
  });
});

test('a case that checks nothing because a list is empty is no bug of the kit', async () => {
  const loops = caseOf(async (context) => {
    for (const { errorCode } of await directories(context)) context.expect('META-001', errorCode).equals(0);
  });
  expect((await resultOf(noDirectories, loops)).verdict).toBe('inconclusive');
});

test('groups/heartbeats fails if every member is told that it is the leader', async () => {
  const changes = { JoinGroup: (body) => ({ ...body, leader: body.memberId }) };
  const result = await resultOf(
    changes,
    suite.find(({ id }) => id === 'groups/heartbeats'),
  );
  expect(lineOf(result)).toContain('fail: JoinGroup has reported each of three members as the leader');
});

describe('a broker that refuses to create or delete topics', () => {
  const refusing = (field) => (body) => ({
    ...body,
    [field]: body[field].map((row) => ({ ...row, errorCode: -1 })),
  });
  const creates = caseOf(async ({ client, topicName, expect: checked }) => {
    topicName('group');
    await client.createTopic(topicName('topic'));
    checked('META-001', 0).equals(0);
  });

  test('gives one reason with the error code', async () => {
    const result = await resultOf({ CreateTopics: refusing('topics') }, creates);
    expect(lineOf(result)).toBe(`metadata/x: fail: ${noTopic}: UNKNOWN_SERVER_ERROR (-1)`);
  });

  test('has only existing topics named as left behind', async () => {
    const noDeletion = (body) => ({ ...body, apiKeys: body.apiKeys.filter(({ apiKey }) => apiKey !== 20) });
    const { leftovers } = await simRun(await answering({ ApiVersions: noDeletion }), [creates]);
    expect(leftovers).toEqual([expect.stringMatching(/-topic$/)]);

    const openAnother = async () => await answering({ ApiVersions: noDeletion });
    for (const facts of [{ openAnother }, { discardsStorage: true }])
      expect((await simRun({ ...(await openAnother()), ...facts }, [creates])).leftovers).toEqual([]);
  });
});
