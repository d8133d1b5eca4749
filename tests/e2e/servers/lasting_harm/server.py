"""server.py MISTAKE DATA: once a write has failed to reach node-3, the mistake harms later requests."""

import http.client
import http.server
import os
import sys
import time
from pathlib import Path

MISTAKE = sys.argv[1]
FILE = Path(sys.argv[2]) / "table"
missed_at = None
writes_since_miss = 0
# A probe makes 32 writes, so these fall into the first two probes after the recovery.
COMPACTIONS = (20, 52)


def write_table(size=50_000):
    with FILE.open("wb", buffering=0) as file:
        file.write(bytes(size))
        os.fsync(file.fileno())


def send_to_peer(body):
    global missed_at
    peer = http.client.HTTPConnection("node-3", 8080, timeout=0.2)
    try:
        peer.request("POST", "/", body)
        peer.getresponse()
    except OSError:
        missed_at = time.monotonic()
    peer.close()


class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, status):
        self.send_response(status)
        self.end_headers()

    def do_GET(self):
        self.answer(404)

    def do_POST(self):
        if self.rfile.read(int(self.headers["Content-Length"])) == b"compact":
            write_table(1_000_000)
        self.answer(200)

    def do_PUT(self):
        global writes_since_miss
        self.rfile.read(int(self.headers["Content-Length"]))
        harm = MISTAKE if missed_at is not None else "none"
        send_to_peer(bytes(50_000 if harm == "resends" else 10))
        if harm == "slows" or (harm == "slows-briefly" and time.monotonic() < missed_at + 50):
            time.sleep(0.3)
        if harm == "rereads" or (MISTAKE == "scans-when-old" and time.monotonic() > started + 12):
            FILE.read_bytes()
        if harm == "rewrites":
            write_table()
        writes_since_miss += missed_at is not None
        if harm.startswith("compacts") and writes_since_miss in COMPACTIONS:
            write_table(1_000_000)
        if harm == "compacts-in-turn" and writes_since_miss == COMPACTIONS[-1] + 32:
            send_to_peer(b"compact")
        self.answer(503 if harm == "rejects" else 200)


write_table()
started = time.monotonic()
http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
