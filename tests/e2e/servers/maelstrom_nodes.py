"""Maelstrom nodes that show one behaviour each, for maelstrom_workloads.py: NAME [ARGUMENT]."""

import json
import select
import sys
import time

me = ""
neighbours = []
seen = []
sent = 0


def send(dest, source=None, **body):
    print(json.dumps({"src": source or me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    asked = request["body"]
    send(request["src"], **{"type": asked["type"] + "_ok", "in_reply_to": asked["msg_id"], **body})


def broadcast(request, forwards, **more):
    """Sends a message on to all neighbours, if `forwards(is_new)`."""
    body = request["body"]
    if body["type"] == "read":
        return reply(request, messages=seen)
    if body["type"] == "broadcast":
        reply(request)
    is_new = body["message"] not in seen
    if is_new:
        seen.append(body["message"])
    for other in neighbours if forwards(is_new) else []:
        send(other, type="gossip", message=body["message"], **more)
    return None


def floods(request):
    broadcast(request, lambda is_new: is_new)


def sends_large(request):
    broadcast(request, lambda is_new: is_new, padding="x" * 70_000)


def stores_large(request):
    """Replies to an echo with what it has stored in lin-kv and read back."""
    body = request["body"]
    if body["type"] == "echo":
        value = {"request": request, "padding": "x" * 70_000}
        send("lin-kv", type="write", key=0, value=value, msg_id=1)
    elif body["type"] == "write_ok":
        send("lin-kv", type="read", key=0, msg_id=2)
    else:
        asked = body["value"]["request"]
        reply(asked, echo=asked["body"]["echo"])


def never_deduplicates(request):
    broadcast(request, lambda _: True)


def counts_hops(request):
    """Never deduplicates either, and no two of its messages are alike."""
    broadcast(request, lambda _: True, hops=request["body"].get("hops", 0) + 1)


def one_is_deaf(request):
    if me != sys.argv[2] or request["body"]["type"] != "gossip":
        floods(request)


def lets_n0_reply(request):
    """Passes a request on unchanged: to n0, which passes it on to lin-kv."""
    send("lin-kv" if me == "n0" else "n0", request["src"], **request["body"])


def mostly_refuses(request):
    global sent
    sent += 1
    if sent % 10:
        reply(request, type="error", code=11)
    else:
        reply(request, id=[me, sent])


def never_reads(request):
    if request["body"]["type"] == "read":
        reply(request, type="error", code=10)
    else:
        floods(request)


def adds_a_field(request):
    reply(request, echo=request["body"]["echo"], sender=me)


def echoes(request):
    reply(request, echo=request["body"]["echo"])


def main():
    global me, neighbours
    name = sys.argv[1]
    if name == "starts_late":
        time.sleep(3)
    while True:
        while name == "polls" and not select.select([0], [], [], 0)[0]:
            pass
        request = json.loads(sys.stdin.readline())
        body = request["body"]
        if body["type"] == "init":
            me = body["node_id"]
            reply(request)
        elif body["type"] == "topology":
            neighbours = body["topology"][me]
            reply(request)
        else:
            globals().get(name, echoes)(request)


main()
