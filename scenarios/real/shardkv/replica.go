package main

import (
	"errors"
	"fmt"
	"time"
)

const (
	statusTimeout = 3 * time.Second
	quorumTimeout = 5 * time.Second
	pageTimeout   = 15 * time.Second
)

// These are the requests that a node answers for its peers.
var (
	statusRPC = rpc[statusRequest, status]{"/peer/status", statusTimeout, (*node).onStatus}
	readRPC   = rpc[string, readReply]{"/peer/read", quorumTimeout, (*node).onRead}
	writeRPC  = rpc[batch, bool]{"/peer/write", quorumTimeout, (*node).onWrite}
	scanRPC   = rpc[scanRequest, page]{"/peer/scan", pageTimeout, (*node).onScan}
	offerRPC  = rpc[batch, []string]{"/peer/offer", pageTimeout, (*node).onOffer}
	importRPC = rpc[batch, bool]{"/peer/import", pageTimeout, (*node).onImport}

	compareRPC = rpc[compareRequest, []difference]{"/peer/compare", pageTimeout, (*node).onCompare}
	fetchRPC   = rpc[fetchRequest, []record]{"/peer/fetch", pageTimeout, (*node).onFetch}
)

var errNotOwner = errors.New("the node does not own the partition")

type statusRequest struct {
	Incarnation incarnation
	Copies      int
	Trees       bool
	Roster      roster
}

type status struct {
	Name        string
	Incarnation incarnation
	Roster      roster
	Seeds       []string
	Partitions  [partitionCount]summary
}

type readReply struct {
	Record record
	Ready  bool
}

type batch struct {
	Partition int
	Records   []record
}

func (n *node) onStatus(req statusRequest) (status, error) {
	if req.Copies != n.copies {
		return status{}, fmt.Errorf("%s runs with -copies %d", n.name, n.copies)
	}
	// Without summaries, a node with trees would look empty to the others.
	if req.Trees != (n.syncMode == syncTrees) {
		return status{}, fmt.Errorf("%s runs with -sync %s", n.name, n.syncMode)
	}
	n.cluster.merge(req.Roster)
	var partitions [partitionCount]summary
	if n.syncMode != syncTrees {
		partitions = n.store.summaries(req.Incarnation)
	}
	return status{n.name, n.incarnation, n.cluster.view().roster, n.seeds, partitions}, nil
}

func (n *node) onRead(key string) (readReply, error) { return n.readLocal(key), nil }

func (n *node) readLocal(key string) readReply {
	assumed := n.bugs[serveBeforeTransfer] && n.ready.Load()
	r, covered := n.store.get(key, n.incarnation)
	return readReply{r, covered || assumed}
}

// onWrite does not check ownership, because views differ while the membership changes. A handoff
// later moves a misplaced record to its owners.
func (n *node) onWrite(b batch) (bool, error) {
	if n.cluster.state() != active {
		return false, errors.New("the node is joining or leaving")
	}
	if len(b.Records) == 0 {
		return true, nil
	}
	for _, r := range b.Records {
		if r.Key == "" || len(r.Key) > maxKeyBytes || partitionOf(r.Key) != b.Partition {
			return false, errors.New("invalid key")
		}
	}
	return true, n.store.merge(b.Partition, b.Records)
}

func (n *node) onScan(req scanRequest) (page, error) { return n.store.scan(req) }

func (n *node) onOffer(b batch) ([]string, error) {
	if !n.owns(b.Partition) {
		return nil, errNotOwner
	}
	return n.store.wanted(b.Partition, b.Records), nil
}

func (n *node) onImport(b batch) (bool, error) {
	if !n.owns(b.Partition) {
		return false, errNotOwner
	}
	return n.onWrite(b)
}

func (n *node) owns(p int) bool {
	return p >= 0 && p < partitionCount && n.cluster.view().owns(n.name, p)
}
