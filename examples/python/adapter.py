"""Tests a partitioner, an offset index, a time index and a record codec with ktck, without a broker.

    ktck run 'stdio:python3 adapter.py'

Replace the functions of the first part by calls to your library, and list in OPERATIONS what it has.
ktck writes one JSON line for each operation to standard input, and reads one line with the answer.
int64 values are decimal strings, bytes are base64. Log to standard error.
"""
import base64
import json
import sys


# The library under test.

def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def encode_varint(value):
    zigzag = ((value << 1) ^ (value >> 63)) & 0xFFFFFFFFFFFFFFFF
    out = bytearray()
    while zigzag > 0x7F:
        out.append(zigzag & 0x7F | 0x80)
        zigzag >>= 7
    out.append(zigzag)
    return bytes(out)


def decode_varint(data):
    zigzag = 0
    for shift, byte in enumerate(data):
        zigzag |= (byte & 0x7F) << (7 * shift)
        if byte < 0x80:
            return (zigzag >> 1) ^ -(zigzag & 1)
    raise ValueError("the varint has no end")


def murmur2(key):
    """The hash by which producers choose the partition of a key."""
    result = 0x9747B28C ^ len(key)
    words = len(key) // 4 * 4
    for at in range(0, words, 4):
        word = int.from_bytes(key[at:at + 4], "little") * 0x5BD1E995 & 0xFFFFFFFF
        result = (result * 0x5BD1E995 ^ (word ^ word >> 24) * 0x5BD1E995) & 0xFFFFFFFF
    if words < len(key):
        result = (result ^ int.from_bytes(key[words:], "little")) * 0x5BD1E995 & 0xFFFFFFFF
    result = (result ^ result >> 13) * 0x5BD1E995 & 0xFFFFFFFF
    return result ^ result >> 15


def last_at_or_below(entries, target):
    """The last (key, value) whose key is at or below the target, found by binary search."""
    low, high = 0, len(entries)
    while low < high:
        middle = (low + high) // 2
        if entries[middle][0] <= target:
            low = middle + 1
        else:
            high = middle
    return entries[low - 1] if low > 0 else None


# The adapter: one function for each operation.

def checksum(args):
    return {"checksum": crc32c(base64.b64decode(args["bytes"]))}


def varint_encode(args):
    return {"bytes": base64.b64encode(encode_varint(int(args["value"]))).decode()}


def varint_decode(args):
    return {"value": str(decode_varint(base64.b64decode(args["bytes"])))}


def key_partition(args):
    return {"partition": (murmur2(base64.b64decode(args["key"])) & 0x7FFFFFFF) % args["partitions"]}


def offset_lookup(args):
    entries = [(int(entry["offset"]), entry["position"]) for entry in args["entries"]]
    offset, position = last_at_or_below(entries, int(args["offset"])) or (int(args["baseOffset"]), 0)
    return {"offset": str(offset), "position": position}


def time_lookup(args):
    entries = [(int(entry["timestamp"]), int(entry["offset"])) for entry in args["entries"]]
    timestamp, offset = last_at_or_below(entries, int(args["timestamp"])) or (-1, int(args["baseOffset"]))
    return {"timestamp": str(timestamp), "offset": str(offset)}


OPERATIONS = {
    "checksum.crc32c": checksum,
    "varint.encode": varint_encode,
    "varint.decode": varint_decode,
    "key.partition": key_partition,
    "offsetIndex.lookup": offset_lookup,
    "timeIndex.lookup": time_lookup,
}


def hello(_):
    return {"protocol": 1, "name": "my-library", "version": "0.1.0", "operations": list(OPERATIONS)}


def answer(request):
    operation = {"hello": hello, **OPERATIONS}.get(request["operation"])
    if operation is None:
        return {"unsupported": {"feature": request["operation"], "reason": "the library does not have it"}}
    try:
        return {"ok": operation(request["args"])}
    except Exception as error:  # An error of the library is an answer; the adapter goes on.
        return {"error": {"code": type(error).__name__, "message": str(error)}}


for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps({"id": request["id"], **answer(request)}), flush=True)
