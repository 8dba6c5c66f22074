"""Correct applications that show whether an entry of a report matters: symptoms.py SERVER NAME...

Each function returns what the application got and what it gets from a correct broker. Prints one line for each name: `works`, or what it got.
"""
import asyncio
import logging
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from threading import Thread

from aiokafka import AIOKafkaProducer
from aiokafka.admin import AIOKafkaAdminClient
from aiokafka.errors import RequestTimedOutError
from confluent_kafka import OFFSET_BEGINNING, Consumer, ConsumerGroupTopicPartitions, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic, OffsetSpec

server, *names = sys.argv[1:]
base = {"bootstrap.servers": server, "log_level": 0}
admin = AdminClient(base)
patience = 30


def topic(name, partitions=1, **config):
    try:
        admin.create_topics([NewTopic(name, partitions, 1, config=dotted(config))])[name].result()
    except KafkaException:
        admin.list_topics(name)  # Without CreateTopics it is created automatically.
    return name


def dotted(settings):
    return {name.replace("_", "."): value for name, value in settings.items()}


def write(name, *values, producer=None, **record):
    producer = producer or Producer({**base, "linger.ms": 100})
    for value in values:
        producer.produce(name, value, partition=0, **record)
    assert producer.flush(patience) == 0


def consumer(group, **settings):
    return Consumer({**base, "group.id": group, "auto.offset.reset": "earliest", **dotted(settings)})


def read(name, count, offset=0, seconds=patience, reader=None, **settings):
    if reader is None:
        reader = consumer(name, **settings)
        reader.assign([TopicPartition(name, 0, offset)])
    values, end = [], time.time() + seconds
    while len(values) < count and time.time() < end:
        if (record := reader.poll(0.2)) is not None:
            values.append(record.error() or record.value()[:4].decode())
    return values


def transaction(name, value, key=None, **settings):
    producer = Producer({**base, "transactional.id": name, **dotted(settings)})
    producer.init_transactions(patience)
    producer.begin_transaction()
    write(name, value, producer=producer, key=key)
    return producer


def after_cleaning(topic_name):
    for key in "xyz":
        time.sleep(2)
        write(topic_name, key, key=key)
    return read(topic_name, 9, offset=OFFSET_BEGINNING, seconds=8)


def assigned(members, is_done, seconds=2 * patience):
    """Polls the members until their partitions are as wanted, and returns them."""
    end = time.time() + seconds
    while True:
        for member in members:
            member.poll(0.1)
        held = [sorted(each.partition for each in member.assignment()) for member in members]
        if is_done(held) or time.time() > end:
            return held


def member(name, **settings):
    joined = consumer(name, session_timeout_ms=6000, heartbeat_interval_ms=500, **settings)
    joined.subscribe([name])
    return joined


def offset_out_of_range(name):
    write(topic(name), "a")
    return read(name, 1, offset=50), ["a"]


def acks_zero(name):
    async def send():
        async with AIOKafkaProducer(bootstrap_servers=server, acks=0) as producer:
            for _ in range(3):
                await producer.send_and_wait(name, b"a", partition=0)
                await asyncio.sleep(0.5)

    errors = []
    logging.getLogger("aiokafka.conn").addFilter(lambda line: errors.append(line.msg) if line.exc_info else None)
    topic(name)
    asyncio.run(send())
    return errors[:1], []


def waiting_consumer(name):
    write(topic(name), "a")
    reader = consumer(name, fetch_wait_max_ms=40_000)
    reader.assign([TopicPartition(name, 0, 0)])
    assert read(name, 1, reader=reader) == ["a"]
    time.sleep(2)
    write(name, "b")
    return read(name, 1, seconds=10, reader=reader), ["b"]


def min_bytes(name):
    write(topic(name), "a")
    return read(name, 1, seconds=8, fetch_min_bytes=100_000, fetch_wait_max_ms=40_000), []


def end_offset(name):
    write(topic(name), "a", "b", "c")
    return consumer(name).get_watermark_offsets(TopicPartition(name, 0), patience)[1], 3


def offset_by_time(name):
    now = int(time.time() * 1000)
    producer = Producer({**base, "linger.ms": 1000})
    topic(name)
    for age in (3000, 2000, 1000):
        producer.produce(name, "a", partition=0, timestamp=now - age)
    producer.flush(patience)
    return consumer(name).offsets_for_times([TopicPartition(name, 0, now - 2000)], patience)[0].offset, 1


def open_transaction(name):
    producer = transaction(topic(name), "open")
    return (read(name, 1, seconds=8), producer)[0], []


def transaction_timeout(name):
    producer = transaction(topic(name), "late", transaction_timeout_ms=3000)
    write(name, "a")
    return (read(name, 1, seconds=2 * patience), producer)[0], ["a"]


def fenced_producer(name):
    old = transaction(topic(name), "old")
    transaction(name, "new")
    try:
        old.commit_transaction(patience)
    except KafkaException:
        return "fenced", "fenced"
    return "the old producer commits", "fenced"


def two_members(name):
    members = [member(topic(name, 4))]
    assigned(members, lambda held: held[0])
    members.append(member(name))
    return sorted(assigned(members, lambda held: sorted(held) == [[0, 1], [2, 3]])), [[0, 1], [2, 3]]


def commit_on_revoke(name):
    results = []

    def revoked(reader, _):
        try:
            results.append(reader.commit(offsets=[TopicPartition(name, 0, 1)], asynchronous=False)[0].error)
        except KafkaException as error:
            results.append(error.args[0].name())

    members = [member(topic(name, 4))]
    members[0].subscribe([name], on_revoke=revoked)
    assigned(members, lambda held: held[0])
    assigned([*members, member(name)], lambda _: results)
    return results[:1], [None]


