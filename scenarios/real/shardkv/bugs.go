package main

import (
	"fmt"
	"slices"
)

// bug names a deliberate mistake that the -bugs flag can switch on.
type bug string

const (
	joinOnce             bug = "join-once"
	syncSkipsTombstones  bug = "sync-skips-tombstones"
	digestKeysOnly       bug = "digest-keys-only"
	readyBeforeSync      bug = "ready-before-sync"
	serveBeforeTransfer  bug = "serve-before-transfer"
	handoffOnce          bug = "handoff-once"
	drainUnderReplicated bug = "drain-under-replicated"
	smallRingPanic       bug = "small-ring-panic"
	oversizedRecord      bug = "oversized-record"
	forgetPeers          bug = "forget-peers"
)

type bugSet map[bug]bool

// The other bugs are in the repair that -sync trees replaces, or break a promise that it does not make.
var bugsWithTrees = []bug{joinOnce, handoffOnce, drainUnderReplicated, smallRingPanic}

func parseBugs(list, syncMode string) (bugSet, error) {
	bugs := bugSet{}
	for _, name := range splitList(list) {
		switch bug(name) {
		case joinOnce, syncSkipsTombstones, digestKeysOnly, readyBeforeSync, serveBeforeTransfer,
			handoffOnce, drainUnderReplicated, smallRingPanic, oversizedRecord, forgetPeers:
			bugs[bug(name)] = true
		default:
			return nil, fmt.Errorf("unknown bug %q", name)
		}
		if syncMode == syncTrees && !slices.Contains(bugsWithTrees, bug(name)) {
			return nil, fmt.Errorf("bug %q does not apply to -sync trees", name)
		}
	}
	return bugs, nil
}
