"""Measures the processor time of one operation on a single etcd, for each way of reaching it.

Each way has a short and a long run, which write keys and read them back, and only their difference counts.
The total includes etcd and the simulator. For the client's share, `perf` samples the stacks of both runs
again, and counts the samples in the client's code, with all that it calls, or in the driver's process.
The simulator's work for the driver's system calls is left out, so the driver's share is a lower bound.
"""

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from datetime import date, timedelta
from pathlib import Path
from statistics import median

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
FIND_ETCD = '. tests/e2e/servers/rig.sh; bring etcd-server || { echo "$unavailable" >&2; exit 1; }; guests_find'
PROGRAM = ("etcd --data-dir {data}/etcd --cert-file cert.pem --key-file key.pem "
           "--listen-client-urls http://{address}:2379,https://{address}:2479 "
           "--advertise-client-urls http://{address}:2379")
CERTIFICATE = ("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=node-1 "
               "-addext subjectAltName=DNS:node-1,IP:10.0.0.1 -keyout key.pem -out cert.pem")
# A stack may be cut off, so the libraries that only the client uses count by themselves.
CLIENT = re.compile(r"real::(Caller|Sender|Connections|ClientProgram)::|sim::wire::|google::protobuf::"
                    r"|libssl|libnghttp2|/python3")
SHORT_KEYS = 10
PERIOD_US = 250
ROUNDS = 3
HOT_SPOTS = 40
RATIO_MAX = 3
ALL = ""


@dataclass
class Cost:
    """Of one operation."""
    client_us: float
    total_us: float
    functions_us: dict[str, float]  # of the client, with their callees, the most costly first


def http(port: int) -> dict[str, object]:
    return {"read": {"request": f'POST :{port}/v3/kv/range {{"key": "{{key:base64}}"}}', "output": "/kvs/0/value",
                     "encoding": "base64"},
            "write": f'POST :{port}/v3/kv/put {{"key": "{{key:base64}}", "value": "{{value:base64}}"}}'}


def grpc(port: int) -> dict[str, object]:
    return {"proto": "kv.proto",
            "read": {"request": f'grpc :{port} etcdserverpb.KV/Range {{"key": {{key}}}}', "output": "/kvs/0/value"},
            "write": f'grpc :{port} etcdserverpb.KV/Put {{"key": {{key}}, "value": {{value}}}}'}


TLS: dict[str, object] = {"tls": {"ca": "cert.pem"}}
WAYS: dict[str, dict[str, object]] = {
    "HTTP": http(2379), "HTTPS": http(2479) | TLS, "gRPC": grpc(2379), "gRPC with TLS": grpc(2479) | TLS,
    "Python driver": {"client": "/usr/bin/python3 driver.py"}}


def scenario(system: dict[str, object], keys: int) -> str:
    each = {"keys": f"key-1..key-{keys}", "via": "node-1"}
    return json.dumps({
        "format": 1,
        "cluster": {"nodes": 1, "system": system},
        "timeline": [{"label": "write", "at": "5s", "write": each, "expect": "ok"},
                     {"label": "read", "read": each, "expect": "value"}],
        "check": ["linearizable"]})


def run(command: list[str], work: Path) -> float:
    """Returns the processor time in microseconds."""
    with (work / "report.txt").open("w") as output:
        child = subprocess.Popen(command, cwd=work, stdout=output, stderr=subprocess.STDOUT)
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    if child.returncode != 0:
        sys.exit(f"{' '.join(command)}:\n{(work / 'report.txt').read_text()}")
    return float(usage.ru_utime + usage.ru_stime) * 1e6


def client_samples(command: list[str], work: Path) -> Counter[str]:
    """Counts the client's samples under ALL, and under each function that the client was in."""
    run(["perf", "record", "-N", "-e", "cpu-clock", "-c", str(PERIOD_US * 1000), "--call-graph", "dwarf", "-m", "16M",
         *command], work)
    text = subprocess.check_output(["perf", "script", "--no-inline", "-F", "ip,sym,dso"], cwd=work, text=True)
    samples: Counter[str] = Counter()
    for stack in text.split("\n\n"):
        if frames := list(CLIENT.finditer(stack)):
            inner = stack[:frames[-1].end()] + stack[frames[-1].end():].partition("\n")[0]
            samples.update({ALL, *re.findall(r"(?m)^\s*\w+ ([^[].*) \(", inner)})
    return samples


def measure(rejoin: str, system: dict[str, object], keys: int, work: Path) -> Cost:
    command = [rejoin, "run", "scenario.yaml"]
    totals, samples = [], []
    for count in (SHORT_KEYS, keys):
        (work / "scenario.yaml").write_text(scenario(system, count))
        totals.append(run(command, work))
        samples.append(client_samples(command, work))
    operations = 2 * (keys - SHORT_KEYS)
    parts = {name: count * PERIOD_US / operations for name, count in (samples[1] - samples[0]).most_common()}
    if ALL not in parts:
        sys.exit("perf found no samples of the client; use more --keys, and a program with symbols")
    return Cost(parts.pop(ALL), (totals[1] - totals[0]) / operations, parts)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rejoin")
    parser.add_argument("--keys", type=int, default=1500, help="of the long run (default: 1500)")
    parser.add_argument("--hot-spots", action="store_true", help="list the client's functions, with their callees")
    flags = parser.parse_args()
    if flags.keys <= SHORT_KEYS:
        parser.error(f"--keys must be more than {SHORT_KEYS}")
    common = {"program": PROGRAM, "date": str(date.today() + timedelta(days=2)),  # after the certificate's start
              "environment": subprocess.check_output(["bash", "-c", FIND_ETCD], cwd=ROOT, text=True).strip()}
    costs: dict[str, list[Cost]] = {name: [] for name in WAYS}
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        shutil.copy(HERE / "driver.py", work)
        shutil.copy(ROOT / "scenarios/real/etcd/kv.proto", work)
        run(CERTIFICATE.split(), work)
        # The ways take turns, so that a busy spell of the machine affects all of them.
        for number in range(1, ROUNDS + 1):
            print(f"round {number} of {ROUNDS}", file=sys.stderr)
            for name, way in WAYS.items():
                costs[name].append(measure(os.path.abspath(flags.rejoin), common | way, flags.keys, work))
    client = {name: median(cost.client_us for cost in each) for name, each in costs.items()}
    print("Microseconds per operation, as medians:\n")
    print("| Way | Client | Range | Ratio to HTTP | Total |\n|---|--:|--:|--:|--:|")
    for name, each in costs.items():
        each.sort(key=lambda cost: cost.client_us)
        print(f"| {name} | {client[name]:.0f} | {each[0].client_us:.0f} to {each[-1].client_us:.0f} "
              f"| {client[name] / client['HTTP']:.1f} | {median(cost.total_us for cost in each):.0f} |")
        for function, us in list(each[ROUNDS // 2].functions_us.items())[:HOT_SPOTS if flags.hot_spots else 0]:
            print(f"{us:8.1f}  {function[:100]}")
    limit = min(RATIO_MAX * client["HTTP"], client.pop("Python driver"))
    missed = ", ".join(name for name, cost in client.items() if cost > limit)
    print(f"\nThe target is {RATIO_MAX} times plain HTTP or less, and no more than the driver:",
          f"missed by {missed}." if missed else "met.")


if __name__ == "__main__":
    main()
