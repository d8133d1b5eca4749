"""shaped_store.py SHAPE [CA]: an in-memory store on port 8080, with the interface that SHAPE names.

With CA it speaks TLS with server.pem, and demands a client certificate unless CA is `none`.
"""

import base64
import json
import socket
import sys

data, versions = {}, {}
NAME = {"name": "slot", "in": "query", "required": True, "schema": {"type": "string"}}
BODY = {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/Record"}}}}
DOCUMENT = {"openapi": "3.0.1", "servers": [{"url": "http://localhost:8080/api"}],
            "components": {"schemas": {"Record": {"properties": {"payload": {"type": "string"}}}}},
            "paths": {"/records": {"put": {"parameters": [NAME], "requestBody": BODY}, "get": {"parameters": [NAME]}},
                      "/records/erase": {"post": {"operationId": "deleteRecord", "parameters": [NAME]}}}}


def keyed(method, path, _headers, body):
    key = path.removeprefix("/key/")
    if (method, path) == ("POST", "/key"):
        data.update(json.loads(body))
    elif key == path or method not in ("GET", "DELETE"):
        return 404, ""
    elif method == "DELETE":
        data.pop(key, None)
    return 200, {key: data.get(key, "")}


def described(method, path, _headers, body):
    route, _, key = path.partition("?slot=")
    if path == "/v3/api-docs":
        return 200, DOCUMENT
    if (method, route) == ("PUT", "/api/records"):
        data[key] = json.loads(body)["payload"]
    elif (method, route) == ("POST", "/api/records/erase"):
        data[key] = None
    elif (method, route) != ("GET", "/api/records"):
        return 404, ""
    elif data.get(key) is None:
        return (410, "") if key in data else (400, {"detail": f"no such slot: {key}"})
    return 200, {"record": {"bytes": base64.b64encode((data[key] or "").encode()).decode()}}


def revisions(method, path, headers, body):
    key, _, revision = path.removeprefix("/db/").partition("?rev=")
    if headers.get("authorization") != "Basic YTpi":
        return 401, ""
    if not path.startswith("/db/") or (method != "PUT" and key not in data):
        return 404, {"error": "not_found"}
    if method == "GET":
        return 200, {"_id": key, "_rev": f"{versions[key]}-a", **data[key]}
    if revision != (f"{versions[key]}-a" if key in data else ""):
        return 409, {"error": "conflict"}
    versions[key] = versions.get(key, 0) + 1
    data[key] = json.loads(body or "{}")
    if method == "DELETE":
        del data[key]
    return 201, {"ok": True}


def objects(*_):
    return 403, "<Error><Code>AccessDenied</Code></Error>"


def serve_http(file):
    method, path, _ = file.readline().decode().split()
    lines = (line.decode().strip().partition(": ") for line in iter(lambda: file.readline().strip(), b""))
    headers = {name.lower(): value for name, _, value in lines}
    status, reply = globals()[sys.argv[1]](method, path, headers, file.read(int(headers.get("content-length", 0))))
    text = reply if isinstance(reply, str) else json.dumps(reply)
    file.write(f"HTTP/1.1 {status} X\r\nContent-Length: {len(text)}\r\nConnection: close\r\n\r\n{text}".encode())


def serve_maps(file):
    name, *words = [file.read(int(file.readline()[1:]) + 2)[:-2].decode() for _ in range(int(file.readline()[1:]))]
    key, reply = tuple(words[:2]), "-ERR unknown command"
    if name == "COMMAND":
        arities = {"dm.put": -4, "dm.get": 3, "dm.del": -3}
        reply = "*3" + "".join(f"\r\n*3\r\n$6\r\n{each}\r\n:{arity}\r\n*0" for each, arity in arities.items())
    elif name == "DM.PUT":
        data[key], reply = words[2], "+OK"
    elif name == "DM.DEL":
        reply = f":{int(data.pop(key, None) is not None)}"
    elif name == "DM.GET":
        reply = f"${len(data[key])}\r\n{data[key]}" if key in data else "-KEYNOTFOUND key not found"
    file.write(f"{reply}\r\n".encode())


def serve(authority=None):
    if authority:
        import ssl
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain("server.pem")
        if authority != "none":
            tls.verify_mode = ssl.CERT_REQUIRED
            tls.load_verify_locations(authority)
    listener = socket.create_server(("", 8080))
    while True:
        try:
            with listener.accept()[0] as plain, tls.wrap_socket(plain, server_side=True) if authority else plain as peer:
                with peer.makefile("rwb") as file:
                    (serve_maps if sys.argv[1] == "maps" else serve_http)(file)
        except (OSError, ValueError):
            pass


serve(*sys.argv[2:])
