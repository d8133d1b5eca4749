"""Compare what a cause says about processes, messages, disks and repairs with the trace."""

import re

HOST = r"(?:node|client)-\d+"
A, B = f"(?P<a>{HOST})", f"(?P<b>{HOST})"
T, U = r"(?P<t>\d+\.\d{3})s", r"(?P<u>\d+\.\d{3})s"
CLAUSE = r"(?:(?!\. ).)*?"  # stays within a sentence
SENT = rf"{A} sent (?:it|the \w+) to {B} at {T}"

# A statement, and the lines that the trace must have. A line is `TIME HOST WHAT`.
EVIDENCE = [
    (rf"{A} (?:became|had become|resumed as|had replaced it as) \w+ at {T}", "{t} {a} = BecamePrimary"),
    (rf"{A} stepped down as leader of {CLAUSE} at {T}", "{t} {a} = LostLeadership"),
    (rf"{A} (?:was down from|had been down since|had restarted at) {T}", "{t} {a} = Process(Cr|Ha)"),
    (rf"{A} was down from {T} to {U}", "{u} {a} = ProcessStarted"),
    (rf"{A} had halted at {T}", "{t} {a} = ProcessHalted"),
    (rf"{A} had come back wiped or restored at {T}", "{t} {a} = Disk(Wiped|Restored)"),
    (rf"{A} {CLAUSE}(?:its|their) data was wiped at {T}", r"{t} \S+ = DiskWiped"),
    (rf"restored from a backup without it at {T}", r"{t} \S+ = DiskRestored"),
    (rf"{A} (?:stored|applied) (?:it|the \w+) at {T}", "{t} {a} = RecordWritten.*stored: true"),
    (rf"{A} got (?:it|the \w+) by a repair at {T}", "{t} {a} = RecordWritten.*cause: repair"),
    (rf"{A} appended it to its Raft log at {T}", "{t} {a} = EntryAppended"),
    (rf"{A} stored a hint", " {a} = HintStored"),
    (rf"the hint that {A} kept for it ended at {T}", "{t} {a} = HintEnded"),
    (rf"repair {CLAUSE}that began at {T}", r"{t} \S+ = RepairStarted"),
    (rf"repair {CLAUSE}that ended at {T}", r"{t} \S+ = Repair(Completed|Failed)"),
    (rf"{A} had suspected {B} at {T}", "{t} {a} = HealthChanged.target: {b},.*suspect"),
    (rf"{A} had declared {B} down at {T}", "{t} {a} = HealthCh...ed.target: {b},.*(down|healthy: false)"),
    (rf"{A} removed {B} at {T}", r"{t} \S+ = MemberRemoved.node: {b},"),
    (rf"{A} took over from {B} at {T}", "{t} {a} = Became(Leader|Primary)"),
    (rf"retried it through {A} at {T}", r"{t} {a} from client-\d+: ClientRequest"),
    (rf"out of the in-sync set since {T}", r"{t} \S+ = InSyncChanged"),
    (rf"{A} had restarted on its old disk at {T}", "{t} {a} = ProcessStarted"),
    (rf"the copy of \S+ to {A} that began at {T}", "{t} {a} = RepairStarted"),
    (rf"he map of {T}", r"{t} \S+ = MapApplied"),
    (rf"{SENT}, but the network between them was cut", " {b} x ReplicaWrite from {a} never arrives: cut"),
    (rf"{SENT}, but the message was lost", " {b} x ReplicaWrite from {a} never arrives: los"),
    (rf"{SENT}, which", " {b} from {a}: ReplicaWrite"),
    (rf"essages that {A} exchanged with {B} were lost", r" ({b} [x!] \w+ from {a}|{a} [x!] \w+ from {b}) "),
    (rf"essages from {A} to {B} were cut off", r" {b} [x!] \w+ from {a} "),
    (rf"{A} used an old address", r" x \w+ from {a} never arrives"),
    (rf"{A} answered with a redirect", r"client-\d+ (from {a}: |x \w+ from {a} )"),
]
# The kinds of fault that can do what a statement attributes to a step.
CULPRITS = {
    "were cut off": {"cut", "isolate", "partition"},
    "were lost": {"loss", "bandwidth"},
    "were held back": {"clog"},
    r"were delayed by up to \S+": {"slow-link", "bandwidth", "reorder"},
    "between them was cut": {"cut", "isolate", "partition"},
    r"was wiped at \S+": {"restart", "join"},  # a node that has left joins on an empty disk
    r"behind that of \S+": {"clock-offset", "clock-step", "clock-drift"},
    "paused": {"pause"},
    "for an event": {"slow-cpu"},
    r"the disk of [^.:(]+ needed (?:up to )?\S+": {"slow-disk"},
}


def normalized(trace):
    """Cut times to milliseconds, drop event numbers, and name a moved node by its first address."""
    trace = re.sub(r"(?m)^ *(\d+\.\d{3})\d*s +\d+ +(\S+) +", r"\1 \2 ", trace)
    for node, address in set(re.findall(r"node: (node-\d+), incarnation: \d+, address: (address-\d+)", trace)):
        trace = re.sub(rf"{address}\b", node, trace)
    return trace


def was_synced(trace, node, stored, crashed):
    """Whether the store synced everything that it had written at `stored` before the crash."""
    written = [int(seq) for seq in re.findall(rf"(?m)^{stored} {node} = RecordWritten.* seq: (\d+)", trace)]
    syncs = re.findall(rf"(?m)^(\S+) {node} = StoreDurable.up_to: (\d+)", trace)
    return bool(written) and any(float(stored) < float(at) < float(crashed) and int(up_to) >= max(written)
                                 for at, up_to in syncs)


def has_ended(trace, began, failed):
    """Whether every repair that began at that time was over before the failure."""
    return all(any(float(began) < float(at) < failed for at in
                   re.findall(rf"(?m)^(\S+) {node} = RepairCompleted.partition: {partition},", trace))
               for node, partition in re.findall(rf"(?m)^{began} (\S+) = RepairStarted.partition: ([\w-]+)", trace))


def alone(cause):
    """Versions of the text in which each list of nodes is replaced by one of them."""
    def nth(n):
        return lambda match: (re.findall(HOST, match[0]) * 9)[n]
    return {re.sub(rf"{HOST}(, {HOST})* and {HOST}", nth(n), cause).replace("were down", "was down") for n in range(9)}


def check(cause, trace, kinds, failed):
    """Yield each statement, and whether it is true. `kinds` has the kind of fault of each step."""
    for time in re.finditer(rf"(?:at|from|since|until|of|\ds to) {T}", cause):
        yield time[0], f"\n{time['t']} " in "\n" + trace
    for pattern, line in EVIDENCE:
        for said in {each[0]: each for text in alone(cause) for each in re.finditer(pattern, text)}.values():
            # The cluster may never have learned the new address of a node.
            hosts = {name: rf"({value}|address-\d+)" if name in "ab" else value
                     for name, value in said.groupdict().items()}
            yield said[0], re.search(line.format(**hosts), trace)
    for pattern, able in CULPRITS.items():
        for said in re.finditer(rf"{pattern} \(step (\S+)\)", cause):
            yield said[0], kinds[said[1]] in able
    for said in re.finditer(rf"{A} \w+ (?:it|the \w+)[ a-z]* at {T} and crashed at {U}", cause):
        yield said[0], not was_synced(trace, said["a"], said["t"], said["u"])
    for said in re.finditer(rf"that began at {T} had not ended", cause):
        yield said[0], not has_ended(trace, said["t"], failed)
