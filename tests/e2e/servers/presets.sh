#!/usr/bin/env bash
# presets.sh REJOIN SYSTEM: compares a preset with the real program, which runs with its default timers.
# SYSTEM is redis, postgres, kafka, mongodb or memberlist. This script installs it, and presets_agree.py
# measures it. See rig.sh for seeds and skips.
set -uo pipefail
usage() {
  echo 'usage: presets.sh REJOIN redis|postgres|kafka|mongodb|memberlist'
  exit 2
}
[ $# -eq 2 ] || usage
rejoin=$(realpath "$1")
system=$2
here=$(realpath "$(dirname "$0")")
. "$(dirname "$0")/rig.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
need_tracing

need() { # TOOL...
  local tool
  for tool in "$@"; do command -v "$tool" > /dev/null || skip "$tool is not installed"; done
}

use_packages() { # PACKAGE...
  bring "$@" || skip "$unavailable"
  environment=$(guests_find)
}

enter_example() { # NAME
  "$rejoin" init --system "$1" > /dev/null && cd "$1" || exit 1
}

install_example() { # NAME
  enter_example "$1"
  sed -n '/^# Install: sudo/!s/^# Install: //p' cluster.yaml | bash -e > install.txt 2>&1 ||
    { cat install.txt && exit 1; }
}

environment=''
case $system in
  redis)
    use_packages redis-server
    cp "$here"/../../../scenarios/real/redis/{redis,sentinel}.conf . || exit 1
    sed -i -E '/down-after-milliseconds|failover-timeout/d' sentinel.conf
    ;;
  postgres)
    need /usr/bin/patroni
    use_packages postgresql-15 postgresql-client-15 etcd-server
    enter_example patroni
    path=/usr/lib/postgresql/15/bin
    [ -x $path/psql ] || sed -i "s|$path|$unpacked&|" cluster.yaml
    [ -x $path/postgres ] || sed -i "s|$path|$unpacked&|" patroni.yml
    sed -i -E '/^ +(ttl|loop_wait|retry_timeout):/d' patroni.yml
    # Autovacuum works on the new catalogs for minutes, so the log would not be idle.
    sed -i 's/shared_buffers:/autovacuum: "off", &/' patroni.yml
    ;;
  kafka)
    need java mvn pip && install_example kafka
    # The consumer creates __consumer_offsets. Only brokers that have started by then lead a part of it.
    sed -i 's/^    consumer = /    threading.Event().wait(3)\n&/' driver.py
    ;;
  mongodb) need micromamba pip && install_example mongodb ;;
  memberlist)
    need go
    go version | grep -qE 'go1\.[2-9][0-9]' || skip 'memberlist needs Go 1.20'
    cat > main.go <<'END'
package main

import (
	"log"
	"os"
	"time"

	"github.com/hashicorp/memberlist"
)

func main() {
	config := memberlist.DefaultLANConfig()
	config.Name, config.BindAddr = os.Args[1], os.Args[2]
	list, err := memberlist.Create(config)
	if err != nil {
		log.Fatal(err)
	}
	for list.NumMembers() < 5 {
		time.Sleep(time.Second)
		list.Join([]string{"10.0.0.1"})
	}
	select {}
}
END
    { go mod init member && go get github.com/hashicorp/memberlist@v0.5.3 && go build -o member .; } \
      > install.txt 2>&1 || { cat install.txt && exit 1; }
    ;;
  *) usage ;;
esac

failed=0
for seed in "${seeds[@]}"; do
  SEED=$seed GUEST_ENVIRONMENT=$environment python3 -B "$here/presets_agree.py" "$rejoin" "${system^}" || failed=1
done
exit $failed
