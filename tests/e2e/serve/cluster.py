"""Real nodes of `rejoin serve` on loopback, and a small Redis client."""

import contextlib
import random
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN, Case, rejoin

__all__ = ["REJOIN", "Redis", "Served", "free_ports", "rejoin", "request", "until"]


def until(condition):
    """Returns its first true value. The limit only keeps a broken build from hanging."""
    deadline = time.monotonic() + 120
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if value := condition():
                return value
        time.sleep(0.05)
    raise AssertionError("the condition never held")


def free_ports(count=3):
    def first_of_free():
        first = random.SystemRandom().randrange(12000, 30000)  # below the ephemeral ports
        for port in range(first, first + count):
            socket.create_server(("127.0.0.1", port)).close()
        return first
    return until(first_of_free)


def request(*words):
    return (f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode("latin-1")


class Redis:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=60)
        self.stream = self.socket.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stream.close()
        self.socket.close()

    def __call__(self, *words):
        self.socket.sendall(request(*words))
        return self.reply()

    def reply(self):
        """A bulk string, None, or a whole line such as `+OK`."""
        line = self.stream.readline().decode("latin-1").strip()
        if not line:
            raise ConnectionError("closed")
        if line[0] != "$":
            return line
        return None if line == "$-1" else self.stream.read(int(line[1:]) + 2)[:-2].decode("latin-1")


class Served(Case):
    def prepare(self, scenario, *flags):
        self.data = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.port = free_ports()
        self.words = ["serve", self.file(scenario) if "\n" in scenario else scenario, "--data", self.data, *flags]
        self.nodes = {}

    def launch(self, *flags):
        words = [REJOIN, *self.words, "--port", self.port, *flags]
        process = self.enterContext(subprocess.Popen(list(map(str, words))))
        self.addCleanup(process.terminate)
        return process

    def start(self, *nodes):
        for node in nodes:
            self.nodes[node] = self.launch("--node", f"node-{node}")
        until(lambda: all(self.ask(node, "PING") for node in nodes))

    def kill(self, *nodes):
        for node in nodes:
            self.nodes[node].kill()
        for node in nodes:
            self.nodes[node].wait()

    def connect(self, node):
        return Redis(self.port + node - 1)

    def ask(self, node, *words):
        with self.connect(node) as client:
            return client(*words)

    def info(self, node):
        return dict(line.split(":") for line in self.ask(node, "INFO").split())

    def write(self, numbers, size=0):
        with self.connect(1) as client:
            for number in numbers:
                self.assertEqual(client("SET", f"key-{number}", f"value-{number}".ljust(size, ".")), "+OK")
