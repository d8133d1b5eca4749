"""resources.py REJOIN: resources-are-bounded finds leaks and needless traffic of an unmodified program."""

import shutil
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import Case

NAME = "resources-are-bounded"
LIMITS = "{ traffic-factor: 10, resends-per-minute: 20 }"
RESTARTS = "\n".join(f"  - {{ at: {at}s, crash: {{ target: node-2, of: process }}, for: 1s }}" for at in (5, 10, 15))
RESTARTS += "\n  - { at: 20s, wait: true }"
OUTAGE = """  - { at: 12s, crash: { target: node-2, of: process }, for: 20s }
  - { at: 55s, wait: true }"""


def scenario(behaviour, steps, limits=LIMITS):
    return f"""
cluster:
  nodes: 2
  system:
    program: python3 -S server.py {behaviour} {{others}}
    read: "GET :8080/{{key}}"
    write: "PUT :8080/{{key}} {{value}}"
timeline:
  - {{ at: 2s, write: key-1..key-4 }}
{steps}
check: [{NAME}: {limits}]
"""


class Server(Case):
    def file(self, text):
        path = super().file(text)
        shutil.copy(Path(__file__).with_suffix("") / "server.py", path.parent)
        return path

    def fails(self, text, code, words):
        violations = self.report(text)["violations"]
        self.assertEqual([each["code"] for each in violations], [code])
        self.assertIn(words, violations[0]["says"])


class Mistakes(Server):
    def test_a_descriptor_leak_needs_no_limits(self):
        self.fails(scenario("leaks-descriptors", RESTARTS, "{}"), "descriptor-leak", "over 48 restarts")

    def test_a_retry_storm(self):
        self.fails(scenario("storms", OUTAGE), "retry-storm", "attempts to connect")

    def test_an_endless_resend(self):
        self.fails(scenario("resends", OUTAGE), "endless-resend", "`resends-per-minute` (20)")

    def test_a_correct_server_and_a_bounded_pool_pass(self):
        self.passing(scenario("correct", OUTAGE))
        self.passing(scenario("pools", RESTARTS))

    def test_settings_without_an_effect_are_rejected(self):
        self.rejected("without `traffic-factor`", scenario("correct", OUTAGE, "{ traffic-floor: 5 }"))
        self.rejected("is 0", scenario("correct", OUTAGE, "{ traffic-factor: 0 }"))
        self.rejected("idle-cluster-is-quiet", f"timeline: [write: key-1]\ncheck: [{NAME}]")


class Lookalikes(Server):
    def test_other_leaks(self):
        self.fails(scenario("leaks-threads", RESTARTS), "thread-leak", "when node-2 restarts")
        self.fails(scenario("leaks-attempts", OUTAGE), "descriptor-leak", "while node-2 is down")

    def test_descriptors_and_threads_that_are_released_late_pass(self):
        self.passing(scenario("closes-late", RESTARTS))
        self.fails(scenario("closes-late", RESTARTS, "{ released-within: 10s }"), "descriptor-leak", "rest of 10s")

    def test_a_power_loss_leaves_connections_behind_unless_they_have_keepalive(self):
        power_losses = RESTARTS.replace("process", "machine")
        self.fails(scenario("lacks-keepalive", power_losses), "descriptor-leak", "only TCP keepalive")
        self.passing(scenario("correct", power_losses))

    def test_a_burst_of_retries_passes(self):
        self.passing(scenario("bursts", OUTAGE))

    def test_messages_are_checked_only_against_limits(self):
        self.passing(scenario("storms", OUTAGE, "{}"))
        self.passing(scenario("resends", OUTAGE, "{ traffic-factor: 10 }"))

    def test_a_periodic_full_sync_can_be_allowed(self):
        self.passing(scenario("syncs-seldom", OUTAGE))
        self.assertEqual(self.broken(scenario("syncs-often", OUTAGE)), {NAME})
        self.passing(scenario("syncs-often", OUTAGE, "{ resends-per-minute: 60 }"))


unittest.main()
