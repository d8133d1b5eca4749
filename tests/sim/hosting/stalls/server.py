"""A replicated store with one planted way to stop answering. Usage: server.py BUG [PEERS]"""

import contextlib
import fcntl
import os
import resource
import socket
import sys
import threading
import time

BUG = sys.argv[1]
PEERS = sys.argv[2].split(",") if len(sys.argv) > 2 else []
HAS_RESTARTED = os.path.exists("/data/started")
kept: list[object] = []
writes = 0


def log(text: str) -> None:
    print(f"{time.time():.3f} {text}", flush=True)


def replicate(peer: str) -> bool:
    host, port = peer.split(":")
    try:
        with socket.create_connection((host, int(port)), None if BUG == "block" else 0.3) as link:
            link.sendall(b"COPY")
            return link.recv(100) != b""
    except OSError as error:
        log(f"WARN copy to {peer} failed: {error}")
        return False


def write() -> tuple[str, str]:
    global writes
    writes += 1
    try:
        if BUG == "descriptors":
            kept.extend(os.open("/data/started", os.O_RDONLY) for _ in range(4))
        if BUG == "disk":
            with open("/data/wal", "ab", buffering=0) as wal:
                wal.write(b"x" * 20_000)
    except OSError:
        return "507 Insufficient Storage", ""
    if BUG == "memory":
        kept.append(b"x" * (40 << 20))
    if BUG == "flock" and writes == 2:
        for _ in range(2):
            fcntl.flock(os.open("/data/started", os.O_RDONLY), fcntl.LOCK_EX)
    copies = 1 + sum(replicate(peer) for peer in PEERS)
    if 2 * copies > len(PEERS) + 1:
        log(f"INFO stored write {writes}")
        return "200 OK", ""
    log(f"ERROR only {copies} copies")
    return "503 Service Unavailable", "no quorum"


def serve(connection: socket.socket) -> None:
    with connection, contextlib.suppress(OSError):
        request = connection.recv(4096)
        if BUG == "token":
            status, body = "401 Unauthorized", "bad token"
        elif request.startswith(b"GET /ready"):
            status, body = ("503 Busy", "no peers") if HAS_RESTARTED else ("200 OK", "")
        else:
            status, body = write() if request.startswith(b"PUT") else ("404 Not Found", "")
        connection.sendall(f"HTTP/1.0 {status}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())


log("WARN no configuration file")
os.close(os.open("/data/started", os.O_CREAT))
if BUG == "lock-file":
    try:
        os.open("/data/LOCK", os.O_CREAT | os.O_EXCL)
    except FileExistsError:
        log("another instance is running")
        sys.exit(3)
if BUG == "crash-loop" and HAS_RESTARTED:
    raise RuntimeError("segment 17 is missing")
if BUG == "never-listens":
    log("loading the snapshot")
    threading.Event().wait()
if BUG == "descriptors":
    resource.setrlimit(resource.RLIMIT_NOFILE, (16, 16))
listener = socket.create_server(("127.0.0.1" if BUG == "loopback" else "", 8080))
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],)).start()
