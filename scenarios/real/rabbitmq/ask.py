"""Asks the RabbitMQ server on this machine for the clients of a scenario, by AMQP 0-9-1.

A write publishes a persistent message with the key and the value to a durable classic queue. A read says
which value the last message of that key had, among all that the queue delivers. Arguments change that:

    confirm     a write has succeeded when the server has confirmed it, not when it was sent
    quorum      a quorum queue, and confirms
    transient   transient messages, and confirms

A write of `await-queue` stores nothing: it logs "queue is available" once a message has passed through the queue.
"""

import json
import os
import socket
import struct
import sys
import time

SERVER = ("127.0.0.1", 5672)  # the user guest may ask from here alone
QUEUE = b"\x05store"
PERSISTENT, TRANSIENT = 2, 1
METHOD, HEADER, BODY = 1, 2, 3
START_OK, TUNE_OK, OPEN = (10, 11), (10, 31), (10, 40)
OPEN_CHANNEL, SELECT_CONFIRMS, DECLARE = (20, 10), (85, 10), (50, 10)
CONSUME, PUBLISH, DELIVER, ACK = (60, 20), (60, 40), (60, 60), (60, 80)
CLOSE, CLOSE_CHANNEL = (10, 50), (20, 40)
TIMEOUT_S = 0.9  # below that of the scenarios' clients, so that requests do not pile up

MODE = sys.argv[1] if len(sys.argv) > 1 else "plain"
if MODE not in ("plain", "confirm", "quorum", "transient"):
    sys.exit(f"`{MODE}` is none of plain, confirm, quorum and transient")


def long_text(content: bytes) -> bytes:
    return struct.pack(">I", len(content)) + content


def frame(channel: int, kind: int, content: bytes) -> bytes:
    return struct.pack(">BH", kind, channel) + long_text(content) + b"\xce"


def method(channel: int, name: tuple[int, int], rest: bytes) -> bytes:
    return frame(channel, METHOD, struct.pack(">HH", *name) + rest)


class Connection:
    """With one channel, on which the queue is declared. Whatever goes wrong is an OSError."""

    def __init__(self) -> None:
        self.server = socket.create_connection(SERVER, TIMEOUT_S)
        self.input = self.server.makefile("rb")
        self.call(b"AMQP\0\0\x09\x01")
        login = b"\x05PLAIN" + long_text(b"\0guest\0guest")
        self.call(method(0, START_OK, long_text(b"") + login + b"\x05en_US"))
        self.call(method(0, TUNE_OK, struct.pack(">HIH", 2047, 131072, 0)) + method(0, OPEN, b"\x01/\0\0"))
        self.call(method(1, OPEN_CHANNEL, b"\0"))
        kind = b"\x0cx-queue-typeS" + long_text(b"quorum") if MODE == "quorum" else b""
        declared = self.call(method(1, DECLARE, b"\0\0" + QUEUE + b"\x02" + long_text(kind)))
        (self.consumers,) = struct.unpack(">I", declared[-4:])

    def receive(self) -> bytes:
        """The next frame's content."""
        head = self.input.read(7)
        if len(head) < 7:
            raise ConnectionError
        kind, _, length = struct.unpack(">BHI", head)
        content = self.input.read(length + 1)
        if len(content) <= length:
            raise ConnectionError
        if kind == METHOD and struct.unpack_from(">HH", content) in (CLOSE, CLOSE_CHANNEL):
            raise ConnectionError
        return content[:-1]

    def call(self, frames: bytes) -> bytes:
        self.server.sendall(frames)
        return self.receive()

    def publish(self, key: str, value: str) -> None:
        """As mandatory: a message that reaches no queue is returned before it is confirmed."""
        message = json.dumps([key, value]).encode()
        delivery = TRANSIENT if MODE == "transient" else PERSISTENT
        self.server.sendall(
            method(1, PUBLISH, b"\0\0\0" + QUEUE + b"\x01")
            + frame(1, HEADER, struct.pack(">HHQHB", 60, 0, len(message), 0x1000, delivery))
            + frame(1, BODY, message)
        )


class Publisher(Connection):
    def __init__(self) -> None:
        super().__init__()
        if MODE != "plain":
            self.call(method(1, SELECT_CONFIRMS, b"\0"))

    def answer(self, request: dict) -> dict:
        self.publish(request["key"], request["value"])
        if MODE != "plain" and struct.unpack_from(">HH", self.receive()) != ACK:
            raise ConnectionError
        return {"result": "ok"}


class Consumer(Connection):
    """Has all messages of the queue delivered, and acknowledges none, so that they stay."""

    def __init__(self) -> None:
        super().__init__()
        if self.consumers > 0:  # what another one holds would look lost
            raise ConnectionError
        self.call(method(1, CONSUME, b"\0\0" + QUEUE + b"\0\0" + long_text(b"")))
        self.values: dict[str, str] = {}

    def answer(self, request: dict) -> dict:
        """A queue keeps its order: when a new mark has come through it, so has all before it."""
        mark = os.urandom(8).hex()
        self.publish(mark, "")
        while mark not in self.values:
            if struct.unpack_from(">HH", self.receive()) != DELIVER:
                raise ConnectionError
            self.receive()  # its header
            key, value = json.loads(self.receive())
            self.values[key] = value
        value = self.values.get(request["key"])
        return {"result": "not-found"} if value is None else {"result": "value", "value": value}


def await_queue() -> Consumer:
    while True:
        consumer = None
        try:
            consumer = Consumer()
            consumer.answer({"key": ""})
        except OSError:
            time.sleep(1)
        else:
            os.write(2, b"queue is available\n")
            return consumer


def main() -> None:
    connections: dict[str, Publisher | Consumer] = {}
    for line in sys.stdin:
        request = json.loads(line)
        op = request["op"]
        done = {"result": "refused"}
        if request["key"] == "await-queue":
            print(json.dumps({"id": request["id"], **done}), flush=True)
            connections["read"] = await_queue()
            continue
        try:
            if op != "delete":
                if op not in connections:
                    connections[op] = Publisher() if op == "write" else Consumer()
                done = connections[op].answer(request)
        except OSError:
            if connections.pop(op, None) and op == "write":
                continue  # nobody knows whether it took effect
        print(json.dumps({"id": request["id"], **done}), flush=True)


main()
