# Injects faults while clients read and write, and checks for lost writes and stale reads.
format: 1
extends: builtin:servers/linearizable.yaml
cluster:
  nodes: 1
  system:
    program: "/usr/bin/python3 -S kv.py 8001"
    ready: ":8001"
    read: "GET :8001/{key}"
    write: "PUT :8001/{key} {value}"
    # MISSING: without `remove`, deletes are not tested.
    # remove: "DELETE :8001/{key}"
nemesis:
  # Remove the faults that your system does not claim to survive.
  # There are also: clock-skew, disk-errors, corruption, splits, scale-out, scale-in, replacements.
  # Add any-filesystem if a power loss must also be safe on file systems that keep less
  # unsynced data than ext4 does, such as XFS and btrfs.
  tolerates: [kills, cluster-kills, power-loss, cluster-power-loss, stops, pauses,
    partitions, delays, slow-disks]
  value-size: 1100KiB
# `rejoin fuzz` begins with a checkup of short incidents, as far as `tolerates` allows.
incidents: standard
check: [linearizable, last-reads-answered]
