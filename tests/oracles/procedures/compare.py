"""Compare the oracle's findings with the product's JSON report, in both directions.

Each disagreement is a class, which the driver counts, and a sentence.
"""

from bounds import Bounds

READ_METRICS = ["stale_reads", "missing_reads", "non_owner_reads"]


def outside(name, reported, bounds, where=""):
    """The product must report what the oracle proves, and nothing that it disproves."""
    if not bounds.low <= reported <= bounds.high:
        side = "too-low" if reported < bounds.low else "too-high"
        yield f"{name}-{side}", f"{name}{where} is {reported}, not {bounds.low}..{bounds.high}"


def final_row(report):
    return next(row for row in report["transitions"] if row["label"] == "final")


def changed_afterwards(report):
    """Whether the recovery phase, which follows the final reads, changed the data."""
    def data(row):
        return {node: [cell[name] for name in ("keys", "stale_keys", "missing_keys")]
                for node, cell in row["nodes"].items()}
    ends = [row for row in report.get("incidents", []) if row["label"] == "end"]
    return any(data(row) != data(final_row(report)) for row in ends)


def unexpected(scenario, found, report):
    """Failures that are wrong whatever the data is."""
    for violation in report["violations"]:
        if violation["invariant"] not in scenario["check"]:
            yield f"guarantee:{violation['invariant']}", violation["says"]
    for sentence in report["unmet"]:
        yield "unmet", sentence
    verdict, says = report["verdict"], report["runs"][0]["says"]
    if verdict == "unbounded" or (verdict == "unknown" and found.owes_service):
        yield f"verdict-{verdict}", says
    if (verdict == "fail") != bool(report["violations"] or report["unmet"]):
        yield "verdict-unfounded", f"the verdict is {verdict}: {says}"
    lenient = {step.get("label", f"step-{n}") for n, step in enumerate(scenario["timeline"], 1)
               if step.get("may-miss")}
    for fault in report["faults"]:
        if found.owes_service and fault["label"] not in lenient and not fault["did"]:
            yield f"no-effect:{fault['fault']}", f"{fault['label']} had no effect"


def reads(found, report):
    metrics, counts = report["metrics"], found.counts
    total = sum(metrics.get(name, 0) for name in READ_METRICS)
    yield from outside("outdated_reads", total, counts["outdated_reads"])
    if "non_owner_reads" in metrics:
        for name in READ_METRICS:
            yield from outside(name, metrics[name], counts[name])
    yield from outside("resurrections", metrics["resurrections"], counts["resurrections"])


def timeline(found, report):
    row = final_row(report)
    for node, counts in found.nodes.items():
        cell = row["nodes"][node]
        if cell["state"] in ("dead", "offline", "unstarted"):
            yield "state-wrong", f"{node} answers reads, but is shown as {cell['state']}"
        for name, bounds in counts.items():
            yield from outside(f"row-{name}", cell[name], bounds, f" of {node}")


def losses(found, report):
    metrics, counts = report["metrics"], found.counts
    yield from outside("lost_writes", metrics["lost_writes"], counts["lost_writes"])
    if "unavailable_writes" in metrics:
        unavailable = metrics["unavailable_writes"]
        yield from outside("unavailable_writes", unavailable, counts["unavailable_writes"])
        total = metrics["lost_writes"] + unavailable
        yield from outside("writes_not_held", total, counts["writes_not_held"])


def checks(scenario, found, report, settled):
    """Each listed invariant must be violated exactly if the oracle finds what it forbids."""
    counts = found.counts
    forbidden = {
        # Reads through a coordinator are checked only at some levels.
        "no-stale-read": Bounds(counts["outdated_direct_reads"].low, counts["outdated_reads"].high),
        "no-resurrection": counts["resurrecting_reads"],
    }
    if settled:
        forbidden["acknowledged-writes-survive"] = counts["lost_writes"]
        forbidden["replicas-converge"] = counts["unconverged_keys"]
    for name in sorted(forbidden.keys() & scenario["check"]):
        violations = [each for each in report["violations"] if each["invariant"] == name]
        # A store can accept a deleted value for a moment without any client seeing it.
        visible = [each for each in violations if not each["code"].startswith("stored-by")]
        # A cluster that owes no service may go on recovering, and leave a final check open.
        left_open = not found.owes_service and name in report.get("scope", {}).get("undecided", {})
        if forbidden[name].low and not violations and not left_open:
            yield f"missed:{name}", f"the verdict, {report['verdict']}, does not name {name}"
        if visible and not forbidden[name].high:
            yield f"false:{name}", visible[0]["says"]
    if report["verdict"] == "vacuous" and found.owes_service:
        material = {"no-resurrection": "reads_after_delete", "replicas-converge": "comparable_keys"}
        if all(counts[material[name]].low for name in material.keys() & scenario["check"]):
            yield "verdict-vacuous", report["runs"][0]["says"]


def scope(found, report, settled):
    """A PASS must admit the losses and wrong reads that no check covered."""
    if report["verdict"] == "pass" and "scope" in report:
        # A read of a deleted value is reported as a resurrection instead.
        stale = found.counts["stale_reads"].low > found.counts["resurrecting_reads"].high
        for name in ["resurrections"] + ["stale_reads"] * stale + ["lost_writes"] * settled:
            if found.counts[name].low and name not in report["scope"]["uncovered"]:
                yield f"pass-hides:{name}", f"the PASS does not mention its {name}"


def disagreements(scenario, found, report):
    result = list(unexpected(scenario, found, report)) + found.broken
    if found.complete:
        settled = found.steady and not changed_afterwards(report)
        result += reads(found, report)
        result += checks(scenario, found, report, settled)
        result += scope(found, report, settled)
        if found.steady:
            result += timeline(found, report)
        if settled:
            result += losses(found, report)
    return result
