// A key-value store on hashicorp/raft. Followers redirect clients to the leader.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	raftPort = ":7000"
	httpPort = ":8080"
	timeout  = time.Second
)

// table is the replicated state machine. A command is `key=value`.
type table struct {
	mutex   sync.Mutex
	values  map[string]string
	applied uint64
}

func (t *table) Apply(entry *raft.Log) any {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	assert.Always(entry.Index > t.applied, "entries are applied in order", map[string]any{"index": entry.Index})
	t.applied = entry.Index
	key, value, _ := strings.Cut(string(entry.Data), "=")
	t.values[key] = value
	return nil
}

func (t *table) get(key string) (string, bool) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	value, found := t.values[key]
	return value, found
}

func (t *table) Snapshot() (raft.FSMSnapshot, error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	encoded, err := json.Marshal(t.values)
	return image(encoded), err
}

func (t *table) Restore(from io.ReadCloser) error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.values = map[string]string{}
	return json.NewDecoder(from).Decode(&t.values)
}

type image []byte

func (i image) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(i); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (image) Release() {}

type server struct {
	node         *raft.Raft
	table        *table
	awaitsCommit bool
}

// onLeader serves a request on the leader, and redirects or refuses it elsewhere.
func (s server) onLeader(serve http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		_, leader := s.node.LeaderWithID()
		assert.Sometimes(leader == "", "a request arrives during an election", nil)
		switch {
		case s.node.State() == raft.Leader:
			serve(w, r)
		case leader == "":
			http.Error(w, "no leader", http.StatusConflict)
		default:
			http.Redirect(w, r, "http://"+string(leader)+httpPort+r.URL.Path, http.StatusTemporaryRedirect)
		}
	}
}

func (s server) put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err == nil {
		future := s.node.Apply([]byte(r.PathValue("key")+"="+string(value)), timeout)
		if s.awaitsCommit {
			err = future.Error()
		}
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func (s server) get(w http.ResponseWriter, r *http.Request) {
	// Only then has this node applied all that was committed before the read.
	if err := s.node.Barrier(timeout).Error(); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	} else if value, found := s.table.get(r.PathValue("key")); found {
		_, _ = io.WriteString(w, value)
	} else {
		http.NotFound(w, r)
	}
}

func (s server) leader(w http.ResponseWriter, _ *http.Request) {
	if s.node.State() != raft.Leader {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	self := flag.String("self", "127.0.0.1", "the address of this node")
	peers := flag.String("peers", "127.0.0.1", "the addresses of all nodes, separated by commas")
	dir := flag.String("dir", ".", "the data directory")
	ack := flag.String("ack", "committed", "acknowledge a write once it is `committed`, or only `submitted`")
	flag.Parse()
	if *ack != "committed" && *ack != "submitted" {
		log.Fatal("-ack is committed or submitted")
	}

	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(*self), "INFO"
	s := server{table: &table{values: map[string]string{}}, awaitsCommit: *ack == "committed"}
	logs := must(boltdb.NewBoltStore(filepath.Join(*dir, "raft.db")))
	snapshots := must(raft.NewFileSnapshotStore(*dir, 2, os.Stderr))
	transport := must(raft.NewTCPTransport(*self+raftPort, nil, 3, timeout, os.Stderr))
	s.node = must(raft.NewRaft(config, s.table, logs, logs, snapshots, transport))

	var voters raft.Configuration
	for _, peer := range strings.Split(*peers, ",") {
		voters.Servers = append(voters.Servers, raft.Server{ID: raft.ServerID(peer), Address: raft.ServerAddress(peer + raftPort)})
	}
	if err := s.node.BootstrapCluster(voters).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		log.Fatal(err)
	}

	http.HandleFunc("PUT /kv/{key}", s.onLeader(s.put))
	http.HandleFunc("GET /kv/{key}", s.onLeader(s.get))
	http.HandleFunc("GET /leader", s.leader)
	log.Fatal(http.ListenAndServe(*self+httpPort, nil))
}
