"""The truncation of a follower. Test it with: ktck run 'stdio:python3 follower.py'"""
import json
import sys


def apply_fetch(config, state, fetched):
    # An int64 arrives as a decimal string.
    epochs = {entry["leaderEpoch"]: int(entry["startOffset"]) for entry in config["epochs"]}
    start, end = min(epochs.values(), default=0), int(state["logEndOffset"])
    high_watermark = int(state["highWatermark"])
    leader_start, diverging = int(fetched["logStartOffset"]), fetched["divergingEpoch"]

    if fetched["errorCode"] == 1:  # OFFSET_OUT_OF_RANGE
        end = min(end, int(fetched["logEndOffset"]))
        if end < leader_start:
            epochs, start, end, high_watermark = {}, leader_start, leader_start, leader_start
    elif fetched["errorCode"] == 0 and diverging and high_watermark < leader_start == int(diverging["endOffset"]):
        epochs, start, end, high_watermark = {}, leader_start, leader_start, leader_start
    elif fetched["errorCode"] == 0 and diverging:
        end = min([end] + [first for epoch, first in epochs.items() if epoch > diverging["leaderEpoch"]])
        if diverging["leaderEpoch"] in epochs:
            end = min(end, int(diverging["endOffset"]))
    elif fetched["errorCode"] == 0:
        high_watermark = max(start, min(end, int(fetched["highWatermark"])))
        start = max(start, min(leader_start, high_watermark))

    return {
        "state": {"logEndOffset": str(end), "highWatermark": str(min(high_watermark, end))},
        "response": {
            "currentLeaderEpoch": config["leaderEpoch"],
            "fetchOffset": str(end),
            "lastFetchedEpoch": max((epoch for epoch, first in epochs.items() if first < end), default=-1),
            "logStartOffset": str(min(start, end)),
        },
    }


for line in sys.stdin:
    request = json.loads(line)
    args = request["args"]
    if request["operation"] == "hello":
        ok = {"protocol": 1, "name": "my-follower", "version": "0.1.0", "operations": ["follower.applyFetch"]}
    else:
        ok = apply_fetch(args["config"], args["state"], args["input"])
    print(json.dumps({"id": request["id"], "ok": ok}), flush=True)
