"""store.py NUMBER PEERS [TRAIT[=VALUE]...]: a durable store in which the last write wins.

It is correct unless it has one of the defects that cases.py lists. These traits select its design:

  sharded        key-N belongs to the Nth member and the next one, and not to all
  foreign=STATUS the answer of GET /local for a key of other nodes
  reads=local    an owner answers GET /kv from its own copy
  reads=forward  it asks the other owners too, and answers with what it has after a timeout
  reads=on-miss  it does so only for a key that it lacks
  reads=quorum   it refuses unless another owner answers
  reads=any      it answers with the copy of an arbitrary owner
  sync=SECONDS   a node accepts repairs only that long after its start
  fences         a node exits if it hears nobody for two seconds, or crashes with fences=segfault

Only built-in modules are imported, because the test starts it often.
"""

import _signal
import _socket
import marshal
import posix
import select
import sys
import time

ME = int(sys.argv[1])
PEERS = dict(enumerate(sys.argv[2].split(","), 1))
TRAITS = dict(word.partition("=")[::2] for word in sys.argv[3:])
READS = TRAITS.get("reads", "local")
STARTED = time.time()
SYNCS_FROM = STARTED + float(TRAITS.get("sync", 2 if "claims-early" in TRAITS else 0))
HAS_RESTARTED = "log" in posix.listdir("/data")
ABSENT = (0, None)
records, timers, calls, links, heard = {}, [], {}, {}, [STARTED]
members, unsynced = list(PEERS), set(PEERS) - {ME}


def after(delay, action):
    timers.append((time.time() + delay, action))
    timers.sort(key=lambda timer: timer[0])


def owners(key):
    if "no-cluster" in TRAITS:
        return [ME]
    first = int("0" + "".join(filter(str.isdigit, key))) - 1
    return [members[(first + n) % len(members)] for n in range(2)] if "sharded" in TRAITS else members


def send(node, kind, *body):
    if "no-cluster" not in TRAITS:
        gossip.sendto(marshal.dumps((ME, kind, body)), (PEERS[node], 7000))


def replay():
    with open("/data/log", "rb") as file:
        for line in file:
            words = line.split()
            # A power loss can tear the last line, which lacks its checksum then.
            if len(words) != 4 or words[3] != b"%d" % sum(b"".join(words[:3])):
                continue
            key, stamp, value = (word.decode() for word in words[:3])
            if value != "-" or "replay-skips-deletes" not in TRAITS:
                records[key] = (int(stamp), None if value == "-" else bytes.fromhex(value).decode())


def merge(others):
    new = {key: each for key, each in others.items() if ME in owners(key) and each[0] > records.get(key, ABSENT)[0]}
    for key, (stamp, value) in new.items():
        if "forgets" in TRAITS or ("logs-only-creations" in TRAITS and key in records):
            continue
        words = key.encode(), b"%d" % stamp, b"-" if value is None else value.encode().hex().encode()
        posix.write(log, b"\n%s %s %s %d\n" % (*words, sum(b"".join(words))))
    if new:
        posix.fsync(log)
    records.update(new)


def is_repaired(key, record):
    kind = "deletes" if record[1] is None else "overwrites" if key in records else "creations"
    return not TRAITS.keys() & {"no-repair", "no-repair-but-by-reads", f"repair-skips-{kind}"}


def shared_with(node):
    return {key: each for key, each in records.items() if node in owners(key)}


def digest(node):
    return sum(stamp for key, (stamp, _) in shared_with(node).items() if ME in owners(key))


def tick():
    if "fences" in TRAITS and time.time() > heard[0] + 2:
        if TRAITS["fences"] == "segfault":
            posix.kill(posix.getpid(), _signal.SIGSEGV)
        sys.exit("no peer is left")
    for node in members:
        if node != ME:
            send(node, "digest", None if node in unsynced else digest(node), STARTED)
    after(1, tick)


def on_message(sender, kind, body):
    heard[0] = time.time()
    if kind == "digest" and body[0] != digest(sender):
        send(sender, "repair", shared_with(sender), body[1])
    elif kind == "repair" and time.time() >= SYNCS_FROM and body[1] == STARTED:
        merge({key: each for key, each in body[0].items() if is_repaired(key, each)})
        unsynced.discard(sender)
    elif kind == "call":
        number, key, record = body
        merge({key: record})
        send(sender, "reply", number, records.get(key, ABSENT))
    elif kind == "reply" and body[0] in calls:
        calls[body[0]](body[1])
    elif kind == "bye" and sender in members:
        members.remove(sender)
        merge(body[0])


