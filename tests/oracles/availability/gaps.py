"""Finds the longest gap in service from a client history alone. Times are in nanoseconds."""

import hashlib
from collections import defaultdict
from itertools import pairwise
from math import inf


def partition_of(key, partitions):
    return int.from_bytes(hashlib.md5(key.encode()).digest()[:4], "big") % partitions


def has_succeeded(operation):
    return operation["result"] in ("ok", "value", "not-found")


def covered(intervals, start, end):
    """Return how much of the time from `start` to `end` lies in at least one interval."""
    total = 0
    for left, right in sorted(intervals):
        if min(right, end) > max(left, start):
            total += min(right, end) - max(left, start)
            start = min(right, end)
    return total


def gaps_of(operations, fault, timeout):
    waits = [(each["call"], each["return"] or each["call"] + timeout) for each in operations]
    successes = sorted(each["return"] for each in operations if has_succeeded(each))
    edges = [fault, *(time for time in successes if time > fault), inf]
    for start, end in pairwise(edges):
        yield covered(waits, start, end)
    # An operation that fails before the first success shows that service had not resumed when it
    # began, however little the clients had asked until then.
    yield from (call - fault for call, end in waits if end < edges[1])


def longest_gap(history, fault, partitions, timeout):
    """`fault` is when the fault began, and `timeout` is when a client abandons an operation."""
    groups = defaultdict(list)
    for operation in history:
        groups[partition_of(operation["key"], partitions), operation["op"]].append(operation)
    return max(gap for group in groups.values() for gap in gaps_of(group, fault, timeout))
