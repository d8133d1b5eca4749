"""server.py NUMBER PEERS DATA [TRAIT[=VALUE]...]: a replicated store whose formats can be chosen.

A node acknowledges a write, appends it to its log and pushes it to the others. A node that starts
reads its log and fetches what the others have. It imports little, because tests start it often.

    wire, repair, disk = plain | json | base64 | hex | zlib   (`repair` defaults to `wire`)
    pieces=N       sends and writes N bytes at a time
    sync=newer     fetches only the records that are newer than its own; sync=none fetches nothing
    delay=SECONDS  waits before it fetches
    again          fetches once more, two seconds later
    mapped         writes its log through a shared mapping
    lazy           never syncs its log
    skips=KEY      leaves that key out of repairs, and `skips=deletes` all deleted keys
    evicts=KEY     node-2 forgets that key 5.437 s after its start
    heartbeat=N    sends N bytes to each other node once a second
"""

import _socket
import _thread
import binascii
import mmap
import os
import sys
import time
import zlib

ME = int(sys.argv[1])
OTHERS = [address for number, address in enumerate(sys.argv[2].split(","), 1) if number != ME]
TRAITS = dict(word.partition("=")[::2] for word in sys.argv[4:])
WIRE, DISK = TRAITS.get("wire", "plain"), TRAITS.get("disk", "plain")
REPAIR = TRAITS.get("repair", WIRE)
DELETED = "-"
records = {}  # key: (version, value)
lock = _thread.allocate_lock()


def deflate(data):
    # A short text would be stored as it is, with the value in full view.
    return zlib.compress(data + b" " * 200, 9)


CODECS = {
    "plain": (bytes, bytes),
    "json": (lambda data: b'{"records": "%s"}' % data.replace(b"/", b"\\/"),
             lambda data: data[13:-2].replace(b"\\/", b"/")),
    "base64": (binascii.b2a_base64, binascii.a2b_base64),
    "hex": (binascii.hexlify, binascii.unhexlify),
    "zlib": (deflate, zlib.decompress),
}


def encode(codec, some):
    text = "".join(f"{key},{value},{version};" for key, (version, value) in some.items())
    data = CODECS[codec][0](text.encode())
    return len(data).to_bytes(4, "big") + data


def decode(codec, data):
    found = {}
    while len(data) >= 4 + (size := int.from_bytes(data[:4], "big")) and size:
        for each in CODECS[codec][1](data[4:4 + size]).decode().strip().split(";")[:-1]:
            key, value, version = each.split(",")
            found[key] = (int(version), value)
        data = data[4 + size:]
    return found


def in_pieces(write, data):
    size = int(TRAITS.get("pieces", len(data)))
    for start in range(0, len(data), size):
        write(data[start:start + size])


def store(some):
    with lock:
        newer = {key: record for key, record in some.items() if record > records.get(key, (0,))}
        if newer:
            records.update(newer)
            in_pieces(append, encode(DISK, newer))
            if "lazy" not in TRAITS:
                os.fsync(log)


def receive(connection):
    return b"".join(iter(lambda: connection.recv(65536), b""))


def call(address, message):
    connection = _socket.socket()
    connection.settimeout(0.5)
    connection.setsockopt(_socket.IPPROTO_TCP, _socket.TCP_NODELAY, 1)
    try:
        connection.connect((address, 7000))
        in_pieces(connection.sendall, message)
        connection.shutdown(_socket.SHUT_WR)
        return receive(connection)
    except OSError:
        return b""
    finally:
        connection.close()


def serve_peer(connection):
    message = receive(connection)
    if message.startswith(b"PUSH"):
        store(decode(WIRE, message[4:]))
    elif message.startswith(b"PULL"):
        known = decode("plain", message[4:])
        skipped = TRAITS.get("skips")
        connection.sendall(encode(REPAIR, {
            key: (version, value) for key, (version, value) in records.items()
            if version > known.get(key, (0,))[0] and key != skipped
            and (value, skipped) != (DELETED, "deletes")}))


def serve_client(connection):
    request = b""
    while b"\r\n\r\n" not in request:
        request += connection.recv(65536)
    head, _, body = request.partition(b"\r\n\r\n")
    while len(body) < int(head.lower().partition(b"content-length:")[2].split(b"\r")[0] or 0):
        body += connection.recv(65536)
    method, path = head.decode().split()[:2]
    key = path[1:]
    value = records.get(key, (0, DELETED))[1]
    if method != "GET":
        change = {key: (time.time_ns(), body.decode() or DELETED)}
        store(change)
        for address in OTHERS:
            _thread.start_new_thread(call, (address, b"PUSH" + encode(WIRE, change)))
        value = ""
    status = 404 if value == DELETED else 200
    connection.sendall(f"HTTP/1.1 {status} .\r\nConnection: close\r\n"
                       f"Content-Length: {len(value)}\r\n\r\n{value}".encode())


def listen(port, serve):
    listener = _socket.socket()
    listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    listener.bind(("0.0.0.0", port))
    listener.listen(64)

    def answer(descriptor):
        connection = _socket.socket(fileno=descriptor)
        try:
            serve(connection)
        except OSError:
            pass
        connection.close()

    while True:
        _thread.start_new_thread(answer, (listener._accept()[0],))


def catch_up():
    time.sleep(float(TRAITS.get("delay", 0)))
    known = {key: (record[0], "") for key, record in records.items() if TRAITS.get("sync") == "newer"}
    if TRAITS.get("sync") != "none":
        answers = (call(address, b"PULL" + encode("plain", known)) for address in OTHERS)
        store(decode(REPAIR, next(filter(None, answers), b"")))
    if "again" in TRAITS:
        time.sleep(2)
        call(OTHERS[0], b"PULL")


def evict(key):
    time.sleep(5.437)
    print("cache is full, evicting an entry", flush=True)
    records.pop(key, None)
    print(f"tick at {time.time():.3f}", flush=True)


log = os.open(sys.argv[3] + "/log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
os.fsync(log)
os.fsync(os.open(sys.argv[3], os.O_RDONLY))
stored = os.read(log, 1 << 20)
records.update(decode(DISK, stored))
append = open(log, "ab", buffering=0, closefd=False).write
if "mapped" in TRAITS:
    os.ftruncate(log, 1 << 16)
    mapping = mmap.mmap(log, 0)
    mapping.seek(len(stored.rstrip(b"\0")))
    append = mapping.write
_thread.start_new_thread(listen, (7000, serve_peer))
_thread.start_new_thread(listen, (8080, serve_client))
_thread.start_new_thread(catch_up, ())
if "evicts" in TRAITS and ME == 2:
    _thread.start_new_thread(evict, (TRAITS["evicts"],))
beats = _socket.socket(type=_socket.SOCK_DGRAM)
while True:
    print(f"tick at {time.time():.3f}", flush=True)
    for peer in OTHERS if "heartbeat" in TRAITS else ():
        beats.sendto(b"." * int(TRAITS["heartbeat"]), (peer, 7001))
    time.sleep(1)
