"""drivers.py REJOIN [CLASS]: the example drivers answer correctly, or end the run with the cause.

`Sql` needs postgresql-15 and python3-psycopg2. `Clusters` runs only if REJOIN_EXAMPLES names a folder
with copies of the `kafka` and `mongodb` examples, in which their install commands have been run.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from deployment import ROOT, Deployed, rejoin, steps

EXAMPLES = ROOT / "scenarios/real"
POSTGRES = Path("/usr/lib/postgresql/15/bin")
SERVER = f"""
cluster:
  nodes: 1
  clients: 2
  system:
    environment: "PATH={POSTGRES}:/usr/bin"
    first-start: "initdb -N -A trust /data/pg"
    program: "postgres -D /data/pg -k /data -h * --hba_file=/app/hba.conf"
    ready: ":5432"
    driver: "/usr/bin/python3 driver.py test.sql --hosts {{peers}} FLAGS"
  setup: [{{ run: "psql -h /data -v ON_ERROR_STOP=1 -f schema.sql postgres", retries: 5 }}]
"""
SCHEMA = """
CREATE TABLE kv (k text PRIMARY KEY, v text, list bigint[]);
CREATE TABLE item (id serial, k text, n numeric(12, 2));
CREATE TABLE blob (k text PRIMARY KEY, v bytea);
"""
TYPED = """
-- name: write
-- It's only a comment: {nothing}
INSERT INTO blob VALUES ({key}, {value}) ON CONFLICT (k) DO UPDATE SET v = excluded.v;
-- name: read
SELECT v FROM blob WHERE k = {key}::text AND '{{a}}'::text[] = ARRAY['a'] AND '--' LIKE '%';
-- name: kv.append
INSERT INTO blob VALUES ({key}, {value}) ON CONFLICT (k) DO UPDATE SET v = blob.v || excluded.v;
-- name: increment
INSERT INTO item (k, n) VALUES ('sum', {value});
-- name: counter.read
SELECT sum(n) FROM item WHERE k = 'sum';
-- name: add
INSERT INTO item (k, n) VALUES ('set', {value});
-- name: set.read
SELECT array_agg(n::float8) FROM item WHERE k = 'set';
-- name: transfer
INSERT INTO item (id, k, n) VALUES ({from}, 'bank', -{amount}), ({to}, 'bank', ({value}::jsonb->'amount')::int);
-- name: bank.read
SELECT jsonb_object_agg(id, sum) FROM (SELECT id, sum(n) FROM item WHERE k = 'bank' GROUP BY id) sums;
-- name: enqueue
INSERT INTO item (k, n) VALUES ({key}, {value});
-- name: dequeue
DELETE FROM item WHERE ctid = (SELECT ctid FROM item WHERE k = {key}::text LIMIT 1 FOR UPDATE) RETURNING n;
-- name: echo
SELECT {value}::char(40);
-- name: generate
SELECT date '2000-01-01' + nextval('item_id_seq')::int;
-- name: send
LOCK item; INSERT INTO item (k, n) VALUES ('log' || {key}, {value}) RETURNING id;
-- name: poll
SELECT json_object_agg(key, ARRAY(SELECT ARRAY[id, n] FROM item WHERE k = 'log' || key AND id >= value::int ORDER BY id))
  FROM json_each_text({value});
-- name: commit
SELECT {value}::json;
-- name: list-committed
SELECT json_object_agg(key, 0) FROM unnest({value}) key;
"""
# Runs a driver whose client library raises an unexpected exception for each write.
WITH_BROKEN_LIBRARY = """
import runpy, sys
from unittest.mock import MagicMock
library = MagicMock()
library.Error = library.KafkaException = library.errors.ConnectionFailure = library.errors.OperationFailure = OSError
library.extensions.parse_dsn.return_value = {}
for call in library.connect, library.Producer().produce, library.WriteConcern:
    call.side_effect = RuntimeError("surprise")
