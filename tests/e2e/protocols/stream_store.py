"""A correct store in memory that speaks HTTP, S3 or the Redis protocol.

The keys `refusal`, `error`, `timeout`, `cut` and `garbage` make a write end that way, and all but the
first apply it. After the prefix `get-`, they make a read end that way.
"""

import argparse
import hashlib
import json
import os
import socket
import threading
import time
from urllib.parse import parse_qs, unquote, urlsplit

parser = argparse.ArgumentParser()
parser.add_argument("protocol", choices=["http", "s3", "redis", "revisions"])
parser.add_argument("--tls", action="store_true")
parser.add_argument("--leader", help="the node to which the others redirect")
parser.add_argument("--forgets", action="store_true", help="acknowledge overwrites without making them")
options = parser.parse_args()
store, buckets = {}, set()
TROUBLES = ("refusal", "error", "timeout", "cut", "garbage")


def trouble_of(key, writes):
    name = key if writes else key[4:] if key.startswith("get-") else ""
    return name if name in TROUBLES else None


def http(status, body="", *headers):
    lines = [f"HTTP/1.1 {status} X", f"Content-Length: {len(body)}", *headers, "", body]
    return "\r\n".join(lines).encode()


def s3_error(status, code):
    return http(status, f"<Error><Code>{code}</Code></Error>")


def revised(method, key, query, value):
    revision, old = store.get(key, (0, None))
    if method == "GET":
        return http(404) if old is None else http(200, json.dumps({"_rev": f"{revision}-a", "value": old}))
    if query.get("rev") != (None if old is None else [f"{revision}-a"]):
        return http(409, '{"error": "conflict"}')
    if not (options.forgets and old and value):
        store[key] = (revision + 1, value or None)
    return http(201, '{"ok": true}')


def serve_http(stream):
    """Returns the trouble, the reply, and whether the connection stays open."""
    method, target, _ = stream.readline().decode().split()
    headers = {}
    while line := stream.readline().strip():
        name, _, value = line.decode().partition(": ")
        headers[name.lower()] = value
    value = stream.read(int(headers.get("content-length", 0))).decode()
    stays = headers.get("connection") != "close"
    url = urlsplit(target)
    _, bucket, *rest = url.path.split("/", 2)
    key = unquote("".join(rest))
    if options.leader not in (None, os.uname().nodename):
        scheme = "https" if options.tls else "http"
        return None, http(307, "", f"Location: {scheme}://{options.leader}:8080{target}"), stays
    if bucket == "leave":
        threading.Timer(1, os._exit, [0]).start()
        return None, http(200 if headers.get("content-type") == "application/json" else 415), stays
    if options.protocol == "revisions":
        return None, revised(method, key, parse_qs(url.query, keep_blank_values=True), value), stays
    if options.protocol == "s3":
        if headers["x-amz-content-sha256"] != hashlib.sha256(value.encode()).hexdigest():
            return None, s3_error(400, "XAmzContentSHA256Mismatch"), stays
        if not key:
            print("creating", bucket, flush=True)
            time.sleep(0.2)
            buckets.add(bucket)
            return None, http(200), stays
        if bucket not in buckets:
            return None, s3_error(404, "NoSuchBucket"), stays
    trouble = trouble_of(key, method == "PUT")
    if method == "PUT" and trouble != "refusal":
        store[key] = value
    errors = {"refusal": s3_error(403, "AccessDenied"), "error": s3_error(500, "InternalError")}
    reply = http(200, store[key] if method == "GET" else "") if key in store else s3_error(404, "NoSuchKey")
    return trouble, errors.get(trouble, reply), stays


def serve_redis(stream):
    words = []
    for _ in range(int(stream.readline()[1:])):
        words.append(stream.read(int(stream.readline()[1:]) + 2)[:-2].decode())
    command, key, *value = words
    trouble = trouble_of(key, command == "SET")
    if command == "SET" and trouble != "refusal":
        store[key] = value[0]
    reply = "+OK" if command == "SET" else f"${len(store[key])}\r\n{store[key]}" if key in store else "$-1"
    return trouble, ({"refusal": "-READONLY replica", "error": "-ERR timeout"}.get(trouble, reply) + "\r\n").encode(), True


def connected(sock):
    try:
        with tls.wrap_socket(sock, server_side=True) if options.tls else sock as peer, peer.makefile("rb") as stream:
            print("connected", flush=True)
            stays = True
            while stays and stream.peek(1):
                trouble, reply, stays = (serve_redis if options.protocol == "redis" else serve_http)(stream)
                if trouble == "timeout":
                    time.sleep(1000)
                peer.sendall({"cut": reply[:3], "garbage": b"\x00garbage\r\n\r\n"}.get(trouble, reply))
                stays = stays and trouble not in ("cut", "garbage")
    except OSError:
        sock.close()


if options.tls:
    import ssl

    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain("server.pem")
    tls.load_verify_locations("client.pem")
    tls.verify_mode = ssl.CERT_REQUIRED
listener = socket.create_server(("", 8080))
while True:
    threading.Thread(target=connected, args=(listener.accept()[0],), daemon=True).start()