def delete_records(name):
    write(topic(name), "a", "b")
    (result,) = admin.delete_records([TopicPartition(name, 0, 1)], request_timeout=patience).values()
    return result.result().low_watermark, 1


def compacted_retention(name):
    write(topic(name, cleanup_policy="compact", retention_ms="1000"), "a", key="k")
    time.sleep(5)
    return read(name, 1, seconds=8), ["a"]


def log_append_time(name):
    write(topic(name, message_timestamp_type="LogAppendTime"), "a", timestamp=int(time.time() * 1000) - 60_000)
    reader = consumer(name)
    reader.assign([TopicPartition(name, 0, 0)])
    return reader.poll(patience).timestamp()[1] > (time.time() - 50) * 1000, True


def all_offsets(name):
    async def fetch():
        client = AIOKafkaAdminClient(bootstrap_servers=server)
        await client.start()
        return await client.list_consumer_group_offsets(name)

    return asyncio.run(fetch()), {}


def unknown_group(name):
    asked = ConsumerGroupTopicPartitions(name, [TopicPartition(topic(name), 0)])
    return len(admin.list_consumer_group_offsets([asked], request_timeout=patience)[name].result().topic_partitions), 1


def reset_active_group(name):
    members = [member(topic(name))]
    assigned(members, lambda held: held[0])
    try:
        reset = admin.alter_consumer_group_offsets([ConsumerGroupTopicPartitions(name, [TopicPartition(name, 0, 9)])])
        return reset[name].result().topic_partitions[0].error is not None, True
    except KafkaException:
        return True, True


def slow_member(name):
    delays = []
    slow, quick = member(topic(name, 4)), member(name)
    slow.subscribe([name], on_revoke=lambda *_: time.sleep(sum(delays)))
    assert all(assigned([slow, quick], all))
    delays.append(12)
    Thread(target=assigned, args=([slow], lambda _: False, 3 * patience), daemon=True).start()
    return all(assigned([quick, member(name)], all)), True


def lost_response(name):
    async def send():
        async with AIOKafkaProducer(bootstrap_servers=server, enable_idempotence=True) as producer:
            real, lost = producer.client.send, []

            async def losing(node, request, **more):
                response = await real(node, request, **more)
                if "Produce" in type(request).__name__ and "Init" not in type(request).__name__ and not lost:
                    lost.append(response)
                    raise RequestTimedOutError()
                return response

            producer.client.send = losing
            await producer.send_and_wait(name, b"a", partition=0)
            assert lost

    topic(name)
    asyncio.run(send())
    return read(name, 2, seconds=8), ["a"]


def largest_timestamp(name):
    write(topic(name), "a", "b")
    time.sleep(0.1)
    write(name, "c")
    (result,) = admin.list_offsets({TopicPartition(name, 0): OffsetSpec.max_timestamp()}, request_timeout=patience).values()
    return result.result().offset, 2


def time_in_transaction(name):
    now = int(time.time() * 1000)
    producer = transaction(topic(name), "open")
    return (consumer(name).offsets_for_times([TopicPartition(name, 0, now)], patience)[0].offset, producer)[0], -1


def two_transactions(name):
    reader = consumer(topic(name, 2))
    reader.commit(offsets=[TopicPartition(name, 1, 1)], asynchronous=False)
    producers = [transaction(topic(f"{name}-{at}"), "a") for at in (0, 1)]
    for at, producer in enumerate(producers):
        producer.send_offsets_to_transaction([TopicPartition(name, at, 5)], reader.consumer_group_metadata(), patience)
    producers[0].commit_transaction(patience)
    try:
        return reader.committed([TopicPartition(name, 1)], 5)[0].offset, "waits"
    except KafkaException:
        return "waits", "waits"


def aborted_update(name):
    write(topic(name, cleanup_policy="compact", segment_ms="1000", min_cleanable_dirty_ratio="0.01"), "kept", key="k")
    producer = transaction(name, "lost", key="k")
    write(name, "next", key="other")
    time.sleep(3)
    producer.abort_transaction(patience)
    return after_cleaning(name)[:1], ["kept"]


def compacted_start(name):
    write(topic(name, cleanup_policy="compact", segment_ms="1000", min_cleanable_dirty_ratio="0.01"), "old", key="k")
    write(name, "new", key="k")
    after_cleaning(name)
    return [type(each) for each in read(name, 1, auto_offset_reset="error")], [str]


def compaction_lag(name):
    topic(name, cleanup_policy="compact", segment_ms="1000", min_cleanable_dirty_ratio="0.01", min_compaction_lag_ms="3600000")
    write(name, "old", "new", key="k")
    return after_cleaning(name)[:2], ["old", "new"]


def retention_bytes(name):
    topic(name, retention_bytes="1500000", segment_bytes="1048576")
    for value in "abc":
        write(name, value * 900_000)
    time.sleep(5)
    return read(name, 3, offset=OFFSET_BEGINNING, seconds=8)[-2:], ["bbbb", "cccc"]


def outcome(name):
    try:
        topic_name = f"{name.replace('_', '-')}-{os.getpid()}"
        got, wanted = ThreadPoolExecutor().submit(globals()[name], topic_name).result(5 * patience)
    except Exception as error:
        return f"{error!r:.150}"
    return "works" if got == wanted else f"{got} in place of {wanted}"


print(*ThreadPoolExecutor(6).map(outcome, names), sep="\n", flush=True)
os._exit(0)  # Clients that wait for a faulty broker do not close.
