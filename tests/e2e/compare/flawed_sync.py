"""A replicated store for the handler protocol, whose sync has the flaw that `settings.flaw` names.

Without a flaw, a node syncs each write before it answers, copies it to its peers, and offers them a
digest every few seconds. Versions are hybrid logical clocks, and a delete leaves a tombstone. Every
flaw leaves a plain outage unharmed, and sends fewer bytes in it.
"""

import json
import sys
import zlib
from typing import Any

PERIOD_MS = 4000
Event = dict[str, Any]


class Node:
    def __init__(self, event: Event) -> None:
        self.me: int = event["node"]
        self.peers: list[int] = [each for each in event["nodes"] if each != self.me]
        self.flaw: str = event["settings"]["flaw"]
        self.actions: list[tuple[Any, ...]] = []
        self.records: dict[str, list[Any]] = {}  # key: [clock, node, value or None]
        self.clock = 0
        self.is_ready = False

    def do(self, *action: Any) -> None:
        self.actions.append(action)

    def send(self, peer: int, kind: str, body: Any) -> None:
        # The padding makes the correct design the dearest.
        self.do("send", peer, kind, [body, "." * 400 if self.flaw == "none" and kind == "records" else ""])

    def keep(self, key: str, record: list[Any]) -> bool:
        self.clock = max(self.clock, record[0])
        if key in self.records and self.records[key][:2] >= record[:2]:
            return False
        self.records[key] = record
        return True

    def store(self, records: dict[str, list[Any]], ticket: str = "") -> None:
        new = {key: record for key, record in records.items() if self.keep(key, record)}
        if new:
            self.do("append", "log", "\n" + json.dumps(new))
        if self.flaw == "no-fsync":
            if ticket:
                self.do("answer", ticket, "ok")
        elif new or ticket:
            self.do("sync", "log", ticket or "copy")

    def offered(self) -> dict[str, list[Any]]:
        return {key: each for key, each in self.records.items() if each[2] is not None or self.flaw != "forgets-deletes"}

    def digest(self) -> int:
        return zlib.crc32(json.dumps(self.offered(), sort_keys=True).encode())

    def on_start(self, _: Event) -> None:
        self.do("reusable")
        self.do("read", "log", "recovered")

    def on_io(self, event: Event) -> None:
        if event["name"] == "recovered":
            for line in (event["data"] or "").split("\n"):
                try:
                    for key, record in json.loads(line).items():
                        self.keep(key, record)
                except (ValueError, AttributeError):
                    continue  # A power loss has torn this line.
            self.is_ready = True
            self.on_timer(event)
        elif event["name"] != "copy":
            self.do("answer", event["name"], "ok")

    def on_timer(self, _: Event) -> None:
        for peer in self.peers:
            self.send(peer, "digest", self.digest())
        if self.flaw != "only-at-start":
            self.do("arm", "pass", PERIOD_MS)

    def on_message(self, event: Event) -> None:
        body = event["body"][0]
        if not self.is_ready:
            return
        if event["kind"] == "records":
            self.store(body)
        elif body != self.digest():
            self.send(event["from"], "records", self.offered())

    def on_request(self, event: Event) -> None:
        ticket, key = event["ticket"], event["key"]
        if not self.is_ready:
            self.do("answer", ticket, "refused")
        elif event["op"] == "read":
            value = self.records.get(key, [None] * 3)[2]
            self.do("answer", ticket, *(["not-found"] if value is None else ["value", value]))
        else:
            wall = int(event["wall"] * 1000)
            self.clock = wall if self.flaw == "wall-clock" else max(self.clock + 1, wall)
            records = {key: [self.clock, self.me, event["value"] if event["op"] == "write" else None]}
            self.store(records, ticket)
            for peer in self.peers:
                self.send(peer, "records", records)


def main() -> None:
    for line in sys.stdin:
        event = json.loads(line)
        if event["type"] == "start":
            node = Node(event)
        node.actions = []
        getattr(node, "on_" + event["type"])(event)
        print(json.dumps(node.actions), flush=True)


if __name__ == "__main__":
    main()
