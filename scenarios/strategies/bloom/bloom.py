"""Reconciliation by Bloom filters, as a sync handler.

The asker sends a filter of its records. The source names its keys that are not in it, and returns a
filter and a checksum of the others. A false positive would hide a difference, so the asker checks
that its own matches have the same checksum. If they do not, it asks again with a larger filter.
"""

import base64
import json
import sys
from typing import Any

Hashes = dict[str, int]  # by key


def scan(partition: int) -> Hashes:
    print(json.dumps([["scan", partition]]), flush=True)
    records = json.loads(sys.stdin.readline())["records"]
    return {record["key"]: int(record["hash"], 16) for record in records}


def positions(value: int, bits: int, size: int) -> list[int]:
    """Double hashing, with the best number of probes for `bits` bits per record."""
    first, step = divmod(value, 2**64)
    return [(first + probe * step) % 2**64 * size * 8 >> 64 for probe in range(bits * 7 // 10 + 1)]


def make_filter(hashes: Hashes, bits: int) -> str:
    array = bytearray(len(hashes) * bits // 8 + 1)
    for value in hashes.values():
        for at in positions(value, bits, len(array)):
            array[at // 8] |= 1 << at % 8
    return base64.b64encode(array).decode()


def matches(hashes: Hashes, body: dict[str, Any]) -> Hashes:
    array = base64.b64decode(body["filter"])
    return {key: value for key, value in hashes.items()
            if all(array[at // 8] >> at % 8 & 1 for at in positions(value, body["bits"], len(array)))}


def checksum(hashes: Hashes) -> str:
    return hex(sum(hashes.values()) % 2**128)


def ask(event: dict[str, Any], bits: int) -> list[Any]:
    # The reply is checked against this snapshot, or concurrent writes could spoil every checksum.
    own = snapshots[event["partition"]] = scan(event["partition"])
    return ["ask", event["ticket"], "filter", {"bits": bits, "filter": make_filter(own, bits)}]


def on_query(event: dict[str, Any]) -> list[Any]:
    hashes, bits = scan(event["partition"]), event["body"]["bits"]
    shared = matches(hashes, event["body"])
    return ["reply", "differences", {"keys": sorted(hashes.keys() - shared.keys()), "checksum": checksum(shared),
                                     "bits": bits, "filter": make_filter(shared, bits)}]


def on_reply(event: dict[str, Any]) -> list[Any]:
    body, own = event["body"], snapshots[event["partition"]]
    shared = matches(own, body)
    if checksum(shared) != body["checksum"]:
        return ask(event, body["bits"] + 8)
    return ["done", event["ticket"], body["keys"], sorted(own.keys() - shared.keys())]


snapshots: dict[int, Hashes] = {}  # a partition has one exchange at a time
for line in sys.stdin:
    event = json.loads(line)
    actions = []
    if event["type"] == "start":
        first_bits = event["settings"].get("bits", 16)
        actions = [["reusable"]]
    elif event["type"] == "repair":
        actions = [ask(event, first_bits)]
    elif event["type"] == "query":
        actions = [on_query(event)]
    elif event["type"] == "reply":
        actions = [on_reply(event)]
    print(json.dumps(actions), flush=True)
