"""server.py NUMBER PEERS [TRAIT[=VALUE]...]: a sharded store in memory, for HTTP and Redis clients.

key-N belongs to the Nth member and the next one. Any node accepts writes, and a node that starts
fetches its keys from the others. Only built-in modules are imported, because tests start it often.
"""

import _signal
import _socket
import marshal
import select
import sys
import time

ME = int(sys.argv[1])
PEERS = dict(enumerate(sys.argv[2].split(","), 1))
TRAITS = dict(word.partition("=")[::2] for word in sys.argv[3:])
COPIES = int(TRAITS.get("copies", 2))
STARTED = time.time()
records, timers, flags, gone = {}, [], set(), set()
heard = dict.fromkeys(PEERS, STARTED)


def seconds(trait, default=0):
    return float(TRAITS.get(trait, default))


def after(delay, action):
    timers.append((time.time() + delay, action))
    timers.sort(key=lambda timer: timer[0])


def is_mine(trait):
    return TRAITS.get(trait) == str(ME)


def owners(key):
    members = [n for n in PEERS if n not in gone and time.time() - heard[n] < seconds("notice", "inf")]
    first = int("0" + "".join(filter(str.isdigit, key))) - 1
    return [members[(first + n) % len(members)] for n in range(min(COPIES, len(members)))]


def broadcast(kind, body):
    for address in PEERS.values():
        gossip.sendto(marshal.dumps((ME, kind, body)), (address, 7000))


def merge(others):
    for key, record in others.items():
        if key in records and is_mine("keeps-first"):
            continue
        if ME in owners(key) or (key not in records and "leftovers" in TRAITS):
            records[key] = max(record, records.get(key, record))


def on_message(sender, kind, body):
    heard[sender] = time.time()
    if kind == "hello":
        broadcast("sync", records)
    elif kind == "sync":
        after(STARTED + seconds("sync") - time.time(), lambda: merge(body))
    elif kind == "bye" and "pulls" in TRAITS:
        gone.add(sender)
        after(seconds("pulls"), lambda: broadcast("hello", {}))
    elif kind == "bye":
        gone.add(sender)
        after(seconds("handover"), lambda: merge(body))
        after(seconds("handover") + 0.05, lambda: ME in gone or broadcast("put", records))
    else:
        merge(body)


def heartbeat():
    broadcast("put", {})
    after(0.5, heartbeat)


def claim():
    if is_mine("never-claims"):
        return
    flags.add("synced")
    print("caught up", flush=True)


def drain(*_):
    time.sleep(seconds("drain", 0.1))
    broadcast("bye", dict(list(records.items())[1:]) if "skips-one" in TRAITS else records)
    time.sleep(0.1)
    if "lingers" not in TRAITS:
        sys.exit(int(TRAITS.get("exit", 0)))


def list_owners(key):
    numbers = owners("key-2" if is_mine("old-ring") else key)
    names = [f"node-{n}" for n in numbers]
    shapes = {
        "names": names,
        "numbers": numbers,
        "lines": "\n".join(names),
        "addresses": ",".join(f"{PEERS[n]}:8080" for n in numbers),
        "objects": {"key": key, "epoch": 3, "replicas": [{"id": name, "weight": 3} for name in names]},
        "labelled": {"self": f"node-{ME}", "owners": names},
        "ambiguous": {"members": [f"node-{n}" for n in PEERS], "ring": {"holders": names}},
        "opaque-with-errors": {"errors": [], "replicas": ["alpha", "beta"]},
        "opaque": ["alpha", "beta"],
    }
    return str(shapes[TRAITS.get("shape", "names")]).replace("'", '"')


def read(key):
    value = records.get(key, (0, None))[1]
    if is_mine("disowns") or (ME not in owners(key) and "leftovers" not in TRAITS):
        return int(TRAITS.get("foreign", 421)), ""
    if is_mine("stuck") or ("fenced" in TRAITS and time.time() < STARTED + seconds("sync") + 0.1):
        return 503, ""
    if "awaits-gains" in TRAITS and gone and key not in records:
        return 503, ""
    return (404, "") if value is None else (200, value)


def serve(verb, key="", value=""):
    if verb in ("store", "erase") and len(value) < 500:
        broadcast("put", {key: (time.time(), value if verb == "store" else None)})
    elif verb == "fetch":
        return read(key)
    elif verb == "placement":
        return 200, list_owners(key)
    elif verb == "synced":
        return 200 if "synced" in flags else 503, ""
    elif verb == "drain":
        if time.time() < STARTED + seconds("busy"):
            return 409, "rebalancing"
        after(0, drain)
    else:
        return 400, "no such verb"
    return 200, "OK"


def respond(text):
    """Returns None until the request is complete."""
    if text.startswith("*"):
        status, body = serve(*text.split("\r\n")[2:-1:2])
        errors = {404: "$-1", 421: "-WRONGSHARD ask another", 503: "-LOADING wait", 400: "-ERR unknown"}
        return (errors.get(status) or ("+OK" if body == "OK" else f"${len(body)}\r\n{body}")) + "\r\n"
    head, end, value = text.partition("\r\n\r\n")
    if not end or len(value) < int((head.lower().partition("content-length:")[2] or "0").split()[0]):
        return None
    verb, _, key = head.split()[1].removeprefix("/~").partition("/")
    status, body = serve(verb, key, value)
    return f"HTTP/1.1 {status} Status\r\nContent-Length: {len(body)}\r\n\r\n{body}"


def on_readable(link):
    if link is gossip:
        on_message(*marshal.loads(gossip.recv(65536)))
    elif link is listener:
        links[_socket.socket(fileno=listener._accept()[0])] = ""
    elif data := link.recv(1 << 20):
        links[link] += data.decode("latin-1")
        if reply := respond(links[link]):
            del links[link]
            link.sendall(reply.encode())
            link.close()
    else:
        del links[link]


gossip, listener, links = _socket.socket(type=_socket.SOCK_DGRAM), _socket.socket(), {}
gossip.bind(("", 7000))
listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
listener.bind(("", 8080))
listener.listen()
if "drains-on-term" in TRAITS:
    _signal.signal(_signal.SIGTERM, drain)
if "notice" in TRAITS:
    heartbeat()
broadcast("hello", {})
after(STARTED + seconds("claim", seconds("sync") + 0.1) - time.time(), claim)
while True:
    wait = max(timers[0][0] - time.time(), 0) if timers else None
    for readable in select.select([gossip, listener, *links], [], [], wait)[0]:
        try:
            on_readable(readable)
        except OSError:
            links.pop(readable, None)
    while timers and timers[0][0] <= time.time():
        timers.pop(0)[1]()
