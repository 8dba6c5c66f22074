/**
 * Goal    generated requests show wrong fields and ended brokers, nothing between equal brokers, and leave a
 *         cluster as it was.
 * Method  the simulated reference, behind wrappers.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { requirementsAbout } from '../../cli/compare/comparison-text.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { Transcript } from '../../conformance/driver/client/transcript.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { withChangedMessages } from '../../conformance/mutants/messages/changed-messages.ts';
import { Comparison, sequencesOf, withRecorders } from '../../conformance/properties/compare/compare.ts';
import { apiSets, generatedApis } from '../../conformance/properties/requests/api-sets.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { whyFree } from '../../spec/free-fields.ts';
import { apiKeys } from '../../spec/protocol/api-keys.ts';
import { readFields } from '../../tools/mutants/score/field-record.ts';
import { allProfiles, everyNth, isThorough, repeating, seed } from '../support/sim-run.ts';

const again = repeating('tests/subjects/compare.long.test.ts');

const started = async (brokers = 1, own = seed) =>
  await startCluster(await openSimulated(allProfiles, '', own), {
    config: {},
    brokers,
    release: allProfiles.release,
    secured: true,
  });

let runs = 0;

/** Ends at the first difference. */
const compared = async (sessions, sequences, isAccepted = () => false) =>
  await withRecorders(sessions, `ktck-${runs++}-`, async ({ record, sharedSettings }) => {
    const comparison = new Comparison({ record, isAccepted });
    for await (const steps of sequences.call?.(null, await sharedSettings()) ?? sequences) {
      await comparison.add(steps);
      if (comparison.differences.length > 0) break;
    }
    return comparison;
  });

async function contentsOf(session) {
  const client = new KafkaClient(session, new Transcript());
  const { topics } = await client.call('Metadata', 12, { topics: null });
  const anyAcl = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  return [
    topics.filter(({ isInternal }) => !isInternal),
    await client.call('ListGroups', 4, {}),
    await client.call('ListTransactions', 0, { stateFilters: ['Ongoing'] }),
    await client.call('ListConfigResources', 1, { resourceTypes: [32] }),
    await client.call('DescribeClientQuotas', 1, {}),
    await client.call('DescribeUserScramCredentials', 0, { users: null }),
    await client.call('DescribeAcls', 3, {
      ...anyAcl,
      resourceNameFilter: null,
      principalFilter: null,
      hostFilter: null,
    }),
  ];
}

test.each([1, 3])(
  'equal clusters of %i brokers show no difference, and are left as they were',
  async (brokers) => {
    const sessions = [await started(brokers), await started(brokers, seed + 1)];
    const client = new KafkaClient(sessions[0], new Transcript());
    await client.createTopic('orders');
    const before = await contentsOf(sessions[0]);
    const { differences, unrepeated, gaps, counts } = await compared(sessions, (settings) =>
      sequencesOf(everyNth(2 * brokers, apiSets), 1, seed, settings),
    );
    expect([...differences, ...unrepeated, ...gaps], again).toEqual([]);
    expect(counts.compared).toBeGreaterThan(isThorough ? 80 : 0);
    await client.sleep(1_000);
    expect(await contentsOf(sessions[0]), again).toEqual(before);
  },
);

test.each([
  ['ends', { closed: true }],
  ['hangs', { timedOut: true }],
])('a broker that %s is reported with the request', async (_, silence) => {
  const session = await started();
  let isSilent = false;
  const call = async (name, args) => {
    isSilent ||=
      name === 'wire.send' && Buffer.from(args.bytes, 'base64').readInt16BE(4) === apiKeys.ListGroups;
    return isSilent && name === 'wire.receive' ? { ok: silence } : await session.subject.call(name, args);
  };
  const steps = ['Metadata', 'ListGroups', 'Fetch'].map((api) => ({ do: api, request: {} }));
  const { differences, isOver } = await compared(
    [{ ...session, subject: { ...session.subject, call } }, await started()],
    [steps],
  );
  expect(differences).toMatchObject([{ field: 'ListGroups', harm: 'ended', steps: steps.slice(0, 2) }]);
  expect(isOver).toBe(true);
});

test('a step with an accepted refusal is left out, so that later steps are compared', async () => {
  const sessions = [await started(), await started()];
  const create = { do: 'CreateTopics', request: { topics: [{ name: '@topic-new' }] } };
  const steps = [create, { do: 'Metadata', request: { topics: [{ name: '@topic-new' }] } }];
  // The names of the second subject exist already.
  const client = new KafkaClient(sessions[1], new Transcript());
  for (const run of [runs, runs + 1]) await client.createTopic(`ktck-${run}-000000-topic-new`);
  const refused = await compared(sessions, [steps], ({ harm }) => harm === 'refusal');
  expect([refused.differences, refused.hardlyCompared, refused.counts.compared]).toEqual([[], [], 1]);
  const { hardlyCompared } = await compared(sessions, [steps]);
  expect(hardlyCompared).toEqual([{ api: 'Metadata', compared: 0, sent: 1 }]);
});

test('an interruption ends the wait for a silent broker', async () => {
  const session = await started();
  const interruption = new AbortController();
  const call = async (name, args) => {
    if (name === 'wire.send' && Buffer.from(args.bytes, 'base64').readInt16BE(4) === apiKeys.ListGroups)
      interruption.abort();
    const isSilent = interruption.signal.aborted && name === 'wire.receive';
    return await (isSilent ? new Promise(() => undefined) : session.subject.call(name, args));
  };
  const sessions = [{ ...session, subject: { ...session.subject, call } }, await started()];
  const work = ({ record }) => record([{ do: 'ListGroups', request: {} }]);
  const [{ ending }] = await withRecorders(sessions, 'ktck-cut-', work, interruption.signal);
  expect(ending).toMatchObject({ isGone: false, why: expect.stringContaining('after the interruption') });
});

test.each([
  ['CreateTopics.topics.configs', ['absent', '{name: a}'], []],
  ['Heartbeat.errorCode', ['NONE', 'INVALID_REQUEST'], []],
  ['DeleteGroups.results.errorCode', ['NONE', 'NON_EMPTY_GROUP'], [expect.stringMatching(/^G\w\w-\d+ /)]],
])('a difference in %s names only the requirements that are about it', (field, values, named) => {
  expect(requirementsAbout({ field, values }).slice(0, 1)).toEqual(named);
});

/** Draws from the fields that are not free. */
function drawnFields(count) {
  const all = Object.keys(readFields().fields).filter(
    (field) => generatedApis.includes(field.split('.')[0]) && !whyFree(field),
  );
  const below = chanceOf(1, 'fields');
  return Array.from({ length: count }, () => all.splice(below(all.length), 1)[0]);
}

test('a wrong field of a response is shown', async () => {
  const fields = isThorough
    ? drawnFields(100)
    : ['JoinGroup.leader', 'Produce.responses.partitionResponses.baseOffset'];
  const [one, other] = [await started(), await started()];
  const missed = [];
  for (const field of fields) {
    const mutant = {
      ...one,
      subject: withChangedMessages(one.subject, [limitationNamed(`wrong:${field}:other`)]),
    };
    const [api] = field.split('.');
    const ofApi = apiSets.filter(({ apis }) => api in apis);
    const { differences } = await compared([mutant, other], sequencesOf(ofApi, 3, 1));
    if (differences.length === 0) missed.push(field);
  }
  expect(missed.length, missed.join(', ')).toBeLessThanOrEqual(fields.length / 10);
});
