/**
 * Compares the versions that a broker advertises with those that it answers: one valid request without effect
 * for each version of each API that clients use.
 *
 * Shape   the facts of the APIs where both differ, by name.
 * Errors  a broker that ends on a request does not answer it, and is started again.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { Transcript } from '../../conformance/driver/client/transcript.ts';
import { CaseEnded, OperationFailed } from '../../conformance/driver/endings.ts';
import { probeAll, type Session } from '../../conformance/driver/subject/session.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { ApiFacts } from '../../conformance/reports/traceability/verdict-file.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { validBody } from '../../conformance/testkit/cluster/raw-requests.ts';
import { decodeResponse, encodeRequest } from '../../conformance/wire/request.ts';
import { messageOf, versionsOf } from '../../conformance/wire/schema.ts';
import { WireError } from '../../conformance/wire/wire-error.ts';
import { apis } from '../../spec/protocol/api-keys.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import type { Connection } from './external-subjects.ts';

const answerTimeoutMs = 10_000;
const [unsupportedVersion, invalidRequest] = [35, 42];
const noBroker = 1_000_000;
const header = { correlationId: 1, clientId: 'ktck' };

/** The versions of one API. */
interface Versions {
  readonly advertised: readonly number[];
  readonly served: readonly number[];
}

/** Opens the subject again and asks it. */
export async function versionsServedBy(
  { adapter, address, release = newestRelease }: Connection,
  progress: (line: string) => void,
): Promise<Readonly<Record<string, ApiFacts>>> {
  const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-'));
  const options = { seed: 1, release, allowRemote: [], timeoutScale: 1, workDirectory, progress };
  const subject = await adapter.open(address, options);
  try {
    return await servedVersions(subject, release);
  } finally {
    await subject.stop();
    rmSync(workDirectory, { recursive: true, force: true });
  }
}

async function servedVersions(
  subject: Subject,
  release: string,
): Promise<Readonly<Record<string, ApiFacts>>> {
  const start = async (): Promise<Session> =>
    await startCluster(subject, { config: {}, brokers: 1, release });
  let session = await start();
  const facts: Record<string, ApiFacts> = {};
  for (const api of clientApis) {
    const { min = 0, max = -1 } = session.advertised.get(api) ?? {};
    const known = versionsOf(messageOf(`${api}Request`).validVersions);
    const advertised = known.filter((version) => min <= version && version <= max);
    const served: number[] = [];
    for (const version of known) {
      const answer = await answerTo(session, api, version);
      if (answer === 'served' || (answer === 'refused' && advertised.includes(version))) served.push(version);
      if (answer === 'none' && !(await probeAll(session)).alive) session = await start();
    }
    Object.assign(facts, differenceOf(api, { advertised, served }));
  }
  return facts;
}

/**
 * Apache Kafka does not answer these without content that depends on its state, so nothing can be said about
 * them.
 */
const notAsked: readonly string[] = [
  'AddPartitionsToTxn',
  'ConsumerGroupHeartbeat',
  'DescribeAcls',
  'GetTelemetrySubscriptions',
];

/** The APIs of a broker's listener that are not only for other nodes. */
const clientApis = apis
  .filter(({ clusterAction, listeners }) => !clusterAction && Object.values(listeners).some(isForClients))
  .map(({ name }) => name)
  .filter((name) => !notAsked.includes(name));

function isForClients(listeners: readonly string[]): boolean {
  return listeners.includes('broker');
}

/**
 * `served`: a response of this version. `refused`: the same with INVALID_REQUEST, which also brokers send
 * that do not know the version.
 */
type Answer = 'served' | 'refused' | 'none';

async function answerTo(session: Session, api: string, version: number): Promise<Answer> {
  const client = new KafkaClient(session, new Transcript());
  try {
    const connection = await client.connect();
    await connection.sendFrame(payloadOf(api, version));
    const reply = await connection.receiveFrame(answerTimeoutMs);
    if (reply.kind !== 'frame') return 'none';
    const { body } = decodeResponse(api, version, reply.frame);
    if (body.errorCode === unsupportedVersion) return 'none';
    return body.errorCode === invalidRequest ? 'refused' : 'served';
  } catch (error) {
    if (error instanceof WireError || error instanceof OperationFailed || error instanceof CaseEnded)
      return 'none';
    throw error;
  } finally {
    await client.dispose();
  }
}

/** A request without effect, as far as the API has one. */
function payloadOf(api: string, version: number): Uint8Array {
  if (api === 'UnregisterBroker') return encodeRequest(api, version, { brokerId: noBroker }, header);
  const fields = messageOf(`${api}Request`).fields.map(({ key }) => key);
  const isPlain = Object.keys(validBody(api, version)).every((key) => fields.includes(key));
  return encodeRequest(api, version, isPlain ? validBody(api, version) : {}, header);
}

function differenceOf(api: string, { advertised, served }: Versions): Record<string, ApiFacts> {
  const notServed = advertised.filter((version) => !served.includes(version));
  const onlyServed = served.filter((version) => !advertised.includes(version));
  if (notServed.length + onlyServed.length === 0) return {};
  return {
    [api]: {
      ...(advertised.length > 0 ? { advertised: rangesOf(advertised) } : {}),
      ...(notServed.length > 0 ? { notServed: rangesOf(notServed) } : {}),
      ...(onlyServed.length > 0 ? { onlyServed: rangesOf(onlyServed) } : {}),
    },
  };
}

/** Ascending numbers as ranges: `0-2, 5`. */
function rangesOf(versions: readonly number[]): string {
  const starts = versions.filter((version) => !versions.includes(version - 1));
  const ends = versions.filter((version) => !versions.includes(version + 1));
  return starts.map((from, i) => (from === ends[i] ? `${from}` : `${from}-${ends[i]}`)).join(', ');
}
