package main

import (
	"context"
	"errors"
	"log"
	"net"
	"time"
)

const replayInterval = 10 * time.Second

func (n *node) replayPeriodically(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(replayInterval):
		}
		for name := range n.cluster.view().roster {
			n.startReplay(name)
		}
	}
}

// startReplay gives each owner its own goroutine, so that a silent one does not delay the others.
func (n *node) startReplay(owner string) {
	if n.syncMode != syncTrees || !n.serving.Load() {
		return
	}
	if _, running := n.replaying.LoadOrStore(owner, true); !running {
		go func() {
			defer n.replaying.Delete(owner)
			n.replay(owner)
		}()
	}
}

// replay sends an owner's hints, and deletes those that are acknowledged or too old.
func (n *node) replay(owner string) {
	silent := false
	for hints := n.store.nextHints(owner, nil); len(hints) > 0; hints = n.store.nextHints(owner, hints[len(hints)-1].id()) {
		b := batch{Partition: partitionOf(hints[0].Key)}
		var finished []hint
		for _, h := range hints {
			if time.Since(h.created) < hintLifetime {
				b.Records = append(b.Records, h.record)
			} else {
				finished = append(finished, h)
			}
		}
		if len(finished) > 0 {
			log.Printf("hints expired: owner=%s partition=%d records=%d", owner, b.Partition, len(finished))
		}
		if len(b.Records) > 0 && !silent {
			if err := n.deliver(owner, b); err != nil {
				log.Printf("hints failed (%v): owner=%s partition=%d", err, owner, b.Partition)
				silent = errors.As(err, new(net.Error))
			} else {
				log.Printf("hints done: owner=%s partition=%d records=%d", owner, b.Partition, len(b.Records))
				finished = hints
			}
		}
		n.store.deleteHints(finished)
	}
}

// deliver stores records on an owner, or on all current owners if it is no longer one of them.
func (n *node) deliver(owner string, b batch) error {
	v, targets := n.cluster.view(), []string{owner}
	if !v.owns(owner, b.Partition) {
		targets = v.owners[b.Partition]
	}
	if len(targets) == 0 {
		return errors.New("the partition has no owner")
	}
	for _, name := range targets {
		if _, err := importRPC.call(context.Background(), n, v.roster[name].Addr, b, &n.syncTraffic); err != nil {
			return err
		}
	}
	return nil
}
