package main

import (
	"context"
	"errors"
	"log"
	"math/rand"
	"net"
	"slices"
	"time"
)

const (
	minRoundInterval = 250 * time.Millisecond
	maxRetryInterval = 4 * time.Second
	idleInterval     = 10 * time.Second
)

// reconciler runs catch-up, anti-entropy, handoff and drain in rounds, on one goroutine, so that
// a partition is never dropped while it is being pulled. Peers answer its requests whether or not
// they are ready, which lets all nodes restart together.
type reconciler struct {
	*node
	contacts  []string // Seeds, and the seeds of other empty nodes.
	previous  survey
	timedOut  map[string]bool                    // Peers to skip for the rest of the round.
	pulled    [partitionCount]map[string]summary // Each peer's copy at the last successful pull.
	attempted [partitionCount]bool               // A handoff has begun and not finished.
	schedules [partitionCount]schedule
}

// run returns when the context ends or the node has drained.
func (r *reconciler) run(ctx context.Context) {
	r.contacts = slices.Clone(r.seeds)
	retry := minRoundInterval
	for ctx.Err() == nil {
		s := r.survey(ctx)
		// A member that missed the departure could wait for this node forever after a restart.
		if s.complete && s.roster[r.name].State == left {
			log.Print("drained: left the cluster")
			return
		}
		wait := retry
		retry = min(2*retry, maxRetryInterval)
		if r.round(ctx, s) {
			wait, retry = idleInterval, minRoundInterval
		}
		r.previous = s
		select {
		case <-ctx.Done():
		case <-time.After(wait + time.Duration(rand.Int63n(int64(wait/5)))):
		case <-r.cluster.changed:
			retry = minRoundInterval
			time.Sleep(minRoundInterval) // Membership changes come in bursts.
		}
	}
}

// round reports whether no work remains.
func (r *reconciler) round(ctx context.Context, s survey) bool {
	if s.complete && s.roster[r.name].State == joining {
		r.cluster.advance(active)
		return false
	}
	v := r.cluster.view()
	// Before gossip has found its peers, a starting node believes that it owns everything.
	if !r.serving.Load() && !(s.roster.established() && s.connected(v)) {
		return false
	}
	r.serving.Store(true)
	r.timedOut = map[string]bool{}
	if r.bugs[readyBeforeSync] && !r.ready.Load() {
		for p := range v.owners {
			r.store.cover(p, []incarnation{r.incarnation})
		}
		r.checkReady(s)
	}

	done := s.complete && s.connected(v)
	for p := 0; p < partitionCount && ctx.Err() == nil; p++ {
		if v := r.cluster.view(); !v.owns(r.name, p) {
			done = r.handOff(ctx, p, v, s) && done
		} else if r.syncMode == syncTrees {
			done = r.repair(ctx, p, v, s) && done
		} else {
			done = r.pull(ctx, p, v, s) && done
		}
	}
	r.checkReady(s)
	if r.cluster.state() == draining && r.store.sealIfEmpty() {
		r.cluster.advance(left)
	}
	return done && r.ready.Load() && r.cluster.state() == active
}

func (r *reconciler) checkReady(s survey) {
	v := r.cluster.view()
	if r.ready.Load() || r.cluster.state() != active || v.roster.count(joining) > 0 || !s.connected(v) {
		return
	}
	for p, part := range r.store.summaries(r.incarnation) {
		if v.owns(r.name, p) && !part.Covers {
			return
		}
	}
	r.ready.Store(true)
	log.Printf("ready: caught up, sync_bytes_sent=%d sync_bytes_received=%d",
		r.syncTraffic.sent.Load(), r.syncTraffic.received.Load())
}

// pull merges the peers' copies of an owned partition, and decides whether it has caught up.
//
// Reading every member once is not enough, because a record can move from a node that we have not
// read yet to one that we have. But at any instant between two surveys, each acknowledged write is
// on some member. If no member's epoch changed from the first survey until we read it, the write
// was still there. The copy then covers every process that answered the first survey, and those
// can later catch up from this copy alone, for example when they take over from a dead node.
func (r *reconciler) pull(ctx context.Context, p int, v *view, s survey) bool {
	r.attempted[p] = false
	processes := s.incarnations(r.incarnation)
	covered := r.store.partition(p).covered
	needsProof := slices.ContainsFunc(processes, func(i incarnation) bool { return !slices.Contains(covered, i) })
	merged, stable := true, s.complete
	for name, peer := range s.peers {
		if !needsProof && !v.owns(name, p) {
			continue // The peer hands off anything that it holds.
		}
		theirs := peer.Partitions[p]
		if before, ok := r.previous.peers[name]; !ok || before.Partitions[p].Epoch != theirs.Epoch {
			stable = false
		}
		if !r.pullFrom(ctx, transfer{v.roster[name], v.roster[r.name], p, theirs.Epoch}, theirs) {
			merged = false
		} else if theirs.Covers && len(covered) == 0 {
			r.store.cover(p, []incarnation{r.incarnation})
		}
	}
	if needsProof && merged && stable {
		r.store.cover(p, processes)
	}
	return merged && stable
}

func (r *reconciler) pullFrom(ctx context.Context, t transfer, theirs summary) bool {
	p := t.partition
	last := r.pulled[p][t.from.Name]
	unchanged := last.Epoch == theirs.Epoch && last.Revision == theirs.Revision
	equal := r.syncMode == syncDigest && theirs.Digest == r.store.partition(p).Digest
	if theirs.Records == 0 || unchanged || equal {
		return true
	}
	if !r.syncWith(ctx, t.from.Name, t) {
		return false
	}
	if r.pulled[p] == nil {
		r.pulled[p] = map[string]summary{}
	}
	r.pulled[p][t.from.Name] = theirs
	return true
}

// handOff sends a partition that this node does not own to all its owners, and then drops it.
func (r *reconciler) handOff(ctx context.Context, p int, v *view, s survey) bool {
	r.pulled[p] = nil
	snapshot := r.store.partition(p)
	if snapshot.Records == 0 {
		r.store.cover(p, nil)
		return true
	}
	if r.attempted[p] && r.bugs[handoffOnce] {
		return true
	}
	r.attempted[p] = true
	for _, name := range v.owners[p] {
		t := transfer{v.roster[r.name], v.roster[name], p, snapshot.Epoch}
		if _, answered := s.peers[name]; !answered || !r.syncWith(ctx, name, t) {
			return false
		}
	}
	// A node that drains during a split may see too few owners, or none.
	required := max(1, min(r.copies, v.roster.count(active)))
	if len(v.owners[p]) < required && !r.bugs[drainUnderReplicated] {
		return false
	}
	if err := r.store.drop(p, snapshot); err != nil {
		log.Printf("keeping partition %d: %v", p, err)
		return false
	}
	r.attempted[p] = false
	log.Printf("handed off partition %d to %v", p, v.owners[p])
	return true
}

func (r *reconciler) syncWith(ctx context.Context, peer string, t transfer) bool {
	return r.try(peer, func() error { return r.sync(ctx, t) })
}

// try lets an unresponsive peer cost one timeout in a round, not one for each partition.
func (r *reconciler) try(peer string, exchange func() error) bool {
	if r.timedOut[peer] {
		return false
	}
	err := exchange()
	var netErr net.Error
	r.timedOut[peer] = errors.As(err, &netErr)
	return err == nil
}
