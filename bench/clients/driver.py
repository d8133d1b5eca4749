"""A minimal driver for the etcd on this machine, for comparison with requests. It assumes that nothing fails."""

import base64
import json
import os
import socket
import sys

MEMBER = (os.environ["HOSTNAME"], 2379)

for line in sys.stdin:
    request = json.loads(line)
    is_write = request["op"] == "write"
    body = json.dumps({name: base64.b64encode(request[name].encode()).decode()
                       for name in (["key", "value"] if is_write else ["key"])})
    with socket.create_connection(MEMBER) as member, member.makefile("rb") as stream:
        path = "put" if is_write else "range"
        member.sendall(f"POST /v3/kv/{path} HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        content = json.loads(stream.read().partition(b"\r\n\r\n")[2])
    reply = {"id": request["id"], "result": "ok" if is_write else "not-found"}
    if "kvs" in content:
        reply.update(result="value", value=base64.b64decode(content["kvs"][0]["value"]).decode())
    os.write(1, (json.dumps(reply) + "\n").encode())
