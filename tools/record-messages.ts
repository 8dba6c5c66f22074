/**
 * Records the traffic of Apache Kafka from which spec/fixtures/generator makes the `typical` fixtures.
 *
 * Shape   one frame for each message and version: of those with the most fields in use, the last.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withSubject } from '../cli/subjects/own-subject.ts';
import { KafkaClient } from '../conformance/driver/client/kafka-client.ts';
import { Transcript } from '../conformance/driver/client/transcript.ts';
import type { Cluster } from '../conformance/driver/subject/cluster.ts';
import { makeCluster } from '../conformance/driver/subject/node-control.ts';
import { perform } from '../conformance/driver/subject/perform.ts';
import type { Session } from '../conformance/driver/subject/session.ts';
import type { Subject } from '../conformance/driver/subject/subject.ts';
import { startCluster } from '../conformance/runner/execution/cluster-host.ts';
import { errorOfElection } from '../conformance/testkit/admin/elections.ts';
import { errorOfReassignment } from '../conformance/testkit/admin/reassignments.ts';
import { deleteAtLeader, untilInSync } from '../conformance/testkit/cluster/replicas.ts';
import { knownClients } from '../conformance/testkit/emulated-clients/clients.ts';
import { IdempotentProducer } from '../conformance/testkit/producers/idempotent-producer.ts';
import { jsonLines } from '../conformance/wire/json-lines.ts';
import { decodeRequest, decodeResponse } from '../conformance/wire/request.ts';
import { newestRelease } from '../spec/protocol/releases.ts';
import { tryOnNewTopic } from '../tests/real-clients/features/real-clients.ts';
import { flagsOf } from './flags.ts';

const help = `Records messages of Apache Kafka in spec/fixtures/generator/recorded. Afterwards run generate.ts there.

  node tools/record-messages.ts                 all recordings
  node tools/record-messages.ts --only clients  one of clients, kraft and zookeeper
`;
const topic = 'orders';
const mostBytes = 4_000;

/** The paths of the fields that have neither an empty nor a default value. */
function usedFields(value: unknown, path = ''): string[] {
  if (value instanceof Uint8Array) return value.length > 0 ? [path] : [];
  if (Array.isArray(value)) return value.flatMap((each) => usedFields(each, path));
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([name, inner]) => usedFields(inner, `${path}.${name}`));
  return value && Number(value) !== -1 ? [path] : [];
}

class Recording {
  readonly #best = new Map<string, { readonly rank: number; readonly hex: string }>();
  readonly #open = new Map<string, { readonly api: string; readonly version: number }>();

  request(connection: unknown, frame: Buffer): void {
    const { api, version, header, body } = decodeRequest(frame);
    this.#open.set(`${connection}/${header.correlationId}`, { api, version });
    this.#keep(`${api}Request-v${version}`, body, frame);
  }

  response(connection: unknown, frame: Buffer): void {
    const request = this.#open.get(`${connection}/${frame.readInt32BE()}`);
    if (request === undefined) return;
    const { api, version } = request;
    this.#keep(`${api}Response-v${version}`, decodeResponse(api, version, frame).body, frame);
  }

