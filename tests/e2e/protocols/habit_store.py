"""habit_store.py HABIT [ARGUMENT...]: in-memory stores with habits that public stores have.

The HTTP habits listen on port 8080, and `shards`, `terse` and `follows` speak the Redis protocol on port 6379.
"""

import contextlib
import json
import os
import socket
import sys
import threading
import time
from pathlib import Path

habit, *arguments = ",".join(sys.argv[1:]).split(",")
data, started = {}, time.monotonic()


def ask(host, method, path, body=b""):
    with socket.create_connection((host, 8080), 0.5) as peer:
        copy = "" if habit == "gateway" else f"Copy: {socket.gethostname()}\r\n"
        peer.sendall(f"{method} {path} HTTP/1.1\r\n{copy}Content-Length: {len(body)}\r\n\r\n".encode() + body)
        head, _, reply = peer.makefile("rb").read().partition(b"\r\n\r\n")
    return int(head.split()[1]), reply


def with_siblings(method, path, body):
    """A write replaces the values only if it quotes their version. The oldest value comes first."""
    key, _, version = path.partition("?version=")
    values, count = data.get(key, ([], 0))
    if method == "GET":
        return (200, json.dumps({"values": values, "version": f"v{count}"}).encode()) if values else (404, b"")
    if method != "PUT" or (values and not version):
        return 409, b""
    data[key] = ([] if version == f"v{count}" else values) + [body.decode()], count + 1
    return 200, b""


def with_majority(method, path, sender, body):
    """A write needs two of three nodes. With `behind`, a node that has missed one never counts again."""
    lost = Path("/data/lost")
    if method == "GET":
        return (200, data[path]) if path in data else (404, b"")
    if method == "LOSE":
        lost.write_bytes(body)
        return 200, b""
    if method == "PUT":
        behind = lost.read_text() if lost.exists() and habit == "behind" else ""
        reached = []
        for peer in arguments:
            with contextlib.suppress(OSError):
                if peer != behind and ask(peer, "COPY", path, body)[0] == 200:
                    reached.append(peer)
        if not reached:
            return 503, b""
        for peer in set(arguments) - set(reached):
            for node in "localhost", *reached:
                ask(node, "LOSE", "/", peer.encode())
    elif method != "COPY" or (habit == "behind" and lost.exists() and lost.read_text() == sender):
        return 405, b""
    data[path] = body
    return 200, b""


def with_standbys(method, path, body):
    """node-1 serves all clients. A standby fetches its data periodically, or with `stale-standby` only gets new writes.

    With `empty-standby`, node-3 does not even get those.
    """
    if path == "/all":
        return 200, json.dumps({key: value.decode() for key, value in data.items()}).encode()
    is_primary = socket.gethostname() == "node-1"
    if method == "GET" and (is_primary or path.startswith("/local/")):
        key = path.removeprefix("/local")
        return (200, data[key]) if key in data else (404, b"")
    if not is_primary and method != "COPY":
        return ask("node-1", method, path, body)
    if method not in ("PUT", "COPY"):
        return 405, b""
    data[path] = body
    with open("/data/log", "a") as log:
        log.write(f"{path} {body.decode()}\n")
    for peer in {"stale-standby": arguments, "empty-standby": ["node-2"]}.get(habit, []) if is_primary else []:
        with contextlib.suppress(OSError):
            ask(peer, "COPY", path, body)
    return 200, b""


def follow_primary():
    while True:
        with contextlib.suppress(OSError, ValueError, IndexError):
            data.update({key: value.encode() for key, value in json.loads(ask("node-1", "GET", "/all")[1]).items()})
        time.sleep(5)


