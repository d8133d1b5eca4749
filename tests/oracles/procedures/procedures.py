"""The procedures of an operator. Each appends its steps, or returns False if it does not apply."""

from catalog import KEYS
from plan import AUDITOR, CALM_S

RIVAL = "client-5"  # It writes at the same time as another client.
SPARE = "client-6"


class Timeline:
    def __init__(self, rng, plan):
        self.rng = rng
        self.plan = plan
        self.steps = []
        self.written = set()
        self.deletes = False
        self.queued = False  # A writer may still be busy.
        self.writers = [f"client-{n}" for n in range(1, rng.choice([1, 1, 2, 3]) + 1)]
        self.busy_until = {}  # By node: when its crash or pause is over at the latest.

    def add(self, **fields):
        step = {name.replace("_", "-"): value for name, value in fields.items()}
        self.steps.append(step)
        self.plan.apply(step)

    def sleep(self, duration):
        if duration > 0:
            self.add(after=f"{round(duration * 1000)}ms")

    def pause(self, low, high):
        self.sleep(self.rng.choice([low, self.rng.uniform(low, high)]))

    def calm(self, extra=0):
        self.sleep(max(0, self.plan.faults_end - self.plan.now) + CALM_S + extra + 0.01)

    def free(self, nodes):
        """Wait until no timed fault holds these nodes."""
        self.sleep(max(self.busy_until.get(node, 0) for node in nodes) - self.plan.now)

    def operate(self, kind, nodes, **options):
        """Add an operator's step. It may have no effect only if the cluster may be stuck."""
        nodes = sorted([nodes] if isinstance(nodes, str) else nodes)
        self.free(nodes)
        lenient = {} if self.plan.owes_service else {"may-miss": True}
        self.add(**{kind: {"target": nodes} | options}, **lenient)

    def some(self, nodes=None):
        return self.rng.choice(sorted(self.plan.up if nodes is None else nodes))

    def change(self, kind, keys, client=None, **options):
        overwritten = sorted(self.written.intersection(keys))
        if overwritten and self.plan.at_risk:
            # A new version would hide the loss of the old one from the final reads.
            routes = [{}, {}]  # The first read may time out during a failover.
            if self.plan.store["replicate"] == "quorum":
                routes = [{"via": node, "direct": True} for node in sorted(self.plan.up)]
            for route in routes:
                self.add(read={"keys": overwritten} | route, client=f"client-{AUDITOR}")
        writer = self.rng.choice(self.writers)
        self.add(**{kind: {"keys": keys}}, client=client or writer, **options)
        self.queued |= options.get("background", False)
        self.written.update(keys)
        self.deletes |= kind == "delete"

    def unwritten(self):
        return [key for key in KEYS if key not in self.written][:1]

    def traffic(self):
        for _ in range(self.rng.randint(1, 2)):
            old = self.rng.sample(sorted(self.written), self.rng.randint(1, 2))
            new = self.unwritten()
            kind = self.rng.choice(["new", "new", "write", "delete", "read", "direct", "race"])
            if kind == "read":
                self.add(read={"keys": old}, client=self.rng.choice(self.writers))
            elif kind == "direct" and self.plan.up:
                self.add(read={"keys": old, "via": self.some(), "direct": True})
            elif kind == "new" and new:
                self.change("write", new, background=self.rng.random() < 0.5)
            elif kind == "race" and new:
                # A client with a write in the background would begin only after its rival.
                self.change("write", new, background=True, client=SPARE if self.queued else None)
                self.add(write={"keys": new}, client=RIVAL)
            elif self.plan.owes_service and (not self.plan.at_risk or self.rng.random() < 0.5):
                self.change("delete" if kind == "delete" else "write", old)

    def maybe_traffic(self):
        if self.rng.random() < 0.5:
            self.traffic()

    def fault(self):
        """Begin a fault that ends by itself, so that it overlaps with the steps that follow."""
        rng, plan = self.rng, self.plan
        idle = [node for node in sorted(plan.up) if self.busy_until.get(node, 0) <= plan.now]
        if not idle:
            return
        node = rng.choice(idle)
        others = [other for other in plan.nodes if other != node]
        faults = {
            "isolate": node, "pause": node, "loss": rng.choice(["5%", "30%"]),
            "crash": {"target": node, "of": rng.choice(["machine", "process"])},
            "bandwidth": {"rate": rng.choice(["16B", "64B", "2KiB"]), "to": node},
            "slow-link": {"extra": rng.choice(["50ms..200ms", "1s"]), "to": node},
            "slow-disk": {"target": node, "factor": rng.choice([20, 500])},
        }
        if others:
            faults |= {"cut": {"from": node, "to": others}, "partition": [[node], others]}
        kind, duration = rng.choice(sorted(faults)), rng.randint(1, 8)
        if kind in ("crash", "pause", "slow-disk"):
            self.busy_until[node] = plan.now + duration + 0.01
        self.add(**{kind: faults[kind], "for": f"{duration}s"}, may_miss=True)
        new = self.unwritten()
        if kind == "bandwidth" and new:
            self.add(workload={"keys": new, "operations": 1, "mix": {"write": "100%"},
                               "value-size": "8KiB"})
            self.written.update(new)
        self.maybe_traffic()

    def can_spare(self, count=1):
        """`leave` and `remove` must keep a majority of `cluster.replication`."""
        return len(self.plan.members) - count > self.plan.replication // 2

    def spares(self):
        return sorted(set(self.plan.nodes) - self.plan.members - self.plan.gone)

    def prepare_to_lose(self, nodes):
        """A careful operator first lets the cluster recover from whatever came before."""
        failed = self.plan.down | self.plan.destroyed | set(nodes)
        careful = self.rng.random() < 0.9
        if self.plan.joining or (careful and not self.plan.tolerates(failed)):
            self.calm()

    def leave(self, node):
        """Drain a node. Return whether it is known to have halted."""
        plan = self.plan
        # The cluster refuses if too few members would stay, and counts only those that it has.
        uncertain = len(plan.members) if plan.evicts and plan.disturbed else len(plan.joining)
        if node in plan.joining or plan.destroyed or not self.can_spare(1 + uncertain):
            self.calm()
        self.operate("leave", node)
        if self.plan.owes_service and self.rng.random() < 0.7:
            self.add(when={"halted": node})
            return True
        self.maybe_traffic()
        return False


