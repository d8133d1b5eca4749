"""The probability of a consistent read by its delay after the write, against a Monte Carlo
simulation of the WARS model (Bailis et al., VLDB 2012) with the paper's LNKD-DISK latencies."""

import random
import unittest

from support import Case

TRIALS = 40_000
RANDOM = random.Random(1)


def ssd():
    return 0.235 * RANDOM.paretovariate(10) if RANDOM.random() < 0.9122 else RANDOM.expovariate(1.66)


def disk():
    return 1.05 * RANDOM.paretovariate(1.51) if RANDOM.random() < 0.38 else RANDOM.expovariate(0.183)


def is_consistent(delay):
    writes = [disk() for _ in range(3)]
    acknowledged = min(write + ssd() for write in writes)
    reads = [(ssd(), ssd(), write) for write in writes]
    request, _, write = min(reads, key=lambda read: read[0] + read[1])
    return acknowledged + delay + request >= write


class Curve(Case):
    def test_the_root_mean_square_error_is_below_half_a_percent(self):
        squares = []
        for delay in (1, 4, 16):
            report = self.report("published/pbs-disk", f"timeline.read.after={delay}ms", f"trials={TRIALS}")
            model = sum(is_consistent(delay) for _ in range(4 * TRIALS)) / (4 * TRIALS)
            squares.append((report["measurements"][0]["value"] - model) ** 2)
        self.assertLess((sum(squares) / len(squares)) ** 0.5, 0.005)


if __name__ == "__main__":
    unittest.main()
