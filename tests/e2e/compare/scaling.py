"""Scaled runs estimate full-size runs: to within 10% for bytes, and 25% for times."""

import statistics
import unittest

from questions import sample
from recommendations import Case
from scaling_errors import measure

SHAPES = {
    "a full copy over a slow network": """
cluster: { nodes: 3, clients: 4, partitions: 64, replication: 3 }
network: { bandwidth: 20MB }
sync: rejoin-sync
preload: { keys: key-1..key-100000, value-size: 8KiB }
""",
    "Merkle trees in three zones": """
cluster: { nodes: 6, clients: 4, partitions: 128, replication: 3, placement: zone-aware }
topology:
  sites: { a: node-1..node-2, b: node-3..node-4, c: node-5..node-6 }
  links: [{ between: [a, b], latency: 40ms }, { between: [b, c], latency: 40ms }, { between: [a, c], latency: 40ms }]
sync: { merkle: { period: 1m } }
preload: { keys: key-1..key-200000, value-size: 100B }
""",
    "throttled hints": """
cluster: { nodes: 3, clients: 4, partitions: 16, replication: 3 }
sync: { hinted-handoff: { throttle: 32KiB } }
preload: { keys: key-1..key-50000, value-size: 1KiB }
""",
    "a primary's log over a slow network": """
cluster: { nodes: 3, clients: 4, partitions: 32, replication: 3 }
network: { receive-bandwidth: 2MB }
replicate: primary
preload: { keys: key-1..key-50000, value-size: 16KiB }
""",
    "primaries in three zones": """
cluster: { nodes: 12, clients: 4, partitions: 128, replication: 3, placement: zone-aware }
topology:
  sites: { a: node-1..node-4, b: node-5..node-8, c: node-9..node-12 }
  links: [{ between: [a, b], latency: 1ms }, { between: [b, c], latency: 1ms }, { between: [a, c], latency: 1ms }]
network: { receive-bandwidth: 500kB }
sync: kafka
preload: { keys: key-1..key-50000, value-size: 4KiB }
""",
}
OUTAGE = """
membership: { remove-after: never }
raft: { heartbeat: 500ms, election: 1s..2s }
versions: timestamp
client: { write: quorum, read: quorum, cached-map: true }
timeline:
  - { at: 10s, workload: { for: 2m, rate: 10/s, clients: 4 } }
  - { crash: node-3 }
  - { workload: { for: 10m, rate: 10/s, clients: 4 } }
  - { restart: node-3 }
  - { workload: { for: 3m, rate: 10/s, clients: 4 } }
check: [replicas-converge]
"""
TOLERANCES = {"repair_bytes": 0.1, "outage_day_bytes": 0.1, "foreground_bytes": 0.1, "disk_bytes": 0.1,
              "disk_read_bytes": 0.1, "bytes": 0.1, "cross_zone_bytes": 0.1, "redundant_after_ns": 0.25}


class Scaling(Case):
    def test_estimates_are_close(self):
        for name, shape in sample(list(SHAPES.items())):
            full = self.passing(shape + OUTAGE)["metrics"]
            scaled = [self.passing(shape + OUTAGE, "preload.scale=8", f"seed={seed}")["metrics"] for seed in range(1, 7)]
            for metric, tolerance in TOLERANCES.items():
                if metric == "cross_zone_bytes" and "topology" not in shape:
                    continue
                error = statistics.median(each[metric] for each in scaled) / full[metric] - 1
                print(f"{name}: {metric}: {error:+.1%}")
                with self.subTest(shape=name, metric=metric):
                    self.assertLessEqual(abs(error), tolerance)

    def test_generated_questions_keep_their_winner(self):
        for number in sample([1, 3, 4, 5, 17]):  # one of each kind
            best, winners, pairs = measure(number)
            self.assertIn(best, winners, number)
            for (name, metric), (estimate, truth) in pairs.items():
                self.assertAlmostEqual(estimate / truth, 1, delta=TOLERANCES.get(metric, 0.1), msg=(number, name, metric))

    def test_parallel_copies_keep_their_speed_when_a_record_outweighs_a_chunk(self):
        shape = "cluster: { nodes: 3, clients: 4, partitions: 16 }\nnetwork: { latency: 5ms }\nsync: rejoin-sync\n" \
                "preload: { keys: key-1..key-100000, value-size: 2KiB }"
        for setting in "fetch.in-flight=1", "fetch.in-flight=4":
            full, scaled = (self.passing(shape + OUTAGE, setting, f"preload.scale={scale}")["metrics"]["redundant_after_ns"]
                            for scale in (1, 64))
            self.assertAlmostEqual(scaled / full, 1, delta=0.25)

    def test_probes_for_hints_grow_with_the_peers_of_a_node(self):
        hints = ("sync=hinted-handoff", "preload.keys=key-1..key-20000", "timeline.steady.workload.for=1s",
                 "timeline.outage.workload.for=30m", "timeline.repair.workload.for=1m")
        full, *scaled = (self.passing("compare/production", *hints, f"preload.scale={scale}", f"seed={seed}")["metrics"]["repair_bytes"]
                         for seed, scale in enumerate([1] + 6 * [16], 1))
        self.assertAlmostEqual(statistics.median(scaled) / full, 1, delta=0.1)


if __name__ == "__main__":
    unittest.main()
