"""The calls of the Python clients: calls.py CLIENT SERVER OWN. ../workloads.ts says what they print."""
import asyncio
import enum
import inspect
import json
import sys
import time

client, server, own = sys.argv[1:]
SOME_TIME = 1_700_000_002_500


def plain(value):
    """Returns the public fields of any result as JSON values."""
    if isinstance(value, enum.Enum):
        return value.name
    if value is None or isinstance(value, (bool, int, float, str)):
        return value
    if isinstance(value, (bytes, bytearray)):
        return value.hex()
    if isinstance(value, type):
        return value.__name__
    for method in ("to_object", "_asdict", "to_dict"):
        if hasattr(value, method):
            return plain(getattr(value, method)())
    if isinstance(value, dict):
        return {name_of(key): plain(each) for key, each in value.items()}
    if isinstance(value, (list, tuple, set)):
        return [plain(each) for each in value]
    fields = {name: getattr(value, name) for name in dir(value) if not name.startswith("_")}
    return {name: plain(each) for name, each in fields.items() if not callable(each)} or str(value)


def name_of(key):
    return f"{key.topic}-{key.partition}" if hasattr(key, "topic") else str(getattr(key, "name", key))


async def show(name, call):
    try:
        result = call()
        result = plain(await result if inspect.isawaitable(result) else result)
    except Exception as error:
        result = {"failure": repr(error)[:200]}
    print(name, json.dumps(result), flush=True)


async def show_all(**calls):
    for name, call in calls.items():
        await show(name, call)


def until(is_done):
    while not is_done():
        time.sleep(0.05)


async def librdkafka():
    from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, IsolationLevel, Producer, TopicCollection, TopicPartition
    from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewPartitions, NewTopic, OffsetSpec

    settings = {"bootstrap.servers": server, "log_level": 0}
    admin, consumer = AdminClient(settings), Consumer({**settings, "group.id": "readers", "enable.auto.commit": False})

    def all_of(futures):
        return {key: future.result(10) for key, future in futures.items()}

    def offsets(spec, **options):
        return all_of(admin.list_offsets({TopicPartition("orders", each): spec for each in (0, 1)}, **options))

    def create():
        all_of(admin.create_topics([NewTopic(own, 1, 1, config={"retention.ms": "7200000000000"})], request_timeout=10))
        until(lambda: own in admin.list_topics().topics)

    def produce():
        results, producer = [], Producer(settings)
        producer.produce(own, b"a", partition=0, timestamp=SOME_TIME, on_delivery=lambda error, record: results.append(
            {"error": error, "offset": record.offset(), "timestamp": record.timestamp()[1]}))
        producer.flush(10)
        return results

    def consume():
        consumer.assign([TopicPartition("orders", 0, 1), TopicPartition("orders", 1, 0)])
        return {record.value().decode(): {"offset": record.offset(), "timestamp": record.timestamp()[1]}
                for record in consumer.consume(4, 10)}

    change = ConfigEntry("retention.ms", "9000000000000", incremental_operation=AlterConfigOpType.SET)
    await show_all(
        describeCluster=lambda: admin.describe_cluster(request_timeout=10).result(),
        listTopics=lambda: admin.list_topics(timeout=10).topics,
        describeTopics=lambda: all_of(admin.describe_topics(TopicCollection(["orders"]))),
        topicOperations=lambda: all_of(admin.describe_topics(TopicCollection(["orders"]), include_authorized_operations=True))["orders"].authorized_operations,
        describeConfigs=lambda: all_of(admin.describe_configs([ConfigResource("topic", "orders")])),
        earliestOffsets=lambda: offsets(OffsetSpec.earliest()),
        latestOffsets=lambda: offsets(OffsetSpec.latest(), isolation_level=IsolationLevel.READ_COMMITTED),
        offsetsForTime=lambda: offsets(OffsetSpec.for_timestamp(SOME_TIME)),
        maxTimestamp=lambda: offsets(OffsetSpec.max_timestamp()),
        watermarks=lambda: dict(zip(("low", "high"), consumer.get_watermark_offsets(TopicPartition("orders", 0), 10))),
        listGroups=lambda: admin.list_consumer_groups().result(),
        describeGroups=lambda: all_of(admin.describe_consumer_groups(["readers"])),
        describeConsumerGroups=lambda: all_of(admin.describe_consumer_groups(["members"])),
        groupOffsets=lambda: all_of(admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions("readers")])),
        consume=consume,
        createTopics=create,
        produce=produce,
        createPartitions=lambda: all_of(admin.create_partitions([NewPartitions(own, 2)], request_timeout=10)),
        alterConfigs=lambda: all_of(admin.incremental_alter_configs([ConfigResource("topic", own, incremental_configs=[change])])),
        deleteRecords=lambda: all_of(admin.delete_records([TopicPartition(own, 0, 1)])),
        alterGroupOffsets=lambda: all_of(admin.alter_consumer_group_offsets([ConsumerGroupTopicPartitions(own, [TopicPartition(own, 0, 1)])])),
        deleteGroups=lambda: all_of(admin.delete_consumer_groups([own])),
        deleteTopics=lambda: all_of(admin.delete_topics([own], request_timeout=10)),
    )


