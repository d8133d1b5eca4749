"""Check the causes of generated failures against reruns of its own, the trace and the first screen.

    run.py build/quick/rejoin --failures 1000 -j 2 --keep failures

failures.py writes the scenarios, and statements.py compares a cause with the trace.
"""

import argparse
import functools
import json
import multiprocessing
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

import failures
import statements

FILE = "it's a $case.yaml"  # Suggested commands have to quote it.
CURES = {"repair", "backup", "heal"}
MAX_UNEXPLAINED = 0.05


def shell(binary, folder, command):
    path = f"{binary.parent}:{os.environ['PATH']}"
    return subprocess.run(["sh", "-c", command], cwd=folder, env=os.environ | {"PATH": path, "FILE": FILE},
                          capture_output=True, text=True, timeout=300, check=False)


def ended_outages(scenario, injected, trace):
    """Map each plain `restart` of nodes that were all down to the steps that had stopped them."""
    stopped, ended = {}, {}
    labels = iter(injected)
    steps = {step["label"]: step for step in scenario["timeline"]}
    last = {}
    for node, fact, text in re.findall(r"(?m)^\S+ (\S+) \S+ (FaultInjected|Process\w+)(.*)", trace):
        if fact == "FaultInjected":
            step = steps[next(labels)]
            kind = next((kind for kind in ("crash", "restart", "leave", "remove") if kind in step), None)
            targets = step.get(kind, [])
            targets = targets["target"] if isinstance(targets, dict) else targets
            targets = [targets] if isinstance(targets, str) else targets
            is_plain = kind == "restart" and not any(value for name, value in step[kind].items() if name != "target")
            if is_plain and all(each in stopped for each in targets):
                ended[step["label"]] = {stopped[each] for each in targets}
            last |= dict.fromkeys(targets, step["label"])
        elif fact == "ProcessStarted":
            stopped.pop(node, None)
        else:
            stopped[node] = last.get(node) if "Crashed" in fact or "cluster" in text else None
    return ended


def with_only(kept, scenario, report, ended):
    """The scenario without its other faults. It keeps the cures, and lasts as long."""
    times = {row["label"]: row["at_ns"] for row in report["transitions"]}
    removed = {each["label"] for each in report["faults"] if each["fault"] not in CURES} - set(kept) - set(ended)
    removed |= {label for label, stops in ended.items() if stops <= removed}
    steps, ends = [], []
    for step in scenario["timeline"]:
        if step["label"] not in removed:
            steps.append(step)
            continue
        steps.append({name: step[name] for name in ("label", "at", "after") if name in step} | {"wait": True})
        if "for" in step:
            ends.append({"at": f"{times[step['label']] + int(step['for'][:-1]) * 10**9}ns"})
    return scenario | {"timeline": steps + ends}


