package main

import (
	"context"
	"errors"
	"fmt"
	"log"
)

// These limits keep a list of the longest keys near pageBytes.
const (
	maxFetchKeys    = pageBytes / maxKeyBytes
	maxComparePaths = maxFetchKeys / maxListed
)

type compareRequest struct {
	Partition int
	Branches  []branch
}

type fetchRequest struct {
	Partition int
	Keys      []string
}

func (n *node) onCompare(req compareRequest) (reply []difference, err error) {
	if !n.owns(req.Partition) {
		return nil, errNotOwner
	}
	n.store.readTree(req.Partition, func(t tree) {
		for _, b := range t.differing(req.Branches) {
			reply = append(reply, t.describe(b.Path))
		}
	})
	return reply, nil
}

func (n *node) onFetch(req fetchRequest) ([]record, error) {
	if !n.owns(req.Partition) {
		return nil, errNotOwner
	}
	return n.store.fetch(req.Partition, req.Keys), nil
}

// comparison repairs a partition in both directions, by descending the trees of two owners.
type comparison struct {
	*node
	partition int
	peer      member
	records   int
	used      traffic
}

func (n *node) compare(ctx context.Context, p int, peer member, trigger string) error {
	c := comparison{node: n, partition: p, peer: peer}
	err := c.run(ctx)
	n.syncTraffic.add(c.used.sent.Load(), c.used.received.Load())
	outcome := "done"
	if err != nil {
		outcome = fmt.Sprintf("failed (%v)", err)
	}
	log.Printf("sync %s: mode=%s partition=%d with=%s trigger=%s records=%d bytes_sent=%d bytes_received=%d",
		outcome, n.syncMode, p, peer.Name, trigger, c.records, c.used.sent.Load(), c.used.received.Load())
	return err
}

func (c *comparison) run(ctx context.Context) error {
	var queue []branch
	var toFetch, toStore []string
	c.store.readTree(c.partition, func(t tree) { queue = []branch{{"", t[""].hash}} })
	for len(queue) > 0 {
		count := min(len(queue), maxComparePaths)
		reply, err := compareRPC.call(ctx, c.node, c.peer.Addr, compareRequest{c.partition, queue[:count]}, &c.used)
		if err != nil {
			return err
		}
		queue = queue[count:]
		c.store.readTree(c.partition, func(t tree) {
			for _, d := range reply {
				if len(d.Children) > 0 {
					queue = append(queue, t.differing(d.Children)...)
					continue
				}
				ours := t.headers(d.Path)
				toFetch = append(toFetch, newerKeys(d.Headers, ours)...)
				toStore = append(toStore, newerKeys(ours, d.Headers)...)
			}
		})
	}
	if err := c.copyKeys(ctx, c.peer.Addr, c.addr, toFetch); err != nil {
		return err
	}
	return c.copyKeys(ctx, c.addr, c.peer.Addr, toStore)
}

func (c *comparison) copyKeys(ctx context.Context, from, to string, keys []string) error {
	for len(keys) > 0 {
		req := fetchRequest{c.partition, keys[:min(len(keys), maxFetchKeys)]}
		records, err := fetchRPC.call(ctx, c.node, from, req, &c.used)
		if err != nil {
			return err
		}
		if len(records) == 0 {
			return errors.New("the copy was dropped during the comparison")
		}
		if _, err := importRPC.call(ctx, c.node, to, batch{c.partition, records}, &c.used); err != nil {
			return err
		}
		keys = keys[len(records):]
		c.records += len(records)
	}
	return nil
}

// newerKeys returns the keys of the records that the others lack, or have in an older version.
func newerKeys(records, others []record) (keys []string) {
	known := map[string]version{}
	for _, r := range others {
		known[r.Key] = r.Version
	}
	for _, r := range records {
		if r.Version.after(known[r.Key]) {
			keys = append(keys, r.Key)
		}
	}
	return keys
}
