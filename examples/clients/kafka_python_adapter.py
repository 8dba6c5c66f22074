"""Connects kafka-python with ktck. Each line of standard input is one operation; no operation waits for a broker.

    pip install kafka-python
"""

import collections
import json
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from kafka import KafkaConsumer, KafkaProducer, __version__

NAME, VERSION = "kafka-python", __version__
events = collections.deque()
worker = ThreadPoolExecutor(1)


def later(work, args):
    """The calls of a producer may block, so they run on one other thread, in their order."""

    def run():
        try:
            work(args)
        except Exception as error:
            events.append({"event": "error", "message": repr(error)})

    worker.submit(run)


def record(partition, offset, value):
    events.append({"event": "record", "partition": partition, "offset": offset, "value": value if value is None else value.decode(errors="replace")})


def common(args):
    return {
        "bootstrap_servers": args["bootstrap"].split(","),
        "retry_backoff_ms": args["retryBackoffMs"],
        "metadata_max_age_ms": args["metadataMaxAgeMs"],
    }


def consume(args):
    try:
        consumer = KafkaConsumer(
            args["topic"],
            **common(args),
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
                    record(each.partition, each.offset, each.value)
    except Exception as error:
        events.append({"event": "ended", "message": repr(error)})


def open_producer(args):
    global producer, is_initialised
    is_initialised = False
    producer = KafkaProducer(
        **common(args),
        acks="all",
        linger_ms=5,
        enable_idempotence=args["idempotent"],
        transactional_id=args["transactionalId"],
        request_timeout_ms=args["requestTimeoutMs"],
        delivery_timeout_ms=args["deliveryTimeoutMs"],
    )


def failed(value, error):
    events.append({"event": "failed", "value": value, "message": repr(error)})


def sent(value, stored):
    events.append({"event": "sent", "value": value, "offset": stored.offset})


def send(args):
    for each in args["records"]:
        value = each["value"]
        try:
            producer.send(args["topic"], value.encode(), partition=each["partition"]).add_callback(sent, value).add_errback(failed, value)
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
    "hello": lambda _: {"protocol": 1, "name": NAME, "version": VERSION, "operations": list(OPERATIONS)},
    "consumer.open": lambda args: threading.Thread(target=consume, args=[args], daemon=True).start(),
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
