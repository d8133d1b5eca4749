# Runs the regression tests in scenarios/regressions/, then searches scenarios/fuzz for failures.
# A push starts from a seed derived from its commit, so the search can be repeated. The nightly run
# searches for longer, with different seeds each night.
#
# To do the same in another repository, see sim/manual/guides/ci.md.
name: fuzz

on:
  push:
  schedule:
    - cron: "0 3 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The first seed, or a commit hash
        required: false

permissions:
  contents: read

jobs:
  fuzz:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --security-opt seccomp=unconfined # real programs need it for exact replays
    timeout-minutes: 180
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v6
      # The search gets 150 minutes at night and 60 otherwise, which leaves 30 for the build and the
      # regression tests. Each file takes up to twice max-time: once to search and once to shrink.
      - name: Divide the time among the files
        id: time
        env:
          MINUTES: ${{ github.event_name == 'schedule' && 150 || 60 }}
        run: |
          set -- scenarios/fuzz/*.yaml
          echo "per-file=$((MINUTES * 60 / (2 * $#)))s" >>"$GITHUB_OUTPUT"
      - uses: ./.github/actions/rejoin
        with:
          run: scenarios/seed/t0-t5.yaml scenarios/regressions/*.yaml
          scenarios: scenarios/fuzz/*.yaml
          seed: ${{ github.event.inputs.seed }}
          max-time: ${{ steps.time.outputs.per-file }}
          args: --out jsonl=results/fuzz/seeds.jsonl
