"""The contract with Kubernetes, against a mock of kubectl; and what goes wrong around a master."""

import json
import os
import re
import resource
import shutil
import subprocess
import unittest

import history
from rig import HERE, REJOIN, REPORTS, SEARCH, Case, wait_for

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

    def pod(self, *flags):
        """The pod of a campaign with these flags, its container, and what the master printed."""
        (self.top / "manifest.json").unlink(missing_ok=True)
        master = self.held(*flags)
        master.terminate()
        said = master.communicate()[1]
        pod = json.loads((self.top / "manifest.json").read_text())["spec"]["template"]["spec"]
        return pod, pod["containers"][0], said

    def test_pods_meet_the_restricted_level_unless_unconfined(self):
        pod, container, _ = self.pod(*WORDS)
        self.assertEqual(pod["securityContext"]["runAsUser"], os.getuid() or 65532)
        self.assertIs(pod["securityContext"]["runAsNonRoot"], True)
        self.assertEqual(pod["securityContext"]["seccompProfile"], {"type": "RuntimeDefault"})
        self.assertEqual(container["securityContext"],
                         {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}})
        pod, _, _ = self.pod(*WORDS, "--pod-security=unconfined")
        self.assertEqual(pod["securityContext"]["runAsUser"], os.getuid())
        self.assertEqual(pod["securityContext"]["seccompProfile"], {"type": "Unconfined"})

    def test_requests_and_limits_reach_the_container(self):
        self.assertEqual(self.pod(*WORDS)[1]["resources"], {"requests": {"cpu": "1"}})
        flags = ["--requests=memory=1Gi", "--requests=cpu=500m", "--limits=memory=2Gi,cpu=1"]
        self.assertEqual(self.pod(*WORDS, *flags)[1]["resources"],
                         {"requests": {"cpu": "500m", "memory": "1Gi"},
                          "limits": {"cpu": "1", "memory": "2Gi"}})
        for flag, says in {"--requests=2Gi": "`2Gi` is not RESOURCE=AMOUNT",
                           "--limits=cpu=1,": "`` is not RESOURCE=AMOUNT",
                           "--pod-security=unconfind": "did you mean `unconfined`?"}.items():
            self.assertIn(says, self.rejoin(2, *WORDS, *ON, flag))
        self.assertIn("--limits needs --on", self.rejoin(2, *WORDS, "--limits=cpu=1"))

    def test_pods_run_a_copy_of_the_program_as_the_user_of_the_manifest(self):
        self.top.chmod(0o711)
        (self.top / "as-user").touch()
        (self.top / "hold").touch()
        program = shutil.copy(REJOIN, self.top / "not-in-the-image")
        master = self.start(*WORDS, *ON, executable=program)
        wait_for("a job", (self.top / "manifest.json").exists)
        os.unlink(program)
        self.release()
        self.finish(master, 1)
        self.assertEqual(self.latest("merged", "lost"), [3, 0])

    def test_the_dockerfile_installs_the_libraries_of_the_program(self):
        dockerfile = (HERE.parents[2] / "sim/install/Dockerfile").read_text()
        with open("/etc/os-release") as release:
            if "bookworm" not in release.read():
                self.skipTest("the Dockerfile is for Debian 12")
        listed = subprocess.run(["ldd", REJOIN], capture_output=True, text=True).stdout
        for library in re.findall(r"(\S+) =>", listed):
            found = subprocess.check_output(["dpkg", "-S", f"*-linux-gnu/{library}"], text=True)
            package = found.split(":")[0]
            if not re.match("libc6|libgcc|libstdc|lib.*san", package):  # the base image; sanitizers
                self.assertIn(package, dockerfile.split())

    def test_warnings_and_the_reasons_of_waiting_pods_are_shown(self):
        (self.top / "warning").write_text("Warning: would violate a policy")
        (self.top / "events.json").write_text(json.dumps([{"message": "must specify memory"}]))
        waiting = {"reason": "ImagePullBackOff", "message": "no such image"}
        unschedulable = {"reason": "Unschedulable", "message": "no such claim"}
        (self.top / "pods.json").write_text(json.dumps([
            {"status": {"containerStatuses": [{"state": {"waiting": waiting}}]}},
            {"status": {"conditions": [unschedulable]}}] * 2))
        said = self.rejoin(1, *WORDS, *ON)
        for part in ("kubectl: Warning: would violate a policy",
                     "cannot create a pod: must specify memory",
                     "(ImagePullBackOff): no such image", "(Unschedulable): no such claim"):
            self.assertEqual(said.count(part), 1, said)

    def test_a_memory_limit_is_reported_by_name(self):
        (self.top / "evict").touch()
        killed = {"terminated": {"reason": "OOMKilled"}}
        (self.top / "pods.json").write_text(json.dumps([{
            "metadata": {"annotations": {"batch.kubernetes.io/job-completion-index": "1"}},
            "spec": {"containers": [{"resources": {"limits": {"memory": "64Mi"}}}]},
            "status": {"containerStatuses": [{"state": killed}]}}]))
        self.assertIn("8..14 did not finish in 1 attempt; it exceeded the pod's memory limit of "
                      "64Mi",
                      self.rejoin(4, *WORDS, *ON, "--attempts=1"))

    def test_an_unreachable_api_server_is_retried_but_a_missing_configuration_is_not(self):
        refused = "The connection to the server {} was refused"
        (self.top / "error").write_text(refused.format("localhost:8080"))
        self.assertNotIn("retrying", self.rejoin(2, *WORDS, *ON))
        (self.top / "error").write_text(refused.format("cluster.test:6443"))
        self.assertIn("retrying", self.rejoin(1, *WORDS, *ON))
        self.assertEqual(self.latest("merged", "lost"), [3, 0])

    def test_an_api_server_that_restarts_is_retried_but_a_refusal_is_not(self):
        download = "error: error validating data: failed to download openapi: "
        for cause in ("the server is currently unable to handle the request", 'Get "https://cluster.test/openapi/v2": EOF',
                      'an error on the server ("") has prevented the request from succeeding'):
            with self.subTest(cause):
                (self.top / "error").write_text(download + cause)
                self.assertIn("retrying", self.rejoin(1, *WORDS, *ON, f"--seed={len(cause)}"))
        (self.top / "error").write_text(download + "the server has asked for the client to provide credentials")
        self.assertNotIn("retrying", self.rejoin(2, *WORDS, *ON, "--seed=1000"))

    def test_a_full_disk_loses_no_finished_chunk(self):
        master = self.held(*WORDS)
        chunks = next(self.found.glob("chunks/*"))
        # The history cannot grow; chunks are smaller, and can be written.
        size = (self.found / "history.sqlite").stat().st_size
        resource.prlimit(master.pid, resource.RLIMIT_FSIZE, (size, size))
        self.release()
        self.assertRegex(self.finish(master, 4), "cannot use `.*history.sqlite`")
        self.assertEqual(len(list(chunks.glob("*.chunk"))), 3)
        self.assertNotIn("submitted", self.rejoin(1, *WORDS, *ON))
        self.assert_as_one_process(WORDS)

    def test_code_that_changes_during_a_campaign_is_refused(self):
        self.rejoin(0, "init", "store")
        master = self.held("fuzz", "store/scenario.yaml", "--runs=1")
        with open(self.folder / "store/node.py", "a") as code:
            code.write("# changed\n")
        self.release()
        self.assertIn("1..1.chunk`, which ran different code: `node.py ", self.finish(master, 2))

    def assert_inconclusive(self, why, kind="inconclusive"):
        marks = {"junit.xml": f'<failure type="{kind}"', "github.txt": f"title={kind}",
                 "campaign.sarif": '"ruleId": ?"inconclusive"', "campaign.html": '"inconclusive":true'}
        for name, mark in marks.items():
            self.assertRegex((self.found / name).read_text(), mark, name)
            self.assertIn(why, (self.found / name).read_text(), name)

    def test_a_campaign_without_any_chunk_passes_in_no_report(self):
        (self.top / "hold").touch()
        self.rejoin(1, *WORDS, *ON, "--max-time=100ms")
        self.assert_inconclusive("no chunk had finished", "unknown")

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
