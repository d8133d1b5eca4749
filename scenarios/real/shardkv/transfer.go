package main

import (
	"context"
	"fmt"
	"log"
)

// transfer merges one node's copy of a partition into another's. Either may be this node.
type transfer struct {
	from, to  member
	partition int
	epoch     uint64 // The transfer fails if the source leaves this epoch.
}

func (n *node) sync(ctx context.Context, t transfer) error {
	var used traffic
	eachPage := func(req scanRequest, visit func(batch) error) error {
		req.Partition, req.Epoch = t.partition, t.epoch
		for {
			page, err := scanRPC.call(ctx, n, t.from.Addr, req, &used)
			if err == nil {
				err = visit(batch{t.partition, page.Records})
			}
			if err != nil || page.Next == "" {
				return err
			}
			if page.Next == req.From {
				return fmt.Errorf("no progress at key %q", page.Next)
			}
			req.From = page.Next
		}
	}
	records := 0
	deliver := func(b batch) error {
		records += len(b.Records)
		_, err := importRPC.call(ctx, n, t.to.Addr, b, &used)
		return err
	}
	deliverWanted := func(headers batch) error {
		keys, err := offerRPC.call(ctx, n, t.to.Addr, headers, &used)
		if err != nil || len(keys) == 0 {
			return err
		}
		return eachPage(scanRequest{From: keys[0], Keys: keys}, deliver)
	}

	var err error
	if n.syncMode == syncFull {
		err = eachPage(scanRequest{}, deliver)
	} else {
		err = eachPage(scanRequest{HeadersOnly: true}, deliverWanted)
	}
	n.syncTraffic.add(used.sent.Load(), used.received.Load())
	outcome := "done"
	if err != nil {
		outcome = fmt.Sprintf("failed (%v)", err)
	}
	log.Printf("sync %s: mode=%s partition=%d from=%s to=%s records=%d bytes_sent=%d bytes_received=%d",
		outcome, n.syncMode, t.partition, t.from.Name, t.to.Name, records, used.sent.Load(), used.received.Load())
	return err
}
