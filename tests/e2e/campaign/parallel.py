"""Campaigns on the real GNU parallel, for each kind of system."""

import platform
import signal
import unittest

from rig import HERE, REPORTS, SEARCH, TINY, Case, need, wait_for


class Parallel(Case):
    def compare(self, words, size, status=1):
        words = [*words, "--no-shrink", *REPORTS]
        self.rejoin(status, *words, "--on=parallel", f"--chunk-size={size}")
        self.assert_as_one_process(words, status)

    def test_max_failures_ends_at_the_seed_where_one_process_does(self):
        self.compare([*SEARCH, "--runs=40", "--max-failures=3", "--set=name=a b"], 7)

    def test_guided_search(self):
        (self.folder / "tiny.yaml").write_text(TINY)
        words = ["fuzz", "tiny.yaml", "--seeds=7..1106", "--guide=coverage", "--save-dir=found",
                 "--no-shrink", *REPORTS]
        self.rejoin(1, *words, "--on=parallel")
        self.assertIn('"mutation"', (self.found / "seeds.jsonl").read_text())
        self.assert_as_one_process(words)

    def test_a_comparison_gives_the_same_report_as_on_one_machine(self):
        (self.folder / "question.yaml").write_text(
            "format: 1\nextends: builtin:compare/rejoin.yaml\ncandidates: { copy: rejoin-sync, trees: merkle }\n")
        words = ["compare", "question.yaml", "--vary=read-fence=open,fence"]
        self.rejoin(0, *words, "--out=json=here.json")
        self.rejoin(0, *words, "--out=json=there.json", "--on=parallel", "--chunk-size=3")
        self.assertEqual((self.folder / "here.json").read_text(), (self.folder / "there.json").read_text())
        self.assertFalse((self.folder / "results/unfinished").exists())

    def test_a_comparison_of_a_strategy_with_a_system(self):
        self.rejoin(0, "init", "store")
        (self.folder / "mixed.yaml").write_text("format: 1\ntimeline: [write: key-1]\n")
        words = ["compare", "mixed.yaml", "--sync=merkle", "--system={ handler: python3 store/node.py }",
                 "--seeds=2"]
        self.rejoin(0, *words, "--out=json=here.json")
        self.rejoin(0, *words, "--out=json=there.json", "--on=parallel")
        self.assertEqual((self.folder / "here.json").read_text(), (self.folder / "there.json").read_text())

    def test_a_system_of_others(self):
        self.rejoin(0, "init", "store")
        self.compare(["fuzz", "store/scenario.yaml", "--runs=4", "--save-dir=found"], 3)

    @unittest.skipUnless(platform.machine() == "x86_64", "real programs need x86-64")
    def test_a_real_program(self):
        scenario = HERE / "../../../scenarios/real/programs/perl.yaml"
        self.compare(["fuzz", scenario, "--runs=2", "--save-dir=found"], 1, status=0)

    def test_an_interrupt_reports_what_there_is(self):
        master = self.start(*SEARCH, "--runs=10000000", "--on=parallel", "--chunk-size=10",
                            "--guide=random")
        wait_for("a failure", lambda: list(self.found.glob("*/schedule.yaml")))
        master.send_signal(signal.SIGINT)
        said = self.finish(master, 130)
        state, ran, failed = self.latest("state", "ran", "failed")
        self.assertEqual(state, "stopped")
        self.assertIn(f"{failed} of {ran:,} seeds failed", said)

    def test_its_complaint_is_passed_on(self):
        said = self.rejoin(4, *SEARCH, "--on=parallel", "--engine-arg=--wrong", "--attempts=1")
        self.assertIn("Unknown option: wrong", said)
        self.assertIn("chunk 1..1000 did not finish in 1 attempt; it never started", said)

    def test_wrong_flags_are_refused(self):
        self.env["PATH"] = str(self.top)  # no engine can be reached
        for flags, says in {
            "--on slrum": "did you mean `slurm`?",
            "--on slurm": "`sbatch` was not found in PATH",
            "--on parallel --guide coverage --chunk-size 10": "blocks of 1,000 seeds",
            "--restart": "--restart needs --on",
            "--on parallel --chunk-size 0": "a whole number from 1",
            "--on parallel --seeds 0..18446744073709551615": "more than 1,000,000 chunks",
            "--on parallel --image x": "only for --on kubernetes",
            "--on parallel --chunk 5": "--chunk-size N",
            "--on kubernetes": "needs --image and --volume",
            "--on kubernetes --image x --volume v:found": "pods would not see",
        }.items():
            self.assertIn(says, self.rejoin(2, *SEARCH, *flags.split()))


if __name__ == "__main__":
    need("parallel")
    unittest.main()
