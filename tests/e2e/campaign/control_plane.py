"""Kubernetes' own API server and job controller judge the manifest, through the real kubectl.

There is no kubelet: the test runs the command of each pod, and reports how it ended. Everything is
in a network namespace with only loopback. conda-forge has the programs, as `kubernetes-server`,
`kubernetes-client` and `etcd`.
"""

import json
import os
import subprocess
import time

from rig import REPORTS, SEARCH, Case, main_on_loopback, need, wait_for


class ControlPlane(Case):
    def daemon(self, line):
        with open(self.top / "daemons.log", "a") as log:
            process = subprocess.Popen(line.split(), cwd=self.top, stdout=log, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        self.daemons.append(process)

    def kubectl(self, *words):
        time.sleep(0.5)
        if any(daemon.poll() is not None for daemon in self.daemons):
            self.fail((self.top / "daemons.log").read_text()[-2000:])
        return subprocess.run(["kubectl", *words], env=self.env, capture_output=True).stdout

    def setUp(self):
        super().setUp()
        token = os.urandom(16).hex()
        (self.top / "tokens").write_text(f"{token},test,test,system:masters\n")
        cluster = {"server": "https://127.0.0.1:6443", "certificate-authority": "apiserver.crt"}
        (self.top / "config").write_text(json.dumps({
            "current-context": "test",
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "clusters": [{"name": "test", "cluster": cluster}],
            "users": [{"name": "test", "user": {"token": token}}]}))
        self.env.update(KUBECONFIG=str(self.top / "config"), HOME=str(self.top))
        subprocess.run("openssl genrsa -out key".split(), cwd=self.top, check=True)
        self.daemons = []
        self.daemon("etcd")
        self.daemon("kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 "
                    "--advertise-address=127.0.0.1 --endpoint-reconciler-type=none --cert-dir=. "
                    "--token-auth-file=tokens --service-account-issuer=test "
                    "--service-account-key-file=key --service-account-signing-key-file=key")
        wait_for("the API server", lambda: self.kubectl("get", "--raw=/readyz") == b"ok")
        self.daemon("kube-controller-manager --kubeconfig=config --controllers=job,serviceaccount "
                    "--leader-elect=false --secure-port=0")

    def notes_until(self, part, *flags):
        """Runs a campaign until it has printed a line with this part, and returns its notes."""
        master = self.start(*SEARCH, "--runs=1", "--max-time=60s", "--on=kubernetes",
                            "--image=debian:12", "--volume=work", *flags)
        said = ""
        while part not in said and (line := master.stderr.readline()):
            said += line
        master.terminate()
        master.wait()
        self.assertIn(part, said)
        return said

    def test_the_master_says_why_pods_are_rejected(self):
        self.enforce_restricted()
        said = self.notes_until("cannot create a pod", "--pod-security=unconfined")
        self.assertIn("kubectl: Warning: would violate PodSecurity", said)
        self.assertIn("is forbidden: violates PodSecurity", said)

    def enforce_restricted(self):
        wait_for("the namespace", lambda: self.kubectl(
            "label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted"))

    def test_a_failed_pod_changes_nothing_in_the_reports(self):
        self.enforce_restricted()
        words = [*SEARCH, "--runs=20", "--no-shrink", *REPORTS]
        master = self.start(*words, "--on=kubernetes", "--image=debian:12", "--volume=work",
                            "--chunk-size=7", "--tasks=2", "--requests=memory=1Gi",
                            "--limits=memory=2Gi", "--max-time=200s")
        indexes = []
        while master.poll() is None:
            pending = self.kubectl("get", "pods", "--field-selector=status.phase=Pending", "-ojson")
            for pod in json.loads(pending)["items"]:
                about = pod["metadata"]
                index = about["annotations"]["batch.kubernetes.io/job-completion-index"]
                indexes.append(index)
                [container] = pod["spec"]["containers"]
                if index != "1":
                    subprocess.run([word.replace("$$", "$") for word in container["command"]],
                                   env={container["env"][0]["name"]: index}, check=True)
                failed = {"phase": "Failed", "reason": "Evicted", "message": "node pressure"}
                status = {"status": failed if index == "1" else {"phase": "Succeeded"}}
                self.kubectl("patch", "pod", about["name"], "--subresource=status", "-p",
                             json.dumps(status))
        said = self.finish(master, 1)
        self.assertNotIn("Warning", said)
        self.assertIn("chunk 8..14 was terminated by Kubernetes (Evicted): node pressure", said)
        self.assertEqual(indexes, ["0", "1", "2", "0"])
        self.assertEqual(json.loads(self.kubectl("get", "jobs", "-ojson"))["items"], [])
        self.assert_as_one_process(words)


if __name__ == "__main__":
    need("kube-apiserver", "kube-controller-manager", "kubectl", "etcd", "openssl")
    main_on_loopback()
