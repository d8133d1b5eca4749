"""server.py [TRAIT...]: a store with a file for each key, whose nodes do not talk to each other.

It does without http.server, whose import takes longer than most runs.
"""

import _socket
import _thread
import os
import select
import sys
import time

TRAITS = sys.argv[1:]


def get(path):
    file = "/data/" + path.removeprefix("/v3/things/").lstrip("/")
    if path == "/alive/ping":
        return 200, b"pong"
    if path.endswith("?forwarded"):
        return 200, b"client-1/1"
    if not os.path.isfile(file):
        return 404, b""
    with open(file, "rb") as stored:
        return 200, stored.read()


def put(file, value):
    with open("/data/next", "wb") as stored:
        stored.write(value)
    if "late-sync" not in TRAITS:
        os.sync()
    os.rename("/data/next", file)
    _thread.start_new_thread(os.sync, ()) if "late-sync" in TRAITS else os.sync()


def answer(stream):
    method, path, _ = stream.readline().decode().split()
    headers = dict(line.lower().split(b":", 1) for line in iter(lambda: stream.readline().strip(), b""))
    value = stream.read(int(headers.get(b"content-length", 0)))
    file = "/data/" + os.path.basename(path)
    if method == "GET":
        return get(path)
    if method not in ("PUT", "DELETE") or not path.startswith("/v3/things/"):
        return 405, b""
    if method == "PUT":
        put(file, value)
    else:
        if os.path.isfile(file):
            os.unlink(file)
        os.sync()
    return 200, b""


os.sync()
if "slow" in TRAITS:
    time.sleep(7)
if "forgetful" in TRAITS:
    for each in os.listdir("/data"):
        os.unlink(f"/data/{each}")
listener = _socket.socket()
listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
listener.bind(("", 8080))
listener.listen()
while True:
    # e2e/cli/long_work.py needs a server that has events while it is idle.
    if not select.select([listener], [], [], 0.5)[0]:
        continue
    link = _socket.socket(fileno=listener._accept()[0])
    try:
        with open(link.fileno(), "rb", closefd=False) as request:
            status, body = answer(request)
        link.sendall(b"HTTP/1.0 %d Status\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))
    except (OSError, ValueError) as error:
        print("a request failed:", error, file=sys.stderr)
    link.close()
