# Searches for outages that break the store. OWNER/rejoin is the repository of rejoin on GitHub.
# GitHub deletes the saved failures after 7 days without a run. To keep one, commit its shrunk.yaml
# and name it in the action's input `run`.
on: push
jobs:
  rejoin:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --security-opt seccomp=unconfined # real programs need it for exact replays
    steps:
      - uses: actions/checkout@v6
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates @PACKAGES@
      - run: @BUILD@
      - uses: OWNER/rejoin/.github/actions/rejoin@main
        with:
          scenarios: scenario.yaml
