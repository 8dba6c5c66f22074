"""Tests the leader election and the votes of a controller with ktck, without a cluster.

    ktck run 'stdio:python3 controller.py'

Each operation gets `config`, `state` and `input`, and returns the next `state` and the `response`.
Replace the functions by calls to your controller. int64 values are decimal strings.
"""
import json
import sys

INVALID_REQUEST, FENCED_LEADER_EPOCH, INCONSISTENT_CLUSTER_ID, INVALID_VOTER_KEY = 42, 74, 104, 125


class Unsupported(Exception):
    """A feature that this controller does not have."""


def expire_session(config, state, request):
    if config["keepsEligibleLeaders"]:
        raise Unsupported("eligible leader replicas")
    lost, partition = request["brokerId"], state["partition"]
    next(broker for broker in state["brokers"] if broker["id"] == lost)["state"] = "FENCED"
    if lost not in partition["isr"]:
        return {}
    active = {broker["id"] for broker in state["brokers"] if broker["state"] == "UNFENCED"}
    # The last replica stays in the ISR: it alone has all records.
    if partition["isr"] == [lost] and partition["leader"] != lost:
        return {}
    partition["isr"] = [replica for replica in partition["isr"] if replica != lost] or [lost]
    partition["partitionEpoch"] += 1
    if partition["leader"] == lost:
        alive = [replica for replica in partition["replicas"] if replica in active]
        in_sync = [replica for replica in alive if replica in partition["isr"]]
        if not in_sync and alive and config["uncleanLeaderElection"]:
            in_sync = partition["isr"] = alive[:1]
            partition["leaderRecoveryState"] = 1
        partition["leader"] = in_sync[0] if in_sync else -1
        partition["leaderEpoch"] += 1
    return {}


def vote(config, state, request):
    if request["preVote"]:
        raise Unsupported("pre-votes")

    def answer(error_code, granted=False):
        return {"errorCode": error_code, "voteGranted": granted, "leaderId": state["leaderId"], "leaderEpoch": state["epoch"]}

    candidate, epoch = request["candidateId"], request["candidateEpoch"]
    log_end = (request["lastEpoch"], int(request["logEndOffset"]))
    if request["clusterId"] != config["clusterId"]:
        return answer(INCONSISTENT_CLUSTER_ID)
    if min(candidate, *log_end) < 0 or request["lastEpoch"] >= epoch:
        return answer(INVALID_REQUEST)
    if epoch < state["epoch"]:
        return answer(FENCED_LEADER_EPOCH)
    if epoch > state["epoch"]:
        state.update(epoch=epoch, leaderId=-1, votedId=-1)
    if request["voterId"] not in (-1, config["nodeId"]):
        return answer(INVALID_VOTER_KEY)
    is_up_to_date = log_end >= (config["lastEpoch"], int(config["logEndOffset"]))
    if state["leaderId"] == -1 and state["votedId"] == -1 and is_up_to_date:
        state["votedId"] = candidate
    return answer(0, state["leaderId"] == -1 and state["votedId"] == candidate)


OPERATIONS = {"controller.expireSession": expire_session, "quorum.vote": vote}


def perform(operation, args):
    if operation == "hello":
        return {"ok": {"protocol": 1, "name": "my-controller", "version": "0.1.0", "operations": list(OPERATIONS)}}
    try:
        response = OPERATIONS[operation](args["config"], args["state"], args["input"])
        return {"ok": {"state": args["state"], "response": response}}
    except Unsupported as feature:
        return {"unsupported": {"feature": str(feature), "reason": "the controller does not have them"}}


for line in sys.stdin:
    message = json.loads(line)
    print(json.dumps({"id": message["id"], **perform(message["operation"], message["args"])}), flush=True)
