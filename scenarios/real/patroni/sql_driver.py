"""A rejoin driver for PostgreSQL that runs SQL templates with psycopg2.

The file of templates has a line `-- name: NAME` before each statement. NAME is `read`, `write` or
`delete`, or a function of a workload's model: `append`, or `list-append.append` for that model
only. `{key}` and `{value}` are passed as parameters. The first column of the first row is the
result, and no row means that the key is missing. All functions of a request run in one transaction.

Requests go to the node that accepts writes, unless the step names a node with `via`.
"""

import argparse
import json
import re
import sys
import threading
from pathlib import Path
from typing import Any

import psycopg2  # type: ignore[import]
import psycopg2.extensions  # type: ignore[import]

Json = dict[str, Any]
ISOLATION_LEVELS = ["read-committed", "repeatable-read", "serializable"]
# With these classes of SQLSTATE the server has rolled the transaction back: integrity violation,
# invalid transaction state (such as a write on a standby), serialization failure or deadlock.
ROLLED_BACK = ("23", "25", "40001", "40P01")
SYNTAX_OR_ACCESS = "42"

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("templates", type=Path)
parser.add_argument("--hosts", required=True, help="all servers, separated by commas")
parser.add_argument("--isolation", choices=ISOLATION_LEVELS, default=ISOLATION_LEVELS[0])
parser.add_argument("--dsn", default="dbname=postgres sslmode=disable connect_timeout=2")
options = parser.parse_args()
sections = re.split(r"^-- name: *(\S+)\s*$", options.templates.read_text(encoding="utf-8-sig"), flags=re.MULTILINE)
statements = {
    name: re.sub(r"\{(key|value)\}", r"%(\1)s", sql.replace("%", "%%"))
    for name, sql in zip(sections[1::2], sections[2::2], strict=True)
}
idle: dict[str, list[psycopg2.extensions.connection]] = {}
output = threading.Lock()


def say(line: str) -> None:
    with output:
        print(line, flush=True)


def execute(cursor: psycopg2.extensions.cursor, names: list[str], key: object, value: object) -> Any:
    statement = next((statements[name] for name in names if name in statements), None)
    if statement is None:
        raise LookupError(f"{options.templates} has no `-- name: {names[-1]}`")
    cursor.execute(statement, {"key": key, "value": value})
    row = cursor.fetchone() if cursor.description else None
    return row[0] if row else None


def perform(cursor: psycopg2.extensions.cursor, request: Json) -> Json:
    if request["op"] == "txn":
        return {"result": "ok", "outputs": [execute(cursor, [f"{request['model']}.{function}", function], key, value)
                                            for function, key, value in request["ops"]]}
    found = execute(cursor, [request["op"]], request["key"], request.get("value"))
    if request["op"] != "read":
        return {"result": "ok"}
    return {"result": "not-found"} if found is None else {"result": "value", "value": str(found)}


def answer(request: Json) -> Json | None:
    """None if the outcome is unknown."""
    where = (f"host={request['address']}" if request.get("pinned")
             else f"host={options.hosts} target_session_attrs=read-write")
    pool = idle.setdefault(where, [])
    is_reused = bool(pool)
    connection = None
    is_committing = False
    try:
        connection = pool.pop() if is_reused else psycopg2.connect(f"{where} {options.dsn}")
        connection.isolation_level = options.isolation.replace("-", " ")
        result = perform(connection.cursor(), request)
        is_committing = True
        connection.commit()
    except psycopg2.Error as error:
        code = error.pgcode or ""
        if code.startswith(SYNTAX_OR_ACCESS):
            print(f"rejoin: warning: {str(error).splitlines()[0]}", file=sys.stderr, flush=True)
        if connection is not None and code.startswith("40") and not connection.closed:
            connection.rollback()
            pool.append(connection)
        elif connection is not None:
            connection.close()
        if is_reused and not is_committing and not code:  # its server has gone since
            return answer(request)
        has_no_effect = not is_committing or request["op"] == "read" or code.startswith(ROLLED_BACK)
        return {"result": "refused"} if has_no_effect else None
    pool.append(connection)
    return result


def serve(request: Json) -> None:
    try:
        if "level" in request:
            raise LookupError("this driver has no levels: set synchronous_commit in --dsn")
        if result := answer(request):
            say(json.dumps({"id": request["id"], **result}))
    except LookupError as error:
        say(str(error))  # it is no answer, so it fails the run


for request_line in sys.stdin:
    threading.Thread(target=serve, args=[json.loads(request_line)], daemon=True).start()
