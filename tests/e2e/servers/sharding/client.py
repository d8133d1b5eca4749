"""client.py [ADDRESS VERB]: sends one request to server.py, or else acts as its client or driver."""

import _socket
import sys


def ask(address, verb, key="", value=""):
    link = _socket.socket()
    link.connect((address, 8080))
    link.sendall(f"POST /~{verb}/{key} HTTP/1.1\r\nContent-Length: {len(value)}\r\n\r\n{value}".encode())
    head, _, body = link.recv(4096).decode().partition("\r\n\r\n")
    return int(head.split()[1]), body


def drive():
    import json

    for request in map(json.loads, sys.stdin):
        is_read = request["op"] == "read"
        status, body = ask(request.get("address", "127.0.0.1"), "fetch" if is_read else "store",
                           request["key"], request.get("value") or "")
        result = {200: "value" if is_read else "ok", 404: "not-found", 421: "not-owner"}.get(status, "refused")
        print(json.dumps({"id": request["id"], "result": result, "value": body}), flush=True)


if sys.argv[1:]:
    reply = ask(*sys.argv[1:])
    print(*reply)
    sys.exit(reply[0] != 200)
drive()
