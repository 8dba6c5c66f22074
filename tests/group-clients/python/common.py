"""What the members in Python share: their arguments, their output, and the end of standard input as the
request to leave."""

import os
import sys
import threading

SERVERS, TOPIC, GROUP = sys.argv[1:4]
INSTANCE = sys.argv[4] if len(sys.argv) > 4 else None
GROUP_PROTOCOL = os.environ.get("GROUP_PROTOCOL", "classic")
# A static member keeps its partitions for longer than the slowest client needs to start.
SESSION_TIMEOUT_MS = 6000 if INSTANCE is None else 45000


def show(partition, offset, value):
    """One record, as tests/group-clients/running-member.ts reads it."""
    print(f"{partition} {offset} {value.decode()}", flush=True)


def when_asked_to_leave(leave):
    """Calls `leave` on another thread when standard input ends."""

    def wait():
        sys.stdin.read()
        leave()

    threading.Thread(target=wait, daemon=True).start()
