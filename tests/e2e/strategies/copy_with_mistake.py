"""A sync strategy that copies partitions page by page, with the setting `mistake` planted."""

import json
import sys

PAGE = 100


def scan(*arguments):
    print(json.dumps([["scan", *arguments]]), flush=True)
    return json.loads(sys.stdin.readline())["records"]


class Strategy:
    def __init__(self, start):
        self.mistake = start["settings"]["mistake"]
        self.seen = set()

    def repair(self, event):
        since = None
        # Wrong only if the node needs a partition again without a restart, as after a cut.
        if self.mistake == "once-per-process" and (event["partition"], event["from"]) in self.seen:
            return [["done", event["ticket"]]]
        # Wrong only if the node has lost its data.
        if self.mistake == "skips-empty" and not scan(event["partition"], "", 1):
            return [["done", event["ticket"]]]
        # The margin is longer than the run, so this is wrong only under clock skew.
        if self.mistake == "high-water-mark":
            since = max((record["version"][0] - 50_000 for record in scan(event["partition"])), default=None)
        return [["ask", event["ticket"], "fetch", ["", since]]]

    def query(self, event):
        after, since = event["body"]
        records = scan(event["partition"], after, PAGE)
        keys = [record["key"] for record in records if since is None or record["version"][0] > since]
        if len(records) < PAGE or self.mistake == "first-page-only":
            return [["reply", "page", None, keys]]
        return [["reply", "page", [records[-1]["key"], since], keys[:-1] if self.mistake == "page-boundary" else keys]]

    def reply(self, event):
        keys = {record["key"] for record in event["records"]}
        if self.mistake == "absent-keys-only":
            keys -= {record["key"] for record in scan(event["partition"])}
        if event["body"] is not None:
            return [["merge", sorted(keys)], ["ask", event["ticket"], "fetch", event["body"]]]
        self.seen.add((event["partition"], event["from"]))
        return [["merge", sorted(keys)], ["done", event["ticket"]]]


for line in sys.stdin:
    event, actions = json.loads(line), []
    if event["type"] == "start":
        strategy, actions = Strategy(event), [["reusable"]]
    elif event["type"] in ("repair", "query", "reply"):
        actions = getattr(strategy, event["type"])(event)
    print(json.dumps(actions), flush=True)
