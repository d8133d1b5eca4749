package main

import (
	"context"
	"log"
	"maps"
	"slices"
	"sync"
)

// survey holds the answers to one status request to every peer.
type survey struct {
	peers map[string]status
	// complete means that every node that may hold data answered, and has recorded our roster.
	complete bool
	roster   roster
}

// survey exchanges rosters with all members, including those that gossip considers dead.
func (r *reconciler) survey(ctx context.Context) survey {
	s := survey{peers: map[string]status{}, complete: true, roster: r.cluster.view().roster}
	targets := map[string]bool{}
	for _, m := range s.roster {
		if m.State != left {
			targets[m.Addr] = true
		}
	}
	// Empty nodes form a new cluster only if all their seeds, and the seeds of those, are empty too.
	founding := !s.roster.established()
	if founding {
		for _, addr := range r.contacts {
			targets[addr] = true
		}
	}
	delete(targets, r.addr)

	var mu sync.Mutex
	var wg sync.WaitGroup
	req := statusRequest{r.incarnation, r.copies, r.syncMode == syncTrees, s.roster}
	for addr := range targets {
		wg.Add(1)
		go func(addr string) {
			defer wg.Done()
			peer, err := statusRPC.call(ctx, r.node, addr, req, &r.statusTraffic)
			if err == nil {
				r.cluster.merge(peer.Roster)
				r.reconnect(peer.Roster[peer.Name])
				r.startReplay(peer.Name)
			}
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				log.Printf("no status: %v", err)
				s.complete = false
			} else if peer.Name != r.name {
				s.peers[peer.Name] = peer
			}
			for _, seed := range peer.Seeds {
				if founding && !slices.Contains(r.contacts, seed) {
					r.contacts, s.complete = append(r.contacts, seed), false
				}
			}
		}(addr)
	}
	wg.Wait()
	s.complete = s.complete && maps.Equal(s.roster, r.cluster.view().roster)
	return s
}

// reconnect heals splits: memberlist stops contacting a node 30 seconds after declaring it dead.
func (r *reconciler) reconnect(m member) {
	if r.bugs[joinOnce] && r.ready.Load() {
		return
	}
	if m.State != left && !r.cluster.view().alive[m.Name] {
		r.cluster.join(m)
	}
}

// connected reports whether gossip knows of all the active peers that answered.
func (s survey) connected(v *view) bool {
	for name := range s.peers {
		if v.roster[name].State == active && !v.alive[name] {
			return false
		}
	}
	return true
}

// incarnations returns the sorted incarnations of this process and the peers.
func (s survey) incarnations(self incarnation) []incarnation {
	all := []incarnation{self}
	for _, peer := range s.peers {
		all = append(all, peer.Incarnation)
	}
	slices.Sort(all)
	return all
}
