/**
 * Records the real clients on the reference broker: `record.ts [PATTERN]`.
 *
 * Shape   without a pattern it writes spec/fixtures/client-requests.json and recorded/broken-clients.json.
 *         With one it records only where it matches "requests of CLIENT" or "ODDITY of CLIENT".
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { asList } from '../../../conformance/driver/client/destinations.ts';
import { Permits } from '../../../conformance/driver/permits.ts';
import type { Session } from '../../../conformance/driver/subject/session.ts';
import type { StructChange } from '../../../conformance/mutants/messages/struct-changes.ts';
import { startCluster } from '../../../conformance/runner/execution/cluster-host.ts';
import {
  type ClientFeature,
  clientFeatures,
} from '../../../conformance/testkit/emulated-clients/client-features.ts';
import { type KnownClient, knownClients } from '../../../conformance/testkit/emulated-clients/clients.ts';
import { formsOf, withNewForms } from '../../../conformance/testkit/emulated-clients/forms.ts';
import { type Recording, recordings } from '../../../conformance/testkit/emulated-clients/recorded.ts';
import { jsonLines } from '../../../conformance/wire/json-lines.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { withFaults } from '../../support/faulty-broker.ts';
import { type TappedRequest, tapped } from '../../support/tapped.ts';
import { at } from './generated-brokers.ts';
import { oddities } from './oddities.ts';
import { tryOnNewTopic } from './real-clients.ts';
import earlier from './recorded/broken-clients.json' with { type: 'json' };
import { withSubject } from './young-brokers.ts';

const pattern = new RegExp(process.argv[2] ?? '');
const permits = new Permits(12);
const largeBytes = 1_000;

function save(name: string, rows: Record<string, unknown>): void {
  const lines = Object.entries(rows).map(([key, row]) => ` ${JSON.stringify(key)}: ${JSON.stringify(row)}`);
  writeFileSync(join(import.meta.dirname, 'recorded', name), `{\n${lines.join(',\n')}\n}\n`);
}

/** The APIs of each feature. A request for another API belongs to the application that has sent it. */
const apisOf: Readonly<Partial<Record<ClientFeature, RegExp>>> = {
  connect: /^(ApiVersions|Metadata)$/,
  consume: /^(Fetch|ListOffsets|OffsetForLeaderEpoch)$/,
  groups: /^(JoinGroup|SyncGroup|Heartbeat|LeaveGroup|OffsetCommit|OffsetFetch)$/,
};

/** The first feature whose APIs suffice to send the request. */
function featureOf(request: TappedRequest, application: ClientFeature): ClientFeature {
  const { api, body } = request;
  const has = (form: RegExp): boolean => formsOf(request).some((each) => form.test(each));
  if (api === 'FindCoordinator') return body.keyType === 1 ? 'transactions' : 'groups';
  if (api !== 'Produce' && api !== 'InitProducerId')
    return clientFeatures.find((feature) => apisOf[feature]?.test(api)) ?? application;
  if (body.transactionalId) return 'transactions';
  if (has(/attributes=[1-4]$/)) return 'compression';
  return api === 'InitProducerId' || has(/producerId=set$/) ? 'idempotence' : 'produce';
}

/** sarama asks for the topic of a coordinator that is not available yet. */
const isOfStart = ({ api, body }: TappedRequest): boolean =>
  api === 'Metadata' && asList(body.topics).some(({ name }) => String(name).startsWith('__'));

async function requestsOf(session: Session, facts: KnownClient): Promise<Recording[]> {
  const ofFeature = async (feature: ClientFeature) => {
    const requests: TappedRequest[] = [];
    const failure = await tryOnNewTopic(session, facts, feature, tapped(session.subject, requests));
    if (failure) {
      process.stdout.write(`${facts.name} fails in ${feature}: ${failure}\n`);
      process.exitCode = 1;
    }
    return withNewForms(requests.filter((each) => !isOfStart(each))).map((request) => ({
      ...request,
      feature: featureOf(request, feature),
    }));
  };
  const features = clientFeatures.filter((feature) => !facts.without?.includes(feature));
  const all = await Promise.all(features.map((feature) => permits.use(() => ofFeature(feature))));
  return withNewForms(all.flat()).map(({ feature, api, version, frame }) => ({
    client: facts.key,
    feature,
    api,
    version,
    ...(frame.length > largeBytes && { isGzipped: true }),
    frame: Buffer.from(frame.length > largeBytes ? gzipSync(frame) : frame).toString('base64'),
  }));
}

async function recordRequests(session: Session): Promise<void> {
  const all = await Promise.all(
    knownClients.map((facts) =>
      pattern.test(`requests of ${facts.key}`)
        ? requestsOf(session, facts)
        : recordings.filter(({ client }) => client === facts.key),
    ),
  );
  const file = join(import.meta.dirname, '../../../spec/fixtures/client-requests.json');
  writeFileSync(file, jsonLines({ requests: all.flat() }, 2));
}

async function recordOddities(session: Session): Promise<void> {
  await using other = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(other, 'listening');
  const broken: Record<string, string[]> = { ...earlier };
  const record = async (
    name: string,
    feature: ClientFeature,
    faults: readonly StructChange[],
  ): Promise<void> => {
    const subject = withFaults(session.subject, faults);
    const clients = knownClients.filter(
      ({ key, without }) => pattern.test(`${name} of ${key}`) && !without?.includes(feature),
    );
    if (clients.length === 0) return;
    const failures = await Promise.all(
      clients.map((facts) => permits.use(() => tryOnNewTopic(session, facts, feature, subject))),
    );
    broken[name] = knownClients
      .filter((facts) =>
        clients.includes(facts) ? failures[clients.indexOf(facts)] : broken[name]?.includes(facts.name),
      )
      .map((facts) => facts.name);
    process.stdout.write(`${name}: ${broken[name].join(', ')}\n`);
  };
  const chosen = Object.entries(oddities((other.address() as AddressInfo).port));
  await Promise.all(chosen.map(([name, [feature, ...faults]]) => record(name, feature, faults)));
  save('broken-clients.json', broken);
}

await withSubject(at('reference-process'), async (subject) => {
  const session = await startCluster(subject, { config: {}, brokers: 1, release: newestRelease });
  await recordRequests(session);
  await recordOddities(session);
});
