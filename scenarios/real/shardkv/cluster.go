package main

import (
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/serialx/hashring"
)

const (
	virtualNodes = 64
	leaveTimeout = 2 * time.Second
)

// state only increases within a generation of a member.
type state int

const (
	joining  state = iota // Holds no data until every member has recorded it.
	active                // Owns partitions while it is alive.
	draining              // Owns nothing, but may still hold data.
	left                  // Holds no data.
)

type member struct {
	Name, Addr string
	Generation int
	State      state
}

func (m member) supersedes(old member) bool {
	return m.Generation > old.Generation || m.Generation == old.Generation && m.State > old.State
}

// roster lists every node that ever joined, by name. Memberlist forgets dead nodes, but they may
// hold acknowledged writes. Only a member itself changes its entry.
type roster map[string]member

func (r roster) count(s state) (n int) {
	for _, m := range r {
		if m.State == s {
			n++
		}
	}
	return n
}

// established reports whether the roster comes from a cluster that has already formed.
func (r roster) established() bool { return r.count(joining) < len(r) }

// view is an immutable snapshot of the membership and of the ownership that follows from it.
type view struct {
	roster roster
	alive  map[string]bool
	owners [partitionCount][]string

	number     int                            // Counts the views of this process.
	ownerSince [partitionCount]map[string]int // The number of the view in which each owner last became one.
}

func (v *view) owns(name string, p int) bool { return slices.Contains(v.owners[p], name) }

// cluster combines the durable roster with memberlist's failure detection.
type cluster struct {
	config
	store   *store
	gossip  *memberlist.Memberlist
	changed chan struct{}

	rosterMu sync.Mutex // Held while saving the roster, so that gossip never waits for the disk.
	viewMu   sync.Mutex
	current  *view
}

func openCluster(cfg config, s *store) (*cluster, error) {
	c := &cluster{config: cfg, store: s, changed: make(chan struct{}, 1)}
	c.current = &view{roster: roster{c.name: {Name: c.name, Addr: c.addr}}, alive: map[string]bool{}}
	if raw := s.loadRoster(); raw != nil && !c.bugs[forgetPeers] {
		var saved roster
		if err := json.Unmarshal(raw, &saved); err != nil {
			return nil, fmt.Errorf("read the roster: %w", err)
		}
		if saved[c.name].Addr != c.addr {
			return nil, fmt.Errorf("%s belongs to a node with another name or address", c.dataDir)
		}
		c.merge(saved)
	}
	addr, err := gossipAddr(c.addr)
	if err != nil {
		return nil, err
	}
	lan := memberlist.DefaultLANConfig()
	lan.Name, lan.Events, lan.Logger = c.name, c, log.Default()
	lan.BindAddr, lan.BindPort = addr.Addr().String(), int(addr.Port())
	lan.AdvertiseAddr, lan.AdvertisePort = lan.BindAddr, lan.BindPort
	c.gossip, err = memberlist.Create(lan)
	return c, err
}

func (c *cluster) close() {
	if err := c.gossip.Leave(leaveTimeout); err != nil {
		log.Printf("leave gossip: %v", err)
	}
	if err := c.gossip.Shutdown(); err != nil {
		log.Printf("stop gossip: %v", err)
	}
}

func (c *cluster) join(m member) {
	addr, err := gossipAddr(m.Addr)
	if err == nil {
		_, err = c.gossip.Join([]string{addr.String()})
	}
	if err != nil {
		log.Printf("join %s: %v", m.Name, err)
	}
}

func (c *cluster) view() *view {
	c.viewMu.Lock()
	defer c.viewMu.Unlock()
	return c.current
}

func (c *cluster) state() state { return c.view().roster[c.name].State }

func (c *cluster) update(change func(*view)) {
	c.viewMu.Lock()
	defer c.viewMu.Unlock()
	v := &view{roster: c.current.roster, alive: maps.Clone(c.current.alive), number: c.current.number + 1}
	change(v)
	weights := map[string]int{}
	for name, m := range v.roster {
		if m.State == active && v.alive[name] {
			weights[name] = virtualNodes
		}
	}
	ring := hashring.NewWithWeights(weights)
	for p := range v.owners {
		v.owners[p], _ = ring.GetNodes(fmt.Sprint("partition/", p), min(c.copies, len(weights)))
		v.ownerSince[p] = map[string]int{}
		for _, name := range v.owners[p] {
			v.ownerSince[p][name] = v.number
			if c.current.owns(name, p) {
				v.ownerSince[p][name] = c.current.ownerSince[p][name]
			}
		}
	}
	c.current = v
	select {
	case c.changed <- struct{}{}:
	default:
	}
}

// editRoster makes a change durable before anybody can see it.
func (c *cluster) editRoster(edit func(roster)) {
	c.rosterMu.Lock()
	defer c.rosterMu.Unlock()
	next := maps.Clone(c.view().roster)
	edit(next)
	if maps.Equal(next, c.view().roster) {
		return
	}
	raw, err := json.Marshal(next)
	haltOn(err)
	c.store.saveRoster(raw)
	c.update(func(v *view) { v.roster = next })
}

func (c *cluster) merge(other roster) {
	c.editRoster(func(r roster) {
		for name, m := range other {
			if old, known := r[name]; known && !m.supersedes(old) {
				continue
			}
			// A drain applies only to the process that received the request.
			if name == c.name && m.State == draining {
				m = member{name, c.addr, m.Generation + 1, active}
			} else if name == c.name && m.State == left {
				m = member{name, c.addr, m.Generation + 1, joining}
			}
			r[name] = m
		}
	})
}

// advance moves this node to the given state if it is in the preceding one.
func (c *cluster) advance(to state) {
	c.editRoster(func(r roster) {
		if self := r[c.name]; self.State == to-1 {
			self.State = to
			r[c.name] = self
		}
	})
}

func (c *cluster) NotifyJoin(n *memberlist.Node) {
	log.Printf("member %s is up", n.Name)
	c.update(func(v *view) { v.alive[n.Name] = true })
}

func (c *cluster) NotifyLeave(n *memberlist.Node) {
	log.Printf("member %s is down", n.Name)
	c.update(func(v *view) { delete(v.alive, n.Name) })
}

func (c *cluster) NotifyUpdate(*memberlist.Node) {}
