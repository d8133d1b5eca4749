// A sync strategy: a node that returns copies each of its partitions from a replica, page by page.
//
// It has a deliberate bug: `rejoin fuzz scenario.yaml` finds it.
//
// Each event is a line of JSON on standard input, and the answer is a list of actions on one line.
// Print anything else to standard error. See sim/manual/reference/sync-handler.md of rejoin.
package main

import (
	"encoding/json"
	"io"
	"log"
	"os"
)

const page = 100 // records in one reply

type record struct {
	Key     string
	Deleted bool
}

type event struct {
	Type      string
	Ticket    int
	Partition int
	Body      *string // the key after which the copy goes on; nil at its end
	Records   []record
}

type action []any

var input, output = json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)

func next() (e event) {
	if err := input.Decode(&e); err == io.EOF {
		os.Exit(0)
	} else if err != nil {
		log.Fatal(err)
	}
	return e
}

func answer(actions []action) {
	if err := output.Encode(actions); err != nil {
		log.Fatal(err)
	}
}

// scan reads a page of this node's records. Its result is always the next event.
func scan(partition int, after string) []record {
	answer([]action{{"scan", partition, after, page}})
	return next().Records
}

func handle(e event) []action {
	switch e.Type {
	case "start":
		return []action{{"reusable"}} // there is no state, so rejoin may reuse this process
	case "repair": // this node needs a partition from a source
		return []action{{"ask", e.Ticket, "fetch", ""}}
	case "query": // this node is the source
		records := scan(e.Partition, *e.Body)
		var keys []string
		for _, r := range records {
			if !r.Deleted {
				keys = append(keys, r.Key)
			}
		}
		var resumeAfter *string
		if len(records) == page {
			resumeAfter = &records[page-1].Key
		}
		return []action{{"reply", "page", resumeAfter, keys}}
	case "reply":
		if e.Body == nil {
			return []action{{"merge"}, {"done", e.Ticket}}
		}
		return []action{{"merge"}, {"ask", e.Ticket, "fetch", e.Body}}
	}
	return []action{}
}

func main() {
	for {
		answer(handle(next()))
	}
}
