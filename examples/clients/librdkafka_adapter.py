"""Connects librdkafka with ktck. Each line of standard input is one operation; no operation waits for a
broker.

    pip install confluent-kafka
"""

import collections
import functools
import json
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition, libversion

NAME, VERSION = "librdkafka", libversion()[0]
FEATURES = ["keys", "headers", "timestamps", "timestamp-types", "tombstones", "compression", "reset-latest", "consumer-timeouts", "partitioner"]
# ktck draws one value of each.
SETTINGS = {
    "consumer": {"partition.assignment.strategy": ["range", "roundrobin", "cooperative-sticky"], "max.partition.fetch.bytes": [1_048_576, 100]},
    "producer": {"sticky.partitioning.linger.ms": [10, 0], "linger.ms": [0, 5, 100], "batch.num.messages": [10_000, 2, 1], "max.in.flight": [5, 1]},
}
events = collections.deque()
calls = collections.deque()
paused = set()
worker = ThreadPoolExecutor(1)


def later(work, args):
    """The calls of a producer may block, so they run on one other thread, in their order."""

    def run():
        try:
            work(args)
        except Exception as error:
            events.append({"event": "error", "message": repr(error)})

    worker.submit(run)


def text(data):
    return None if data is None else data.decode(errors="replace")


def record(message):
    timestamp_type, timestamp = message.timestamp()
    return {
        "event": "record",
        "partition": message.partition(),
        "offset": message.offset(),
        "key": text(message.key()),
        "value": text(message.value()),
        "headers": [{"key": key, "value": text(value)} for key, value in message.headers() or []],
        "timestamp": timestamp,
        "timestampType": ["NoTimestampType", "CreateTime", "LogAppendTime"][timestamp_type],
    }


def on_error(error):
    # The others only say that the library tries again.
    if error.fatal():
        events.append({"event": "error", "message": error.str()})


def common(args):
    return {
        "bootstrap.servers": args["bootstrap"],
        "retry.backoff.ms": args["retryBackoffMs"],
        "topic.metadata.refresh.interval.ms": args["metadataMaxAgeMs"],
        "error_cb": on_error,
        **args.get("settings", {}),
    }


def serve_calls(consumer, topic):
    """The calls to a consumer run between its polls."""
    while calls:
        name, args = calls.popleft()
        try:
            if name == "seek":
                for each in args["offsets"]:
                    consumer.seek(TopicPartition(topic, each["partition"], each["offset"]))
            elif name == "pause":
                paused.update(consumer.assignment())
                consumer.pause(consumer.assignment())
            elif name == "resume":
                # A partition stays paused while another member has it.
                consumer.resume(list(paused.union(consumer.assignment())))
            elif name == "commit":
                consumer.commit(asynchronous=False)
            else:
                consumer.subscribe(args["topics"])
            events.append({"event": "done"})
        except Exception as error:
            events.append({"event": "refused", "message": repr(error)})


def consume(args):
    names = {"sessionTimeoutMs": "session.timeout.ms", "requestTimeoutMs": "socket.timeout.ms"}
    timeouts = {setting: args[name] for name, setting in names.items() if name in args}
    consumer = Consumer(common(args) | timeouts | {
        "group.id": args["group"],
        "isolation.level": args["isolation"],
        "auto.offset.reset": "error" if args["reset"] == "none" else args["reset"],
        "auto.commit.interval.ms": 200,
        "heartbeat.interval.ms": 300,
        "fetch.wait.max.ms": 200,
    })
    consumer.subscribe([args["topic"]])
    while True:
        serve_calls(consumer, args["topic"])
        message = consumer.poll(0.1)
        if message is None:
            continue
        if message.error() is None:
            events.append(record(message))
        else:
            events.append({"event": "error", "message": message.error().str(), "dataLoss": message.error().name() == "_LOG_TRUNCATION"})


def open_producer(args):
    global producer, is_initialised
    is_initialised = False
    producer = Producer(common(args) | {
        "acks": "all",
        "compression.type": args.get("compression", "none"),
        "enable.idempotence": args["idempotent"],
        "socket.timeout.ms": args["requestTimeoutMs"],
        "request.timeout.ms": args["requestTimeoutMs"],
        "delivery.timeout.ms": args["deliveryTimeoutMs"],
        **({"transactional.id": args["transactionalId"]} if args["transactionalId"] else {}),
    })

    def serve_callbacks():
        while True:
            try:
                producer.poll(0.05)
            except KafkaException as error:
                events.append({"event": "error", "message": repr(error)})

    threading.Thread(target=serve_callbacks, daemon=True).start()


def delivered(value, error, message):
    offset = -1 if message.offset() is None else message.offset()
    if error:
        events.append({"event": "failed", "value": value, "message": error.str()})
    else:
        events.append({"event": "sent", "value": value, "offset": offset, "timestamp": message.timestamp()[1]})


def send(args):
    for each in args["records"]:
        headers = [(header["key"], header["value"]) for header in each.get("headers", [])]
        try:
            producer.produce(args["topic"], **(each | {"headers": headers}), on_delivery=functools.partial(delivered, each["value"]))
        except KafkaException as error:
            events.append({"event": "failed", "value": each["value"], "message": repr(error)})


def transaction(args):
    global is_initialised
    if not is_initialised:
        producer.init_transactions()
        is_initialised = True
    getattr(producer, args["action"] + "_transaction")()
    events.append({"event": "done"})


OPERATIONS = {
    "hello": lambda _: {"protocol": 1, "name": NAME, "version": VERSION, "operations": list(OPERATIONS), "features": FEATURES, "settings": SETTINGS},
    "consumer.open": lambda args: threading.Thread(target=consume, args=[args], daemon=True).start(),
    **{"consumer." + name: lambda args, name=name: calls.append((name, args)) for name in ["seek", "pause", "resume", "commit", "subscribe"]},
    "producer.open": lambda args: later(open_producer, args),
    "producer.send": lambda args: later(send, args),
    "producer.transaction": lambda args: later(transaction, args),
    "events": lambda _: {"events": [events.popleft() for _ in range(len(events))]},
}

for line in sys.stdin:
    request = json.loads(line)
    ok = OPERATIONS[request["operation"]](request["args"]) or {}
    print(json.dumps({"id": request["id"], "ok": ok}), flush=True)
os._exit(0)
