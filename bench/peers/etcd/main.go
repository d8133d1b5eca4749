// Compares the synced writes of `rejoin serve` and of etcd: go run . REJOIN
//
// Each has three nodes on loopback and one Raft group for the data. 32 clients, spread over the
// nodes, each have a connection and one open write. The two systems take turns.
package main

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
)

const (
	clients   = 32
	firstPort = 23790
	length    = 5 * time.Second
	scenario  = "format: 1\ncluster: { partitions: 1 }\nreplicate: raft\ntimeline: [write: a]\n"
)

var value = strings.Repeat("v", 256)

type system struct {
	command func(directory string, node int) *exec.Cmd
	connect func(address string) (put func(key string) error, end func() error)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func address(offset int) string { return fmt.Sprintf("127.0.0.1:%d", firstPort+offset) }

var ours = system{
	func(directory string, node int) *exec.Cmd {
		return exec.Command(os.Args[1], "serve", filepath.Join(directory, "raft.yaml"), "--data", directory,
			"--port", fmt.Sprint(firstPort), "--node", fmt.Sprint("node-", node+1))
	},
	func(address string) (func(string) error, func() error) {
		connection, err := net.Dial("tcp", address)
		check(err)
		replies := bufio.NewReader(connection)
		return func(key string) error {
			fmt.Fprintf(connection, "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n", len(key), key, len(value), value)
			if line, _ := replies.ReadString('\n'); line != "+OK\r\n" {
				return fmt.Errorf("the reply is %q", line)
			}
			return nil
		}, connection.Close
	},
}

var theirs = system{
	func(directory string, node int) *exec.Cmd {
		name, client, peer := fmt.Sprint(node), "http://"+address(node), "http://"+address(3+node)
		return exec.Command("etcd", "--name", name, "--data-dir", filepath.Join(directory, name),
			"--listen-client-urls", client, "--advertise-client-urls", client,
			"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster",
			fmt.Sprintf("0=http://%s,1=http://%s,2=http://%s", address(3), address(4), address(5)))
	},
	func(address string) (func(string) error, func() error) {
		client, err := etcd.New(etcd.Config{Endpoints: []string{address}})
		check(err)
		return func(key string) error {
			limit, cancel := context.WithTimeout(context.Background(), length)
			defer cancel()
			_, err := client.Put(limit, key, value)
			return err
		}, client.Close
	},
}

// measure returns the acknowledged writes per second of a new cluster.
func measure(s system) float64 {
	for offset := 0; offset < 6; offset++ { // never write to somebody else's server
		listener, err := net.Listen("tcp", address(offset))
		check(err)
		listener.Close()
	}
	directory, err := os.MkdirTemp("/var/tmp", "rejoin-bench") // /tmp may be in memory
	check(err)
	defer os.RemoveAll(directory)
	check(os.WriteFile(filepath.Join(directory, "raft.yaml"), []byte(scenario), 0o600))
	for node := 0; node < 3; node++ {
		process := s.command(directory, node)
		check(process.Start())
		defer process.Wait()
		defer process.Process.Kill()
	}
	time.Sleep(3 * time.Second) // for the election
	var puts []func(string) error
	for client := 0; client < clients; client++ {
		put, end := s.connect(address(client % 3))
		defer end()
		check(put("warm-up"))
		puts = append(puts, put)
	}
	var written atomic.Int64
	var group sync.WaitGroup
	began := time.Now()
	for client, put := range puts {
		group.Add(1)
		go func(client int, put func(string) error) {
			defer group.Done()
			for n := 0; time.Since(began) < length; n++ {
				if put(fmt.Sprint("key-", client, "-", n%300)) == nil {
					written.Add(1)
				}
			}
		}(client, put)
	}
	group.Wait()
	return float64(written.Load()) / time.Since(began).Seconds()
}

func main() {
	for round := 0; round < 3; round++ {
		a, b := measure(ours), measure(theirs)
		fmt.Printf("rejoin %.0f writes/s, etcd %.0f writes/s, ratio %.2f\n", a, b, a/b)
	}
}
