// Shardkv is a sharded, replicated key-value service that stays available during network splits.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand"
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const shutdownTimeout = 5 * time.Second

// incarnation identifies one process lifetime of one node.
type incarnation uint64

type node struct {
	config
	incarnation incarnation
	store       *store
	cluster     *cluster
	client      *http.Client

	serving atomic.Bool // The node has joined the peers that it can reach.
	ready   atomic.Bool // The node has caught up since its start.

	replaying sync.Map // The owners whose hints are being sent.

	syncTraffic, statusTraffic traffic
}

func main() {
	log.SetFlags(log.LstdFlags | log.Lmicroseconds)
	cfg, err := parseFlags()
	if err != nil {
		fmt.Fprintln(os.Stderr, "shardkv:", err)
		os.Exit(2)
	}
	if err := run(cfg); err != nil {
		log.Fatal(err)
	}
}

func run(cfg config) (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()

	n := &node{config: cfg, incarnation: incarnation(rand.Uint64()), client: newPeerClient()}
	if n.store, err = openStore(cfg, n.incarnation); err != nil {
		return fmt.Errorf("open %s: %w", cfg.dataDir, err)
	}
	defer n.store.close()
	listener, err := net.Listen("tcp", cfg.addr)
	if err != nil {
		return err
	}
	if n.cluster, err = openCluster(cfg, n.store); err != nil {
		return err
	}
	if cfg.syncMode == syncTrees {
		n.store.openHints()
		go n.replayPeriodically(ctx)
	}
	server := &http.Server{Handler: n.routes(), ReadTimeout: time.Minute, IdleTimeout: 2 * idleTimeout}
	go func() {
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			log.Fatal(err)
		}
	}()
	log.Printf("%s listening on %s", cfg.name, cfg.addr)

	(&reconciler{node: n}).run(ctx)

	n.ready.Store(false)
	n.serving.Store(false)
	n.cluster.close()
	deadline, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
	defer cancel()
	if err := server.Shutdown(deadline); err != nil {
		log.Printf("abandoning open requests: %v", err)
	}
	log.Print("stopped")
	return nil
}
