"""Outages, limits and other clusters, against a mock of Slurm's commands."""

import os
import unittest

from rig import HERE, TINY, Case, wait_for

WORDS = ["fuzz", "tiny.yaml", "--save-dir=found", "-j1", "--runs=3", "--no-shrink", "--on=slurm", "--chunk-size=1"]


class SlurmErrors(Case):
    def setUp(self):
        super().setUp()
        (self.folder / "tiny.yaml").write_text(TINY)
        # Otherwise the search of PATH would go on to a real Slurm.
        self.assertTrue(os.access(HERE / "mock/slurm", os.X_OK))
        for tool in ("sbatch", "squeue", "scancel", "scontrol"):
            (self.top / tool).symlink_to(HERE / "mock/slurm")
        self.env.update(MOCK=str(self.top), PATH=f"{self.top}:{self.env['PATH']}")

    def calls(self):
        return (self.top / "calls").read_text().splitlines()

    def finish_search(self, *words):
        """All that it printed, whichever verdict its seeds have."""
        said = "".join(self.start(*WORDS, *words).communicate(timeout=60))
        self.assertEqual(self.latest("state", "ran", "lost"), ["done", 3, 0], said)
        return said

    def test_a_timeout_of_sbatch_is_retried(self):
        (self.top / "error").write_text("Socket timed out on send/recv operation")
        self.assertIn("operation; retrying for up to 15 minutes", self.finish_search("--attempts=1"))
        self.assertEqual(self.calls()[1:4], ["sbatch local", "scancel local", "sbatch local"])

    def test_a_rejected_job_is_not_retried(self):
        (self.top / "error").write_text("Invalid partition name specified")
        self.assertIn("Invalid partition", self.rejoin(2, *WORDS))

    def test_jobs_are_tracked_on_the_cluster_of_sbatch_clusters(self):
        self.env["SBATCH_CLUSTERS"] = "big"
        self.finish_search()
        self.assertEqual(self.calls(), ["scontrol big", "sbatch big", "squeue big", "scancel big"])

    def test_arrays_fit_the_smallest_of_several_clusters(self):
        self.env["SBATCH_CLUSTERS"] = "small,big"
        self.assertIn("submitted 2 chunks", self.finish_search())

    def test_a_cluster_heading_is_no_running_job(self):
        self.env["SLURM_CLUSTERS"] = "big"
        (self.top / "fate").write_text("FAILED NonZeroExitCode")
        self.assertIn("did not finish in 3 attempts", self.rejoin(4, *WORDS, "--max-time=30s"))

    def test_the_time_limit_does_not_wait_for_a_silent_backend(self):
        (self.top / "silent").write_text("sbatch scancel")
        said = "".join(self.start(*WORDS, "--max-time=2s").communicate(timeout=100))
        self.assertIn("may still be running: `scancel` did not respond", said)
        self.assertIn("UNKNOWN", said)
        self.assertEqual(self.calls()[1:], ["sbatch local", "scancel local"])

    def test_limits_are_reported_by_name(self):
        for fate, says in {
            "TIMEOUT TimeLimit": "it exceeded the job's time limit of 5:00 (TIMEOUT)",
            "COMPLETING TimeLimit": "it exceeded the job's time limit of 5:00 (TIMEOUT)",
            "OUT_OF_MEMORY None": "it exceeded the job's memory limit of 200M (OUT_OF_MEMORY)",
            "NODE_FAIL NodeDown": "it was terminated by Slurm (NODE_FAIL)",
        }.items():
            (self.top / "fate").write_text(fate)
            self.assertIn(f"chunk 1..1 did not finish in 1 attempt; {says}",
                          self.rejoin(4, *WORDS, "--attempts=1"))

    def test_the_reason_of_a_pending_job_is_shown_once(self):
        (self.top / "fate").write_text("PENDING PartitionTimeLimit")
        master = self.start(*WORDS)
        wait_for("two polls", lambda: (self.top / "calls").exists()
                 and self.calls().count("squeue local") > 2)
        master.terminate()
        self.assertEqual(master.communicate()[1].count("pending: PartitionTimeLimit"), 1)


if __name__ == "__main__":
    unittest.main()
