"""An unreplicated store. A node claims to lead while it has the file /tmp/leader.

It does without http.server, whose import takes longer than most runs.
"""

import _socket
import os
import select
import sys

values = {}


def answer(stream, sender):
    method, path, _ = stream.readline().decode().split()
    headers = dict(line.lower().split(b":", 1) for line in iter(lambda: stream.readline().strip(), b""))
    if method == "PUT":
        values[path] = stream.read(int(headers[b"content-length"]))
        print("stored", path, "from", sender, file=sys.stderr, flush=True)
        return 200, b""
    if path == "/leader":
        return 200 if os.path.exists("/tmp/leader") else 503, b""
    return (200, values[path]) if path in values else (404, b"")


def serve(descriptor, address):
    link = _socket.socket(fileno=descriptor)
    try:
        with open(descriptor, "rb", closefd=False) as stream:
            if stream.peek(1):
                link.sendall(b"HTTP/1.0 %d Status\r\n\r\n%s" % answer(stream, address[0]))
    except OSError as error:
        print("a client has gone:", error, file=sys.stderr)
    link.close()


listener = _socket.socket()
listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
listener.bind(("", 8080))
listener.listen()
leads = False
while True:
    if select.select([listener], [], [], 0.5)[0]:
        serve(*listener._accept())
    if leads != os.path.exists("/tmp/leader"):
        leads = not leads
        print("I lead" if leads else "I follow", flush=True)
