"""kv.py PORT: a store that appends to its log without syncing it."""

import os
import socket
import sys

data = {}
if os.path.exists("log"):
    with open("log") as old:
        data = dict(line.split() for line in old if len(line.split()) == 2)
with open("log", "a", buffering=1) as log, socket.create_server(("", int(sys.argv[1]))) as server:
    while True:
        with server.accept()[0] as client, client.makefile("rb") as request:
            method, key, *_ = request.readline().decode().split() or ["", ""]
            headers = dict(line.decode().lower().split(":", 1) for line in iter(request.readline, b"\r\n") if line) if key else {}
            if method == "PUT":
                data[key] = request.read(int(headers["content-length"])).decode()
                print(key, data[key], file=log)
            status, body = ("200 OK", data[key]) if key in data else ("404 Not Found", "")
            client.sendall(f"HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
