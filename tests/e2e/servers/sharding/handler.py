"""A last-write-wins store that acknowledges a write once it is on one disk, and then gossips."""

import json
import sys
import zlib


class Store:
    def __init__(self, start):
        self.me, self.seeds = start["node"], start["nodes"]
        self.mistake = start["settings"].get("mistake")
        self.period = start["settings"].get("period", 1000)
        self.memory, self.durable = {}, None  # by key: [time, value]
        self.saving, self.saves = {}, 0
        self.heard = {}
        self.is_new = False

    def peers(self):
        joined = {int(key[1:]) for key in self.memory if key.startswith("@")}
        return sorted({*self.seeds, *joined} - {self.me})

    def digest(self):
        return zlib.crc32(json.dumps(self.memory, sort_keys=True).encode())

    def save(self, records, *then):
        newer = {key: record for key, record in records.items() if record[0] > self.memory.get(key, [0])[0]}
        if not newer and not then:
            return []
        self.memory.update(newer)
        self.saves += 1
        self.saving[str(self.saves)] = (dict(self.memory), list(then))
        return [["replace", "data", json.dumps(self.memory), str(self.saves)]]

    def io(self, event):
        if event["name"] != "loaded":
            self.durable, actions = self.saving.pop(event["name"])
            return actions
        self.memory = json.loads(event["data"]) if event["status"] == "ok" else {}
        self.durable, self.is_new, self.started = dict(self.memory), not self.memory, event["wall"]
        return self.save({f"@{self.me}": [1, None]}, ["arm", "gossip", self.period])

    def timer(self, _):
        digest = self.digest()
        return [["arm", "gossip", self.period], *(["send", peer, "digest", digest] for peer in self.peers())]

    def message(self, event):
        sender, body = event["from"], event["body"]
        if self.mistake == "evicts-for-good" and event["now"] - self.heard.get(sender, event["now"]) > 4000:
            return []
        self.heard[sender] = event["now"]
        if event["kind"] == "digest":
            reply = [] if body == self.digest() else [["send", sender, "records", self.memory]]
            return reply + self.save({f"@{sender}": [1, None]})
        if self.mistake == "no-bootstrap" and self.is_new:
            body = {key: record for key, record in body.items() if record[0] > self.started}
        if self.mistake == "no-tombstones":
            body = {key: record for key, record in body.items() if record[1] is not None}
        return self.save(body, ["log", "caught up"])

    def request(self, event):
        answer = ["answer", event["ticket"]]
        if event["op"] == "read":
            value = self.durable.get(event["key"], [0, None])[1]
            return [answer + (["not-found"] if value is None else ["value", value])]
        if self.mistake == "needs-everyone" and any(event["now"] - at > 2000 for at in self.heard.values()):
            return [[*answer, "ok"]]
        value = event["value"] if event["op"] == "write" else None
        return self.save({event["key"]: [event["wall"], value]}, [*answer, "ok"])


for told in map(json.loads, sys.stdin):
    if told["type"] == "start":
        store = Store(told)
        reaction = [["reusable"], ["read", "data", "loaded"], ["log", f"seeds {store.seeds}"]]
    elif store.durable is not None or told["type"] == "io":
        reaction = getattr(store, told["type"])(told)
    else:
        reaction = [["answer", told["ticket"], "refused"]] if told["type"] == "request" else []
    print(json.dumps(reaction), flush=True)
