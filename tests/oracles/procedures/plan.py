"""What an operator may expect of a timeline, from its steps alone.

The generator consults a Plan to write only steps that make sense, and the oracle replays one to
learn which nodes must serve at the end. A Plan knows nothing of what happened in the run.

An episode is the time between two calm periods. The cluster owes service as long as no episode
destroys more than it tolerates. Wherever that depends on timing, the Plan promises nothing.
"""

CALM_S = 20  # Without faults, detection, admission and the copy of a few keys take less than this.
VOTERS = 7
AUDITOR = 4  # The client that reads a key before another one replaces it.
FAULTS = {"isolate", "cut", "partition", "loss", "bandwidth", "slow-link", "slow-disk", "pause"}
OPERATIONS = {"crash", "restart", "move", "join", "leave", "remove", "promote",
              "backup", "restore", "force-new-cluster", "repair", "cleanup"}
CHANGES = {"write", "delete", "workload"}  # A workload here is one write of a large value.
# Except under Raft, these can lose a write even if it was synced and replicated.
RISKS = {"join", "leave", "remove", "promote", "restore", "force-new-cluster"}


def action(step):
    kinds = FAULTS | OPERATIONS | CHANGES | {"read"}
    return next((name for name in step if name in kinds), "wait")


def seconds(text):
    return int(text[:-2]) / 1000 if text.endswith("ms") else int(text[:-1])


