"""A small replicated store: rejoin runs this program on every node of scenario.yaml.

The lowest-numbered live node is the primary. It serves all clients and replicates their writes to
the others. This design has a deliberate bug: `rejoin fuzz scenario.yaml` finds it.

Each event arrives as a line of JSON on standard input. Reply with one line on standard output: the
list of actions that the node takes. Print anything else to standard error.
"""

import json
import sys

BEAT = 200  # heartbeat interval in milliseconds
SILENCE = 1000  # a node is considered down after this much silence


class Node:
    """One incarnation of a node. After a crash, the next one starts from the data on disk."""

    def __init__(self, me, nodes):
        self.me = me
        self.nodes = nodes
        self.now = 0
        self.actions = []
        self.ready = False  # true once the data is loaded from disk
        self.data = {}
        self.heard = {}  # node: time of its last heartbeat
        self.writing = {}  # number: (key, value, ticket) of each write that is not yet on disk
        self.writes = 0

    def do(self, *action):
        self.actions.append(action)

    def send_all(self, kind, body):
        for node in self.nodes:
            if node != self.me:
                self.do("send", node, kind, body)

    def is_alive(self, node):
        return node == self.me or (node in self.heard and self.now - self.heard[node] < SILENCE)

    def primary(self):
        return min(filter(self.is_alive, self.nodes))

    def write(self, key, value, ticket=None):
        self.data[key] = value
        self.writes += 1
        self.writing[self.writes] = key, value, ticket
        self.do("replace", "data", json.dumps(self.data), self.writes)

    def beat(self):
        self.send_all("beat", None)
        self.do("leading", self.primary() == self.me)  # also shown in reports
        self.do("arm", "beat", BEAT)

    def on_start(self, event):
        self.do("reusable")  # rejoin may reuse this process: `start` creates a new Node
        self.do("read", "data", "all")

    def on_io(self, event):
        if event["status"] == "failed":
            self.do("halt", "the disk failed")
        elif event["name"] == "all":
            self.data = json.loads(event["data"] or "{}")
            for key, value in self.data.items():
                self.do("stored", key, value)  # for the checkers
            self.ready = True
            self.beat()
        else:
            key, value, ticket = self.writing.pop(event["name"])
            self.do("stored", key, value)
            if ticket:
                self.do("answer", ticket, "ok")

    def on_timer(self, event):
        self.beat()

    def on_message(self, event):
        if not self.ready:
            return
        if event["kind"] == "copy":
            self.write(*event["body"])
            return
        sender = event["from"]
        is_back = not self.is_alive(sender)
        self.heard[sender] = self.now
        if is_back and self.primary() == self.me:
            for item in self.data.items():
                self.do("send", sender, "copy", item)

    def on_request(self, event):
        if not self.ready:
            return
        ticket, key = event["ticket"], event["key"]
        if self.primary() != self.me and not event["direct"]:
            self.do("answer", ticket, "ask", self.primary())
        elif event["op"] == "write":
            self.send_all("copy", [key, event["value"]])
            self.write(key, event["value"], ticket)
        elif event["op"] != "read":
            self.do("answer", ticket, "refused")
        elif key in self.data:
            self.do("answer", ticket, "value", self.data[key])
        else:
            self.do("answer", ticket, "not-found")


for line in sys.stdin:
    event = json.loads(line)
    if event["type"] == "start":
        node = Node(event["node"], event["nodes"])
    node.now = event["now"]
    node.actions = []
    getattr(node, "on_" + event["type"])(event)
    print(json.dumps(node.actions), flush=True)
