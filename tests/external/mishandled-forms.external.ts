/**
 * Where a real application fails on a broker that mishandles one recorded form, a run without real clients
 * exits with 1.
 *
 * Shape   It draws 100 brokers by `--seed`, and runs only the cases of known clients on them. The real
 *         applications run on those that pass, or with `--all` on each one.
 */
import { parseArgs } from 'node:util';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { Permits } from '../../conformance/driver/permits.ts';
import type { Session } from '../../conformance/driver/subject/session.ts';
import { hasFailed } from '../../conformance/judging/attempts.ts';
import type { StructChange } from '../../conformance/mutants/messages/struct-changes.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { clientFeatureCase } from '../../conformance/testkit/emulated-clients/client-feature-case.ts';
import type { ClientFeature } from '../../conformance/testkit/emulated-clients/client-features.ts';
import { knownClients } from '../../conformance/testkit/emulated-clients/clients.ts';
import { formsOf } from '../../conformance/testkit/emulated-clients/forms.ts';
import {
  decodeRecording,
  type RecordedRequest,
  recordings,
} from '../../conformance/testkit/emulated-clients/recorded.ts';
import { recordedCase } from '../../conformance/testkit/emulated-clients/recorded-case.ts';
import { buildBatch, parseBatches, specOf } from '../../conformance/wire/batch.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { errorCodes } from '../../spec/protocol/errors.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { at } from '../real-clients/features/generated-brokers.ts';
import { tryOnNewTopic } from '../real-clients/features/real-clients.ts';
import { withSubject } from '../real-clients/features/young-brokers.ts';
import { conclude } from '../support/external-session.ts';
import { faultyBroker, withFaults } from '../support/faulty-broker.ts';
import { simRun } from '../support/sim-run.ts';

/** The test fails if real applications break on more than `mostMissed` of the brokers that the cases pass. */
const [brokers, mostMissed] = [100, 2];
const { values } = parseArgs({
  options: { seed: { type: 'string', default: '1' }, all: { type: 'boolean' } },
});

const withoutValues = (records: Uint8Array): Uint8Array => {
  const spec = specOf(parseBatches(records)[0]!);
  return buildBatch({ ...spec, records: spec.records!.map((record) => ({ ...record, value: '' })) });
};

const ways: Readonly<Record<string, Omit<StructChange, 'api'>>> = {
  refuses: {
    response: (row) =>
      Object.fromEntries(
        ['errorCode', 'partitionErrorCode']
          .filter((key) => key in row)
          .map((key) => [key, errorCodes.INVALID_REQUEST]),
      ),
  },
  'returns empty lists for': {
    response: (row) =>
      Object.fromEntries(
        Object.entries(row).flatMap(([key, value]) => (Array.isArray(value) ? [[key, []]] : [])),
      ),
  },
  'stores something else for': {
    request: ({ records, committedOffset, committed, assignment }): Tree => ({
      ...(records instanceof Uint8Array && { records: withoutValues(records) }),
      ...(typeof committedOffset === 'bigint' && { committedOffset: committedOffset + 1n }),
      ...(typeof committed === 'boolean' && { committed: !committed }),
      ...(assignment instanceof Uint8Array && { assignment: new Uint8Array(0) }),
    }),
  },
};
const storing = /^(Produce|(Txn)?OffsetCommit|EndTxn|SyncGroup)$/;

interface Broker {
  readonly name: string;
  readonly fault: StructChange;
  /** The recorded requests with its form. */
  readonly senders: readonly RecordedRequest[];
}

function drawBrokers(): Broker[] {
  const random = chanceOf(Number(values.seed), 'forms');
  const requests = recordings.map(decodeRecording).map((request) => ({ request, forms: formsOf(request) }));
  const all = [...new Set(requests.flatMap(({ forms }) => forms))];
  return Array.from({ length: brokers }, () => {
    const form = all.splice(random(all.length), 1)[0]!;
    const senders = requests.flatMap(({ request, forms }) => (forms.includes(form) ? request : []));
    const { api } = senders[0]!;
    const [way, change] = Object.entries(ways)[random(storing.test(api) ? 3 : 2)]!;
    const when: StructChange['when'] = (request) => formsOf(request).includes(form);
    return { name: `${way} ${form}`, fault: { api, when, ...change }, senders };
  });
}

/** The cases are a part of each whole run. */
async function failsWithoutClients({ fault, senders }: Broker): Promise<boolean> {
  const claims = { profiles: ['protocol'], release: newestRelease } as const;
  for (const { feature, api, version, client } of senders) {
    const cases = [recordedCase(feature), clientFeatureCase(feature)];
    const select = [`${cases[0]!.id}[request=${api} v${version}]`, `${cases[1]!.id}[client=${client}]`];
    const { results } = await simRun(
      await faultyBroker([fault]),
      cases,
      {},
      { claims, select, skipsRestarts: true },
    );
    if (results.some(hasFailed)) return true;
  }
  return false;
}

/** The applications that send most forms of an API that belongs to another feature. */
const applicationsOf = (feature: ClientFeature): ClientFeature[] =>
  feature === 'connect' || feature === 'consume' ? [feature, 'groups'] : [feature];

async function realFailure(session: Session, { fault, senders }: Broker): Promise<string | undefined> {
  for (const [client, feature] of new Map(senders.map((each) => [each.client, each.feature])))
    for (const application of applicationsOf(feature)) {
      const facts = knownClients.find(({ key }) => key === client)!;
      const failure = await tryOnNewTopic(session, facts, application, withFaults(session.subject, [fault]));
      if (failure) return `${facts.name}, ${application}: ${failure}`;
    }
  return undefined;
}

await conclude(async () => {
  const drawn = drawBrokers();
  const passing: Broker[] = [];
  for (const broker of drawn) if (!(await failsWithoutClients(broker))) passing.push(broker);
  const tried = values.all ? drawn : passing;
  const failures = await withSubject(at('reference-process'), async (subject) => {
    const session = await startCluster(subject, { config: {}, brokers: 1, release: newestRelease });
    const permits = new Permits(16);
    return await Promise.all(tried.map((broker) => permits.use(() => realFailure(session, broker))));
  });
  for (const broker of passing)
    process.stdout.write(`passes: ${broker.name} | really: ${failures[tried.indexOf(broker)] ?? 'works'}\n`);
  const missed = passing.filter((broker) => failures[tried.indexOf(broker)]).length;
  const verdict = `${brokers - passing.length} of ${brokers} brokers fail without real clients; real applications fail on ${missed} of the others`;
  if (missed > mostMissed) throw new Error(verdict);
  return verdict;
});
