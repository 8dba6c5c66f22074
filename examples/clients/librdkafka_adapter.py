"""Connects librdkafka with ktck. Each line of standard input is one operation; no operation waits for a broker.

    pip install confluent-kafka
"""

import collections
import json
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, KafkaException, Producer, libversion

NAME, VERSION = "librdkafka", libversion()[0]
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
    }


def consume(args):
    consumer = Consumer(common(args) | {
        "group.id": args["group"],
        "isolation.level": args["isolation"],
        "auto.offset.reset": "error" if args["reset"] == "none" else args["reset"],
        "auto.commit.interval.ms": 200,
        "heartbeat.interval.ms": 300,
        "fetch.wait.max.ms": 200,
    })
    consumer.subscribe([args["topic"]])
    while True:
        message = consumer.poll()
        if message.error() is None:
            record(message.partition(), message.offset(), message.value())
        else:
            events.append({"event": "error", "message": message.error().str()})


def open_producer(args):
    global producer, is_initialised
    is_initialised = False
    producer = Producer(common(args) | {
        "acks": "all",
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


def delivered(error, message):
    value = message.value().decode()
    offset = -1 if message.offset() is None else message.offset()
    events.append({"event": "failed", "value": value, "message": error.str()} if error else {"event": "sent", "value": value, "offset": offset})


def send(args):
    for each in args["records"]:
        try:
            producer.produce(args["topic"], each["value"], partition=each["partition"], on_delivery=delivered)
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
