"""What the tests of `rejoin init` in this folder share."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN, ROOT

TLS = "tls={ ca: ca.crt, cert: client.crt, key: client.key }"
STEPS = """format: 1
cluster:{}
check: [linearizable]
timeline:
  - {{ after: 5s, write: key-1..key-2, expect: ok }}
  - {{ write: key-1, expect: ok }}
  - {{ read: key-1..key-2, expect: value }}
  - {{ delete: key-1, expect: ok }}
  - {{ read: key-1, expect: not-found }}
  - {{ write: key-1, expect: ok }}
"""


def system(*settings):
    return [word for each in settings for word in ("--set", f"cluster.system.{each}")]


def skip(reason):
    print(f"skipped: {reason}", flush=True)
    os._exit(77)


def debian(*packages):
    """Returns the folder that has the files of the packages. It is empty if they are installed."""
    script = 'rejoin=$0; . tests/e2e/servers/rig.sh; bring "$@" || skip "$unavailable"; echo "$unpacked"'
    done = subprocess.run(["bash", "-c", script, REJOIN, *packages], capture_output=True, text=True, cwd=ROOT, check=False)
    if done.returncode != 0:
        skip(done.stdout.strip().removeprefix("skipped: "))
    return done.stdout.strip()


class InitCase(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        for name in "shaped_store.py", "maps_client.sh", "grpc_store.py", "kv.proto":
            shutil.copy(Path(__file__).with_name(name), self.folder)

    def rejoin(self, status, *words):
        """Returns the output, with single spaces between its words."""
        done = subprocess.run([REJOIN, *words], capture_output=True, text=True, cwd=self.folder, check=False,
                              env=os.environ | {"REJOIN_PROJECT_COMMIT": "0123456789ab"})
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return " ".join((done.stderr + done.stdout).split())

    def init(self, status, program, *words):
        (self.folder / "scenario.yaml").unlink(missing_ok=True)
        return self.rejoin(status, "init", "--program", program, *words)

    def scenario(self):
        return (self.folder / "scenario.yaml").read_text()

    def check_scenario(self, *parts):
        """The file has these parts, its requests work, and a run of them replays exactly."""
        for part in parts:
            self.assertIn(part, self.scenario())
        self.assertNotRegex(self.scenario(), r"(?m)^ +(value|driver):")
        cluster = self.scenario().split("\ncluster:")[1].split("\nnemesis:")[0]
        (self.folder / "steps.yaml").write_text(STEPS.format(cluster))
        self.rejoin(0, "run", "steps.yaml", "--verify")

    def make_certificates(self):
        signed = ["-CA", "ca.crt", "-CAkey", "ca.key", "-addext", "basicConstraints=CA:FALSE"]
        names = ["-addext", "subjectAltName=IP:10.0.0.1,IP:10.0.0.2,IP:10.0.0.3"]
        for name, words in ("ca", []), ("server", signed + names), ("client", signed):
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                            "-subj", f"/CN={name}", "-keyout", f"{name}.key", "-out", f"{name}.crt", *words],
                           cwd=self.folder, check=True, capture_output=True)
        (self.folder / "server.pem").write_text("".join((self.folder / f"server.{each}").read_text() for each in ("crt", "key")))
