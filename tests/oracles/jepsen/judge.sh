#!/bin/sh
# judge.sh HISTORIES RUNS own|checkers: has judge.clj judge the histories that the program HISTORIES
# writes. Status 77, skipped, where there is no Java, no Clojure, or (checkers) no Knossos and Elle.
# REJOIN_JEPSEN is a class path that has them; without it Clojure is taken from where Maven puts it.
histories=$1 runs=$2 by=$3
cd "$(dirname "$0")" || exit 1
command -v java >/dev/null || { echo 'skipped: there is no java'; exit 77; }
newest() { find "$HOME/.m2/repository/org/clojure/$1" -name "$1-*.jar" 2>/dev/null | sort -V | tail -n 1; }
path=${REJOIN_JEPSEN:-$(newest clojure):$(newest spec.alpha):$(newest core.specs.alpha)}
[ "$path" != :: ] ||
  { echo 'skipped: mvn dependency:get -Dartifact=org.clojure:clojure:1.12.0 was never run'; exit 77; }
"$histories" "$runs" edn | java -cp "$path" clojure.main judge.clj "$by"