def answer(method, path, headers, body):
    if habit in ("majority", "behind"):
        return with_majority(method, path, headers.get("copy"), body)
    if habit.endswith("standby"):
        return with_standbys(method, path, body)
    if habit == "primary" and socket.gethostname() != arguments[0]:
        return ask(arguments[0], method, path) if method == "GET" else (403, b"")
    if habit == "sharded" and path.startswith("/local/"):
        path = path.removeprefix("/local")
    elif habit == "sharded" and "copy" not in headers:
        return ask(f"node-{sum(path.encode()) % 3 + 1}", method, path, body)
    if habit == "gateway":
        return ask(arguments[0], method, path, body)
    if path == "/form":
        data["formed"] = b""
    if habit == "formed" and method != "GET" and "formed" not in data or habit == "late" and time.monotonic() < started + 20:
        return 503, b""
    if habit == "gives-up" and method == "PUT" and "stuck" in data:
        return 503, b""
    if habit == "siblings":
        return with_siblings(method, path, body)
    if method == "GET":
        return (200, data[path]) if path in data else (404, b"")
    if habit == "uploads" and method == "POST":
        boundary = headers["content-type"].partition("boundary=")[2].encode()
        part = body.split(b"--" + boundary)[1]
        if b'name="file"; filename=' not in part:
            return 400, b""
        body = part.partition(b"\r\n\r\n")[2].removesuffix(b"\r\n")
    for peer in [] if "copy" in headers or habit == "primary" else arguments:
        # `strict` refuses a write unless all of its peers have it, and keeps its data in a file.
        # `gives-up` then refuses all later writes too.
        try:
            ask(peer, method, path, body)
        except OSError:
            if habit == "gives-up":
                data["stuck"] = b""
            if habit in ("strict", "gives-up"):
                raise
    if method == "DELETE":
        data.pop(path, None)
    elif habit != "write-once" or path not in data:
        data[path] = body
    if habit == "strict":
        with open("/data/log", "a") as log:
            log.write(f"{path} {body.decode()}\n")
    return 200, b""


def serve_http(file):
    method, path, _ = file.readline().decode().split()
    lines = (line.decode().strip().partition(": ") for line in iter(lambda: file.readline().strip(), b""))
    headers = {name.lower(): value for name, _, value in lines}
    try:
        status, body = answer(method, path, headers, file.read(int(headers.get("content-length", 0))))
    except OSError:
        status, body = 503, b""
    file.write(f"HTTP/1.0 {status} X\r\nx-amz-request-id: 1\r\n\r\n".encode() + body)


def execute(name, words, state):
    """With `shards`, node-1 and node-2 lead a shard each, and node-3 and node-4 are their replicas."""
    if name in ("PING", "READONLY"):
        state.add(name)
        return "+OK"
    if name not in ("GET", "SET", "DEL", "COPY"):
        return None if habit == "terse" else "-ERR unknown command"
    if habit == "follows" and arguments != ["6379"]:
        return "-MOVED 0 0.0.0.0:6379"
    if habit == "shards" and name != "COPY":
        number, primary = int(arguments[0]), sum(words[0].encode()) % 2 + 1
        if number != primary and not (number == primary + 2 and name == "GET" and "READONLY" in state):
            return f"-MOVED 1 10.0.0.{primary}:6379"
        if name != "GET":
            copy = ["COPY", *words]
            with contextlib.suppress(OSError), socket.create_connection((f"node-{number + 2}", 6379), 0.5) as replica:
                replica.sendall((f"*{len(copy)}\r\n" + "".join(f"${len(each)}\r\n{each}\r\n" for each in copy)).encode())
                replica.recv(9)
    if name == "GET":
        return "$-1" if data.get(words[0]) is None else f"+{data[words[0]]}"
    data[words[0]] = words[1] if len(words) > 1 else None
    return "+OK"


def serve_redis(file):
    state = set()
    while count := int(file.readline()[1:]):
        name, *words = [file.read(int(file.readline()[1:]) + 2)[:-2].decode() for _ in range(count)]
        if (reply := execute(name, words, state)) is None:
            return
        file.write(f"{reply}\r\n".encode())
        file.flush()
        if name != "READONLY":
            return


def serve(client):
    with contextlib.suppress(OSError, ValueError), client, client.makefile("rwb") as stream:
        (serve_redis if is_redis else serve_http)(stream)


def shell():
    """A client that reads one statement, prints YAML, and exits with 0 even after an error."""
    verb, key, *value = sys.stdin.read().split()
    status, body = ask("localhost", verb, f"/{key}", "".join(value).encode())
    print("---", f"- {body.decode() if status == 200 else 'null'}", "...", sep="\n")


if habit == "shell":
    sys.exit(shell())
if habit == "form":
    sys.exit(any(ask(node, "GET", "/form") is None for node in arguments))
if habit == "joins" and os.environ.get("SEED"):
    ask(os.environ["SEED"], "GET", "/")
if habit.endswith(("strict", "standby")) and os.path.exists("/data/log"):
    with open("/data/log", "rb") as saved:
        data = {path.decode(): value for path, value in map(bytes.split, saved)}
if habit == "standby" and socket.gethostname() != "node-1":
    threading.Thread(target=follow_primary).start()
is_redis = habit in ("shards", "terse", "follows")
listener = socket.create_server(("", int(arguments[0]) if habit == "follows" else 6379 if is_redis else 8080))
print("listening", end="", flush=True)
while True:
    if habit in ("majority", "behind", "sharded", "stale-standby", "empty-standby"):
        threading.Thread(target=serve, args=[listener.accept()[0]]).start()
    else:
        serve(listener.accept()[0])
