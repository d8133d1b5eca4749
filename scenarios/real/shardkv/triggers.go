package main

import (
	"context"
	"slices"
	"time"
)

const slowPassInterval = 10 * time.Minute

// schedule records the comparisons of an owned partition with -sync trees.
type schedule struct {
	compared map[string]int // For each peer, the number of the view in which the last one began.
	nextPass time.Time
	turn     int
}

// repair runs the comparisons that are due for an owned partition, and reports whether none remain.
func (r *reconciler) repair(ctx context.Context, p int, v *view, s survey) bool {
	r.attempted[p] = false
	plan := &r.schedules[p]
	if plan.compared == nil {
		*plan = schedule{compared: map[string]int{}, nextPass: time.Now().Add(slowPassInterval)}
	}
	peers := slices.DeleteFunc(slices.Clone(v.owners[p]), func(name string) bool { return name == r.name })
	compare := func(name, trigger string) bool {
		_, answered := s.peers[name]
		return answered && r.try(name, func() error { return r.compare(ctx, p, v.roster[name], trigger) })
	}

	// Gossip does not tell a node that it was removed, so the return of either owner counts.
	done := true
	for _, name := range peers {
		if plan.compared[name] >= max(v.ownerSince[p][name], v.ownerSince[p][r.name]) {
			continue
		}
		if compare(name, "return") {
			plan.compared[name] = v.number
		} else {
			done = false
		}
	}
	if done {
		r.store.cover(p, []incarnation{r.incarnation})
	}

	if now := time.Now(); now.After(plan.nextPass) {
		plan.nextPass = now.Add(slowPassInterval)
		for range peers {
			plan.turn++
			if compare(peers[plan.turn%len(peers)], "slow-pass") {
				break
			}
		}
	}
	return done
}
