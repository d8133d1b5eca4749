// A small replicated store: rejoin runs this program on every node of scenario.yaml.
//
// The lowest-numbered live node is the primary. It serves all clients and replicates their writes
// to the others. This design has a deliberate bug: `rejoin fuzz scenario.yaml` finds it.
//
// Each event arrives as a line of JSON on standard input. Reply with one line on standard output:
// the list of actions that the node takes. Print anything else to standard error.
package main

import (
	"encoding/json"
	"io"
	"log"
	"os"
	"sort"
	"strconv"
)

const (
	beat    = 200  // heartbeat interval in milliseconds
	silence = 1000 // a node is considered down after this much silence
)

// Event has the fields of all events. Type determines which are set.
type Event struct {
	Type string
	Now  float64 // milliseconds

	// start
	Node  int
	Nodes []int
	// message
	From int
	Kind string
	Body Pair
	// request
	Ticket string
	Op     string
	Key    string
	Value  string
	Direct bool
	// timer, io
	Name   string
	Status string
	Data   string
}

// Pair is a key with its value.
type Pair [2]string

// Write is a write that is not yet on disk. Its ticket is empty if no client is waiting.
type Write struct {
	pair   Pair
	ticket string
}

// Node is one incarnation of a node. After a crash, the next one starts from the data on disk.
type Node struct {
	me      int
	nodes   []int
	now     float64
	actions [][]any
	ready   bool // true once the data is loaded from disk
	data    map[string]string
	heard   map[int]float64  // time of each node's last heartbeat
	writing map[string]Write // by the name of the file operation
	writes  int
}

func newNode(start Event) *Node {
	return &Node{
		me:      start.Node,
		nodes:   start.Nodes,
		data:    map[string]string{},
		heard:   map[int]float64{},
		writing: map[string]Write{},
	}
}

func (n *Node) do(action ...any) {
	n.actions = append(n.actions, action)
}

func (n *Node) sendAll(kind string, body any) {
	for _, node := range n.nodes {
		if node != n.me {
			n.do("send", node, kind, body)
		}
	}
}

func (n *Node) isAlive(node int) bool {
	heard, ok := n.heard[node]
	return node == n.me || ok && n.now-heard < silence
}

func (n *Node) primary() int {
	for _, node := range n.nodes { // lowest first
		if n.isAlive(node) {
			return node
		}
	}
	return n.me
}

// pairs returns the data sorted by key. Map order varies between runs, and a node must be
// deterministic.
func (n *Node) pairs() []Pair {
	var all []Pair
	for key, value := range n.data {
		all = append(all, Pair{key, value})
	}
	sort.Slice(all, func(i, j int) bool { return all[i][0] < all[j][0] })
	return all
}

func (n *Node) write(pair Pair, ticket string) {
	n.data[pair[0]] = pair[1]
	n.writes++
	name := strconv.Itoa(n.writes)
	n.writing[name] = Write{pair, ticket}
	text, err := json.Marshal(n.data)
	if err != nil {
		log.Fatal(err)
	}
	n.do("replace", "data", string(text), name)
}

func (n *Node) beat() {
	n.sendAll("beat", nil)
	n.do("leading", n.primary() == n.me) // also shown in reports
	n.do("arm", "beat", beat)
}

func (n *Node) onStart() {
	n.do("reusable") // rejoin may reuse this process: `start` creates a new Node
	n.do("read", "data", "all")
}

func (n *Node) onIO(e Event) {
	switch {
	case e.Status == "failed":
		n.do("halt", "the disk failed")
	case e.Name == "all":
		if e.Status == "ok" {
			if err := json.Unmarshal([]byte(e.Data), &n.data); err != nil {
				log.Fatal(err)
			}
		}
		for _, pair := range n.pairs() {
			n.do("stored", pair[0], pair[1]) // for the checkers
		}
		n.ready = true
		n.beat()
	default:
		write := n.writing[e.Name]
		delete(n.writing, e.Name)
		n.do("stored", write.pair[0], write.pair[1])
		if write.ticket != "" {
			n.do("answer", write.ticket, "ok")
		}
	}
}

func (n *Node) onMessage(e Event) {
	if !n.ready {
		return
	}
	if e.Kind == "copy" {
		n.write(e.Body, "")
		return
	}
	isBack := !n.isAlive(e.From)
	n.heard[e.From] = n.now
	if isBack && n.primary() == n.me {
		for _, pair := range n.pairs() {
			n.do("send", e.From, "copy", pair)
		}
	}
}

func (n *Node) onRequest(e Event) {
	if !n.ready {
		return
	}
	if primary := n.primary(); primary != n.me && !e.Direct {
		n.do("answer", e.Ticket, "ask", primary)
	} else if e.Op == "write" {
		pair := Pair{e.Key, e.Value}
		n.sendAll("copy", pair)
		n.write(pair, e.Ticket)
	} else if e.Op != "read" {
		n.do("answer", e.Ticket, "refused")
	} else if value, ok := n.data[e.Key]; ok {
		n.do("answer", e.Ticket, "value", value)
	} else {
		n.do("answer", e.Ticket, "not-found")
	}
}

func main() {
	var node *Node
	events, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var event Event
		if err := events.Decode(&event); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		if event.Type == "start" {
			node = newNode(event)
		}
		node.now = event.Now
		node.actions = [][]any{}
		switch event.Type {
		case "start":
			node.onStart()
		case "io":
			node.onIO(event)
		case "timer":
			node.beat()
		case "message":
			node.onMessage(event)
		case "request":
			node.onRequest(event)
		}
		if err := answers.Encode(node.actions); err != nil {
			log.Fatal(err)
		}
	}
}
