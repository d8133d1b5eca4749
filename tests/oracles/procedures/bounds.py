"""Counts that a history may leave open, and the name of each clause that can leave one open."""

from functools import reduce
from typing import NamedTuple

CLAUSES = {
    # The order of versions.
    "unknown-context": "A change may have had a concurrent version in its context.",
    "concurrent-write": "A value from before a delete may survive beside a concurrent write.",
    "unproven-version": "An answer fits a change that may have come too early, or never.",
    "sibling-not-behind": "A copy that shows a deleted value may also have the tombstone.",
    # The owners of a key.
    "maps-differ": "Without a majority, an evicted or removed node acts on its old map.",
    "restored-map": "A restored node may still act on the map of its backup.",
    "unfinished-move": "Both ends of a move take new writes while it waits for a dead owner.",
    "vacant-owner": "A removed node may stay an owner while a move waits for a dead member.",
    "too-few-holders": "The last write reached too few nodes to show all owners.",
    "earlier-map": "The owners may have changed since the read.",
    "forgotten-eviction": "A restored node may send writes to a node that was evicted.",
    "lagging-follower": "The owner that showed the deleted value may not have reached the delete.",
    "revived-at-non-owner": "Only a node that may be no owner returned the deleted value.",
    "silent-replica": "An owner that rejects reads may differ from the others.",
    # Whether a running owner holds a write.
    "sibling-tombstone": "A read of siblings does not show the tombstone among them.",
    "no-tombstones": "Without tombstones, a node may have applied a delete or never had the key.",
    "earlier-tombstone": "The tombstone may be that of an earlier delete.",
    "raft-log": "The write may be in a Raft log.",
    "silent-owner": "The write may be on an owner that rejects reads.",
    "delete-needs-no-copy": "A deleted key may need no copy.",
    "former-owner-serves": "The node that has the write may serve by an old map.",
    "replaced-while-down": "A replaced version may be only on a node that is down.",
    # Whether a write is lost.
    "doubtful-copy": "The remaining copy is on a departed node, or does not prove the write.",
    "may-return": "The cluster has not clearly moved on, and a copy may return.",
    "late-write": "A write without an answer may have reached a new owner after a loss.",
    "cleanup": "A cleanup may have dropped all copies before the key was written again.",
    "unaudited-overwrite": "No owner showed the previous version just before it was replaced.",
    "revived-on-lost-owner": "A deleted value may have come back on an owner that is now gone.",
    "late-try": "Without versions, a late try can undo a delete, unseen if the owners then go.",
    "same-log": "A primary whose own writes were lost may have committed them without this one.",
    "other-log": "The crashes that cut off one partition's log may have cut off others.",
}


class Bounds(NamedTuple):
    """The lowest and the highest count that fit the history, and the clauses that part them."""

    low: int = 0
    high: int = 0
    clauses: frozenset = frozenset()

    def __add__(self, other):
        if not other.high:
            return self
        return Bounds(self.low + other.low, self.high + other.high, self.clauses | other.clauses)

    def __and__(self, other):
        if self.clauses and other.clauses:
            return Bounds(0, 1, self.clauses | other.clauses)
        return min(self, other)

    def __or__(self, other):
        return self & other if self.clauses and other.clauses else max(self, other)

    def __invert__(self):
        return Bounds(1 - self.high, 1 - self.low, self.clauses)


# An answer is the count of one event: NO, YES or maybe(CLAUSE). They combine by `&`, `|` and `~`.
NO, YES = Bounds(0, 0), Bounds(1, 1)


def maybe(clause):
    assert clause in CLAUSES, clause
    return Bounds(0, 1, frozenset([clause]))


def known(condition):
    return YES if condition else NO


def either(answers):
    return reduce(Bounds.__or__, answers, NO)
