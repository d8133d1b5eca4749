"""Histories with known answers, for the oracle and for its comparison with a report."""

import unittest

import compare
from bounds import CLAUSES, NO, YES, maybe
from oracle import judge
from plan import AUDITOR

NODES = ["node-1", "node-2", "node-3"]


def scenario(*steps):
    store = {"replicate": "quorum", "manual-failover": False, "durable": True, "causal": False,
             "preset": False, "witnesses": {"key": "witness"}}
    return {"cluster": {"nodes": 3, "initial-members": 3, "replication": 3}, "x-store": store,
            "membership": {"remove-after": "never"}, "timeline": list(steps),
            "check": ["acknowledged-writes-survive"]}


class History(list):
    """Operations that follow each other. A value is the id of its write."""

    def add(self, op, name=None, key="key", output=None, node="node-1", result=None, observed=()):
        call = 10 * len(self)
        result = result or ("ok" if name else "value" if output else "not-found")
        self.append({"id": name, "client": 1, "key": key, "op": op, "output": output, "node": node,
                     "result": result, "observed": [output] if output else list(observed),
                     "call": call, "return": None if result == "no-answer" else call + 5})
        return self

    def finish(self, served, *copies):
        """Add the final reads. Nodes beyond `copies` do not answer."""
        self.add("write", "probe", key="witness").add("read", output=served)
        for node, copy in zip(NODES, copies, strict=False):
            self.add("direct-read", node=node, output=copy)
            self.add("direct-read", node=node, key="witness", output="probe")
        return self


def written(*names):
    history = History()
    for name in names:
        history.add("delete" if name == "delete" else "write", name)
    return history


def report(verdict="pass", violations=(), **metrics):
    cell = {"state": "alive", "keys": 2, "stale_keys": 0, "missing_keys": 0}
    zeros = dict.fromkeys([*compare.READ_METRICS, "resurrections", "lost_writes"], 0)
    return {"verdict": verdict, "runs": [{"says": ""}], "unmet": [], "faults": [],
            "violations": [{"invariant": name, "code": "", "says": ""} for name in violations],
            "metrics": zeros | metrics,
            "transitions": [{"label": "final", "nodes": dict.fromkeys(NODES, cell)}]}


WIPE = {"restart": {"target": ["node-3"], "wipe": True}}
LEAVE = {"leave": {"target": ["node-3"]}}


class Oracle(unittest.TestCase):
    def test_a_good_history_has_no_findings(self):
        found = judge(scenario(WIPE), written("a", "b").finish("b", "b", "b", "b"))
        for name in ("lost_writes", "outdated_reads", "resurrections", "differing_keys"):
            self.assertEqual(found.counts[name], NO, name)
        self.assertEqual(found.broken + found.undecided, [])

    def test_a_write_that_no_owner_has_is_lost(self):
        found = judge(scenario(WIPE), written("a", "b").finish("a", "a", "a", None))
        self.assertEqual(found.counts["lost_writes"], YES)

    def test_one_stale_copy_differs_but_is_no_loss(self):
        found = judge(scenario(), written("a", "b").finish("b", "b", "b", "a"))
        self.assertEqual(found.counts["lost_writes"], NO)
        self.assertEqual(found.counts["stale_reads"], YES)
        self.assertEqual(found.counts["differing_keys"], YES)
        self.assertEqual(found.nodes["node-3"]["stale_keys"], YES)

    def test_a_deleted_value_that_is_read_is_a_resurrection(self):
        found = judge(scenario(), written("a", "delete").finish("a", None, None, "a"))
        self.assertEqual(found.counts["resurrections"], YES)

    def test_a_deleted_key_is_not_missing(self):
        found = judge(scenario(), written("a", "delete").finish(None, None, None, None))
        self.assertEqual(found.counts["missing_reads"] + found.counts["lost_writes"], NO)

    def test_a_write_without_an_answer_may_or_may_not_take_effect(self):
        for value in "ab":
            history = written("a").add("write", "b", result="no-answer")
            found = judge(scenario(), history.finish(value, value, value, value))
            self.assertEqual(found.counts["outdated_reads"] + found.counts["lost_writes"], NO)

    def test_a_write_without_an_answer_may_arrive_after_a_loss(self):
        history = written("a").add("write", "b", result="no-answer").finish("b", "b", "b", "b")
        with_hints = scenario(WIPE) | {"sync": ["hinted-handoff"]}
        self.assertEqual(judge(with_hints, history).counts["lost_writes"], maybe("late-write"))
        self.assertEqual(judge(scenario(WIPE), history).counts["lost_writes"], NO)

    def test_an_overwrite_without_an_audit_may_hide_a_loss(self):
        write = {"write": {"keys": ["key"]}, "client": "client-1"}
        found = judge(scenario(write, WIPE, write), written("a", "b").finish("b", "b", "b", "b"))
        self.assertEqual(found.counts["lost_writes"], maybe("unaudited-overwrite"))
        self.assertEqual(found.undecided, ["lost_writes"])

    def test_a_node_that_has_left_must_not_serve(self):
        self.assertEqual(judge(scenario(LEAVE), written("a").finish("a", "a", "a")).broken, [])
        found = judge(scenario(LEAVE), written("a").finish("a", "a", "a", "a"))
        self.assertIn("departed-serves", dict(found.broken))

    def test_a_node_with_a_new_disk_must_serve(self):
        found = judge(scenario(WIPE), written("a").finish("a", "a", "a"))
        self.assertIn("member-silent", dict(found.broken))

    def test_a_repaired_node_must_be_current(self):
        repair = {"repair": {"target": ["node-3"]}}
        found = judge(scenario(repair), written("a", "b").finish("b", "b", "b", "a"))
        self.assertIn("repair-ineffective", dict(found.broken))


