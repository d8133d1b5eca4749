"""Runs every example of `rejoin --help` and of each command's help, as a shell would."""

import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN, rejoin

# These examples show a failure.
FAILING = ("run t0-t5 --no-expect", "fuzz partition-rejoin --sync none", "check history.jsonl --check no-stale-read,monotonic-reads")
# Searches that take minutes get fewer seeds.
SHORTER = {"--runs 1000000": "--runs 20", "--runs 1000": "--runs 1000 --bug raft-no-pre-vote", "replicate=raft": "replicate=raft --runs 5",
           "partition-rejoin --sync none$": "partition-rejoin --sync none --runs 5 --no-shrink"}
REGISTER = "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n" \
           "{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value 1}\n"
LISTS = "{:process 0 :type :invoke :f :txn :value [[:append 1 1]]}\n{:process 0 :type :ok :f :txn :value [[:append 1 1]]}\n" \
        "{:process 0 :type :invoke :f :txn :value [[:r 1 nil]]}\n{:process 0 :type :ok :f :txn :value [[:r 1 [1]]]}\n"
SERVER = """#!/usr/bin/python3
from http.server import BaseHTTPRequestHandler, HTTPServer
data = {}
class Handler(BaseHTTPRequestHandler):
    def answer(self, status, body=b""):
        self.send_response(status)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)
    def do_GET(self):
        self.answer(200 if self.path in data else 404, data.get(self.path, b""))
    def do_PUT(self):
        data[self.path] = self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(200)
HTTPServer(("", 8080), Handler).serve_forever()  # on the simulated network
"""
# With -join, it sends its clients to that server.
KV = SERVER.replace("data = {}", "import sys\ndata = {}").replace("HTTPServer((\"\", 8080)", """
def redirect(self):
    self.rfile.read(int(self.headers.get("Content-Length", 0)))
    self.send_response(307)
    self.send_header("Location", f"http://{sys.argv[4]}{self.path}")
    self.end_headers()
if "-join" in sys.argv:
    __import__("socket").create_connection(sys.argv[4].split(":")).close()
    Handler.do_GET = Handler.do_PUT = redirect
HTTPServer(("", int(sys.argv[2]))""")
STORE = Path(__file__).resolve().parents[2] / "oracles/defects/store.py"
CLUSTER = '#!/bin/sh\nexec /usr/bin/python3 -S store.py "$(uname -n | tr -dc 0-9)" "$1"\n'


def examples():
    overview = rejoin("--help").stdout
    pages = [overview] + [rejoin("help", name).stdout for name in re.findall(r"(?m)^  ([a-z]+)  ", overview)]
    return sorted({line for page in pages for line in re.findall(r"(?m)(?:^  |as in `)rejoin ([^`\n]*)", page)})


def prepare(home, example):
    """Makes the files that the example takes for granted, and returns the commands that do the rest."""
    history = LISTS if "list-append" in example else REGISTER
    files = {"history.edn": history, "store/latest/history.edn": history,
             "server": CLUSTER if "{peers}" in example else SERVER,
             "kv": KV, "compose.yaml": "services: { kv: { image: kv, command: -p 8001 } }\n",
             "store.py": STORE.read_text(), "checker.py": "import sys\nsys.stdin.read()\nprint([])",
             ".config/fish/completions/other": "", ".local/share/man/man1/other": "",
             "bin/jq": "#!/bin/sh\npython3 -m json.tool", "bin/man": "#!/bin/sh\ngrep '^.TH'"}
    for name, text in files.items():
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).write_text(text)
        (home / name).chmod(0o755)
    if example.startswith("campaign"):
        return "rejoin fuzz partition-rejoin --runs 2 && "
    return "rejoin run partition-rejoin --out jsonl=history.jsonl && " if "history.jsonl" in example else ""


def serve(example, settings):
    port = 20_000 + os.getpid() % 3_000 * 3
    with subprocess.Popen(["rejoin", *example.split(), "--port", str(port)], **settings) as server:
        while server.poll() is None:
            with socket.socket() as client:
                if client.connect_ex(("127.0.0.1", port + 2)) == 0:
                    break
            time.sleep(0.1)
        server.send_signal(signal.SIGTERM)
        return server.communicate(timeout=60)[0], server.returncode


class Examples(unittest.TestCase):
    def check(self, example, home):
        path = f"{Path(REJOIN).resolve().parent}:{home}/bin:{os.environ['PATH']}"
        settings = {"cwd": home, "env": os.environ | {"HOME": str(home), "PATH": path, "BROWSER": "true"},
                    "text": True, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        command = prepare(home, example) + "rejoin " + example
        for long, short in SHORTER.items():
            command = re.sub(long, short, command)
        if example.startswith("serve"):
            output, status = serve(example, settings)
        else:
            done = subprocess.run(["bash", "-o", "pipefail", "-c", command], check=False, **settings)
            output, status = done.stdout, done.returncode
        self.assertEqual(status, int(example in FAILING), output)
        if example.startswith("compare"):
            self.assertRegex(output, "(?m)^Best( by .*)?: ")
            self.assertNotIn("qualifies", output)

    def test_each_example_works(self):
        found = examples()
        self.assertGreater(len(found), 40)
        for example in found:
            if "--compose" in example and shutil.which("docker-compose") is None:
                print("skipped: docker-compose is missing, and so is micromamba")
                continue
            with self.subTest(example), tempfile.TemporaryDirectory() as home:
                self.check(example, Path(home))


if __name__ == "__main__":
    unittest.main()
