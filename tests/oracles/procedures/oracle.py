"""Decide what happened to the data, from the scenario and the history of its clients alone.

The definitions are those of sim/manual/reference/verdicts.md. Where the history leaves a count
open, the oracle gives the lowest and the highest value that fit it. Each clause that does so has a
name in bounds.py and a history in self_test.py.

It does not see Raft logs, hints, or the disks of nodes that are down.
"""

import math
from collections import defaultdict
from dataclasses import dataclass, field

from bounds import NO, YES, Bounds, either, known, maybe
from history import Key, acknowledged, answered, has_one_try, telling, values
from plan import CHANGES, Plan, action


@dataclass
class Findings:
    counts: defaultdict = field(default_factory=lambda: defaultdict(Bounds))
    # For each node that answered all its final reads: its keys, stale_keys and missing_keys.
    nodes: dict = field(default_factory=dict)
    broken: list = field(default_factory=list)  # Effects that did not occur: (class, sentence).
    undecided: list = field(default_factory=list)
    owes_service: bool = False
    complete: bool = False  # The run reached its final reads.
    steady: bool = False  # Both rounds of final reads gave the same answers.

    def clauses(self):
        """The names of the clauses that left some count open."""
        rows = [self.counts, *self.nodes.values()]
        return {name for row in rows for count in row.values() for name in count.clauses}


def replay(scenario, history):
    """Return the final Plan, and its `at_risk` and `rebalanced` at each change, by id."""
    plan, pending = Plan(scenario), defaultdict(list)
    needs_one_copy = plan.store["replicate"] == "quorum" and scenario.get("client", {}).get("write") == "one"
    for step in scenario["timeline"]:
        plan.apply(step)
        if action(step) in CHANGES:
            client = step.get("client", "client-1")
            late = step.get("background", False)  # It may begin after any of the following steps.
            sole_holders = set(plan.down) if needs_one_copy and (plan.faults_end or plan.disturbed - plan.down) else set()
            for key in step[action(step)]["keys"]:
                pending[client, key].append((plan.at_risk or late, plan.rebalanced or late, sole_holders))
        for flags in pending.values():
            # A node that was down at a change, and never brought its data back, may have had the only copy.
            flags[:] = [(at_risk or bool(down & (plan.gone | plan.destroyed)), rebalanced, down & plan.down)
                        for at_risk, rebalanced, down in flags]
    circumstances = {}
    for op in sorted(history, key=lambda op: op["call"]):
        flags = pending[f"client-{op['client']}", op["key"]]
        if op["op"] in ("write", "delete") and flags:
            at_risk, rebalanced, still_down = flags.pop(0)
            circumstances[op["id"]] = (at_risk or bool(still_down), rebalanced)
            plan.at_risk |= bool(still_down)
    return plan, circumstances


