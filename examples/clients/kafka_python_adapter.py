"""Connects kafka-python with ktck. Each line of standard input is one operation; no operation waits for a
broker.

    pip install 'kafka-python[snappy,lz4,zstd]'
"""

import collections
import json
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from kafka import KafkaConsumer, KafkaProducer, TopicPartition, __version__, codec
from kafka.coordinator.assignors.range import RangePartitionAssignor
from kafka.coordinator.assignors.roundrobin import RoundRobinPartitionAssignor
from kafka.coordinator.assignors.sticky.sticky_assignor import StickyPartitionAssignor

ASSIGNORS = {"range": RangePartitionAssignor, "roundrobin": RoundRobinPartitionAssignor, "sticky": StickyPartitionAssignor}
NAME, VERSION = "kafka-python", __version__
FEATURES = ["keys", "headers", "timestamps", "timestamp-types", "tombstones", "compression", "reset-latest", "consumer-timeouts", "partitioner"]
# ktck draws one value of each.
SETTINGS = {
    "consumer": {"assignor": list(ASSIGNORS), "max_partition_fetch_bytes": [1_048_576, 100], "max_poll_records": [500, 1]},
    "producer": {"linger_ms": [0, 5, 100], "batch_size": [16_384, 100], "max_in_flight_requests_per_connection": [5, 1]},
}
events = collections.deque()
calls = collections.deque()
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


def binary(string):
    return None if string is None else string.encode()


def record(each):
    return {
        "event": "record",
        "partition": each.partition,
        "offset": each.offset,
        "key": text(each.key),
        "value": text(each.value),
        "headers": [{"key": key, "value": text(value)} for key, value in each.headers],
        "timestamp": each.timestamp,
        "timestampType": ["CreateTime", "LogAppendTime"][each.timestamp_type],
    }


def parts(each):
    return {
        "partition": each.get("partition"),
        "key": binary(each.get("key")),
        "value": binary(each["value"]),
        "headers": [(header["key"], binary(header["value"])) for header in each.get("headers", [])],
        "timestamp_ms": each.get("timestamp"),
    }


def lacking(args):
    if "compression" in args and not getattr(codec, "has_" + args["compression"], lambda: False)():
        return args["compression"]
    if args.get("idempotent") and "enable_idempotence" not in KafkaProducer.DEFAULT_CONFIG:
        return "idempotence"
    if args.get("isolation") == "read_committed" and "isolation_level" not in KafkaConsumer.DEFAULT_CONFIG:
        return "read_committed"


def create(client, *topics, **settings):
    """Older releases refuse the settings that they do not know."""
    return client(*topics, **{name: value for name, value in settings.items() if name in client.DEFAULT_CONFIG})


def timeouts(args):
    names = {"sessionTimeoutMs": "session_timeout_ms", "requestTimeoutMs": "request_timeout_ms"}
    return {setting: args[name] for name, setting in names.items() if name in args}


def common(args):
    settings = dict(args.get("settings", {}))
    if "assignor" in settings:
        settings["partition_assignment_strategy"] = [ASSIGNORS[settings.pop("assignor")]]
    return settings | {
        "bootstrap_servers": args["bootstrap"].split(","),
        "retry_backoff_ms": args["retryBackoffMs"],
        "metadata_max_age_ms": args["metadataMaxAgeMs"],
    }


def serve_calls(consumer, topic):
    """The calls to a consumer run between its polls."""
    while calls:
        name, args = calls.popleft()
        try:
            if name == "seek":
                for each in args["offsets"]:
                    consumer.seek(TopicPartition(topic, each["partition"]), each["offset"])
            elif name == "pause":
                consumer.pause(*consumer.assignment())
            elif name == "resume":
                consumer.resume(*consumer.assignment())
            elif name == "commit":
                consumer.commit()
            else:
                consumer.subscribe(args["topics"])
            events.append({"event": "done"})
        except Exception as error:
            events.append({"event": "refused", "message": repr(error)})


def consume(args):
    try:
        consumer = create(
            KafkaConsumer,
            args["topic"],
            **common(args),
            **timeouts(args),
            group_id=args["group"],
            isolation_level=args["isolation"],
            auto_offset_reset=args["reset"],
            auto_commit_interval_ms=200,
            heartbeat_interval_ms=300,
            fetch_max_wait_ms=200,
        )
        while True:
            for records in consumer.poll(timeout_ms=200).values():
                for each in records:
                    events.append(record(each))
            serve_calls(consumer, args["topic"])
    except Exception as error:
        events.append({"event": "ended", "message": repr(error)})


def open_producer(args):
    global producer, is_initialised
    is_initialised = False
    counts_attempts = "delivery_timeout_ms" not in KafkaProducer.DEFAULT_CONFIG
    producer = create(
        KafkaProducer,
        **{"linger_ms": 5} | common(args),
        **({"retries": args["deliveryTimeoutMs"] // args["retryBackoffMs"]} if counts_attempts else {}),
        acks="all",
        compression_type=args.get("compression"),
        enable_idempotence=args["idempotent"],
        transactional_id=args["transactionalId"],
        request_timeout_ms=args["requestTimeoutMs"],
        delivery_timeout_ms=args["deliveryTimeoutMs"],
    )


def failed(value, error):
    events.append({"event": "failed", "value": value, "message": repr(error)})


def sent(value, stored):
    events.append({"event": "sent", "value": value, "offset": stored.offset, "timestamp": stored.timestamp})


def send(args):
    for each in args["records"]:
        value = each["value"]
        try:
            producer.send(args["topic"], **parts(each)).add_callback(sent, value).add_errback(failed, value)
        except Exception as error:
            failed(value, error)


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
    if feature := lacking(request["args"]):
        answer = {"unsupported": {"feature": feature, "reason": "this release or installation lacks it"}}
    else:
        answer = {"ok": OPERATIONS[request["operation"]](request["args"]) or {}}
    print(json.dumps({"id": request["id"], **answer}), flush=True)
os._exit(0)
