"""A system whose spaces have closed formulas: in its first life, each node but the first sends it one
vote, the highest node first. Node 1 then fails with a word that says which votes came, in order.
With `tiring` it does not fail, and nobody votes after the second run."""

import json
import os
import sys

for line in sys.stdin:
    event = json.loads(line)
    actions = []
    if event["type"] == "start":
        me, votes = event["node"], ""
        actions.append(["reusable"])
        if event["now"] < 1:
            actions.append(["arm", "go", 400 if me == 1 else 60 - 10 * me])
    elif event["type"] == "message":
        votes += "wxyz"[event["from"] - 2]
    elif me != 1:
        if not os.path.exists("second-run"):
            actions.append(["send", 1, "vote", None])
    elif sys.argv[1] == "tiring":
        os.makedirs("second-run" if os.path.exists("first-run") else "first-run", exist_ok=True)
    elif sys.argv[1] == "order":
        actions.append(["fail", f"got <{votes}>"])
    else:
        actions.append(["fail", f"got <{'v' * len(votes)}>"])
    print(json.dumps(actions), flush=True)
