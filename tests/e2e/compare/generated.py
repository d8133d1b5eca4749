"""On random questions, metrics follow from the trace and move in the right direction."""

import collections
import json
import math
import re
import unittest
from decimal import Decimal

from questions import answer, medians, output, question, sample

Operation = collections.namedtuple("Operation", "id kind key began ended result observed")
ENDED = re.compile(r'([\d.]+)s .*= Operation(?:Returned|Abandoned)\{operation: \{id: (\S+), kind: (\w+), key: "(.*?)"'
                   r".*invoked: (\S+), returned: (\S+), result: ([^,]+), observed: \[(.*?)\]")
STORED = re.compile(r"([\d.]+)s +\d+ +(\S+) += RecordWritten.*origin: (\S+), .*stored: true, .*cause: (\w+)")
SECOND = 10**9


def nanoseconds(text):
    return int(Decimal(text.removesuffix("s")) * SECOND)


def operations_in(trace):
    found = (ENDED.match(line.lstrip()) for line in trace.splitlines())
    return [Operation(m[2], m[3], m[4], nanoseconds(m[5]), nanoseconds(m[1] if m[6] == "none" else m[6]), m[7], m[8])
            for m in found if m]


def has_failed(operation):
    return operation.result in ("no answer", "unavailable")


def unavailable_time(operations):
    spans, last = [], {}
    for each in operations:
        client = each.id.split("/")[0]
        before, last[client] = last.get(client), each
        if not has_failed(each):
            spans.append((each.began + SECOND, each.ended))
        else:
            spans.append((before.ended if before and has_failed(before) else each.began, each.ended))
    total = covered = 0
    for start, end in sorted(span for span in spans if span[0] < span[1]):
        total += max(0, end - max(start, covered))
        covered = max(covered, end)
    return total


def service_in(trace):
    operations = operations_in(trace)
    served = [each for each in operations if not has_failed(each)]
    length = max(each.ended for each in operations) - min(each.began for each in operations)
    out = {"operations": len(operations), "failed_operations": len(operations) - len(served),
           "acknowledged_writes": sum(each.kind != "read" for each in served),
           "operations_per_s": len(served) * SECOND / length, "unavailable_ns": unavailable_time(operations)}
    for kind in "read", "write":
        times = sorted(each.ended - each.began for each in served if (each.kind == "read") == (kind == "read"))
        for percent in 50, 99:
            out[f"{kind}_latency_p{percent}_ns"] = times[math.ceil(len(times) * percent / 100) - 1]
    for name, fact in ("hints_stored", "HintStored"), ("repairs_started", "RepairStarted"), ("repairs_failed", "RepairFailed"):
        out[name] = trace.count(f"= {fact}{{")
    return out


def traffic_in(perfetto):
    out = collections.Counter()
    for event in json.loads(perfetto)["traceEvents"]:
        if "bytes" in event.get("args", {}) and " to " in event["name"]:
            for prefix in "", event["cat"] + "_":
                out[prefix + "bytes"] += event["args"]["bytes"]
                out[prefix + "messages"] += 1
    return out


def small(number):
    scenario = question(number)
    scenario["preload"] |= {"keys": "key-1..key-1000", "scale": 1}
    scenario["timeline"][0]["workload"]["rate"] = "8/s"
    scenario["sync"] = next(iter(scenario["candidates"]))
    return scenario


class Generated(unittest.TestCase):
    def test_metrics_follow_from_the_trace(self):
        failures = 0
        for number in range(10):
            scenario = small(number)
            if number % 2:
                scenario["client"]["write"] = "all"
            metrics = json.loads(output("run", scenario, "--format", "json"))["metrics"]
            failures += metrics["failed_operations"]
            derived = service_in(output("run", scenario, "--trace")) | traffic_in(output("run", scenario, "--out", "perfetto=-"))
            self.assertIn("foreground_bytes", derived)
            for name, value in derived.items():
                with self.subTest(question=number, metric=name):
                    # The trace gives the end of a timeout in microseconds, and rates are integers.
                    slack = {"unavailable_ns": 100_000, "operations_per_s": 1}.get(name, 0)
                    self.assertAlmostEqual(metrics[name], value, delta=slack)
        self.assertGreater(failures, 0)

    def test_redundancy_returns_with_the_last_repaired_record(self):
        for number in 0, 1, 5, 6, 10, 11:
            scenario = small(number)
            load, fault = scenario["timeline"]
            back = (40 + int(fault.get("for", "0s")[:-1])) * SECOND
            load["workload"]["for"] = f"{back // SECOND - 12}s"
            stored = (STORED.match(line.lstrip()) for line in output("run", scenario, "--trace").splitlines())
            last = max(nanoseconds(each[1]) for each in stored if each)
            metrics = json.loads(output("run", scenario, "--format", "json"))["metrics"]
            self.assertAlmostEqual(metrics["redundant_after_ns"], last - back, delta=1000, msg=number)

    def assert_no_worse(self, number, metric, better, worse, noise):
        scenario = question(number)
        del scenario["timeline"][0]["workload"]["mix"]  # Deletes would leave less to copy after a longer outage.
        low, high = (medians(answer(scenario, setting, seeds=3), metric) for setting in (better, worse))
        self.assertTrue(high)
        for name, value in high.items():
            self.assertLessEqual(low[name], value * 1.02 + noise, (number, name))

    def test_more_bandwidth_never_lengthens_a_repair(self):
        for number in sample([0, 1, 2, 3, 5, 6]):
            self.assert_no_worse(number, "redundant_after_ns", "network.bandwidth=100MB", "network.bandwidth=5MB", SECOND / 10)

    def test_a_shorter_outage_never_costs_more(self):
        for number in sample([0, 2, 5, 7, 10, 15]):
            self.assert_no_worse(number, "outage_bytes", "timeline.fault.for=20s", "timeline.fault.for=80s", 0)


if __name__ == "__main__":
    unittest.main()