def rolling_restart(t):
    gap = t.rng.choice([0, 1, 4])
    for node in sorted(t.plan.up):
        t.operate("restart", node)
        t.sleep(gap)
        if t.rng.random() < 0.3:
            t.traffic()
    return True


def replace_disk(t):
    if t.plan.copies < 3 and t.rng.random() < 0.8:
        return False
    node = t.some()
    t.prepare_to_lose([node])
    if t.rng.random() < 0.6:
        t.operate("crash", node)
        t.maybe_traffic()
        t.pause(0, 8)
    t.operate("restart", node, wipe=True)
    return True


def drain(t):
    if not t.can_spare() or (t.plan.down and t.rng.random() < 0.8):
        return False
    node = t.some()
    if t.leave(node):
        t.maybe_traffic()
        t.pause(0, 5)
        afterwards = t.rng.choice(["restart", "join", None])
        if afterwards:
            t.operate(afterwards, node)
    return True


def grow_and_shrink(t):
    added = t.spares()
    if not added:
        return False
    t.operate("join", added)
    t.maybe_traffic()
    t.calm()
    if t.rng.random() < 0.5:
        t.add(cleanup=sorted(t.plan.up), may_miss=True)
    for node in added:
        if t.can_spare() and t.rng.random() < 0.8:
            t.leave(node if node in t.plan.up and t.rng.random() < 0.7 else t.some())
    return True