def step(kind, *nodes):
    return {kind: {"target": [f"node-{n}" for n in nodes]}}


def judge_story(changes="a", copies="a a a", *, served=None, holders="123", steps=(), replication=3,
                nodes=3, evicts=False, fields=(), other=None, **store):
    """Judge a history in a short notation.

    `changes` has writes (`a`), deletes (`D`) and the auditor's direct reads (`2=a`, at node-2). A
    change with `?` gets no answer, and one with `~` overlaps the previous operation.
    `copies` has each node's final answer: a value, a tombstone, `-` for a bare NOT FOUND, or `.`
    for none. `served` is the answer to a client, and `holders` are the nodes with the witness.
    `other` is the witness of a second key, whose write no node has.
    """
    history = History()

    def read(answer, op="direct-read", **where):
        history.add(op, output=answer if answer.islower() else None,
                    observed=[answer] if answer.isupper() else [], **where)

    for word in changes.split():
        if "=" in word:
            read(word[2], node=f"node-{word[0]}")
            history[-1]["client"] = AUDITOR
            continue
        history.add("delete" if word.isupper() else "write", word[0],
                    result="no-answer" if "?" in word else None)
        if "~" in word:
            history[-1]["call"] -= 8
    if other:
        history.add("write", "gone", key="other")
    witnesses = {"key": "witness"} | ({"other": other} if other else {})
    history.add("write", "probe", key="witness")
    if served:
        read(served, "read")
    if other:
        read("-", "read", key="other")
        read("-", "read", key=other)
    for node, copy in zip(NODES, copies.split(), strict=True):
        if copy != ".":
            read(copy, node=node)
            read("probe" if node[-1] in holders else "-", node=node, key="witness")
    file = scenario(*steps) | dict(fields)
    file["x-store"] |= store | {"witnesses": witnesses}
    file["cluster"] = {"nodes": nodes, "initial-members": nodes, "replication": replication}
    file["membership"]["remove-after"] = "0s" if evicts else "never"
    return judge(file, history)


