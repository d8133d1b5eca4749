"""The contract with Kubernetes, against a mock of kubectl; and what goes wrong around a master."""

import os
import resource
import unittest

import history
from rig import HERE, REPORTS, SEARCH, Case, wait_for

WORDS = [*SEARCH, "--runs=20", "--no-shrink", *REPORTS]
ON = ["--on=kubernetes", "--image=debian:12", "--volume=work", "--engine-arg=--namespace=test",
      "--chunk-size=7"]


class Pods(Case):
    def setUp(self):
        super().setUp()
        # Otherwise the search of PATH would go on to a real kubectl.
        self.assertTrue(os.access(HERE / "mock/kubectl", os.X_OK))
        self.env.update(MOCK=str(self.top), PATH=f"{HERE}/mock:{self.env['PATH']}")

    def held(self, *words):
        """A master whose job is pending until `release`."""
        (self.top / "hold").touch()
        master = self.start(*words, *ON)
        wait_for("a job", (self.top / "manifest.json").exists)
        return master

    def release(self):
        (self.top / "hold").unlink()

    def test_a_lost_pod_is_repeated_and_a_killed_master_is_replaced(self):
        master = self.held(*WORDS)
        self.assertEqual(self.latest("state"), ["running"])
        self.assertIn("is running this campaign", self.rejoin(2, *WORDS, *ON))
        master.kill()
        master.wait()
        self.assertEqual(self.latest("state"), ["killed"])
        (self.top / "evict").touch()
        self.release()
        self.assertEqual(self.rejoin(1, *WORDS, *ON).count("submitted"), 1)
        self.assertEqual(self.latest("id", "merged", "lost"), [1, 3, 1])
        self.assertEqual(list(self.top.glob("*.job")), [])
        self.assert_as_one_process(WORDS)

    def test_a_full_disk_loses_no_finished_chunk(self):
        master = self.held(*WORDS)
        chunks = next(self.found.glob("chunks/*"))
        # The history cannot grow; chunks are smaller, and can be written.
        size = (self.found / "history.sqlite").stat().st_size
        resource.prlimit(master.pid, resource.RLIMIT_FSIZE, (size, size))
        self.release()
        self.assertIn("history.sqlite` cannot be used", self.finish(master, 4))
        self.assertEqual(len(list(chunks.glob("*.chunk"))), 3)
        self.assertNotIn("submitted", self.rejoin(1, *WORDS, *ON))
        self.assert_as_one_process(WORDS)

    def test_code_that_changes_during_a_campaign_is_refused(self):
        self.rejoin(0, "init", "store")
        master = self.held("fuzz", "store/scenario.yaml", "--runs=1")
        with open(self.folder / "store/node.py", "a") as code:
            code.write("# changed\n")
        self.release()
        self.assertIn("1..1.chunk`, which ran other code: `node.py ", self.finish(master, 2))

    def assert_inconclusive(self, why):
        for name in ("junit.xml", "github.txt", "campaign.sarif", "campaign.html"):
            self.assertRegex((self.found / name).read_text(), 'inconclusive(?!":false)', name)
            self.assertIn(why, (self.found / name).read_text(), name)

    def test_a_campaign_without_any_chunk_passes_in_no_report(self):
        (self.top / "hold").touch()
        self.rejoin(1, *WORDS, *ON, "--max-time=100ms")
        self.assert_inconclusive("no chunk had finished")

    def test_a_failure_that_only_a_node_saw_is_no_pass(self):
        # What a program imports is not part of a campaign's key.
        (self.folder / "store.yaml").write_text(history.SCENARIO)
        (self.folder / "node.py").write_text("import code_of_node")
        self.env["PYTHONDONTWRITEBYTECODE"] = "1"
        words = ["fuzz", "store.yaml", "--runs=20", "-x", "--no-shrink", "--save-dir=found"]
        for code, status in ((history.BROKEN, 1), (history.SOUND, 4)):
            (self.folder / "code_of_node.py").write_text(code)
            self.rejoin(status, *words, *REPORTS, *ON)
        self.assert_inconclusive("failed on its node, but not here")
        self.rejoin(0, *words, *ON, "--restart")

    def test_a_killed_campaign_is_superseded_by_one_that_finishes_its_seeds(self):
        master = self.held(*WORDS)
        master.kill()
        master.wait()
        for job in self.top.glob("*.job"):
            job.unlink()
        self.release()
        self.env["REJOIN_PROJECT_COMMIT"] = "later"
        self.rejoin(1, *WORDS, *ON)
        self.assertEqual([each["state"] for each in self.history()["campaigns"]],
                         ["superseded", "done"])
        self.assertEqual(list(self.found.glob("chunks/*")), [])

    def test_a_finished_campaign_is_run_again(self):
        for _ in range(2):
            self.assertIn("submitted", self.rejoin(1, *WORDS, *ON))
        self.assertEqual(self.latest("id", "merged"), [2, 3])

    def test_a_chunk_is_the_same_whatever_the_number_of_workers(self):
        for jobs in "12":
            self.rejoin(0, "fuzz", "t0-t5", "--seeds=3..6", "-j", jobs, "--chunk", jobs)
        self.assertEqual((self.folder / "1").read_bytes(), (self.folder / "2").read_bytes())


if __name__ == "__main__":
    unittest.main()
