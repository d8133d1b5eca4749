package main

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"net"
	"net/netip"
	"strings"
)

const (
	syncDigest = "digest"
	syncFull   = "full"
	syncTrees  = "trees"
)

type config struct {
	name, addr, dataDir, syncMode string
	seeds                         []string
	copies                        int
	bugs                          bugSet
}

func parseFlags() (c config, err error) {
	flag.StringVar(&c.name, "name", "", "unique name of this node (required)")
	flag.StringVar(&c.addr, "addr", "127.0.0.1:7000", "IP:PORT for HTTP; gossip uses the next port")
	flag.StringVar(&c.dataDir, "data", "", "data directory (required)")
	flag.StringVar(&c.syncMode, "sync", syncDigest, "kind of sync: digest, full or trees")
	flag.IntVar(&c.copies, "copies", 3, "copies of each partition; the same on all nodes")
	seeds := flag.String("seeds", "", "comma-separated HTTP addresses of nodes to join")
	bugs := flag.String("bugs", "", "comma-separated bugs to switch on")
	flag.Parse()
	switch {
	case flag.NArg() > 0:
		return c, fmt.Errorf("unexpected argument %q", flag.Arg(0))
	case c.name == "" || c.dataDir == "":
		return c, errors.New("-name and -data are required")
	case c.copies < 1:
		return c, errors.New("-copies must be at least 1")
	case c.syncMode != syncDigest && c.syncMode != syncFull && c.syncMode != syncTrees:
		return c, errors.New("-sync must be digest, full or trees")
	}
	if _, err := gossipAddr(c.addr); err != nil {
		return c, err
	}
	c.seeds = splitList(*seeds)
	for _, seed := range c.seeds {
		if _, _, err := net.SplitHostPort(seed); err != nil {
			return c, fmt.Errorf("-seeds: %w", err)
		}
	}
	c.bugs, err = parseBugs(*bugs, c.syncMode)
	return c, err
}

func gossipAddr(httpAddr string) (netip.AddrPort, error) {
	a, err := netip.ParseAddrPort(httpAddr)
	if err != nil || a.Addr().IsUnspecified() || a.Port() == 0 || a.Port() == math.MaxUint16 {
		return a, fmt.Errorf("address %q needs a specific IP and a port from 1 to 65534", httpAddr)
	}
	return netip.AddrPortFrom(a.Addr(), a.Port()+1), nil
}

func splitList(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
}