class Oracle:
    def __init__(self, scenario, history):
        self.plan, self.circumstances = replay(scenario, history)
        self.witness = dict(self.plan.store["witnesses"])
        probes = [op for op in history if op["key"] in self.witness.values()]
        self.witness |= {key: key for key in self.witness.values()}
        self.final_ns = min((op["call"] for op in probes), default=math.inf)
        self.keys = {name: Key([op for op in history if op["key"] == name], self.plan.store)
                     for name in sorted({op["key"] for op in history})}
        self.shows_tombstones = (self.plan.store["replicate"] == "quorum"
                                 and scenario.get("versions") != "none")
        self.may_keep_hints = self.plan.store["preset"] or "hinted-handoff" in str(scenario.get("sync"))
        self.crowded = len(self.plan.members | self.plan.gone) > self.plan.replication
        self.found = Findings(owes_service=self.plan.owes_service, complete=bool(probes))
        self.found.steady = self.found.complete
        self.copies = defaultdict(dict)  # By key and node: the last direct read, if answered.
        self.served = {}  # By key: the final read through a client, if answered.
        self.responding = set()  # Nodes that answered or rejected a final read.
        self.ever_stored = defaultdict(set)  # By witness: nodes that showed a key of its partition.
        seen = {}
        for op in history:
            if op["op"] == "direct-read" and values(op):
                self.ever_stored[self.witness[op["key"]]].add(op["node"])
            if op["call"] >= self.final_ns and op["op"] == "read" and answered(op):
                self.served[op["key"]] = op
            elif op["call"] >= self.final_ns and op["op"] == "direct-read":
                answer = (answered(op), values(op))
                self.found.steady &= seen.setdefault((op["key"], op["node"]), answer) == answer
                if op["return"]:
                    self.responding.add(op["node"])
                if answered(op):
                    self.copies[op["key"]][op["node"]] = op
        # An evicted or removed node acts on its old map until a majority informs it. Evictions
        # shrink the cluster, so one member that does not serve can cost the majority.
        plan, serving = self.plan, set().union(*self.copies.values())
        # So can a removed one, whose removal then never finishes.
        unsettled = plan.members - serving or plan.gone or (plan.restored and self.crowded)
        self.maps_may_differ = not plan.owes_service and bool(
            plan.gone & serving or (plan.evicts and unsettled))

    def probed(self, name):
        """Whether the partition of this key took a write at the end."""
        return any(map(acknowledged, self.keys[self.witness[name]].changes))

    def holders(self, name):
        return {node for node, read in self.copies[self.witness[name]].items() if values(read)}

    def owns(self, node, name):
        """Whether the node owns the key at the end."""
        plan = self.plan
        # A restored backup may be from before a new node got its partitions.
        forgotten = plan.restored and node in plan.joining and node not in self.ever_stored[self.witness[name]]
        if not self.crowded and node in plan.members and not plan.evicts and not forgotten:
            return YES
        partition = self.witness[name]
        if not plan.rebalanced and node in self.ever_stored[partition]:
            return YES
        if not plan.rebalanced and len(self.ever_stored[partition]) >= plan.replication:
            return NO
        if self.maps_may_differ:
            return maybe("maps-differ")
        if node in plan.restored and self.crowded and plan.rebalanced and len(self.holders(name)) < plan.replication:
            return maybe("restored-map")
        if node in self.holders(name):
            copy = self.copies[name].get(node)
            unseen = plan.down if not copy or self.keys[name].outdated(copy) != NO else set()
            return YES if len(self.holders(name) | unseen) <= plan.replication else maybe("unfinished-move")
        if len(self.holders(name)) >= plan.replication:
            return NO
        if plan.owes_service and node in plan.up and len(plan.members) <= plan.replication:
            return maybe("vacant-owner") if plan.vacant else YES
        return maybe("too-few-holders")

    def silent_owners(self, name):
        return {node for node in self.plan.up - self.copies[name].keys()
                if self.owns(node, name) != NO}

    def count_reads(self, name, key):
        counts, returned = self.found.counts, NO
        for read in filter(answered, key.reads):
            outdated, direct = key.outdated(read), read["op"] == "direct-read"
            owner = YES
            if direct:
                same_map = read["call"] >= self.final_ns or not self.plan.rebalanced
                owner = self.owns(read["node"], name) if same_map else maybe("earlier-map")
            counts["outdated_reads"] += outdated
            counts["outdated_direct_reads"] += outdated & known(direct)
            counts["stale_reads" if values(read) else "missing_reads"] += outdated & owner
            counts["non_owner_reads"] += outdated & ~owner
            resurrected = key.resurrected(read)
            if direct and owner != NO and self.plan.store["replicate"] != "quorum":
                resurrected &= maybe("lagging-follower")
            counts["resurrecting_reads"] += resurrected
            counts["reads_after_delete"] += known(
                [c["op"] for c in key.before(read)[-1:]] == ["delete"])
            returned |= resurrected & (owner | maybe("revived-at-non-owner"))
        counts["resurrections"] += returned

    def held(self, name, key):
        """Whether a running owner has the newest acknowledged version at the end."""
        plan, copies = self.plan, self.copies[name]
        if plan.store["replicate"] != "quorum" and name in self.served:
            return key.current(self.served[name])
        owners = {node: self.owns(node, name) for node in copies}
        old_value = either(owners[node] & ~key.current(read)
                           for node, read in copies.items() if values(read))
        held = NO
        for node, read in copies.items():
            current = key.current(read)
            if key.may_hide_tombstone(read):
                current |= maybe("sibling-tombstone")
            elif not values(read) and not read["observed"]:
                # A deleted key needs no copy, unless an owner stores the deleted value.
                current &= ~old_value if self.shows_tombstones else ~old_value | maybe("no-tombstones")
            elif not values(read) and old_value != NO:
                current &= ~key.outdated(read | {"output": read["observed"]}) | maybe("earlier-tombstone")
            held |= owners[node] & current
        if plan.store["replicate"] == "raft":
            held |= maybe("raft-log")
        if self.silent_owners(name):
            held |= maybe("silent-owner")
        return held

    def hides_loss(self, name, change, audits):
        """Whether the change replaced a version that had already been lost."""
        at_risk, rebalanced = self.circumstances.get(change["id"], (False, False))
        style, key = self.plan.store["replicate"], self.keys[name]
        may_arrive_late = self.may_keep_hints or len(self.plan.departed) >= self.plan.replication
        if style == "quorum" and may_arrive_late and self.plan.rebalanced and not acknowledged(change):
            # A hint can deliver it to a new owner, long after the auditor's read. So can its last
            # try, if all owners are removed just after its client has given up.
            if any(change["id"] in read["observed"] for read in key.reads):
                return maybe("late-write")
        if style == "quorum" and rebalanced and self.plan.cleans_up and self.plan.departed:
            # Fewer copies than owners may all be those of former owners, which a cleanup drops.
            if 0 < sum(key.current(read) == YES for read in audits) < min(self.plan.replication, len(audits)):
                return maybe("cleanup")
        audits = telling(audits)
        if style == "primary":
            # A deposed primary can show a version that its successor has gone on without.
            audits = [read for read in audits if read["node"] == change["node"]]
        elif style == "quorum" and rebalanced:
            # So can a former owner. If it is one again at the end, it may have dropped the key meanwhile.
            dropped = {node for node, read in self.copies[name].items() if not read["observed"] and not values(read)}
            # One that was silent after the last write may have been evicted, and readmitted only later.
            since = max(c["call"] for c in key.before(change))
            evicted = {read["node"] for read in key.reads if self.plan.evicts and self.crowded
                       and read["op"] == "direct-read" and not read["return"] and since <= read["call"] < change["call"]}
            audits = [read for read in audits if self.owns(read["node"], name) == YES and read["node"] not in evicted
                      and not (read["node"] in dropped and change["op"] == "write" and self.plan.departed)]
        # Without a tombstone, NOT FOUND does not show that a delete is still held.
        unseen = at_risk and all(key.current(read) != YES or self.is_blank(read) for read in audits)
        return maybe("unaudited-overwrite") & known(unseen)

    def may_skip_version(self, name):
        """Whether a change may have gone past a version that no running node had."""
        key = self.keys[name]
        return self.plan.store["replicate"] == "quorum" and any(
            all(key.current(read) != YES or read["node"] in self.plan.down for read in telling(audits))
            for _, audits in key.replacements())

    def is_blank(self, read):
        return self.shows_tombstones and not read["observed"] and not values(read)

    def lost(self, name, key):
        plan, copies = self.plan, self.copies[name]
        if plan.store["replicate"] == "quorum":
            moved_on = name in self.served and 2 * len(self.holders(name)) >= plan.replication
        else:
            moved_on = self.probed(name)
        # Without a majority, a restarted node serves by an old map, while all owners may be down.
        may_be_former_owner = (plan.rebalanced and self.crowded
                               and len(plan.down) >= max(plan.replication, len(plan.up)))
        moved_on &= not self.maps_may_differ and not may_be_former_owner
        # If a client has seen a delete undone, the NOT FOUND of a node that never had the key is no copy of it.
        undone = any(read["op"] == "read" and key.resurrected(read) == YES for read in filter(answered, key.reads))
        elsewhere = either(key.current(read) & (YES if any(map(acknowledged, key.sources(read)))
                                                and (values(read) or not undone) and read["node"] not in plan.gone
                                                else maybe("doubtful-copy")) for read in telling(copies.values()))
        may_return = elsewhere != NO or plan.down or not plan.owes_service
        lost = ~self.held(name, key) & (YES if moved_on or not may_return else maybe("may-return"))
        # A restore can undo an eviction on one side only, while the other's owner serves without the write.
        may_be_split = plan.restored and self.maps_may_differ and YES in map(key.outdated, copies.values())
        if not moved_on and name not in self.served and not may_be_split:
            lost &= ~elsewhere
        lost |= either(self.hides_loss(name, *each) for each in key.replacements())
        traces = [read for node, read in copies.items()
                  if not values(read) or self.owns(node, name) != NO]
        if (plan.emptied or plan.down) and traces and all(map(self.is_blank, traces)):
            lost |= maybe("revived-on-lost-owner")
        if not self.shows_tombstones and plan.store["replicate"] == "quorum" and len(plan.departed) >= plan.replication:
            lost |= maybe("late-try") & known(key.changes[-1]["op"] == "delete" and any(
                c["op"] == "write" and not has_one_try(c) for c in key.changes))
        # The only tombstone may be on a node that stays down, and a read of siblings does not show it.
        is_hidden = plan.down and any(map(key.may_hide_tombstone, copies.values()))
        return lost if plan.at_risk or is_hidden else known(lost.low)

    def count_losses(self):
        lost = {name: self.lost(name, key) for name, key in self.keys.items()
                if any(map(acknowledged, key.changes))}
        for name, verdict in lost.items():
            if self.plan.store["replicate"] == "primary":
                verdict |= maybe("same-log") & either(
                    lost[other] for other in lost if self.witness[other] == self.witness[name])
                if not self.plan.store["durable"] and YES in lost.values():
                    verdict |= maybe("other-log")
            held = self.held(name, self.keys[name])
            if any(c["op"] == "delete" for c in self.keys[name].changes):
                held |= maybe("delete-needs-no-copy")
            # The node that served it may be no owner: it was evicted, or restarted with an old map.
            if self.plan.down and not self.plan.owes_service and self.plan.rebalanced:
                held &= maybe("former-owner-serves")
            if self.plan.down and (verdict != NO or self.may_skip_version(name)):
                held &= maybe("replaced-while-down")
            self.found.counts["lost_writes"] += verdict
            self.found.counts["unavailable_writes"] += ~held & ~verdict
            self.found.counts["writes_not_held"] += ~held | verdict

    def count_differences(self, name, key):
        copies = self.copies[name]
        pairs = [(a, b) for a in copies for b in copies if a < b]
        both = {pair: self.owns(pair[0], name) & self.owns(pair[1], name) for pair in pairs}
        differ = either(both[a, b] for a, b in pairs if values(copies[a]) != values(copies[b]))
        behind = either(both[pair] & key.behind(copies[node]) for pair in pairs for node in pair)
        self.found.counts["differing_keys"] += differ
        self.found.counts["unconverged_keys"] += differ | behind | (
            maybe("silent-replica") & known(self.silent_owners(name)))
        self.found.counts["comparable_keys"] += either(both.values())

    def count_nodes(self):
        is_member = maybe("forgotten-eviction") if self.plan.restored and self.plan.evicts else YES
        for node in sorted(self.plan.up):
            if all(node in self.copies[name] for name in self.keys):
                row = self.found.nodes[node] = dict(keys=NO, stale_keys=NO, missing_keys=NO)
                for name, key in self.keys.items():
                    read = self.copies[name][node]
                    row["keys"] += known(values(read))
                    column = "stale_keys" if values(read) else "missing_keys"
                    row[column] += key.behind(read) & self.owns(node, name) & is_member

    def check_effects(self):
        plan, broken = self.plan, self.found.broken
        for node in plan.nodes:
            if node in plan.gone and any(node in copies for copies in self.copies.values()):
                broken.append(("departed-serves", f"{node} has departed, and still serves"))
            # The read fence of a preset may reject the keys that a node does not own.
            fenced = plan.store["preset"] and node in self.responding and all(
                node in self.copies[name] or self.owns(node, name) != YES for name in self.keys)
            if node in plan.up and node not in self.found.nodes and not fenced:
                broken.append(("member-silent", f"{node} should be a member, but does not serve"))
        for name, key in self.keys.items():
            if plan.takes_writes() and not self.probed(name):
                broken.append(("writes-fail", f"the partition of {name} takes no writes"))
            elif self.probed(name) and len(self.holders(name)) < plan.running_copies:
                broken.append(("replica-stuck", f"a new write near {name} reached too few nodes"))
            elif len(self.holders(name) & plan.up) > plan.replication and not plan.down:
                broken.append(("move-stuck", f"a new write near {name} reached too many nodes"))
            complete = not plan.down and plan.copies == plan.replication
            if complete and self.witness[name] != name and name not in self.served:
                broken.append(("reads-fail", f"a client cannot read {name}"))
            for node in plan.repaired & self.holders(name) & self.copies[name].keys():
                if key.outdated(self.copies[name][node]) == YES and self.held(name, key) == YES:
                    broken.append(("repair-ineffective", f"{node} lacks {name} after its repair"))

    def decide(self):
        found = self.found
        if not found.complete:
            found.undecided.append("no final reads")
            return found
        for name, key in self.keys.items():
            self.count_reads(name, key)
            self.count_differences(name, key)
        self.count_losses()
        self.count_nodes()
        if found.owes_service:
            self.check_effects()
        questions = ["lost_writes", "outdated_reads", "resurrecting_reads", "differing_keys"]
        found.undecided = [name for name in questions
                           if found.counts[name].low == 0 < found.counts[name].high]
        if not found.steady:
            found.undecided.append("still changing")
        return found


def judge(scenario, history):
    return Oracle(scenario, history).decide()
