"""keeping_store.py http|redis loop|threads|serial|serial-loop [HABIT]: a store that keeps its connections open.

The second word says how it waits for requests, and `serial-loop` uses epoll for one connection at a time.
It prints a line for each connection, each write, and the reads of two keys.
"""

import select
import signal
import socket
import sys
import threading
import time

PROTOCOL, WAITS, HABIT = (*sys.argv[1:], "")[:3]
store, connections, cached = {}, {}, set()
listener = socket.create_server(("", 8080), backlog=16)


def say(text):
    print(text, flush=True)


def request_in(file):
    """Returns the command, the key, the value, and whether the client asks to close."""
    first = file.readline()
    if not first:
        return None
    if PROTOCOL == "redis":
        words = [(file.readline(), file.readline().strip().decode())[1] for _ in range(int(first[1:]))]
        return (*words, "", "")[:3] + (False,)
    headers = dict(line.decode().strip().split(": ") for line in iter(file.readline, b"\r\n"))
    method, path, _ = first.decode().split()
    return method, path[1:], file.read(int(headers.get("Content-Length", 0))).decode(), "Connection" in headers


def stream(connection, head, part, pause):
    try:
        connection.sendall(head)
        while True:
            connection.sendall(part)
            time.sleep(pause)
    except OSError:
        say("cut off")


class Peer:
    def __init__(self):
        self.socket = listener.accept()[0]
        self.file = self.socket.makefile("rb")
        self.requests = 0
        self.is_selected = False
        say("connected")

    def serve(self):
        """Answers one request, and returns whether another may follow."""
        request = request_in(self.file)
        if request is None:
            return False
        command, key, value, closes = request
        self.requests += 1
        if command in ("PUT", "SET"):
            store[key] = value
            say("wrote")
        elif key in ("key-17", "key-900001"):
            say(f"read {key}")
        if self.requests > 1 and (HABIT == "drops" or (HABIT == "drops-writes" and value)):
            return False
        if self.requests > 1 and HABIT == "swallows":
            return True
        if self.requests > 1 and HABIT == "misreads":
            self.socket.sendall(b"HTTP/1.1 400 X\r\nContent-Length: 0\r\n\r\n")
            return True
        if command == "GET" and HABIT in ("floods", "trickles"):
            head, part = (b"HTTP/1.1 200 X\r\n\r\n", b"x") if PROTOCOL == "http" else (b"$999999999\r\n", b"x")
            stream(self.socket, head, *((part * 65536, 0) if HABIT == "floods" else (part, 0.1)))
            return False
        self.is_selected |= command == "SELECT"
        found = None if self.is_selected or (HABIT == "forgets" and key == "key-17") else store.get(key)
        if HABIT == "cold-cache" and command == "GET" and key == "key-2" and key not in cached:
            cached.add(key)
            time.sleep(0.03)
            found = None
        if PROTOCOL == "redis":
            reply = "+OK\r\n" if command != "GET" else f"${len(found)}\r\n{found}\r\n" if found else "$-1\r\n"
        else:
            body = found or "" if command == "GET" else ""
            length = "" if HABIT == "no-length" else f"Content-Length: {len(body)}\r\n"
            reply = f"HTTP/1.1 {200 if found or value else 404} X\r\n{length}\r\n{body}"
        self.socket.sendall(reply.encode())
        return not closes

    def close(self):
        self.file.close()
        self.socket.close()

    def serve_all(self):
        while self.serve():
            pass
        self.close()


def run_loop():
    epoll = select.epoll()
    epoll.register(listener, select.EPOLLIN)
    is_serial = WAITS == "serial-loop"
    stopped = []

    def stop(*_):
        stopped.append(time.monotonic())
        if not connections:
            sys.exit(0)

    signal.signal(signal.SIGTERM, stop)
    while connections or not stopped:
        for number, _ in epoll.poll():
            if number == listener.fileno():
                peer = Peer()
                connections[peer.socket.fileno()] = peer
                epoll.register(peer.socket, select.EPOLLIN)
            elif not connections[number].serve():
                connections.pop(number).close()
            epoll.modify(listener, 0 if is_serial and connections else select.EPOLLIN)
    if time.monotonic() - stopped[0] > 0.01:
        say("waited for a client")


if WAITS.endswith("loop"):
    run_loop()
    sys.exit(0)
while True:
    serve_all = Peer().serve_all
    threading.Thread(target=serve_all).start() if WAITS == "threads" else serve_all()
