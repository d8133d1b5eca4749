"""A multi-writer quorum register (Attiya, Bar-Noy and Dolev), with the setting `mistake` planted."""

import json
import sys


class Store:
    def __init__(self, start):
        self.nodes = start["nodes"]
        self.mistake = start["settings"]["mistake"]
        self.ready = False
        self.memory, self.durable = {}, {}  # by key: [counter, writer, value]
        self.operations, self.writing = {}, {}
        self.writes = 0

    def to_all(self, kind, body):
        return [["send", node, kind, body] for node in self.nodes]

    def request(self, event):
        self.operations[event["ticket"]] = {**event, "awaits": "has", "from": set(), "best": [0, "", None]}
        return self.to_all("get", {"ticket": event["ticket"], "key": event["key"]})

    def message(self, event):
        body, sender = event["body"], event["from"]
        if event["kind"] == "get":
            return [["send", sender, "has", {**body, "record": self.durable.get(body["key"], [0, "", None])}]]
        if event["kind"] == "put":
            return self.put(sender, body)
        operation = self.operations.get(body["ticket"])
        if operation is None or operation["awaits"] != event["kind"]:
            return []
        operation["from"].add(sender)
        operation["best"] = self.newest(operation["best"], body["record"])
        wrong_quorums = {"no-majority": 1, "waits-for-all": len(self.nodes)}
        if len(operation["from"]) < wrong_quorums.get(self.mistake, len(self.nodes) // 2 + 1):
            return []
        return self.advance(operation)

    def newest(self, held, other):
        length = 1 if self.mistake == "no-tie-break" else 2
        return other if other[:length] > held[:length] else held

    def put(self, sender, body):
        key = body["key"]
        self.memory[key] = self.newest(self.memory.get(key, [0, "", None]), body["record"])
        acknowledgement = [["send", sender, "stored", body]]
        is_early = self.mistake == "no-sync"
        if is_early:
            self.durable[key] = self.memory[key]
        self.writes += 1
        self.writing[str(self.writes)] = (key, self.memory[key], [] if is_early else acknowledgement)
        return [["replace", "data", json.dumps(self.memory), str(self.writes)], *(acknowledgement if is_early else [])]

    def advance(self, operation):
        ticket, is_read = operation["ticket"], operation["op"] == "read"
        counter, _, value = operation["best"]
        if operation["awaits"] == "has" and not (is_read and self.mistake == "no-write-back"):
            if not is_read:
                operation["best"] = [counter + 1, operation["id"], operation["value"]]
            operation.update({"awaits": "stored", "from": set()})
            return self.to_all("put", {"ticket": ticket, "key": operation["key"], "record": operation["best"]})
        del self.operations[ticket]
        return [["answer", ticket, *(["ok"] if not is_read else ["value", value] if counter else ["not-found"])]]

    def io(self, event):
        if event["name"] == "loaded":
            self.memory = json.loads(event["data"]) if event["status"] == "ok" else {}
            self.durable, self.ready = dict(self.memory), True
            return [["stored", key, record[2]] for key, record in self.durable.items() if record[0]]
        key, record, acknowledgement = self.writing.pop(event["name"])
        held = self.durable[key] = self.newest(self.durable.get(key, [0, "", None]), record)
        return ([["stored", key, held[2]]] if held[0] else []) + acknowledgement


for line in sys.stdin:
    told = json.loads(line)
    if told["type"] == "start":
        store = Store(told)
        actions = [["reusable"], ["read", "data", "loaded"]]
    else:
        actions = getattr(store, told["type"])(told) if store.ready or told["type"] == "io" else []
    print(json.dumps(actions), flush=True)
