// The calls of the JavaScript clients: calls.mjs CLIENT SERVER OWN. ../workloads.ts says what they print.
const [client, server, own] = process.argv.slice(2);
const someTime = 1_700_000_002_500;
const retention = (value) => [{ name: 'retention.ms', value }];

function plain(_, value) {
  if (typeof value === 'bigint') return String(value);
  if (value?.type === 'Buffer') return Buffer.from(value.data).toString('hex');
  return value instanceof Map ? Object.fromEntries(value) : value;
}

async function showAll(calls) {
  for (const [name, call] of Object.entries(calls)) {
    const result = await call().catch((error) => ({ failure: String(error).slice(0, 200) }));
    console.log(name, JSON.stringify(result ?? null, plain));
  }
}

async function kafkajs() {
  const { ConfigResourceTypes, Kafka, logLevel } = (await import('kafkajs')).default;
  const kafka = new Kafka({ brokers: [server], logLevel: logLevel.NOTHING });
  const [admin, producer, type] = [kafka.admin(), kafka.producer(), ConfigResourceTypes.TOPIC];
  await admin.connect();
  await producer.connect();
  const first = [{ partition: 0, offset: '1' }];
  await showAll({
    describeCluster: () => admin.describeCluster(),
    listTopics: () => admin.listTopics(),
    describeTopics: () => admin.fetchTopicMetadata({ topics: ['orders'] }),
    describeConfigs: () => admin.describeConfigs({ includeSynonyms: true, resources: [{ type, name: 'orders' }] }),
    watermarks: () => admin.fetchTopicOffsets('orders'),
    offsetsForTime: () => admin.fetchTopicOffsetsByTimestamp('orders', someTime),
    listGroups: () => admin.listGroups(),
    describeGroups: () => admin.describeGroups(['readers']),
    groupOffsets: () => admin.fetchOffsets({ groupId: 'readers', topics: ['orders'] }),
    createTopics: () =>
      admin.createTopics({ topics: [{ topic: own, numPartitions: 1, replicationFactor: 1, configEntries: retention('7200000000000') }] }),
    produce: () => producer.send({ topic: own, messages: [{ partition: 0, value: 'a', timestamp: someTime }] }),
    createPartitions: () => admin.createPartitions({ topicPartitions: [{ topic: own, count: 2 }] }),
    alterConfigs: () => admin.alterConfigs({ resources: [{ type, name: own, configEntries: retention('9000000000000') }] }),
    // Only this call makes the admin client look up the leaders of the topic.
    ownWatermarks: () => admin.fetchTopicOffsets(own),
    deleteRecords: () => admin.deleteTopicRecords({ topic: own, partitions: first }),
    deleteTopics: () => admin.deleteTopics({ topics: [own] }),
  });
}

async function platformatic() {
  const { Admin, Consumer, Producer } = await import('@platformatic/kafka');
  const settings = { clientId: 'calls', bootstrapBrokers: [server] };
  const admin = new Admin(settings);
  const offsets = (timestamp) =>
    admin.listOffsets({ topics: [{ name: 'orders', partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, timestamp })) }] });
  const messages = (value) => [{ topic: own, partition: 0, value: Buffer.from(value), timestamp: BigInt(someTime) }];

  /** Reads committed records as a member of a group, and commits their offsets. */
  async function consume(topic, count) {
    const consumer = new Consumer({ ...settings, groupId: `${own}-${topic}` });
    const stream = await consumer.consume({ topics: [topic], mode: 'earliest', isolationLevel: 1, autocommit: false, maxWaitTime: 200 });
    const read = {};
    for await (const record of stream) {
      read[record.value] = { offset: record.offset, timestamp: record.timestamp };
      await record.commit();
      if (Object.keys(read).length === count) break;
    }
    await consumer.close(true);
    return read;
  }

  async function transact() {
    const producer = new Producer({ ...settings, idempotent: true, transactionalId: own });
    for (const [value, end] of Object.entries({ b: 'commit', x: 'abort', c: 'commit' })) {
      const transaction = await producer.beginTransaction();
      await transaction.send({ messages: messages(value) });
      await transaction[end]();
    }
    return await consume(own, 3);
  }

  await showAll({
    listTopics: () => admin.listTopics(),
    describeTopics: () => admin.metadata({ topics: ['orders'] }),
    describeConfigs: () => admin.describeConfigs({ resources: [{ resourceType: 2, resourceName: 'orders' }] }),
    earliestOffsets: () => offsets(-2n),
    latestOffsets: () => offsets(-1n),
    offsetsForTime: () => offsets(BigInt(someTime)),
    listGroups: () => admin.listGroups(),
    describeGroups: () => admin.describeGroups({ groups: ['readers'] }),
    groupOffsets: () => admin.listConsumerGroupOffsets({ groups: ['readers'] }),
    describeLogDirs: () => admin.describeLogDirs({ topics: [{ name: 'orders', partitions: [0] }] }),
    consume: () => consume('orders', 4),
    createTopics: () => admin.createTopics({ topics: [own], partitions: 1, replicas: 1, configs: retention('-1') }),
    produce: () => new Producer({ ...settings, idempotent: true }).send({ messages: messages('a') }),
    transact,
    createPartitions: () => admin.createPartitions({ topics: [{ name: own, count: 2, assignments: null }] }),
    deleteRecords: () => admin.deleteRecords({ topics: [{ name: own, partitions: [{ partition: 0, offset: 1n }] }] }),
    deleteTopics: () => admin.deleteTopics({ topics: [own] }),
  });
}

await { kafkajs, platformatic }[client]();
process.exit();
