"""A rejoin driver for a MongoDB replica set, with pymongo.

    driver.py HOSTS W           serves requests with that write concern
    driver.py HOSTS initiate    initiates the replica set

A step's `level` replaces the write concern. Requests go to the primary, unless the step names a
node with `via`; only a direct read may be answered by a secondary.
"""

import json
import os
import sys
import threading
from functools import cache
from typing import Any

from pymongo import MongoClient, ReadPreference, WriteConcern, errors  # type: ignore[import]

Json = dict[str, Any]
HOSTS, MODE = sys.argv[1].split(","), sys.argv[2]
OPTIONS: Json = {"retryWrites": False, "retryReads": False, "serverSelectionTimeoutMS": 1500,
                 "socketTimeoutMS": 3000, "connectTimeoutMS": 1000}
WRITE_CONCERNS = {"one": "1", "first": "1", "quorum": "majority", "all": str(len(HOSTS))}


@cache
def client(node: str | None) -> "MongoClient[Json]":
    return MongoClient(node, directConnection=True, **OPTIONS) if node else MongoClient(HOSTS, replicaSet="rs", **OPTIONS)


def answer(request: Json) -> Json | None:
    """None if the outcome is unknown."""
    level = request.get("level", MODE)
    w = WRITE_CONCERNS.get(level, level)
    collection = client(request["node"] if request.get("pinned") else None).test.get_collection(
        "kv", write_concern=WriteConcern(w=int(w) if w.isdigit() else w),
        read_preference=ReadPreference.NEAREST if request.get("direct") else ReadPreference.PRIMARY)
    key = {"_id": request["key"]}
    try:
        if request["op"] == "read":
            found = collection.find_one(key)
            return {"result": "value", "value": found["v"]} if found else {"result": "not-found"}
        if request["op"] == "write":
            collection.replace_one(key, {"v": request["value"]}, upsert=True)
        else:
            collection.delete_one(key)
    except errors.PyMongoError as error:
        has_no_effect = request["op"] == "read" or isinstance(error, errors.ServerSelectionTimeoutError)
        return {"result": "refused"} if has_no_effect else None
    return {"result": "ok"}


def serve(request: Json) -> None:
    if result := answer(request):
        os.write(1, (json.dumps({"id": request["id"], **result}) + "\n").encode())


if MODE == "initiate":
    members = [{"_id": number, "host": host} for number, host in enumerate(HOSTS)]
    MongoClient(HOSTS[0], directConnection=True).admin.command("replSetInitiate", {"_id": "rs", "members": members})
else:
    for line in sys.stdin:
        asked = json.loads(line)
        if asked["op"] not in ("read", "write", "delete"):
            sys.exit(f"this driver does not support the operation {asked['op']}")
        threading.Thread(target=serve, args=[asked], daemon=True).start()
