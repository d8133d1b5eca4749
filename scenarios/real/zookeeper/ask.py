"""Asks the ZooKeeper server on this machine for the clients of a scenario, by ZooKeeper's own protocol.

`ask.py --sync` has the server catch up with its leader before each read.
A write of `await-N` stores nothing: it logs "cluster is stable" once servers 1 to N all serve clients.
"""

import json
import os
import socket
import struct
import sys
import threading
import time

SERVER = (os.environ["HOSTNAME"], 2181)
CREATE, DELETE, GET, SET, SYNC = 1, 2, 4, 5, 9
DONE, NO_NODE, NODE_EXISTS = 0, -101, -110


def number(value):
    return struct.pack(">i", value)


def text(content):
    return number(len(content)) + content


ANY_VERSION = number(-1)
ANYBODY = number(1) + number(31) + text(b"world") + text(b"anyone")
LASTING = number(0)


class Session:
    """A session with the server, which answers its requests in their order."""

    def __init__(self):
        self.turn = threading.Lock()
        self.server = None

    def call(self, operation, path, rest=b""):
        """The error and the content of the server's answer."""
        if self.server is None:
            self.server = socket.create_connection(SERVER)
            greeting = struct.pack(">iqiq", 0, 0, 40000, 0)
            self.exchange(greeting + text(bytes(16)))
        answer = self.exchange(number(1) + number(operation) + text(path) + rest)
        return struct.unpack_from(">i", answer, 12)[0], answer[16:]

    def exchange(self, request):
        try:
            self.server.sendall(text(request))
            return self.receive(*struct.unpack(">i", self.receive(4)))
        except OSError:
            self.server.close()
            self.server = None
            raise

    def receive(self, count):
        content = self.server.recv(count, socket.MSG_WAITALL)
        if len(content) < count:
            raise ConnectionError
        return content


def write(path, value):
    while True:
        error, _ = writes.call(SET, path, text(value) + ANY_VERSION)
        if error == NO_NODE:
            error, _ = writes.call(CREATE, path, text(value) + ANYBODY + LASTING)
        if error != NODE_EXISTS:
            return error


def read(path):
    if "--sync" in sys.argv:
        error, _ = reads.call(SYNC, path)
        if error != DONE:
            return error, b""
    return reads.call(GET, path, b"\0")


def answer(request):
    path = b"/" + request["key"].encode()
    if request["op"] == "read":
        try:
            with reads.turn:
                try:
                    error, content = read(path)
                except OSError:  # the server may have closed the session long ago
                    error, content = read(path)
        except OSError:
            return {"result": "refused"}
        if error == DONE:
            length = struct.unpack_from(">i", content)[0]
            return {"result": "value", "value": content[4 : 4 + length].decode()}
        return {"result": "not-found" if error == NO_NODE else "refused"}
    try:
        with writes.turn:
            if request["op"] == "write":
                error = write(path, request["value"].encode())
            else:
                error, _ = writes.call(DELETE, path, ANY_VERSION)
    except OSError:
        return None  # nobody knows whether it took effect
    return {"result": "ok"} if error in (DONE, NO_NODE) else None


def is_serving(node: str) -> bool:
    try:
        with socket.create_connection((node, SERVER[1]), 1) as server:
            server.sendall(b"srvr")
            with server.makefile("rb") as status:
                return b"Mode: " in status.read()
    except OSError:
        return False


def await_stable(count: int) -> None:
    while not all(is_serving(f"node-{n + 1}") for n in range(count)):
        time.sleep(1)
    os.write(2, b"cluster is stable\n")


def serve(request):
    if request["key"].startswith("await-"):
        threading.Thread(target=await_stable, args=(int(request["key"][6:]),), daemon=True).start()
        done = {"result": "refused"}
    else:
        done = answer(request)
    if done is not None:
        line = json.dumps({"id": request["id"], **done}) + "\n"
        os.write(1, line.encode())  # at once: other threads answer, too


# Two sessions, so that a read does not wait for the answer to a write.
reads, writes = Session(), Session()
for line in sys.stdin:
    threading.Thread(target=serve, args=(json.loads(line),), daemon=True).start()
