"""A driver for store.py that logs each request."""

import http.client
import json
import sys

for line in sys.stdin:
    print("asked", line.strip(), file=sys.stderr, flush=True)
    request = json.loads(line)
    connection = http.client.HTTPConnection(request["address"], 8080, timeout=0.2)
    try:
        connection.request("GET" if request["op"] == "read" else "PUT", "/" + request["key"], request.get("value"))
        response = connection.getresponse()
        value = response.read().decode()
    except OSError:
        continue
    result = {"result": "not-found"} if response.status == 404 else {"result": "value", "value": value}
    print(json.dumps({"id": request["id"], **(result if request["op"] == "read" else {"result": "ok"})}), flush=True)
