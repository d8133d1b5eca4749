"""A system whose spaces have closed formulas: in its first life, each node but the first sends it one
vote, the highest node first. Node 1 then fails with a word that says which votes came, in order.
With `tiring` it does not fail, and nobody votes once counting is over and `saved` is there."""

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
        if sys.argv[1] != "tiring" or not os.path.exists("saved"):
            actions.append(["send", 1, "vote", None])
    elif sys.argv[1] == "order":
        actions.append(["fail", f"got <{votes}>"])
    elif sys.argv[1] == "number":
        actions.append(["fail", f"got <{'v' * len(votes)}>"])
    print(json.dumps(actions), flush=True)