WRITE = {"write": {"keys": ["key"]}}
CRASH, RESTORE, REMOVE = step("crash", 3), step("restore", 3), step("remove", 3)
NO_VERSIONS = {"versions": "none"}
# For each clause: the count that it leaves open, a history in which it does, and the change to that
# history after which the count is exact.
STORIES = {
    "unknown-context": ("outdated_reads", dict(changes="a b~", copies="b b a", causal=True),
                        dict(causal=False)),
    "concurrent-write": ("resurrecting_reads", dict(changes="a D b~", copies="D D a"),
                         dict(changes="a D")),
    "unproven-version": ("lost_writes", dict(changes="a? b", served="a", steps=[WIPE]),
                         dict(changes="a b")),
    "sibling-not-behind": ("unconverged_keys", dict(changes="a D", causal=True),
                           dict(causal=False)),
    "maps-differ": ("stale_reads", dict(changes="a b", copies="a . .", evicts=True,
                                        steps=[step("crash", 2, 3)]), dict(evicts=False)),
    "restored-map": ("stale_reads", dict(changes="a b", copies="b b a", replication=2, holders="3",
                                         steps=[WIPE, RESTORE]), dict(steps=[WIPE])),
    "unfinished-move": ("stale_reads", dict(changes="a b", copies="b b a", replication=2,
                                            steps=[WIPE]), dict(holders="23")),
    "vacant-owner": ("missing_reads", dict(copies="a - .", holders="1", nodes=5, steps=[
        step("crash", 4), step("remove", 5)], replication=4), dict(steps=[step("remove", 5)])),
    "too-few-holders": ("missing_reads", dict(copies="a - -", replication=2, holders="1"),
                        dict(holders="12")),
    "earlier-map": ("missing_reads", dict(changes="a 3=-", steps=[WIPE]), dict(steps=[])),
    "forgotten-eviction": ("stale_keys", dict(changes="a b", copies="a b b", evicts=True,
                                              steps=[RESTORE]), dict(evicts=False)),
    "lagging-follower": ("resurrections", dict(changes="a D", copies="D D a", replicate="raft"),
                         dict(replicate="quorum")),
    "revived-at-non-owner": ("resurrections", dict(changes="a D", copies="D D a", replication=2,
                                                   holders="12", steps=[WIPE]), dict(holders="23")),
    "silent-replica": ("unconverged_keys", dict(copies="a a ."), dict(steps=[CRASH])),
    "sibling-tombstone": ("lost_writes", dict(changes="a D", served="a", causal=True, steps=[WIPE]),
                          dict(causal=False)),
    "no-tombstones": ("lost_writes", dict(changes="a D", copies="a a -", served="a", steps=[WIPE],
                                          fields=NO_VERSIONS), dict(fields={})),
    "earlier-tombstone": ("lost_writes", dict(changes="D a E", copies="a a D", served="a",
                                              steps=[WIPE]), dict(copies="a a E")),
    "raft-log": ("writes_not_held", dict(changes="a b", replicate="raft"), dict(served="b")),
    "silent-owner": ("lost_writes", dict(changes="a b", copies="a a .", served="a", steps=[WIPE]),
                     dict(copies="a a a")),
    "delete-needs-no-copy": ("unavailable_writes", dict(changes="a D", copies="a a .",
                                                        steps=[CRASH]), dict(changes="a b")),
    "former-owner-serves": ("unavailable_writes", dict(copies="a . .", steps=[
        WIPE, step("crash", 2, 3)]), dict(steps=[step("crash", 2, 3)])),
    "replaced-while-down": ("unavailable_writes", dict(changes="a 1=- b", copies="b b .",
                                                       steps=[CRASH]), dict(changes="a 1=a b")),
    "doubtful-copy": ("lost_writes", dict(copies="- - a", replication=2, holders="12",
                                          steps=[LEAVE]), dict(steps=[WIPE])),
    "may-return": ("lost_writes", dict(changes="a b", copies="a a .", steps=[WIPE, CRASH]),
                   dict(served="a")),
    "late-write": ("lost_writes", dict(changes="a b?", copies="b b b", steps=[WIPE],
                                       fields={"sync": "hinted-handoff"}), dict(fields={})),
    "cleanup": ("lost_writes", dict(changes="a 1=a 2=- b", copies="b b .", steps=[
        WRITE, LEAVE, step("cleanup", 1), WRITE]), dict(steps=[WRITE, LEAVE, WRITE])),
    "unaudited-overwrite": ("lost_writes", dict(changes="a b", copies="b b b", steps=[
        WRITE, WIPE, WRITE]), dict(changes="a 1=a b")),
    "revived-on-lost-owner": ("lost_writes", dict(changes="a D", copies="- - -",
                                                  steps=[WIPE, WIPE]), dict(copies="D D -")),
    "late-try": ("lost_writes", dict(changes="a? D", copies="- - .", replication=1, holders="1",
                                     steps=[REMOVE], fields=NO_VERSIONS), dict(changes="a D")),
    "same-log": ("lost_writes", dict(replicate="primary", other="witness", steps=[WIPE]),
                 dict(other="distant")),
    "other-log": ("lost_writes", dict(replicate="primary", other="distant", durable=False,
                                      steps=[WIPE]), dict(durable=True)),
}


class Clauses(unittest.TestCase):
    def test_every_clause_has_a_history(self):
        self.assertEqual(STORIES.keys(), CLAUSES.keys())

    def test_each_clause_leaves_its_history_open_and_decides_a_similar_one(self):
        for clause, (count, story, change) in STORIES.items():
            with self.subTest(clause):
                doubtful, exact = ((found.counts | found.nodes.get("node-1", {}))[count]
                                   for found in (judge_story(**story), judge_story(**story | change)))
                self.assertIn(clause, doubtful.clauses)
                self.assertLess(doubtful.low, doubtful.high)
                self.assertEqual(exact.low, exact.high, exact)

    def test_a_clause_is_not_counted_if_the_answer_is_certain_anyway(self):
        self.assertEqual(judge_story(replicate="raft").clauses(), set())


class Comparison(unittest.TestCase):
    def classes(self, history, claimed):
        found = judge(scenario(WIPE), history)
        return set(dict(compare.disagreements(scenario(WIPE), found, claimed)))

    def test_a_true_report_agrees(self):
        self.assertEqual(self.classes(written("a").finish("a", "a", "a", "a"), report()), set())

    def test_a_hidden_loss_disagrees(self):
        classes = self.classes(written("a").finish(None, None, None, None), report())
        self.assertLessEqual({"missed:acknowledged-writes-survive", "lost_writes-too-low",
                              "missing_reads-too-low", "row-keys-too-high"}, classes)

    def test_an_invented_loss_disagrees(self):
        claimed = report("fail", ["acknowledged-writes-survive"], lost_writes=1)
        self.assertEqual(self.classes(written("a").finish("a", "a", "a", "a"), claimed),
                         {"false:acknowledged-writes-survive", "lost_writes-too-high"})

    def test_a_violated_guarantee_disagrees(self):
        claimed = report("fail", ["linearizable"])
        self.assertEqual(self.classes(written("a").finish("a", "a", "a", "a"), claimed),
                         {"guarantee:linearizable"})


if __name__ == "__main__":
    unittest.main()