sys.modules.update(dict.fromkeys(["psycopg2", "pymongo", "confluent_kafka", "confluent_kafka.admin"], library))
del sys.argv[0]
runpy.run_path(sys.argv[0])
"""


def skip(reason):
    print(f"skipped: {reason}")
    raise unittest.SkipTest(reason)


def loads(*models):
    return [f"workload: {{ model: {model}, operations: 40 }}" for model in models]


class Causes(unittest.TestCase):
    def ends(self, cause, script, *arguments, **request):
        command = [sys.executable, "-B", "-c", WITH_BROKEN_LIBRARY, EXAMPLES / script, *arguments]
        with self.subTest(cause), subprocess.Popen(command, stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as driver:
            print(json.dumps({"id": 1, "op": "write", "key": "k", "value": "v", **request}), file=driver.stdin, flush=True)
            self.assertEqual(driver.wait(30), 1)
            self.assertRegex(driver.stderr.read(), f"rejoin: warning: .*{cause}")

    def test_an_exception_in_a_thread_ends_the_driver(self):
        self.ends("surprise", "patroni/sql_driver.py", EXAMPLES / "patroni/queries.sql", "--hosts", "localhost")
        self.ends("surprise", "kafka/driver.py", "localhost", "all")
        self.ends("surprise", "mongodb/driver.py", "localhost", "1")

    def test_an_unsupported_request_ends_the_driver(self):
        for script in "kafka/driver.py", "mongodb/driver.py":
            self.ends("not `queue`", script, "localhost", "1", op="txn", model="queue")
            self.ends("level", script, "localhost", "1", op="read", level="all")
        self.ends("acks=0", "kafka/driver.py", "localhost", "0", op="txn", model="kafka", ops=[["send", "1", 1]])

    def test_templates_are_checked_at_the_start(self):
        for cause, text in (("unknown placeholder {kye}", "-- name: read\nSELECT {kye}"),
                            ("twice", "-- name: read\nSELECT 1\n" * 2), ("no statement", "-- name: read\n-- later"),
                            ("before the first", "SELECT 1"), ("`bnak.read`", "-- name: bnak.read\nSELECT 1")):
            with tempfile.NamedTemporaryFile("w") as file:
                print(text, file=file, flush=True)
                self.ends(cause, "patroni/sql_driver.py", file.name, "--hosts", "localhost")


class Sql(Deployed):
    shipped = (EXAMPLES / "patroni/queries.sql").read_text()

    @classmethod
    def setUpClass(cls):
        if not (POSTGRES / "postgres").exists() or not Path("/usr/lib/python3/dist-packages/psycopg2").exists():
            skip("postgresql-15 or python3-psycopg2 is not installed")

    def scenario(self, templates, *timeline, flags=""):
        self.files = {"driver.py": (EXAMPLES / "patroni/sql_driver.py").read_text(), "test.sql": templates,
                      "schema.sql": SCHEMA, "hba.conf": "local all all trust\nhost all all 10.0.0.0/8 trust\n"}
        return SERVER.replace("FLAGS", flags) + steps(*timeline)

    def test_inputs_and_results_keep_their_meaning_in_any_column_type(self):
        with_final = "counter", "set", "bank", "queue", "kafka"
        self.passing(self.scenario(TYPED, "write: key-1", "read: key-1, expect: value",
                                   *loads(*with_final, "kv", "echo", "unique-ids"),
                                   *(f"workload: {{ model: {model}, final: true }}" for model in with_final))
                     + "check: [operations-succeed, no-stale-read]\n")

    def test_the_shipped_templates_pass_and_wrong_ones_fail(self):
        timeline = [*loads("bank", "counter", "cas-register"), "workload: { model: counter, final: true }"]
        self.passing(self.scenario(self.shipped, *timeline) + "check: [operations-succeed]\n")
        wrong = self.shipped.replace("-{amount}", "0").replace(" AND v = {old}::text", "")
        self.assertEqual(self.broken(self.scenario(wrong, *timeline)), {"balances-add-up", "linearizable"})

    def test_a_table_that_disappears_is_no_mistake_of_the_template(self):
        self.passing(self.scenario(self.shipped, "write: key-1, expect: ok", "run: \"psql -h /data -c 'DROP TABLE kv' postgres\"",
                                   "write: key-1, expect: unavailable"))

    def test_a_mistake_ends_the_run_with_its_cause(self):
        for cause, name, sql, flags in (
            ("uses {key}", "read", "SELECT {key}", ""),
            ("several rows", "read", "VALUES (1), (2)", ""),
            ("returns nothing", "read", "DELETE FROM kv", ""),
            ("must return true, false", "transfer", "SELECT 0", ""),
            ("ends the transaction", "transfer", "COMMIT", ""),
            ('"absent" does not exist', "transfer", "DELETE FROM absent", ""),
            ('"other" does not exist', "read", "SELECT NULL", "--dsn dbname=other"),
        ):
            with self.subTest(cause):
                templates = f"-- name: read\nSELECT NULL\n-- name: transfer\nSELECT false\n-- name: bank.{name}\n{sql}"
                done = rejoin("run", self.file(self.scenario(templates, *loads("bank"), flags=flags)))
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(cause, " ".join((done.stdout + done.stderr).split()))


class Clusters(Deployed):
    def example(self, system, timeline):
        if "REJOIN_EXAMPLES" not in os.environ:
            skip(f"REJOIN_EXAMPLES does not name a folder with {system}")
        folder = Path(os.environ["REJOIN_EXAMPLES"]).resolve() / system
        shutil.copy(EXAMPLES / system / "driver.py", folder)
        (folder / "driver-test.yaml").write_text((folder / "cluster.yaml").read_text().replace("timeline: []\n", timeline))
        return str(folder / "driver-test")

    def test_kafka_serves_via_only_at_the_leader(self):
        self.passing(self.example("kafka", steps(
            "after: 1s, write: { key: key-1, via: node-2 }, expect: unavailable",
            "read: key-1, expect: not-found", "write: { key: key-1, via: leader }, expect: ok",
            "read: { key: key-1, via: node-2 }, expect: unavailable", "read: { key: key-1, via: leader }, expect: value",
            "delete: key-1, expect: ok", "read: key-1, expect: not-found",
            *loads("kafka"), "workload: { model: kafka, final: true }")))

    def test_mongodb_honours_via_and_the_level_of_a_read(self):
        self.passing(self.example("mongodb", (EXAMPLES / "mongodb/read-levels.yaml").read_text().partition("cluster.yaml\n")[2]))

    def test_mongodb_names_a_write_concern_that_it_cannot_meet(self):
        for level, cause in ("5", "Not enough data-bearing nodes"), ("local-quorum", "No write concern mode"):
            report = self.report(self.example("mongodb", steps(f"after: 1s, write: {{ key: key-1, level: {level} }}")))
            self.assertIn(cause, json.dumps(report["violations"]))


if __name__ == "__main__":
    unittest.main()
