"""Over the failures of random configurations, nearly every cause is known, and each is in the trace."""

import json
import re
import unittest

from support import rejoin

CHECKS = "check=[no-stale-read, acknowledged-writes-survive, replicas-converge, last-reads-answered]"
UNSAFE = "features.aim.anything.weight=1000"  # the other configurations seldom fail
NODE, TIME = r"(?P<node>node-\d+)", r"(?P<time>\d+\.\d{3})s"
FACTS = {
    rf"{NODE} (?:became|had become|resumed as|had replaced it as) \w+ at {TIME}": "BecamePrimary",
    rf"{NODE} (?:was down from|had been down since) {TIME}": "Process",
    rf"{NODE} (?:stored|applied|got) (?:it|the \w+)(?: by a repair)? at {TIME}": "RecordWritten",
}


class RandomCauses(unittest.TestCase):
    def test_causes(self):
        causes = []
        for seed in range(1, 301):
            words = ("run", "everything", "--seed", seed, "--set", CHECKS, "--set", UNSAFE)
            report = json.loads(rejoin(*words, "--format", "json").stdout)
            found = [report["causes"].get(name, "unknown") for name in {each["invariant"] for each in report["violations"]}]
            causes += found
            trace = rejoin(*words, "--trace").stdout if found else ""
            times = set(re.findall(r"(?m)^ *(\d+\.\d{3})", trace))
            explained = rejoin("explain", *words[1:], "--reseeds", 0, "-v").stdout if found and seed <= 60 else ""
            for cause in found + [" ".join(each.split()) for each in re.findall(r"(?m)^ *Cause: .*\n(?: +[^ \n].*\n)*", explained)]:
                instants = set(re.findall(TIME + "(?! behind| ahead)", cause))  # an offset of a clock is no instant
                self.assertEqual(instants - times, set(), (seed, cause))
                for pattern, fact in FACTS.items():
                    for said in re.finditer(pattern, cause):
                        line = rf"{said['time']}\d*s +\d+ +({said['node']}|address-\d+) += {fact}"
                        self.assertTrue(re.search(line, trace), (seed, said[0]))
        unknown = [cause for cause in causes if "unknown" in cause]
        print(f"{len(unknown)} of {len(causes)} causes are unknown")
        self.assertGreater(len(causes), 60)
        self.assertLess(len(unknown), 0.05 * len(causes), unknown)


unittest.main()