  get frames(): Record<string, string> {
    return Object.fromEntries([...this.#best].map(([name, { hex }]) => [name, hex]).sort());
  }

  #keep(name: string, body: object, frame: Buffer): void {
    const fields = [...new Set(usedFields(body))];
    const isUnusual = frame.length > mostBytes || fields.some((path) => /errorCode$/i.test(path));
    const rank = isUnusual ? -frame.length : fields.length;
    if (rank >= (this.#best.get(name)?.rank ?? rank))
      this.#best.set(name, { rank, hex: frame.toString('hex') });
  }
}

/** The subject, with the frames of its clients going into the recording. */
const recorded = (subject: Subject, recording: Recording): Subject => ({
  ...subject,
  async call(operation, args) {
    const { connection, bytes } = args as { connection?: unknown; bytes: string };
    if (operation === 'wire.send') recording.request(connection, Buffer.from(bytes, 'base64').subarray(4));
    const answer = await subject.call(operation, args);
    const frame = (answer as { ok?: { frame?: string } }).ok?.frame;
    if (frame !== undefined) recording.response(connection, Buffer.from(frame, 'base64'));
    return answer;
  },
});

async function runClients(session: Session, recording: Recording): Promise<void> {
  for (const facts of knownClients.filter(({ key }) => key === 'java' || key === 'kafkajs'))
    for (const feature of ['consume', 'groups', 'transactions', 'admin'] as const) {
      const failure = await tryOnNewTopic(session, facts, feature, recorded(session.subject, recording));
      if (failure) throw new Error(`${facts.name} fails in ${feature}: ${failure}`);
    }
}

/** The requests of an operator, and the one with which a consumer checks its position after an election. */
async function administer(client: KafkaClient, { nodes, zookeeper }: Cluster): Promise<void> {
  await errorOfElection(client, topic, 'preferred');
  await errorOfReassignment(client, topic, nodes.slice(0, 1));
  await untilInSync(client, topic, nodes.slice(0, 1));
  await client.call('ListPartitionReassignments', 0, { timeoutMs: 30_000, topics: null });
  await client.call('OffsetForLeaderEpoch', 4, {
    replicaId: -1,
    topics: [{ topic, partitions: [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch: 0 }] }],
  });
  await deleteAtLeader(client, topic, 1n);
  if (zookeeper !== undefined) return;
  await client.call('DescribeQuorum', 2, {
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
  });
}

/** Every node restarts. A KRaft broker that returns without its files fetches a snapshot. */
async function runCluster(session: Session, recording: Recording): Promise<void> {
  const client = new KafkaClient(session, new Transcript());
  const cluster = makeCluster(session, () => client.forgetConnections());
  const { nodes, controllers, zookeeper } = cluster;
  await perform(session.subject, 'link.record', {});
  await client.createTopic(topic, { replicas: nodes });
  const producer = await IdempotentProducer.open(client, topic);
  for (const node of [...controllers, ...nodes.toReversed()]) {
    await producer.write(2, 'order');
    await cluster.stop(node, 'clean');
    if (node === nodes[0] && zookeeper === undefined) await cluster.wipe(node);
    await cluster.start(node);
    await untilInSync(client, topic, nodes);
  }
  const subject = recorded(session.subject, recording);
  const operator = new KafkaClient({ ...session, subject }, new Transcript());
  await administer(operator, cluster);
  const { frames } = await perform(session.subject, 'link.record', {});
  for (const { from, to, connection, isRequest, frame } of frames)
    if (from !== zookeeper && to !== zookeeper)
      recording[isRequest ? 'request' : 'response'](`link ${connection}`, Buffer.from(frame, 'base64'));
  await Promise.all([client.dispose(), operator.dispose()]);
}

const earlySnapshots = { 'metadata.log.max.record.bytes.between.snapshots': '1024' };
const recordings = [
  { name: 'clients', address: `apache-kafka@${newestRelease}`, brokers: 1, config: {}, run: runClients },
  {
    name: 'kraft',
    address: 'apache-kafka@4.3.1?controllers=3',
    brokers: 2,
    config: earlySnapshots,
    run: runCluster,
  },
  { name: 'zookeeper', address: 'apache-kafka@3.9.2?mode=zk', brokers: 2, config: {}, run: runCluster },
];

const { only } = flagsOf(help, { options: { only: { type: 'string', default: '' } } }).values;
for (const { name, address, brokers, config, run } of recordings.filter((each) => each.name.includes(only)))
  await withSubject({ address, progress: console.error }, async (subject, release) => {
    const recording = new Recording();
    await run(await startCluster(subject, { config, brokers, release }), recording);
    const file = join(import.meta.dirname, `../spec/fixtures/generator/recorded/${name}.json`);
    writeFileSync(file, jsonLines(recording.frames, 1));
  });
