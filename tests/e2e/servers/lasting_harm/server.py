"""server.py MISTAKE DATA: once a write has failed to reach node-3, the mistake harms later requests."""

import _thread
import os
import socket
import sys
import time

MISTAKE = sys.argv[1]
FILE = sys.argv[2] + "/table"
missed_at = None
writes_since_miss = 0
# A probe makes 32 writes, so these fall into the first two probes after the recovery.
COMPACTIONS = (20, 52)


def write_table(size=50_000):
    with open(FILE, "wb", buffering=0) as file:
        file.write(bytes(size))
        os.fsync(file.fileno())


def send_to_peer(body):
    global missed_at
    try:
        with socket.create_connection((b"node-3", 8080), timeout=0.2) as peer:
            peer.sendall(b"POST / HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
            peer.recv(100)
    except OSError:
        missed_at = time.monotonic()


def put():
    global writes_since_miss
    harm = MISTAKE if missed_at is not None else "none"
    send_to_peer(bytes(50_000 if harm == "resends" else 10))
    if harm == "slows" or (harm == "slows-briefly" and time.monotonic() < missed_at + 50):
        time.sleep(0.3)
    if harm == "rereads" or (MISTAKE == "scans-when-old" and time.monotonic() > started + 12):
        with open(FILE, "rb") as file:
            file.read()
    if harm == "rewrites":
        write_table()
    writes_since_miss += missed_at is not None
    if harm.startswith("compacts") and writes_since_miss in COMPACTIONS:
        write_table(1_000_000)
    if harm == "compacts-in-turn" and writes_since_miss == COMPACTIONS[-1] + 32:
        send_to_peer(b"compact")
    return 503 if harm == "rejects" else 200


def serve(link):
    with link, link.makefile("rb") as stream:
        method = stream.readline().partition(b" ")[0]
        headers = dict(line.lower().split(b":", 1) for line in iter(lambda: stream.readline().strip(), b""))
        if stream.read(int(headers.get(b"content-length", 0))) == b"compact":
            write_table(1_000_000)
        status = put() if method == b"PUT" else 200 if method == b"POST" else 404
        link.sendall(b"HTTP/1.0 %d Status\r\n\r\n" % status)


write_table()
started = time.monotonic()
listener = socket.create_server(("", 8080))
while True:
    _thread.start_new_thread(serve, (listener.accept()[0],))
