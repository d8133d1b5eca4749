"""server.py MISTAKE: acknowledges writes. With a mistake, it depends on node-3 for key-1."""

import http.server
import socket
import sys
import time

MISTAKE = sys.argv[1]


def reaches_peer():
    try:
        socket.create_connection(("node-3", 8080), timeout=0.05).close()
    except OSError:
        return False
    return True


class Handler(http.server.BaseHTTPRequestHandler):
    def do_PUT(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        is_affected = MISTAKE != "none" and self.path == "/key-1" and not reaches_peer()
        if is_affected and MISTAKE == "stalls":
            time.sleep(3)
        self.send_response(503 if is_affected and MISTAKE == "rejects" else 200)
        self.end_headers()


http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
