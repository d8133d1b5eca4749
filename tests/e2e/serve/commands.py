"""`rejoin serve` as a user meets it: its commands, its shutdown, and bad input."""

import shutil
import signal
import socket
import subprocess
import unittest

from cluster import REJOIN, Served, free_ports, rejoin, request, until

SMALL = "cluster: { partitions: 4 }\nversions: timestamp\nclient: { write: all }\ntimeline: [write: a]\n"


class Commands(Served):
    def refused(self, message, *flags):
        done = rejoin(*self.words, *flags, *([] if "--port" in flags else ["--port", free_ports()]))
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn(message, " ".join(done.stderr.split()))

    def test_each_kind_of_replication_serves_and_keeps_its_data_over_ctrl_c(self):
        binary = "".join(map(chr, range(256))) * 2000
        for flags in (["--sync", "merkle"], ["--set", "replicate=raft"], ["--set", "replicate=primary"]):
            self.prepare(SMALL, *flags)
            for is_first in (True, False):
                cluster = self.launch()
                until(lambda: all(self.info(node)["leader"] != "none" for node in (1, 2, 3)))
                if is_first:
                    self.assertEqual(self.ask(1, "set", "k\r\n\0", binary), "+OK")
                self.assertTrue(self.ask(2, "GET", "k\r\n\0") == binary, flags)
                self.assertEqual(self.ask(1, "SET", "b", ""), "+OK")
                self.assertEqual(self.ask(3, "GET", "b"), "")
                self.assertEqual(self.ask(1, "DEL", "b", "never"), ":1")
                self.assertIsNone(self.ask(2, "GET", "b"))
                until(lambda: self.info(3)["keys"] == "1")
                cluster.send_signal(signal.SIGINT)
                self.assertEqual(cluster.wait(), 0)
                for port in range(self.port, self.port + 3):
                    socket.create_server(("127.0.0.1", port)).close()

    def test_a_bad_request_closes_only_its_connection(self):
        self.prepare(SMALL)
        self.start(1, 2, 3)
        good = self.enterContext(self.connect(1))
        for bad in (b"GET / HTTP/1.1\r\n", b"*-1\r\n", b"*1\r\n$9999999\r\n", b"*99999\r\n", b"*1\r\n$1\r\nabc\r\n",
                    b"*" + b"9" * 30, b"*1\r\n:1\r\n", b'SET a "b c"\n'):
            with self.connect(1) as client:
                client.socket.sendall(bad)
                self.assertIn("-ERR Protocol error", client.reply())
                self.assertRaises(ConnectionError, client.reply)
        with self.connect(1) as other_cluster:
            other_cluster.socket.sendall(b"\1" * 40)
            self.assertRaises(ConnectionError, other_cluster.reply)
        for wrong in (["SET", "a", "b", "NX"], ["GET"], ["GET", ""], ["FLUSH\r\nALL"]):
            self.assertIn("-ERR", good(*wrong))
        for byte in request("SET", "a", "1") + request("GET", "a") + request("PING"):
            good.socket.sendall(bytes([byte]))
        self.assertEqual([good.reply() for _ in range(3)], ["+OK", "1", "+PONG"])

    def client_of_one_node(self):
        self.prepare("cluster: { nodes: 1, replication: 1, partitions: 1 }\n", "--unsafe-no-fsync")  # and no timeline
        self.start(1)
        return self.enterContext(self.connect(1))

    def test_a_rejected_transaction_applies_nothing(self):
        client = self.client_of_one_node()
        for last, reply in (("EXEC", "-EXECABORT"), ("discard", "+OK")):
            for words in (["MULTI"], ["SET", "a", "1"], ["MULTI"], ["SET", "a", "2"]):
                self.assertIn("no transactions", client(*words))
            self.assertIn(reply, client(last))
            self.assertIsNone(client("GET", "a"))
        self.assertIn("without MULTI", client("EXEC"))
        self.assertIn("SET takes no options, such as 'EX'", client("SET", "a", "b", "ex", "5"))

    def test_it_reads_a_whole_pipeline_before_the_client_reads_a_reply(self):
        client, value = self.client_of_one_node(), "v" * 100_000
        client.socket.sendall(request("ECHO", value) * 400)
        client.socket.shutdown(socket.SHUT_WR)
        self.assertTrue(all(client.reply() == value for _ in range(400)))

    def test_inline_requests_and_both_versions_of_the_protocol(self):
        client = self.client_of_one_node()
        client.socket.sendall(b"\r\nPING\r\n\n set  a b\n\r\n" + request("GET", "a"))
        self.assertEqual([client.reply() for _ in range(3)], ["+PONG", "+OK", "b"])
        for version, head, nil in (("3", "%4", "_"), ("2", "*8", None)):
            self.assertEqual(client("HELLO", version), head)
            fields = {client.reply(): client.reply() for _ in range(4)}
            self.assertEqual(fields["proto"], ":" + version)
            self.assertRegex(fields["version"], r"^\d+\.\d+\.\d+$")
            self.assertEqual(client("GET", "never"), nil)
        self.assertIn("-NOPROTO", client("HELLO", "4"))
        self.assertIn("'AUTH'", client("HELLO", "3", "AUTH", "me", "secret"))

    def test_each_name_has_its_own_default_directory(self):
        self.prepare("cluster: { nodes: 1, replication: 1, partitions: 1 }\n")
        for name, stored in (("a-b", None), ("a b", None), ("a-b", "a-b"), ("a b", "a b")):
            words = [REJOIN, *self.words[:2], "--set", f"name={name}", "--port", str(self.port)]
            server = self.enterContext(subprocess.Popen(words, cwd=self.data))
            self.addCleanup(server.terminate)
            until(lambda: self.ask(1, "SET", "ready", "1") == "+OK")
            self.assertEqual((self.ask(1, "GET", "k"), self.ask(1, "SET", "k", name)), (stored, "+OK"))
            server.terminate()
            server.wait()

    def test_a_full_disk_is_named(self):
        self.prepare("cluster: { nodes: 1, replication: 1, partitions: 1 }\n")
        limited = ["sh", "-c", 'trap "" XFSZ; ulimit -f 100; exec "$@"', "sh", REJOIN]
        server = self.enterContext(subprocess.Popen([*limited, *map(str, self.words), "--port", str(self.port)],
                                                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(server.terminate)
        until(lambda: self.ask(1, "PING"))
        self.assertRaises(ConnectionError, self.ask, 1, "SET", "a", "v" * 500_000)
        self.assertIn("File too large", server.communicate()[0])
        self.assertEqual(server.returncode, 4)

    def test_it_refuses_ports_and_directories_that_are_not_its_own(self):
        self.prepare(SMALL)
        self.start(1)
        self.refused(f"127.0.0.1:{self.port}: Address already in use", "--port", self.port, "--node", "node-1")
        self.refused("is locked")
        self.kill(1)
        self.refused("4 partitions", "--node", "node-1", "--set", "cluster.partitions=8")
        shutil.copytree(self.data / "node-1", self.data / "node-2", dirs_exist_ok=True)
        self.refused("has the data of node-1, but this is node-2", "--node", "node-2")
        (self.data / "node-2/IDENTITY").write_text("format 9\n")
        self.refused("format 9", "--node", "node-2")
        (self.data / "node-2/IDENTITY").unlink()
        self.refused("is not a data directory", "--node", "node-2")
        self.refused("not used: timeline", "--node", "node-2")
        self.refused("node-1 to node-3", "--node", "node-4")
        self.refused("the port of node-2", "--port", 65535)
        self.refused("one address for each", "--insecure-addresses", "127.0.0.1")

    def test_a_node_whose_directory_was_deleted_joins_again_and_is_refilled(self):
        self.prepare(SMALL, "--sync", "range")
        self.start(1, 2, 3)
        self.write(range(20))
        self.kill(3)
        shutil.rmtree(self.data / "node-3")
        self.start(3)
        until(lambda: self.info(3)["keys"] == "20")


unittest.main()
