# Runs `./dev test` on three Linux distributions.
name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        image: ["debian:12", "ubuntu:24.04", "fedora:latest"]
    runs-on: ubuntu-latest
    container:
      image: ${{ matrix.image }}
      # One test traces a real program and turns off its address space randomization. --init reaps
      # orphaned processes, which would otherwise remain as zombies.
      options: --init --cap-add=SYS_PTRACE --security-opt seccomp=unconfined
    timeout-minutes: 30
    steps:
      # ./dev installs everything else.
      - name: Install git
        if: matrix.image != 'fedora:latest'
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - name: Install the dependencies
        if: matrix.image == 'fedora:latest'
        run: >-
          dnf install -y --setopt=install_weak_deps=False
          gcc-c++ cmake ninja-build mold micromamba python3 git diffutils findutils procps-ng util-linux
          boost-devel cli11-devel eigen3-devel elfutils-devel expected-devel fmt-devel json-devel range-v3-devel sqlite-devel
          cmark-gfm-devel re2-devel utf8proc-devel xxhash-devel yaml-cpp-devel doctest-devel
          libarchive-devel openssl-devel libnghttp2-devel protobuf-devel libmongocrypt-devel zlib-devel
      - name: Install RapidCheck from conda-forge
        if: matrix.image == 'fedora:latest'
        run: |
          micromamba create -y -p /opt/rapidcheck -c conda-forge --no-deps rapidcheck
          echo rapidcheck_ROOT=/opt/rapidcheck >>"$GITHUB_ENV"
      - uses: actions/checkout@v6
      # The checkout belongs to the runner's user, and the container runs as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ./dev test
        env:
          # Debian 12 has the compiler whose warnings the project keeps at zero.
          REJOIN_WERROR: ${{ matrix.image == 'debian:12' && 'ON' || 'OFF' }}
