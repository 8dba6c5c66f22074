/**
 * Compares the emulated clients with recordings of the real ones: their requests, and the brokers on which
 * they fail.
 */
import { expect, test } from 'vitest';
import { limitationsOf } from '../../adapters/reference/limited-adapter.ts';
import { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { Transcript } from '../../conformance/driver/client/transcript.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { connect } from '../../conformance/testkit/emulated-clients/api-versions.ts';
import { clientFeatures } from '../../conformance/testkit/emulated-clients/client-features.ts';
import { knownClients } from '../../conformance/testkit/emulated-clients/clients.ts';
import { Emulator } from '../../conformance/testkit/emulated-clients/emulator.ts';
import { features } from '../../conformance/testkit/emulated-clients/features.ts';
import { formsOf } from '../../conformance/testkit/emulated-clients/forms.ts';
import { prepareTopic } from '../../conformance/testkit/emulated-clients/preparation.ts';
import { decodeRecording, recordings } from '../../conformance/testkit/emulated-clients/recorded.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { lowestVersionsFor } from '../real-clients/features/lowest-versions.ts';
import { oddities } from '../real-clients/features/oddities.ts';
import broken from '../real-clients/features/recorded/broken-clients.json' with { type: 'json' };
import { faultyBroker } from '../support/faulty-broker.ts';
import { runClientFeatures } from '../support/run-client-features.ts';
import { everyNth } from '../support/sim-run.ts';
import { tapped } from '../support/tapped.ts';

const release = newestRelease;
const limits = { timeout: 120_000 };

/** The differences that are intended, as `client form`. */
const onlyEmulated = [
  // The real applications have other records, do not ask for the end of the log, and give reasons for the log
  // of the broker.
  /records\.frame=.* values of|records\.(attributes=18|baseSequence=)|timestamp=-1$|reason=/,
  // The emulation commits in a transaction with the values of OffsetCommit.
  /TxnOffsetCommit.*committed(LeaderEpoch|Metadata)/,
  // kafka-go has two sets of requests, of which the emulation takes the newer Metadata and the larger
  // timeout.
  /^kafka-go (Metadata v8|CreatePartitions v1 timeoutMs)/,
];

/** The requests of the applications, without those with which the runner prepares and checks them. */
async function emulatedRequests(facts) {
  const session = await startCluster(await faultyBroker([]), { config: {}, brokers: 1, release });
  const requests = [];
  const runner = new KafkaClient(session, new Transcript());
  const client = new KafkaClient(
    { ...session, subject: tapped(session.subject, requests) },
    new Transcript(),
  );
  for (const helper of ['store', 'fetchAll', 'call']) client[helper] = runner[helper].bind(runner);
  const emulator = new Emulator(facts, client);
  for (const [name, { run }] of Object.entries(features)) {
    if (facts.without?.includes(name)) continue;
    await prepareTopic(runner, name, `ktck-${name}`);
    await run(emulator, `ktck-${name}`, await connect(emulator));
  }
  return requests;
}

test.each(knownClients)('$name sends only forms that the real client has sent', limits, async (facts) => {
  const real = recordings
    .filter(({ client }) => client === facts.key)
    .map(decodeRecording)
    .flatMap(formsOf);
  const emulated = new Set((await emulatedRequests(facts)).flatMap(formsOf));
  const others = [...emulated].filter((form) => !real.includes(form)).map((form) => `${facts.key} ${form}`);
  expect(others.filter((form) => !onlyEmulated.some((rule) => rule.test(form)))).toEqual([]);
});

/** Known bugs of the emulation: it reports these clients as broken, although the real ones work. */
const wronglyBroken = {
  'EndTxn up to v3': ['franz-go 1.22'],
  // The assignment has the leader's partitions, but other bytes.
  'an assignment of the broker': knownClients.map(({ name }) => name),
};

test.each(everyNth(2, Object.entries(oddities(1))))(
  '%s: the same clients fail as in reality',
  limits,
  async (name, [feature, ...faults]) => {
    const options = {
      claims: { profiles: ['protocol'], release },
      features: [feature],
    };
    const cells = await runClientFeatures(await faultyBroker(faults), options);
    const failing = cells.filter(({ state }) => state !== 'works');
    expect(
      failing.map(({ client, state }) => `${client} ${state}`),
      failing.map(({ cause }) => cause).join('\n'),
    ).toEqual((wronglyBroken[name] ?? broken[name]).map((client) => `${client} breaks`));
  },
);

test.each(clientFeatures)(
  '%s works for every client with the lowest versions of the features',
  limits,
  async (feature) => {
    const broker = withLimitations(await faultyBroker([]), limitationsOf(lowestVersionsFor(feature)));
    const cells = await runClientFeatures(broker, {
      claims: { profiles: ['protocol'], release },
      features: [feature],
    });
    expect(
      cells.filter(({ state }) => state !== 'works').map(({ client, cause }) => `${client}: ${cause}`),
    ).toEqual([]);
  },
);
