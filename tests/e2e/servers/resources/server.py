"""server.py BEHAVIOUR PEER,...: a replicated map that handles its peers in the way that BEHAVIOUR names.

Each node keeps one connection to each peer, and reconnects when it breaks. Nothing is stored on disk.
"""

import contextlib
import selectors
import socket
import sys
import threading
import time

BEHAVIOUR, PEERS = sys.argv[1], sys.argv[2].split(",")
SYNC_PERIOD = {"resends": 1.0, "syncs-often": 2.0, "syncs-seldom": 5.0}.get(BEHAVIOUR)
values: dict[bytes, bytes] = {}
links: dict[str, socket.socket] = {}
kept: list[socket.socket] = []


def send(link: socket.socket, items: dict[bytes, bytes]) -> None:
    with contextlib.suppress(OSError):
        link.sendall(b"".join(b"%s %s\n" % item for item in items.items()))


def retire(link: socket.socket) -> None:
    if BEHAVIOUR == "leaks-descriptors" or (BEHAVIOUR == "pools" and len(kept) < 12):
        kept.append(link)
    elif BEHAVIOUR == "closes-late":
        threading.Timer(300, link.close).start()
    else:
        link.close()
    if BEHAVIOUR == "leaks-threads":
        threading.Thread(target=threading.Event().wait).start()


def follow(peer: str) -> None:
    failures = 0
    while True:
        link = socket.socket()
        try:
            link.connect((peer, 7000))
        except OSError:
            failures += 1
            if BEHAVIOUR == "leaks-attempts" and failures > 2:
                kept.append(link)
            else:
                link.close()
            eager = BEHAVIOUR == "storms" or (BEHAVIOUR == "bursts" and failures < 600)
            time.sleep(0.005 if eager else 1)
            continue
        failures = 0
        links[peer] = link
        send(link, values)
        with contextlib.suppress(OSError):
            link.recv(1)
        del links[peer]
        retire(link)


def sync(period: float) -> None:
    while True:
        time.sleep(period)
        for link in list(links.values()):
            send(link, values)


def answer(request: bytes) -> bytes | None:
    head, _, body = request.partition(b"\r\n\r\n")
    method, key, _ = head.split(b" ", 2)
    if method == b"PUT":
        if not body:
            return None
        values[key] = body
        for link in list(links.values()):
            send(link, {key: body})
    value = values.get(key, b"") if method == b"GET" else b""
    status = b"200 OK" if key in values else b"404 Not Found"
    return b"HTTP/1.0 %s\r\nContent-Length: %d\r\n\r\n%s" % (status, len(value), value)


def serve() -> None:
    selector = selectors.DefaultSelector()
    for port in (7000, 8080):
        listener = socket.create_server(("", port))
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, BEHAVIOUR != "lacks-keepalive")
        selector.register(listener, selectors.EVENT_READ)
    pending: dict[socket.socket, bytes] = {}
    while True:
        for ready, _ in selector.select():
            link = ready.fileobj
            assert isinstance(link, socket.socket)
            if ready.data is None:
                selector.register(link.accept()[0], selectors.EVENT_READ, link.getsockname()[1])
                continue
            data, reply = b"", None
            with contextlib.suppress(OSError):
                data = link.recv(65536)
            pending[link] = pending.get(link, b"") + data
            if ready.data == 7000:
                *lines, pending[link] = pending[link].split(b"\n")
                values.update((key, value) for key, value in map(bytes.split, lines))
            elif b"\r\n\r\n" in pending[link] and (reply := answer(pending[link])):
                link.sendall(reply)
            if reply or not data:
                selector.unregister(link)
                del pending[link]
                link.close()


for each in PEERS:
    threading.Thread(target=follow, args=(each,)).start()
if SYNC_PERIOD:
    threading.Thread(target=sync, args=(SYNC_PERIOD,)).start()
serve()
