import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { BROKER, clusterDefaultResource, setBrokerConfigs } from '../../testkit/admin/configs.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createTopic } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';

const names = ['num.network.threads', 'num.io.threads', 'num.replica.fetchers'];
const partitions = 12;

export default defineCase({
  id: 'config/thread-pools',
  why: 'Connections and partitions must move to the threads that are running.',
  checks: ['CFG-049'],
  since: '3.9',
  nodes: 3,
  apis: { ...partitionApis, IncrementalAlterConfigs: 0, DescribeConfigs: 1 },
  config: Object.fromEntries(names.map((name) => [name, '2'])),
  destructive: true,

  async run(context) {
    // Raise the numbers of network, I/O and fetcher threads from 2 to 4, and lower them again. Each time,
    // every broker serves new connections, and every partition replicates a write.
    const { client, expect, topicName } = context;
    const brokers = new Brokers(context);
    const name = topicName();
    await createTopic(brokers, {
      name,
      partitions,
      replicationFactor: 3,
      configs: { 'min.insync.replicas': '3' },
    });
    const all = Array.from({ length: partitions }, (_, index) => new Partition(brokers, name, index));
    for (const partition of all)
      await partition.deliver(partition.produceRequest(await partition.batchOf('before')));

    for (const count of [4, 2]) {
      await setBrokerConfigs(
        client,
        clusterDefaultResource,
        Object.fromEntries(names.map((each) => [each, String(count)])),
      );
      for (const node of brokers.running) {
        await untilApplied(brokers, node, String(count));
        const served = await brokers.eventually(
          async () => await servedConnections(client, node, count),
          (found) => found === count,
        );
        expect('CFG-049', served, `new connections that broker ${node} serves with ${count} threads`)
          .equals(count)
          .orStop();
      }
      for (const partition of all) await untilReplicated(brokers, partition, `with ${count} threads`);
    }
  },
});

async function untilApplied(brokers: Brokers, node: number, count: string): Promise<void> {
  const resources = [{ resourceType: BROKER, resourceName: String(node), configurationKeys: names }];
  await brokers.waitFor(
    preparation(`${count} threads in the settings of broker ${node}`),
    async () =>
      await brokers.ask(node, 'DescribeConfigs', brokers.client.version('DescribeConfigs'), { resources }),
    ({ results }) => results[0]?.configs.every(({ value }) => value === count) === true,
  );
}

/** Counts the new connections that get an answer. Network threads take them in turn, so each gets one. */
async function servedConnections(client: Client, node: number, count: number): Promise<number> {
  for (let served = 0; served < count; served++) {
    const connection = await client.connect(node);
    await connection.send('ApiVersions', 0, {});
    const { kind } = await connection.receive(5_000);
    await connection.close();
    if (kind !== 'answer') return served;
  }
  return count;
}

async function untilReplicated(brokers: Brokers, partition: Partition, when: string): Promise<void> {
  const request = partition.produceRequest(await partition.batchOf(when));
  await brokers.waitFor(
    promised('CFG-049', `a write to all replicas of partition ${partition.index} ${when}`),
    async () => await brokers.ask((await partition.untilLed()).leader, ...request),
    (response) => errorCodeOf('Produce', response) === NONE,
  );
}