def call_owners(key, record, done):
    """Gives the record to the other owners. `done` gets the copies of those that have answered."""
    others, replies, number = [node for node in owners(key) if node != ME], [], (time.time_ns(), key, len(calls))

    def finish():
        if calls.pop(number, None):
            done(replies)

    def on_reply(copy):
        replies.append(copy)
        if len(replies) == len(others):
            finish()

    calls[number] = on_reply
    for node in others:
        send(node, "call", number, key, record)
    after(0.2 if others else 0, finish)


def answer_with(record):
    return (404, "") if record[1] is None else (200, record[1])


def read(key, answer):
    own = [records.get(key, ABSENT)] if ME in owners(key) else []
    if own and (READS == "local" or (READS == "on-miss" and key in records)):
        return answer(*answer_with(own[0]))

    def done(copies):
        if "no-repair-but-by-reads" in TRAITS:
            merge({key: max([ABSENT, *copies], key=lambda copy: copy[0])})
        if READS == "any":
            return answer(*answer_with((own + copies)[posix.urandom(1)[0] % len(own + copies)]))
        if copies or (own and READS != "quorum"):
            return answer(*answer_with(max(own + copies, key=lambda copy: copy[0])))
        return answer(503, "no other owner answers")

    return call_owners(key, ABSENT, done)


def change(key, value, answer):
    if value is None and "refuses-deletes" in TRAITS:
        return answer(403, "deletes are disabled")
    if value is not None and len(value) > 200:
        return answer(413, "too long")

    def store(copies=()):
        known = [records.get(key, ABSENT), *copies]
        if value is not None and "refuses-overwrites" in TRAITS and any(copy[1] for copy in known):
            return answer(409, "the key exists")
        record = (time.time_ns(), value)
        merge({key: record})
        return call_owners(key, record, lambda copies: answer(200 if copies or ME in owners(key) else 504, ""))

    return call_owners(key, ABSENT, store) if "refuses-overwrites" in TRAITS else store()


def drain():
    for node in members:
        if node != ME:
            send(node, "bye", records)
    if "drain-hangs" not in TRAITS:
        after(0.1, sys.exit)


def serve(method, path, value, answer):
    _, area, key = [*path.split("/", 2), ""][:3]
    is_broken = HAS_RESTARTED and ME == len(PEERS)
    if is_broken and "bricked" in TRAITS:
        answer(503, "recovering")
    elif is_broken and "disowns" in TRAITS and area in ("kv", "local"):
        answer(421, "")
    elif area == "kv" and key and method == "GET":
        read(key, answer)
    elif area == "kv" and key and method in ("PUT", "DELETE"):
        change(key, value if method == "PUT" else None, answer)
    elif area == "local" and method == "GET":
        is_mine = ME in owners(key)
        answer(*(answer_with(records.get(key, ABSENT)) if is_mine else (int(TRAITS.get("foreign", 404)), "")))
    elif area == "owners":
        answer(200, " ".join(f"node-{node}" for node in owners(key)))
    elif area == "synced":
        answer(503 if unsynced and "claims-early" not in TRAITS else 200, "")
    elif area == "drain":
        answer(200, "")
        drain()
    else:
        answer(200 if area == "ready" else 404, "")


def on_request(link):
    head, end, value = links[link].partition("\r\n\r\n")
    if not end or len(value) < int((head.lower().partition("content-length:")[2] or "0").split()[0]):
        return
    del links[link]

    def answer(status, body):
        try:
            link.sendall(f"HTTP/1.1 {status} Status\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        except OSError as error:
            print("a client has gone:", error)
        link.close()

    serve(*head.split()[:2], value, answer)


def on_readable(link):
    if link is gossip:
        on_message(*marshal.loads(gossip.recv(65536)))
    elif link is listener:
        links[_socket.socket(fileno=listener._accept()[0])] = ""
    elif data := link.recv(1 << 20):
        links[link] += data.decode("latin-1")
        on_request(link)
    else:
        del links[link]


if HAS_RESTARTED:
    replay()
log = posix.open("/data/log", posix.O_WRONLY | posix.O_APPEND | posix.O_CREAT)
posix.fsync(log)
posix.fsync(posix.open("/data", posix.O_RDONLY))
if "worker-segfaults" in TRAITS and HAS_RESTARTED and posix.fork() == 0:
    posix.kill(posix.getpid(), _signal.SIGSEGV)
gossip, listener = _socket.socket(type=_socket.SOCK_DGRAM), _socket.socket()
gossip.bind(("", 7000))
listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
listener.bind(("", 8080))
listener.listen()
tick()
while True:
    for readable in select.select([gossip, listener, *links], [], [], max(timers[0][0] - time.time(), 0))[0]:
        try:
            on_readable(readable)
        except OSError:
            links.pop(readable, None)
    while timers[0][0] <= time.time():
        timers.pop(0)[1]()
