"""Connects aiokafka with ktck. Each line of standard input is one operation; no operation waits for a broker.

    pip install 'aiokafka[snappy,lz4,zstd]'
"""

import asyncio
import collections
import json
import os
import sys
import threading

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, __version__

events = collections.deque()
loop = asyncio.new_event_loop()
threading.Thread(target=loop.run_forever, daemon=True).start()
in_order = asyncio.Lock()


def later(work, args, failure="error"):
    """The calls run on the thread of the loop, in their order."""

    async def run():
        try:
            async with in_order:
                await work(args)
        except Exception as error:
            events.append({"event": failure, "message": repr(error)})

    asyncio.run_coroutine_threadsafe(run(), loop)


def common(args):
    return {
        "bootstrap_servers": args["bootstrap"].split(","),
        "retry_backoff_ms": args["retryBackoffMs"],
        "metadata_max_age_ms": args["metadataMaxAgeMs"],
    }


async def consume(args):
    consumer = AIOKafkaConsumer(
        args["topic"],
        **common(args),
        group_id=args["group"],
        isolation_level=args["isolation"],
        auto_offset_reset=args["reset"],
        auto_commit_interval_ms=200,
        heartbeat_interval_ms=300,
        fetch_max_wait_ms=200,
    )
    await consumer.start()
    async for each in consumer:
        value = None if each.value is None else each.value.decode(errors="replace")
        events.append({"event": "record", "partition": each.partition, "offset": each.offset, "value": value})


async def open_producer(args):
    global producer
    # The library has no delivery timeout: a batch expires after the request timeout.
    producer = AIOKafkaProducer(
        **common(args),
        acks="all",
        linger_ms=5,
        enable_idempotence=args["idempotent"],
        transactional_id=args["transactionalId"],
        request_timeout_ms=args["requestTimeoutMs"],
    )
    await producer.start()


def report(value, future):
    if future.exception():
        events.append({"event": "failed", "value": value, "message": repr(future.exception())})
    else:
        events.append({"event": "sent", "value": value, "offset": future.result().offset})


async def send(args):
    for each in args["records"]:
        value = each["value"]
        try:
            future = await producer.send(args["topic"], value.encode(), partition=each["partition"])
            future.add_done_callback(lambda done, value=value: report(value, done))
        except Exception as error:
            events.append({"event": "failed", "value": value, "message": repr(error)})


async def transaction(args):
    await getattr(producer, args["action"] + "_transaction")()
    events.append({"event": "done"})


OPERATIONS = {
    "hello": lambda _: {"protocol": 1, "name": "aiokafka", "version": __version__, "operations": list(OPERATIONS)},
    "consumer.open": lambda args: later(consume, args, "ended"),
    "producer.open": lambda args: later(open_producer, args, "ended"),
    "producer.send": lambda args: later(send, args),
    "producer.transaction": lambda args: later(transaction, args),
    "events": lambda _: {"events": [events.popleft() for _ in range(len(events))]},
}

for line in sys.stdin:
    request = json.loads(line)
    ok = OPERATIONS[request["operation"]](request["args"]) or {}
    print(json.dumps({"id": request["id"], "ok": ok}), flush=True)
os._exit(0)