async def kafka_python():
    from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, OffsetAndMetadata, TopicPartition
    from kafka.admin import ConfigResource, ConfigResourceType, NewPartitions, NewTopic
    from kafka.protocol.consumer.offsets import OffsetSpec

    admin = KafkaAdminClient(bootstrap_servers=server)
    consumer = KafkaConsumer(bootstrap_servers=server, isolation_level="read_committed", consumer_timeout_ms=10_000)
    both, first = [TopicPartition("orders", each) for each in (0, 1)], TopicPartition(own, 0)

    def consume():
        consumer.assign(both)
        consumer.seek_to_beginning()
        return {record.value.decode(): {"offset": record.offset, "timestamp": record.timestamp} for _, record in zip(range(4), consumer)}

    await show_all(
        describeCluster=admin.describe_cluster,
        listTopics=consumer.topics,
        describeTopics=lambda: admin.describe_topics(["orders"]),
        describeTopicPartitions=lambda: admin.describe_topic_partitions(["orders"]),
        describeConfigs=lambda: admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, "orders")], config_filter="all"),
        earliestOffsets=lambda: admin.list_partition_offsets(dict.fromkeys(both, OffsetSpec.EARLIEST)),
        latestOffsets=lambda: consumer.end_offsets(both),
        offsetsForTime=lambda: consumer.offsets_for_times(dict.fromkeys(both, SOME_TIME)),
        maxTimestamp=lambda: admin.list_partition_offsets(dict.fromkeys(both, OffsetSpec.MAX_TIMESTAMP)),
        listGroups=admin.list_groups,
        describeGroups=lambda: admin.describe_groups(["readers"]),
        groupOffsets=lambda: admin.list_group_offsets({"readers": None}),
        listTransactions=admin.list_transactions,
        describeTransactions=lambda: admin.describe_transactions(["writer"]),
        describeProducers=lambda: admin.describe_producers(both[1:]),
        hangingTransactions=lambda: admin.find_hanging_transactions(),
        consume=consume,
        createTopics=lambda: admin.create_topics([NewTopic(own, 1, 1, topic_configs={"retention.ms": "7200000000000"})], wait_for_metadata=True),
        produce=lambda: KafkaProducer(bootstrap_servers=server).send(own, b"a", partition=0, timestamp_ms=SOME_TIME).get(10),
        createPartitions=lambda: admin.create_partitions({own: NewPartitions(2)}),
        alterConfigs=lambda: admin.alter_configs([ConfigResource(ConfigResourceType.TOPIC, own, {"retention.ms": "9000000000000"})]),
        deleteRecords=lambda: admin.delete_records({first: 1}),
        alterGroupOffsets=lambda: admin.alter_group_offsets(own, {first: OffsetAndMetadata(1, "", -1)}),
        deleteGroups=lambda: admin.delete_groups([own]),
        deleteTopics=lambda: admin.delete_topics([own]),
    )


async def aiokafka():
    from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
    from aiokafka.admin import AIOKafkaAdminClient, NewPartitions, NewTopic, RecordsToDelete
    from aiokafka.admin.config_resource import ConfigResource, ConfigResourceType

    admin = AIOKafkaAdminClient(bootstrap_servers=server)
    consumer = AIOKafkaConsumer(bootstrap_servers=server, isolation_level="read_committed", auto_offset_reset="earliest")
    both = [TopicPartition("orders", each) for each in (0, 1)]
    await admin.start()
    await consumer.start()

    async def consume():
        consumer.assign(both)
        records = [await asyncio.wait_for(consumer.getone(), 10) for _ in range(4)]
        return {record.value.decode(): {"offset": record.offset, "timestamp": record.timestamp} for record in records}

    async def produce():
        async with AIOKafkaProducer(bootstrap_servers=server) as producer:
            return await producer.send_and_wait(own, b"a", partition=0, timestamp_ms=SOME_TIME)

    await show_all(
        describeCluster=admin.describe_cluster,
        listTopics=consumer.topics,
        describeTopics=lambda: admin.describe_topics(["orders"]),
        describeConfigs=lambda: admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, "orders")]),
        earliestOffsets=lambda: consumer.beginning_offsets(both),
        latestOffsets=lambda: consumer.end_offsets(both),
        offsetsForTime=lambda: consumer.offsets_for_times(dict.fromkeys(both, SOME_TIME)),
        listGroups=admin.list_consumer_groups,
        describeGroups=lambda: admin.describe_consumer_groups(["readers"]),
        groupOffsets=lambda: admin.list_consumer_group_offsets("readers"),
        consume=consume,
        createTopics=lambda: admin.create_topics([NewTopic(own, 1, 1, topic_configs={"retention.ms": "7200000000000"})]),
        produce=produce,
        createPartitions=lambda: admin.create_partitions({own: NewPartitions(2)}),
        alterConfigs=lambda: admin.alter_configs([ConfigResource(ConfigResourceType.TOPIC, own, {"retention.ms": "9000000000000"})]),
        deleteRecords=lambda: admin.delete_records({TopicPartition(own, 0): RecordsToDelete(1)}),
        deleteTopics=lambda: admin.delete_topics([own]),
    )
    await consumer.stop()
    await admin.close()


asyncio.run({"librdkafka": librdkafka, "kafka-python": kafka_python, "aiokafka": aiokafka}[client]())