class Plan:
    def __init__(self, scenario):
        cluster = scenario["cluster"]
        self.scenario = scenario
        self.store = scenario["x-store"]
        self.replication = cluster["replication"]
        self.evicts = scenario["membership"]["remove-after"] != "never" and cluster["nodes"] > 1
        self.nodes = [f"node-{n}" for n in range(1, cluster["nodes"] + 1)]
        self.members = set(self.nodes[:cluster["initial-members"]])
        self.down = set()  # Members that stay down until a step starts them.
        self.gone = set()  # Nodes that have left or were removed, and still have their old disk.
        self.departed = set()  # The same, and those that have been replaced since.
        self.unreplaced = set()  # Removed nodes whose partitions may not have moved yet.
        self.repaired = set()  # Nodes whose repair no later write or fault has outdated.
        self.now = 0.0  # A lower bound, since operations take an unknown time.
        self.faults_end = 0.0
        self.intact = True  # No episode has gone beyond what the cluster tolerates.
        self.emptied = False  # A copy may have been destroyed or disowned after a loss.
        self.at_risk = False  # A write may have been lost by now.
        self.rebalanced = self.evicts  # A partition may have changed its owners by now.
        self.restored = set()
        self.cleans_up = False
        self.begin_episode()

    def begin_episode(self):
        self.last_event = self.now
        self.size = len(self.members)
        self.destroyed = set()
        self.leaving = set()
        self.joining = set()
        self.disturbed = set()
        self.unreplaced = self.vacant

    @property
    def up(self):
        return self.members - self.down

    @property
    def copies(self):
        return min(self.replication, len(self.members))

    @property
    def vacant(self):
        """Removed nodes that may stay owners, because a move waits for a member that is down."""
        return self.unreplaced if self.down else set()

    @property
    def running_copies(self):
        """The fewest running owners that a partition may have."""
        return min(self.copies, self.replication - len(self.vacant)) - len(self.down)

    def tolerates(self, failed):
        """Whether the cluster carries on if these members never return with their disks."""
        size = min(self.size, VOTERS)
        if self.store["replicate"] != "quorum":
            size, failed = min(size, self.replication), failed | self.vacant
        if not failed:
            return True
        if self.store["manual-failover"] or 2 * len(failed) >= size:
            return False
        # Evictions and departures shrink the majority, and an outage shrinks the in-sync set.
        fragile = self.evicts or self.store["replicate"] == "primary"
        return not self.leaving and not (fragile and self.disturbed - failed)

    @property
    def owes_service(self):
        """Whether every running member must serve, once the timed faults have ended."""
        return self.intact and self.tolerates(self.down | self.destroyed)

    def keeps_quorum(self):
        """Whether each partition has a majority of `cluster.replication` owners running."""
        return self.running_copies > self.replication // 2

    def takes_writes(self):
        """Whether a write at level one must succeed. A preset may read before it writes."""
        if self.store["replicate"] != "quorum":
            return not self.down or self.keeps_quorum()
        return self.keeps_quorum() if self.store["preset"] else self.running_copies > 0

    def targets(self, step):
        value = step[action(step)]
        value = value["target"] if isinstance(value, dict) else value
        return {value} if isinstance(value, str) else set(value)

    def wait(self, duration):
        self.now += duration
        if self.now >= max(self.last_event, self.faults_end) + CALM_S and self.owes_service:
            self.begin_episode()

    def apply(self, step):
        self.wait(seconds(step.get("after", "0s")))
        kind = action(step)
        self.cleans_up |= kind == "cleanup"
        if kind in ("wait", "read", "cleanup") or step.get("label") == "probe":
            return
        self.repaired = set()
        if kind in CHANGES:
            return
        self.last_event = self.now
        was_at_risk = self.at_risk
        self.at_risk |= self.endangers(kind, step)
        if "for" in step:
            self.faults_end = max(self.faults_end, self.now + seconds(step["for"]))
            self.disturbed.add("fault")
        else:
            self.operate(kind, self.targets(step), step[kind])
        if self.destroyed:
            self.intact &= self.tolerates(self.down | self.destroyed)
        self.at_risk |= not self.intact
        self.emptied |= was_at_risk and (not self.intact or kind in RISKS or bool(self.destroyed))

    def endangers(self, kind, step):
        """Whether the step may cost an acknowledged write, although the cluster tolerates it."""
        if kind in ("backup", "repair"):
            return False
        if self.store["replicate"] == "raft":
            return kind == "force-new-cluster"
        if kind in RISKS or self.evicts or (kind == "restart" and step[kind].get("wipe")):
            return True
        if self.store["replicate"] == "quorum" and kind in FAULTS:
            return self.scenario.get("versions") == "none"  # A late write replaces a newer one.
        return not self.store["durable"]

    def operate(self, kind, nodes, value):
        self.rebalanced |= kind in ("leave", "remove", "force-new-cluster")
        if kind == "repair":
            healthy = self.now >= self.faults_end and self.disturbed <= nodes and not self.down
            self.repaired = nodes if healthy and not self.destroyed else set()
        elif kind == "crash":
            self.down |= nodes & self.members
        elif kind == "force-new-cluster":
            self.depart(self.members - nodes)
            self.members, self.down, self.intact = set(nodes), set(), not self.gone & self.leaving
            self.begin_episode()
        elif kind == "leave":
            # A move waits for a member that is down.
            self.intact &= self.owes_service and not self.down
            self.leaving |= nodes
            self.depart(nodes)
        elif kind == "remove":
            self.intact &= not nodes & self.joining  # An empty disk may join again.
            self.destroyed |= nodes  # The others need a majority to agree on the removal.
            self.unreplaced |= nodes
            self.depart(nodes)
        elif kind == "restore":
            self.intact = False  # The node forgets its votes, which Raft does not tolerate.
            self.restored |= nodes
            self.down -= nodes
        elif kind == "join" or (isinstance(value, dict) and value.get("wipe")):
            self.destroyed |= nodes & self.members
            self.rebalanced = True
            self.joining |= nodes
            self.members |= nodes
            self.gone -= nodes
            self.down -= nodes
        elif kind in ("restart", "move"):
            self.down -= nodes
        if kind not in ("backup", "repair"):
            self.disturbed |= nodes

    def depart(self, nodes):
        self.members -= nodes
        self.down -= nodes
        self.gone |= nodes
        self.departed |= nodes
