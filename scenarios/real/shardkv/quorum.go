package main

import (
	"context"
	"errors"
	"fmt"
)

// quorum asks all owners of a key, and returns the newest record once a majority has answered,
// including one ready copy. Requests to the slower owners continue in the background.
func (n *node) quorum(key string, ask func(addr string) (readReply, error)) (newest record, err error) {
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
			reply, err := ask(v.roster[owners[i]].Addr)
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
		if ready && answers > count/2 {
			n.store.clock.observe(newest.Version)
			return newest, nil
		}
	}
	return newest, fmt.Errorf("no quorum: %w", cause)
}

func (n *node) read(key string) (record, error) {
	return n.quorum(key, func(addr string) (readReply, error) {
		return readRPC.call(context.Background(), n, addr, key, nil)
	})
}

func (n *node) write(r record) (record, error) {
	r.Version = n.store.clock.next(n.incarnation)
	b := batch{partitionOf(r.Key), []record{r}}
	return n.quorum(r.Key, func(addr string) (readReply, error) {
		_, err := writeRPC.call(context.Background(), n, addr, b, nil)
		// A copy need not have caught up to store a write.
		return readReply{Record: r, Ready: true}, err
	})
}
