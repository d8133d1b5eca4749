package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// fallbackDelay is how long a write waits for its first owner with -sync trees.
const fallbackDelay = time.Second

// quorum asks all owners of a key, and returns the newest record once a majority has answered,
// including one ready copy. Requests to the slower owners continue in the background.
// With -sync trees, the ready copy alone is enough.
func (n *node) quorum(key string, ask func(owner member) (readReply, error)) (newest record, err error) {
	serving, v := n.serving.Load(), n.cluster.view()
	owners := v.owners[partitionOf(key)]
	if !serving || len(owners) == 0 {
		return newest, errors.New("the node is not connected to the cluster")
	}
	type result struct {
		readReply
		err error
	}
	count := len(owners)
	if n.bugs[smallRingPanic] {
		count = n.copies
	}
	results := make(chan result, count)
	for i := 0; i < count; i++ {
		go func(i int) {
			reply, err := ask(v.roster[owners[i]])
			results <- result{reply, err}
		}(i)
	}
	answers, ready, cause := 0, false, errors.New("no copy is ready")
	for range owners {
		r := <-results
		if r.err != nil {
			cause = r.err
			continue
		}
		answers, ready = answers+1, ready || r.Ready
		if r.Record.Version.after(newest.Version) {
			newest = r.Record
		}
		if ready && (answers > count/2 || n.syncMode == syncTrees) {
			n.store.clock.observe(newest.Version)
			return newest, nil
		}
	}
	return newest, fmt.Errorf("no quorum: %w", cause)
}

func (n *node) read(key string) (record, error) {
	return n.quorum(key, func(owner member) (readReply, error) {
		return readRPC.call(context.Background(), n, owner.Addr, key, nil)
	})
}

func (n *node) write(r record) (record, error) {
	r.Version = n.store.clock.next(n.incarnation)
	b := batch{partitionOf(r.Key), []record{r}}
	if n.syncMode == syncTrees {
		return r, n.writeOne(b)
	}
	return n.quorum(r.Key, func(owner member) (readReply, error) {
		_, err := writeRPC.call(context.Background(), n, owner.Addr, b, nil)
		// A copy need not have caught up to store a write.
		return readReply{Record: r, Ready: true}, err
	})
}

// writeOne returns once one disk has the batch's only record, and saves hints for owners that fail.
func (n *node) writeOne(b batch) error {
	r, result := b.Records[0], make(chan error, 1)
	go func() {
		_, err := n.quorum(r.Key, func(owner member) (readReply, error) {
			_, err := writeRPC.call(context.Background(), n, owner.Addr, b, nil)
			if err == nil {
				n.startReplay(owner.Name)
			} else {
				n.store.saveHint(owner.Name, r)
			}
			return readReply{Ready: true}, err
		})
		result <- err
	}()
	select {
	case err := <-result:
		if err == nil || !n.serving.Load() {
			return err
		}
	case <-time.After(fallbackDelay):
	}
	// A hint can expire, so the only copy must be a record. A handoff moves it to the owners.
	_, err := n.onWrite(b)
	return err
}
