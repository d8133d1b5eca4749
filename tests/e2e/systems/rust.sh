#!/usr/bin/env bash
# rust.sh REJOIN: a library that uses the Rust bindings of `rejoin init` serves transactions.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
rustc --edition 2021 --crate-type cdylib -D warnings -o "$work/libbank.so" "$(dirname "$0")/bank.rs"
cat > "$work/bank.yaml" << 'END'
format: 1
cluster: { nodes: 1, system: { library: ./libbank.so } }
timeline: [{ workload: { model: bank, operations: 50 } }]
check: [balances-add-up]
END
"$1" run "$work/bank.yaml"
"$1" run "$work/bank.yaml" --set cluster.system.settings.leaks=true \
  --set 'expect.violates=[balances-add-up]'
