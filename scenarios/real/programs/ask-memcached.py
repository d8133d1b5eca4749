"""Asks the memcached server on this machine for the clients of a scenario, by its text protocol."""

import json
import os
import socket
import sys
import time


def connect():
    """This program starts together with memcached, which may not listen yet."""
    while True:
        try:
            return socket.create_connection((os.environ["HOSTNAME"], 11211)).makefile("rwb")
        except ConnectionRefusedError:
            time.sleep(0.1)


server = connect()


def call(line):
    server.write(line.encode() + b"\r\n")
    server.flush()
    return server.readline().decode().split()


for line in sys.stdin:
    request = json.loads(line)
    key, op = request["key"], request["op"]
    done = {"id": request["id"], "result": "ok"}
    if op == "write":
        value = request["value"]
        call(f"set {key} 0 0 {len(value)}\r\n{value}")
    elif op == "delete":
        call(f"delete {key}")
    elif call(f"get {key}")[0] == "VALUE":
        done.update(result="value", value=server.readline().decode().strip())
        server.readline()  # END
    else:
        done["result"] = "not-found"
    print(json.dumps(done))
