"""Asks the NATS server on this machine for the clients of a scenario.

A key is a subject of one stream with three replicas, and its value is the last message there.
A write of `await-N` stores nothing: it logs "cluster is stable" once servers 1 to N all answer.
"""

import base64
import itertools
import json
import os
import socket
import sys
import threading
import time

NODE = os.environ["HOSTNAME"]
STREAM = {"name": "keys", "subjects": ["keys.*"], "storage": "file", "num_replicas": 3}
NO_MESSAGE = 10037

numbers = itertools.count()


def call(subject, text, node=NODE):
    """The answer to a message, from whoever serves its subject; None when nobody does."""
    inbox = f"answers.{NODE}.{next(numbers)}"
    with socket.create_connection((node, 4222), timeout=1) as server, server.makefile("rb") as lines:
        server.sendall(
            'CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\n'
            f"SUB {inbox} 1\r\nPUB {subject} {inbox} {len(text)}\r\n{text}\r\n".encode()
        )
        for line in lines:
            words = line.split()
            if words[0] == b"PING":
                server.sendall(b"PONG\r\n")
            elif words[0] == b"MSG":
                return json.loads(lines.read(int(words[-1])))
            elif words[0] in (b"HMSG", b"-ERR"):
                return None
    return None


def answer(request, node=NODE):
    subject = "keys." + request["key"]
    if request["op"] == "delete":
        return {"result": "refused"}
    try:
        if request["op"] == "write":
            done = call(subject, request["value"])
            return {"result": "ok"} if done and "seq" in done else None
        found = call("$JS.API.STREAM.MSG.GET.keys", json.dumps({"last_by_subj": subject}), node)
    except OSError:  # a message may have been stored all the same
        return None if request["op"] == "write" else {"result": "refused"}
    if found and "message" in found:
        return {"result": "value", "value": base64.b64decode(found["message"]["data"]).decode()}
    if found and found["error"].get("err_code") == NO_MESSAGE:
        return {"result": "not-found"}
    return {"result": "refused"}


def await_stable(count):
    """Ten seconds of answers outlast an election timeout, so no server is about to campaign."""
    probe = {"op": "read", "key": "probe"}
    rounds = 0
    while rounds <= 10:
        results = {answer(probe, f"node-{n + 1}")["result"] for n in range(count)}
        rounds = 0 if "refused" in results else rounds + 1
        time.sleep(1)
    os.write(2, b"cluster is stable\n")


def serve(request):
    if request["key"].startswith("await-"):
        threading.Thread(target=await_stable, args=(int(request["key"][6:]),), daemon=True).start()
        done = {"result": "refused"}
    else:
        done = answer(request)
    if done is not None:  # else nobody knows whether it took effect
        line = json.dumps({"id": request["id"], **done}) + "\n"
        os.write(1, line.encode())  # at once: other threads answer, too


def make_stream():
    """As soon as the cluster has a leader; a stream that exists stays as it is."""
    while True:
        try:
            done = call("$JS.API.STREAM.CREATE.keys", json.dumps(STREAM))
            if done and "error" not in done:
                return
        except OSError:
            pass
        time.sleep(0.5)


if NODE == "node-1":
    threading.Thread(target=make_stream, daemon=True).start()
for line in sys.stdin:
    threading.Thread(target=serve, args=(json.loads(line),), daemon=True).start()