def failover_and_failback(t):
    if t.plan.store["replicate"] == "quorum" or len(t.plan.up) < 2:
        return False
    old, new = t.rng.sample(sorted(t.plan.up), 2)
    promotes = t.plan.store["promotes"]
    t.operate("crash", old)
    t.pause(0, 8)
    if promotes:
        t.add(promote=new, may_miss=True)  # It may be the primary already, or own nothing.
    t.pause(1, 8)
    t.traffic()
    t.operate("restart", old)
    t.pause(0, 10)
    if promotes:
        t.add(promote=old, may_miss=True)
    return True


def backup_and_restore(t):
    if t.rng.random() < (0.8 if t.plan.rebalanced else 0.5):
        return False
    nodes = t.rng.choice([[t.some()], sorted(t.plan.up)])
    t.operate("backup", nodes)
    t.traffic()
    t.pause(0, 5)
    t.operate("restore", nodes)
    return True


def renumber(t):
    nodes = t.rng.sample(sorted(t.plan.up), t.rng.choice([1, len(t.plan.up)]))
    if t.rng.random() < 0.3:
        t.operate("move", nodes)
        return True
    for node in nodes:
        t.operate("move", node)
        t.pause(0, 4)
    t.maybe_traffic()
    return True


def lose_nodes(t):
    """Lose a site or several nodes for good. The operator may then remove and replace them."""
    plan, rng = t.plan, t.rng
    if plan.copies < 3 and rng.random() < 0.5:
        return False
    sites = plan.scenario.get("topology", {}).get("sites", {})
    site = rng.choice(sorted(sites)) if sites else None
    if site and set(sites[site]) < plan.up:
        victims = set(sites[site])
    elif len(plan.up) > 1:
        minority = max(1, (len(plan.up) - 1) // 2)
        count = rng.choice([1, 1, minority, rng.randint(1, len(plan.up) - 1)])
        victims = set(rng.sample(sorted(plan.up), count))
    else:
        return False
    t.prepare_to_lose(victims)
    t.operate("crash", victims)
    t.maybe_traffic()
    t.pause(0, 8)
    if 2 * len(plan.up) <= len(plan.members):
        if rng.random() < 0.85:
            survivor = t.some()
            if len(plan.up) > 1:
                t.operate("crash", plan.up - {survivor})
            t.operate("force-new-cluster", survivor)
            t.pause(0, 5)
            if rng.random() < 0.7:
                t.operate("restart", victims, wipe=True)
    elif t.can_spare(len(victims)) and rng.random() < (0.7 if plan.owes_service else 0.3):
        t.operate("remove", victims)
        afterwards = rng.choice(["old disk", "new disk", "spare", None])
        if afterwards == "spare" and t.spares():
            t.operate("join", t.spares())
        elif afterwards in ("old disk", "new disk"):
            t.calm()
            t.operate("restart", victims, wipe=afterwards == "new disk")
    if plan.down and not plan.owes_service and rng.random() < 0.6:
        t.operate("restart", plan.down)  # The machines could be saved after all.
    return True


def power_outage(t):
    """All machines go down, one ahead of the others. That one returns first, or alone."""
    if len(t.plan.up) < 2 or t.rng.random() < 0.6:
        return False
    first = t.some()
    others = t.plan.up - {first}
    t.operate("crash", first)
    t.pause(1, 6)
    t.traffic()
    t.operate("crash", others)
    t.pause(0, 3)
    t.operate("restart", first)
    if t.rng.random() < (0.9 if t.plan.evicts else 0.7):
        t.pause(0, 8)
        t.operate("restart", others)
    return True


def restart_and_repair(t):
    if not t.plan.store["repairs"] or t.plan.store["replicate"] != "quorum":
        return False
    node = t.some()
    t.operate("crash", node)
    t.traffic()
    t.traffic()
    t.pause(0, 5)
    t.operate("restart", node)
    t.operate("repair", node)
    return True


PROCEDURES = [rolling_restart, replace_disk, drain, grow_and_shrink, failover_and_failback,
              backup_and_restore, renumber, lose_nodes, power_outage, restart_and_repair]
