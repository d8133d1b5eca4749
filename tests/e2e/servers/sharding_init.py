"""sharding_init.py REJOIN: `init --set` tries each request, and names those that fail or are missing."""

import re
import shutil
import unittest

from sharding_support import DRAIN, FRESH, HTTP, OWNERS, PYTHON, SERVER, SYNCED, Sharded

COMPLETE = {**HTTP, "ready": SYNCED, "owners": OWNERS, "repaired": SYNCED, "leave": DRAIN}
FILE = "new/scenario.yaml"


class Init(Sharded):
    def init(self, status, keys, command=SERVER, cluster=("nodes=3", "replication=2")):
        shutil.rmtree(self.folder / "new", ignore_errors=True)
        settings = [*cluster, *(f"system.{key}={value}" for key, value in keys.items())]
        return self.call(status, "init", "new", "--program", command, "--consistency", "eventual",
                         *(word for setting in settings for word in ("--set", f"cluster.{setting}")))

    def written(self):
        return (self.folder / FILE).read_text()

    def test_the_file_is_short_and_has_the_whole_test(self):
        output = self.init(0, COMPLETE, SERVER + " notice=3")
        text = self.written()
        self.assertNotRegex(output + text, "FAILED|MISSING|timeline:")
        self.assertLess(len(text.splitlines()), 40)
        active = re.sub("#.*", "", text)
        for part in (*COMPLETE.values(), "extends:", FRESH, "splits", "scale-out", "scale-in", "replacements"):
            self.assertIn(part, active)
        self.assertRegex(active, "notices-after: [34]s")
        self.assertIn("repaired-covers: gained-keys", active)
        for nodes in 2, 3, 7:
            self.call(0, "validate", FILE, "--set", f"cluster.nodes={nodes}")

    def test_each_failing_request_is_named_with_its_answer(self):
        for key, request in COMPLETE.items():
            with self.subTest(key):
                keys = {**HTTP, "ready": SYNCED, "notices-after": "3s", key: request.replace("~", "~no")}
                output = self.init(1, keys)
                self.assertEqual(re.findall(r"(\S+) +FAILED", output), [key], output)
                self.assertRegex(self.written(), rf"# FAILED: .*400.*\n +{key}:")

    def test_missing_requests_are_named(self):
        output = self.init(0, {key: HTTP[key] for key in ("read", "write")})
        for key in "remove", "direct-read", "owners", "repaired", "leave", "notices-after":
            self.assertIn(f"cluster.system.{key}=", output.partition("Missing")[2])
            self.assertIn(f"MISSING: without `{key}`", self.written())
        self.assertNotIn(FRESH, self.written())
        self.assertNotIn("repaired-covers", self.written())

    def test_not_found_from_another_node_does_not_prove_a_delete(self):
        # The server takes DELETE for a read, and the node that does not own the key answers 404.
        self.init(0, {key: HTTP[key] for key in ("read", "write")}, SERVER + " foreign=404")
        self.assertIn("MISSING: without `remove`", self.written())

    def test_a_json_api_gets_a_test_with_deletes_and_long_values(self):
        keys = {"read": 'POST :8080/rpc/load {"name": "{key}"}', "remove": 'POST :8080/rpc/drop {"name": "{key}"}',
                "write": 'POST :8080/rpc/save {"name": "{key}", "text": "{value}"}'}
        self.init(0, keys, f"{PYTHON} envelope.py", ["nodes=1"])
        for part in (*keys.values(), "GET :8080/healthz", "output: /data/text", "value-size:"):
            self.assertIn(part, self.written())
        # The store keeps nothing on its disk.
        self.assertIn("is lost", " ".join(self.call(1, "run", FILE, "--out", "schedule=drawn.yaml").split()))
        self.assertIn("delete:", (self.folder / "drawn.yaml").read_text())

    def test_a_wrong_setting_is_rejected_before_a_file_is_written(self):
        for keys, hint in ({"onwers": OWNERS}, "owners"), ({"repaired": "soon"}, "`repaired`"):
            self.assertIn(hint, self.init(2, {**HTTP, **keys}))
            self.assertFalse((self.folder / FILE).exists())


unittest.main()
