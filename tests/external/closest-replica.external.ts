/**
 * kcat with `client.rack` reads from the follower in its rack, on the reference and on Apache Kafka 4.3.1.
 *
 * Shape   With debug=msg kcat prints which broker each set of messages came from.
 */
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { buildBatch } from '../../conformance/wire/batch.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { hasKcat } from '../real-clients/kcat.ts';
import { done, withCluster } from '../support/client-brokers.ts';
import { conclude } from '../support/external-session.ts';

const topic = 'near';
const racks = ['a', 'b', 'c'];
const config = { 'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector' };

/** The brokers from which kcat reads all records, for the rack of each broker. */
async function sourcesOn(address: string): Promise<string> {
  return await withCluster(address, { nodes: racks.length, config }, async (subject, nodes) => {
    for (const [index, { id }] of nodes.entries()) {
      await done(subject, 'node.stop', { node: id, how: 'clean' });
      await done(subject, 'node.start', { node: id, config: { 'broker.rack': racks[index]! } });
    }
    await fill(nodes);
    const sources: string[] = [];
    for (const rack of racks) sources.push(`${rack}: ${await sourceFor(nodes[0]!, rack)}`);
    return sources.join(', ');
  });
}

/** The first broker leads. */
async function fill([first, ...others]: readonly NodeAddress[]): Promise<void> {
  const leader = await RawClient.connect(`${first!.host}:${first!.port}`);
  const brokerIds = [first!, ...others].map(({ id }) => id);
  const assignments = [{ partitionIndex: 0, brokerIds }];
  const made = { name: topic, numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
  const creation = { topics: [made], timeoutMs: 30_000, validateOnly: false };
  const { topics } = await leader.call('CreateTopics', 5, creation);
  const { errorCode } = (topics as readonly Tree[])[0]!;
  if (errorCode !== 0) throw new Error(`CreateTopics answered ${errorCode}`);
  await leader.endOffset(topic);
  const records = buildBatch({ records: [{ key: null, value: 'v', timestamp: BigInt(Date.now()) }] });
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
  for (let batch = 0; batch < 3; batch++)
    await leader.call('Produce', 9, { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData });
  leader.close();
}

async function sourceFor({ host, port }: NodeAddress, rack: string): Promise<string> {
  const where = ['-C', '-b', `${host}:${port}`, '-t', topic, '-p', '0', '-o', 'beginning', '-e'];
  const kcat = spawn('kcat', [...where, '-X', `client.rack=${rack}`, '-X', 'debug=msg'], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const said = await text(kcat.stderr);
  const sources = said.matchAll(/\/(\d+): Enqueue \d+ message/g);
  const brokers = new Set([...sources].map(([, broker]) => `broker ${broker}`));
  return [...brokers].join(' and ') || `nothing was read: ${said.slice(-500)}`;
}

async function session(): Promise<string> {
  if (!hasKcat()) throw new SubjectUnavailable('There is no kcat (apt install kcat).');
  const reference = await sourcesOn('reference-process');
  const expected = racks.map((rack, index) => `${rack}: broker ${index + 1}`).join(', ');
  if (reference !== expected) throw new Error(`kcat reads from the reference for rack ${reference}`);
  const apache = await sourcesOn(`apache-kafka@${newestRelease}`);
  if (apache !== reference) throw new Error(`kcat reads from Apache Kafka 4.3.1 for rack ${apache}`);
  return `kcat reads from the broker in its rack: ${reference}`;
}

await conclude(session);
