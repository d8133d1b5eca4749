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
      - run: >-
          apt-get update && apt-get install -y --no-install-recommends ca-certificates git g++ cmake
          ninja-build libboost-dev libeigen3-dev librange-v3-dev libyaml-cpp-dev libcli11-dev
          libfmt-dev libre2-dev libsqlite3-dev libutf8proc-dev libcmark-gfm-dev libcmark-gfm-extensions-dev
          nlohmann-json3-dev libexpected-dev libxxhash-dev libarchive-dev libssl-dev
          libnghttp2-dev libprotobuf-dev libprotoc-dev libmongocrypt-dev zlib1g-dev
      - run: git clone --depth 1 https://github.com/OWNER/rejoin /tmp/rejoin
      - run: cmake -G Ninja -B build -DREJOIN=/tmp/rejoin && cmake --build build
      - uses: OWNER/rejoin/.github/actions/rejoin@main
        with:
          scenarios: scenario.yaml
          program: build/store
