"""servers.py REJOIN CLASS: real servers get a valid test from the flags of `rejoin init`, without a driver."""

import os
import shutil
import subprocess
import unittest
from pathlib import Path

from init_support import TLS, InitCase, debian, skip, system

COUCHDB_INI = """[couchdb]
single_node = true
database_dir = /data/db
view_index_dir = /data/db
[chttpd]
bind_address = 0.0.0.0
[admins]
admin = secret
"""


def conda(package):
    """Returns the folder of an environment with that package. Guests cannot see /tmp."""
    folder = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache"), "rejoin/conda", package.replace("=", "-"))
    if not (folder / "complete").exists():
        if shutil.which("micromamba") is None:
            skip("micromamba is not installed")
        subprocess.run(["micromamba", "create", "-q", "-y", "-p", folder, "--override-channels", "-c", "conda-forge", package],
                       check=True)
        (folder / "complete").touch()
    return folder


class Etcd(InitCase):
    def test_grpc_with_tls_passes_and_serializable_reads_fail(self):
        self.make_certificates()
        # This version has no reflection. The dependencies of the packages with its .proto files take 450 MB.
        packages = "golang-etcd-server-dev golang-github-gogo-protobuf-dev golang-github-gogo-googleapis-dev"
        if subprocess.run(f"apt-get -qq download {packages} && for each in *.deb; do dpkg-deb -x $each .; done",
                          shell=True, cwd=self.folder, capture_output=True, check=False).returncode != 0:
            skip(f"apt-get cannot download {packages}")
        sources = "usr/share/gocode/src"
        protos = ("go.etcd.io/etcd/etcdserver/etcdserverpb/rpc.proto", "github.com/gogo/protobuf", "github.com/gogo/googleapis")
        self.init(0, debian("etcd-server") + "/usr/bin/etcd --name {node} --data-dir {data}/etcd "
                  "--listen-client-urls https://{address}:2379 --advertise-client-urls https://{address}:2379 "
                  "--listen-peer-urls http://{address}:2380 --initial-advertise-peer-urls http://{address}:2380 "
                  "--initial-cluster {peers|{node}=http://{address}:2380} "
                  "--cert-file server.crt --key-file server.key --client-cert-auth --trusted-ca-file ca.crt",
                  *system(TLS, "proto=[" + ", ".join(f"{sources}/{each}" for each in protos) + "]"))
        self.check_scenario("grpc :2379 etcdserverpb.KV/Put", "KV/Range", "KV/DeleteRange", "output: /kvs/0/value")
        search = "fuzz", "scenario.yaml", "--runs", "10", "--set", "incidents=(unset)"
        self.rejoin(0, *search)
        stale = 'read.request=grpc :2379 etcdserverpb.KV/Range {"key": {key}, "serializable": true}'
        self.assertIn("Not linearizable", self.rejoin(1, *search, "-x", "--no-shrink", *system(stale)))


class CommandLine(InitCase):
    def test_redis_cli_needs_only_the_command_of_a_write(self):
        root = debian("redis-server")
        self.init(0, f"{root}/usr/bin/redis-server --dir {{data}} --appendonly yes --appendfsync always", *system(
            f"environment=LD_LIBRARY_PATH={root}/usr/lib/x86_64-linux-gnu",
            f"write.run={root}/usr/bin/redis-cli -e set {{key}} {{value}}"))
        self.check_scenario("redis-cli -e get {key}", "redis-cli -e del {key}")
        self.rejoin(0, "run", "scenario.yaml", "--verify", "--set", "nemesis.rounds=1")


class Minio(InitCase):
    def test_s3_needs_only_the_keys(self):
        program = (f"MINIO_ROOT_USER=access MINIO_ROOT_PASSWORD=secret-key MINIO_UPDATE=off HOME=/data "
                   f"{conda('minio-server=2025.01.20.14.49.07')}/bin/minio server /data/minio")
        self.assertIn("cluster.system.s3.access-key", self.init(1, program))
        self.init(0, program, *system("s3.access-key=access", "s3.secret-key=secret-key"))
        self.check_scenario("s3 :9000 PUT rejoin/{key}", "s3 :9000 DELETE rejoin/{key}")
        # MinIO does not sync the directory of a new object, so a power failure may lose that.
        self.rejoin(0, "run", "scenario.yaml", "--verify", "--set", "nemesis.tolerates=[kills, stops, pauses]")


class Couchdb(InitCase):
    def test_overwrites_and_deletes_quote_the_revision(self):
        root = conda("couchdb=3.3.1")
        (self.folder / "local.ini").write_text(COUCHDB_INI)
        self.init(0, f"HOME=/data COUCHDB_INI_FILES='{root}/lib/couchdb/etc/default.ini /app/local.ini' {root}/bin/couchdb",
                  "--try", "curl -X PUT http://admin:secret@127.0.0.1:5984/albums",
                  "--try", """curl -X PUT http://admin:secret@127.0.0.1:5984/albums/6e1295 -d '{"title":"Blue"}'""",
                  *system(f"mounts=[{root}]"))
        self.check_scenario("PUT :5984/albums/{key}?rev={rev}", "DELETE :5984/albums/{key}?rev={rev}")
        self.rejoin(0, "run", "scenario.yaml", "--verify", "--set", "nemesis.rounds=1")


if __name__ == "__main__":
    unittest.main()
