"""The order of the versions of one key, and what each answer says about them.

The order comes from the times at which clients sent and received their operations, and never from
the store's own version numbers.
"""

from bounds import NO, YES, either, known, maybe
from plan import AUDITOR


def answered(read):
    return read["result"] in ("value", "not-found")


TRY_TIMEOUT_NS = 400_000_000  # of the generated clients


def acknowledged(change):
    return change["result"] == "ok"


def has_one_try(op):
    return op["return"] is not None and op["return"] - op["call"] < TRY_TIMEOUT_NS


def values(read):
    """A value is the id of its write, padded with dots."""
    output = read["output"] or []
    padded = [output] if isinstance(output, str) else output
    return frozenset(value.rstrip(".") for value in padded)


class Key:
    """The operations on one key. A change is a write or a delete, and each is a version."""

    def __init__(self, operations, store):
        self.store = store
        self.changes = [op for op in operations if op["op"] in ("write", "delete")]
        self.reads = [op for op in operations if op["op"] in ("read", "direct-read")]

    def older(self, a, b):
        """Whether version a is older than the acknowledged version b."""
        if a is b:
            return NO
        if acknowledged(a) and a["return"] <= b["call"]:
            return YES
        if not self.store["causal"] or a["call"] >= b["return"]:
            return NO
        # The order is transitive, so a change between the two can link them.
        links = [c for c in self.changes if c is b or a["call"] < c["call"] < b["call"]]
        return maybe("unknown-context") & known(any(self.may_know(c, a) for c in links))

    def may_know(self, change, a):
        """Whether version a may be in the change's context, which the history does not show."""
        showing = [read for read in self.reads if a["id"] in read["observed"]]
        # A retry of a makes a second version, which a context that has the first does not replace.
        if has_one_try(a) and a["client"] != change["client"] and any(change["id"] in r["observed"] for r in showing):
            return False  # They are siblings.
        if a["op"] == "delete":
            showing += [read for read in self.reads
                        if self.may_hide_tombstone(read) and read["return"] > a["call"]]
        clients = [op["client"] for op in [a, *showing] if op["call"] < change["call"]]
        return change["client"] in clients or self.store["preset"]  # A preset may read first.

    def before(self, read):
        return [c for c in self.changes if acknowledged(c) and c["return"] <= read["call"]]

    def newest(self, read):
        """The acknowledged versions that no other one is known to have replaced."""
        before = self.before(read)
        return [a for a in before if all(self.older(a, b) != YES for b in before)]

    def sources(self, read):
        """The versions that can explain the answer. NOT FOUND fits any delete that had begun."""
        if values(read):
            return [c for c in self.changes if c["id"] in values(read)]
        return [c for c in self.changes if c["op"] == "delete" and c["call"] < read["return"]]

    def outdated(self, read):
        """Whether all that the read returned is older than a version acknowledged before it."""
        newer = self.before(read)
        if not newer:
            return NO
        return min((either(self.older(source, b) for b in newer) for source in self.sources(read)),
                   default=YES)

    def resurrected(self, read):
        """Whether the read returned a value from before a delete that is the newest version."""
        newest = self.newest(read)
        deletes = [c for c in newest if c["op"] == "delete"]
        if not values(read) or not deletes:
            return NO
        old = [either(self.older(source, d) for d in deletes) for source in self.sources(read)]
        return YES if min(old) == YES and deletes == newest else either(old) & maybe("concurrent-write")

    def may_hide_tombstone(self, read):
        """With version vectors, a value stays beside the tombstone of a delete that missed it."""
        deleted = any(c["op"] == "delete" for c in self.changes)
        return self.store["causal"] and deleted and values(read)

    def behind(self, read):
        """Whether the copy that a direct read returned lacks an acknowledged version."""
        return self.outdated(read) & (maybe("sibling-not-behind") if self.may_hide_tombstone(read) else YES)

    def current(self, read):
        """Whether the answer proves that the newest acknowledged version, or a later one, is there.

        A change without an answer may have taken effect before an acknowledged one, or never.
        """
        last = max((c["call"] for c in self.before(read)), default=0)
        proven = [c for c in self.sources(read) if all(
            self.older(c, b) != YES for b in self.before(read))
            and (acknowledged(c) or (c["call"] > last and c["id"] in read["observed"]))]
        # NOT FOUND fits a delete, but also the loss of a write that was concurrent with it.
        if not values(read) and any(c["op"] == "write" for c in self.newest(read)):
            proven = [c for c in proven if c["call"] > last and c["id"] in read["observed"]]
        return ~self.outdated(read) & (YES if proven else maybe("unproven-version"))

    def replacements(self):
        """Yield each change that may have replaced a version, and the auditor's reads before it."""
        shown = set().union(*map(values, self.reads))
        for change in self.changes:
            applied = acknowledged(change) or change["op"] == "delete" or change["id"] in shown
            if applied and self.before(change):
                since = max(c["call"] for c in self.changes if c["call"] < change["call"])
                yield change, [read for read in self.reads if read["client"] == AUDITOR
                               and since <= read["call"] < change["call"] and answered(read)]


def telling(reads):
    """Beside a value, a bare NOT FOUND proves nothing: the node may never have had the key."""
    return [read for read in reads if read["observed"] or not any(map(values, reads))]
