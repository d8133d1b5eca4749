# Runs the slowest tests, and the checks that repeat the build in other configurations.
name: nightly

on:
  schedule:
    - cron: "0 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        command:
          - ./dev test --nightly=sanitizers
          - ./dev test --nightly=sources
          - REJOIN_OPTIMIZE_CORE=ON ./dev test --nightly=builds
          - REJOIN_OPTIMIZE_CORE=ON ./dev test --nightly=servers
          - REJOIN_OPTIMIZE_CORE=ON ./dev test --nightly=store
          - REJOIN_BUILD_DIR=build/release ./dev test --all
          - FIRST_SEED=$(date +%y%j)000000 ./dev campaign
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --cap-add=SYS_PTRACE --security-opt seccomp=unconfined # as in test.yml
    timeout-minutes: 360 # for the campaign
    env:
      REJOIN_WERROR: "ON"
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the linters read the history
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ${{ matrix.command }}
