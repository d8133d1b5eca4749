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


def write_table():
    with FILE.open("wb", buffering=0) as file:
        file.write(bytes(50_000))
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
        self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(200)

    def do_PUT(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        harm = MISTAKE if missed_at is not None else "none"
        send_to_peer(bytes(50_000 if harm == "resends" else 10))
        if harm == "slows" or (harm == "slows-briefly" and time.monotonic() < missed_at + 50):
            time.sleep(0.3)
        if harm == "rereads" or (MISTAKE == "scans-when-old" and time.monotonic() > started + 12):
            FILE.read_bytes()
        if harm == "rewrites":
            write_table()
        self.answer(503 if harm == "rejects" else 200)


write_table()
started = time.monotonic()
http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
