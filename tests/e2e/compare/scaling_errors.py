"""Measures scaled comparisons against full-size ones: scaling_errors.py REJOIN FIRST COUNT."""

import collections
import sys

from questions import KINDS, answer, medians, question

TOLERANCES = {"repair_bytes": 0.1, "outage_day_bytes": 0.1, "total_day_bytes": 0.1, "redundant_after_ns": 0.25}


def measure(number):
    """Returns the scaled winner, the full-size winners, and both medians of each candidate and metric."""
    scaled, full = answer(question(number)), answer(question(number), "preload.scale=1")
    pairs = {(name, metric): (medians(scaled, metric).get(name, 0), truth)
             for metric in TOLERANCES for name, truth in medians(full, metric).items() if truth != 0}
    return scaled["recommendations"][0]["best"], full["recommendations"][0]["winners"] or [None], pairs


def main(first, count):
    errors = collections.defaultdict(list)
    right = clear = 0
    for number in range(first, first + count):
        best, winners, pairs = measure(number)
        right += best in winners
        clear += len(winners) == 1 and winners != [None]
        print(f"{number} ({KINDS[number % len(KINDS)]}): {best}; at full size {winners}", flush=True)
        for (name, metric), (estimate, truth) in pairs.items():
            errors[metric].append(abs(estimate / truth - 1))
            if errors[metric][-1] > TOLERANCES[metric]:
                print(f"  {name}: {metric} is {estimate:,} instead of {truth:,} ({estimate / truth - 1:+.0%})")
    print(f"{right} of {count} winners are right; {clear} questions have a single winner")
    for metric, found in errors.items():
        found.sort()
        within = sum(each <= TOLERANCES[metric] for each in found)
        print(f"{metric}: median {found[len(found) // 2]:.1%}, 90th percentile {found[len(found) * 9 // 10]:.1%}, "
              f"worst {found[-1]:.0%}; {within} of {len(found)} within {TOLERANCES[metric]:.0%}")


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]))
