"""A sync strategy: a node that returns copies each of its partitions from a replica, page by page.

It has a deliberate bug: `rejoin fuzz scenario.yaml` finds it.

Each event is a line of JSON on standard input, and the answer is a list of actions on one line.
Print anything else to standard error. See sim/manual/reference/sync-handler.md of rejoin.
"""

import json
import sys
from typing import Any

PAGE = 100  # records in one reply


def scan(partition: int, after: str) -> Any:
    """Reads a page of this node's records. The result of `scan` is always the next event."""
    print(json.dumps([["scan", partition, after, PAGE]]), flush=True)
    return json.loads(sys.stdin.readline())["records"]


def handle(event: dict[str, Any]) -> list[list[Any]]:
    if event["type"] == "start":
        return [["reusable"]]  # there is no state, so rejoin may reuse this process
    if event["type"] == "repair":  # this node needs a partition from a source
        return [["ask", event["ticket"], "fetch", ""]]
    if event["type"] == "query":  # this node is the source
        records = scan(event["partition"], after=event["body"])
        keys = [record["key"] for record in records if not record["deleted"]]
        resume_after = records[-1]["key"] if len(records) == PAGE else None
        return [["reply", "page", resume_after, keys]]
    if event["type"] == "reply":
        if event["body"] is None:
            return [["merge"], ["done", event["ticket"]]]
        return [["merge"], ["ask", event["ticket"], "fetch", event["body"]]]
    return []


for line in sys.stdin:
    print(json.dumps(handle(json.loads(line))), flush=True)
