#!/bin/sh
# judge.sh REJOIN FOLDER: holds what `--out sarif` of the program REJOIN writes to the schema of SARIF
# 2.1.0. FOLDER gets the schema and a validator, by npm. Status 77, skipped, where there is no npm, or
# where they are not there and cannot be fetched.
rejoin=$(realpath "$1") folder=$2
mkdir -p "$folder" && folder=$(realpath "$folder") && cd "$(dirname "$0")/../../.." || exit 1
command -v npm >/dev/null || { echo 'skipped: there is no npm'; exit 77; }
[ -d "$folder/node_modules/@microsoft/jest-sarif" ] ||
  timeout 120 npm install --prefix "$folder" --no-save --no-audit --no-fund --ignore-scripts \
    @microsoft/jest-sarif@1.0.0-beta.0 >/dev/null ||
  { echo 'skipped: npm could not fetch the schema'; exit 77; }
rm -f "$folder"/*.sarif
found=$(mktemp -d) || exit 1
trap 'rm -rf "$found"' EXIT
scenario=scenarios/seed/t0-t5.yaml
"$rejoin" run $scenario --out "sarif=$folder/passed.sarif" >/dev/null || exit 1
"$rejoin" run $scenario --no-expect --out "sarif=$folder/failed.sarif" >/dev/null
"$rejoin" fuzz scenarios/fuzz/partition-rejoin.yaml --sync none --runs 20 --no-shrink \
  --save-dir "$found" --out "sarif=$folder/campaign.sarif" >/dev/null
exec node tests/oracles/sarif/judge.cjs "$folder" passed:0 failed:3 campaign:1
