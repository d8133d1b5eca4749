"""kv.py LISTEN [PEER...]: a store in memory that copies each write to its peers before it answers.

With JOIN=ADDRESS, it exits unless it reaches that address at once. With LEADER=ADDRESS, it redirects
writes there. It uses `_socket`, which is much quicker to import than `socket`.
"""
import _socket
import _thread
import os
import sys

listen, *peers = sys.argv[1:]
data = {}


def endpoint(address):
    host, port = address.rsplit(":", 1)
    return host.encode(), int(port)  # a name as text would import the IDNA codec


def ask(address, request):
    peer = _socket.socket()
    peer.settimeout(0.3)
    try:
        peer.connect(endpoint(address))
        peer.sendall(request)
        return peer.recv(100) != b""
    except OSError:
        return False
    finally:
        peer.close()


def answer(request):
    head, _, body = request.partition(b"\r\n\r\n")
    method, path = head.split()[:2]
    area, _, key = path[1:].partition(b"/")
    if method == b"GET":
        return b"200 OK\r\n\r\n" + data[key] if area == b"kv" and key in data else b"404 No\r\n\r\n"
    if method != b"PUT" or area not in (b"kv", b"copy"):
        return b"404 No\r\n\r\n"
    if area == b"kv" and "LEADER" in os.environ:
        return b"307 Elsewhere\r\nLocation: http://%s%s\r\n\r\n" % (os.environ["LEADER"].encode(), path)
    data[key] = body
    for peer in peers if area == b"kv" else []:
        ask(peer, request.replace(b"/kv/", b"/copy/", 1))
    return b"200 OK\r\n\r\n"


def serve(descriptor):
    client = _socket.socket(fileno=descriptor)
    try:
        request = client.recv(4096)
        if b" HTTP/" in request:
            client.sendall(b"HTTP/1.1 " + answer(request))
    finally:
        client.close()


print("\x1b[32mstarting\x1b[0m on", _socket.gethostname(), flush=True)
if "JOIN" in os.environ and not ask(os.environ["JOIN"], b"GET / HTTP/1.1\r\n\r\n"):
    sys.exit("\x1b[1;31mcannot join\x1b[m")
server = _socket.socket()
server.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
server.bind(endpoint(listen))
server.listen()
while True:
    _thread.start_new_thread(serve, (server._accept()[0],))
