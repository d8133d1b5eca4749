"""Run saved timelines on which a report and the oracle once disagreed.

    saved.py build/quick/rejoin corrected_reports
    saved.py build/quick/rejoin corrected_oracle

In corrected_reports/ the mistake was rejoin's, and in corrected_oracle/ the test's. Each report must
agree with the oracle, and have exactly the verdict and the counts under `x-expected`, including
those that the oracle leaves open. If a change to the simulation moves a count, derive the new one
from `rejoin run FILE --trace`, and check that the run still does what the file's comment says.

The files have the layout of `run.py --show`: one JSON value for each field and each step.
"""

import json
import sys
from pathlib import Path

import compare
import oracle
from run import simulate

COUNTS = [*compare.READ_METRICS, "resurrections", "lost_writes", "unavailable_writes"]


def load(path):
    scenario = {}
    for line in path.read_text().splitlines():
        if line.startswith("  - "):
            scenario["timeline"].append(json.loads(line.removeprefix("  - ")))
        elif line and not line.startswith("#"):
            name, _, value = line.partition(":")
            scenario[name] = json.loads(value or "[]")
    return scenario


def problems(scenario, report, history):
    if report is None:
        return [": ".join(history)]
    found = oracle.judge(scenario, history)
    result = [": ".join(each) for each in compare.disagreements(scenario, found, report)]
    if not found.complete:
        result.append("the run did not reach its final reads")
    reported = {"verdict": report["verdict"]} | {name: report["metrics"][name] for name in COUNTS}
    expected = scenario["x-expected"]
    return result + [f"{name} is {value}, not {expected[name]}"
                     for name, value in reported.items() if value != expected[name]]


def main(binary, directory):
    files = sorted((Path(__file__).parent / directory).glob("*.yaml"))
    if not files:
        sys.exit(f"there are no timelines in {directory}")
    scenarios = [load(file) for file in files]
    results = simulate(Path(binary).absolute(), scenarios)
    failures = [f"{file.name}: {problem}"
                for file, scenario, result in zip(files, scenarios, results, strict=True)
                for problem in problems(scenario, *result)]
    print(*failures, f"{'FAIL' if failures else 'PASS'}: {len(files)} timelines", sep="\n")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