def order_problems(cause, report):
    """Yield what the cause cites from after its symptom, by its links and by its sentences."""
    symptom = cause["symptom"]["at_ns"]
    violation = next((each for each in report["violations"] if each["invariant"] == cause["failure"]), None)
    if violation and symptom > int(violation["fields"].get("returned_ns", violation["at_ns"])):
        yield "the symptom itself"
    began = {row["label"]: row["at_ns"] for row in report["transitions"]}
    yield from (link for link in cause["links"] if (link["at_ns"] or 0) > symptom)
    yield from (step for step in re.findall(r"step ([\w-]+)", cause["says"]) if began.get(step, 0) > symptom)
    yield from (time for time in re.findall(r"\b(\d+\.\d{3})s", cause["says"]) if round(float(time) * 1000) > symptom // 10**6)


def doubted_steps(cause):
    """Return the steps that a link names, and that the result of the reruns does not confirm."""
    linked = {step for link in cause["links"] for step in link["steps"]}
    unexplained = set(re.findall(r"step ([\w-]+)", cause["says"].partition("They also need")[2]))
    needed = set().union(*cause["minimal_sets"]) if cause["minimal_sets"] else linked
    return linked & unexplained | linked - needed


def examine(binary, offered, keep, is_brief, seed):
    """Return None if the scenario does not fail, or else what was checked and what is wrong."""
    scenario = failures.draw(seed, offered)
    with tempfile.TemporaryDirectory() as folder:
        def rejoin(words):
            return shell(binary, folder, f"{binary.name} {words}")

        Path(folder, FILE).write_text(json.dumps(scenario, indent=1))
        done = rejoin('run "$FILE" --out report.json')
        if done.returncode in (0, 2):
            return None
        if done.returncode != 1:
            return Counter(), [f"exit status {done.returncode}: {done.stderr}"]
        report = json.loads(Path(folder, "report.json").read_text())
        if report["verdict"] == "vacuous":
            return None
        if keep:
            (keep / f"{seed}.yaml").write_text(json.dumps(scenario, indent=1))
            (keep / f"{seed}.txt").write_text(done.stdout)
        counts, wrong = Counter(), []

        def check(topic, holds, subject):
            counts[topic] += 1
            if not holds:
                wrong.append(f"{topic}: {subject}")

        for details in report["cause_details"].values():
            late = list(order_problems(details, report))
            check("causes in order", not late, late)
            check("causes without doubt", not doubted_steps(details), details["says"])
        if is_brief:
            return counts, wrong
        trace = statements.normalized(rejoin('run "$FILE" --trace').stdout)
        kinds = {each["label"]: each["fault"] for each in report["faults"]}
        ended = ended_outages(scenario, kinds, trace)

        @functools.cache
        def broken(kept):
            """None if the timeline is invalid or gets stuck without the other faults."""
            Path(folder, "variant.yaml").write_text(json.dumps(with_only(kept, scenario, report, ended)))
            rerun = json.loads(rejoin("run variant.yaml --format json").stdout or "{}")
            return None if rerun.get("unmet", True) else {each["invariant"] for each in rerun["violations"]}

        failed = {each["invariant"]: each["at_ns"] / 1e9 for each in reversed(report["violations"])}
        names = [*failed, *report["unmet"]] or [report["runs"][0]["says"]]
        counts["unexplained"] = int(any(re.search("is unknown|an observation", report["causes"].get(name, "is unknown"))
                                        for name in names))
        for name, cause in report["causes"].items():
            # A read looks at its copy up to one attempt before it returns.
            for said, holds in statements.check(cause, trace, kinds, failed.get(name, 0) - 0.4):
                check("statements", holds, said)
            sets = report["confirmed"].get(name, [])
            for step in set(re.findall(r"(?<!, in )step ([\w-]+)", cause)) & set(kinds) if sets else []:
                check("blamed faults", any(step in each for each in sets), step)
            for each in map(frozenset, sets if name in failed else []):
                for kept in [each, *(each - {step} for step in each)]:
                    if broken(kept) is None:
                        counts["reruns that cannot be written as a file"] += 1
                    else:
                        check("reruns", (name in broken(kept)) == (kept == each), (name, sorted(each), sorted(kept)))
        head, _, table = done.stdout.partition("\n\n")
        check("screens with a cause", "Why: " in head, head)
        whys = " ".join("".join(re.findall(r"(?m)^Why: .*\n?(?: .*\n?)*", head)).split())
        for step in set(re.findall(r"step ([\w-]+)", whys)) & {row["label"] for row in report["transitions"]}:
            check("steps in the table", re.search(rf"(?m)^  {step} ", table), step)
        times = [float(time) for time in re.findall(r"(?m)^  \S+(?: ends)? +(\d+\.\d{3})s  ", table)]
        check("tables in order", times == sorted(times), times)
        # An untried suggestion may have to simulate weeks.
        for command in re.findall(rf"(?m)^(?:Next|More)(?![^:]*untried)[^:]*: +(.*{binary.name} .*)", done.stdout):
            followed = shell(binary, folder, command)
            check("commands", followed.returncode in (0, 1), (command, followed.stderr))
            if re.search(" --(set|sync) ", command):
                check("cures", followed.returncode == 0, command)
        if seed % 5 == 0:
            found = json.loads(rejoin('explain "$FILE" -j 1 --reseeds 0 --format json').stdout)
            for each in report["confirmed"].get(found["failure"]["name"], []):
                check("sets that explain finds too", each in found["causes"], (each, found["causes"]))
            if found["failure"]["name"] in report["confirmed"]:
                cause = report["cause_details"][found["failure"]["name"]]
                # With its larger budget, `explain` can find further sets.
                if cause["minimal_sets"] == found["cause"]["minimal_sets"]:
                    check("causes that explain repeats", cause == found["cause"], (cause["says"], found["cause"]["says"]))
        return counts, wrong


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=Path, help="the rejoin program")
    parser.add_argument("--failures", type=int, default=30, metavar="N")
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("-j", type=int, default=1, metavar="N", help="processes (default: 1)")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="save the scenarios and first screens here")
    parser.add_argument("--brief", action="store_true", help="check only the order and confirmation of each cause")
    options = parser.parse_args()
    if options.keep:
        options.keep.mkdir(parents=True, exist_ok=True)
    binary = options.binary.absolute()
    seeds = range(options.seed, options.seed + 20 * options.failures)
    totals = Counter(wrong=0)
    with multiprocessing.Pool(options.j) as pool:
        work = functools.partial(examine, binary, failures.load_catalog(str(binary)), options.keep, options.brief)
        for seed, result in zip(seeds, pool.imap(work, seeds), strict=True):
            if result is None:
                continue
            totals.update(result[0], failures=1, wrong=len(result[1]))
            for problem in result[1]:
                print(f"seed {seed}: {problem}", flush=True)
            if totals["failures"] == options.failures:
                break
    print("\n".join(f"{count:6} {topic}" for topic, count in sorted(totals.items())))
    topics = ["causes in order"] + ([] if options.brief else ["statements", "reruns", "steps in the table", "commands"])
    is_thorough = all(totals[topic] >= options.failures / 2 for topic in ["failures", *topics])
    return int(totals["wrong"] > 0 or totals["unexplained"] >= MAX_UNEXPLAINED * options.failures or not is_thorough)


if __name__ == "__main__":
    sys.exit(main())
