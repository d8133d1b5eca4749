// Judges histories that `rejoin ... --out jsonl` writes by Porcupine, a checker of linearizability
// that is not ours, and compares its verdict on each key with that of the invariant `linearizable`.
//
// Standard input: for each run a line {"run": NAME, "refuted": [KEY...], "undecided": [KEY...]},
// then the lines of its history. Exit status 1 when the two disagree on any key.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

type line struct {
	Run       string
	Refuted   []string
	Undecided []string

	Client int
	Key    string
	Op     string
	Input  *string
	Output any
	Result string
	Call   int64
	Return *int64
}

// Operations of a workload with a model go to that model's checker, which check/ compares.
func hasOwnModel(text []byte) bool {
	var operation struct {
		Model string `json:"rejoin/model"`
	}
	return json.Unmarshal(text, &operation) == nil && operation.Model != ""
}

// What a register holds, or what a read found: nothing is "".
type call struct {
	reads bool
	value string
}

var register = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		if input.(call).reads {
			return state == output, state
		}
		return true, input.(call).value
	},
}

// Several values at once are what no register holds.
func found(operation line) string {
	if operation.Result == "not-found" {
		return ""
	}
	if text, one := operation.Output.(string); one {
		return "=" + text
	}
	return "several"
}

// Operations of one instant are concurrent, but for those of one client: its next call follows its
// return. Porcupine takes intervals for closed ones, so each instant has three places.
func place(operations []line) []porcupine.Operation {
	type moment struct {
		client int
		at     int64
	}
	returned := map[moment]bool{}
	for _, operation := range operations {
		if operation.Return != nil {
			returned[moment{operation.Client, *operation.Return}] = true
		}
	}
	var out []porcupine.Operation
	for _, operation := range operations {
		each := porcupine.Operation{
			ClientId: operation.Client,
			Input:    call{reads: operation.Op == "read"},
			Call:     3 * operation.Call,
			Return:   math.MaxInt64,
		}
		if operation.Op == "write" {
			each.Input = call{value: "=" + *operation.Input}
		}
		if returned[moment{operation.Client, operation.Call}] {
			each.Call += 2
		}
		if operation.Return != nil {
			each.Return = 3**operation.Return + 1
			each.Output = found(operation)
		}
		out = append(out, each)
	}
	return out
}

// By key; only registers, and only what says something of them.
func registers(history []line) map[string][]line {
	out := map[string][]line{}
	merged := map[string]bool{}
	for _, operation := range history {
		switch operation.Op {
		case "write", "delete":
			out[operation.Key] = append(out[operation.Key], operation)
		case "read":
			if operation.Result == "value" || operation.Result == "not-found" {
				out[operation.Key] = append(out[operation.Key], operation)
			}
		case "increment", "add", "discard":
			merged[operation.Key] = true
		}
	}
	for key := range merged {
		delete(out, key)
	}
	return out
}

type sums struct {
	runs, keys, refuted, undecided, disagreed int
}

func (s *sums) judge(run line, history []line) {
	s.runs++
	byKey := registers(history)
	keys := make([]string, 0, len(byKey))
	for key := range byKey {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	for _, key := range keys {
		s.keys++
		verdict := porcupine.CheckOperationsTimeout(register, place(byKey[key]), 10*time.Second)
		refuted := slices.Contains(run.Refuted, key)
		if verdict == porcupine.Unknown || slices.Contains(run.Undecided, key) {
			s.undecided++
			continue
		}
		if refuted {
			s.refuted++
		}
		if refuted != (verdict == porcupine.Illegal) {
			s.disagreed++
			fmt.Printf("%s: %s: linearizable %s, Porcupine says %s\n", run.Run, key,
				map[bool]string{true: "is broken", false: "holds"}[refuted], verdict)
		}
	}
}

func main() {
	var total sums
	var run line
	var history []line
	input := bufio.NewReaderSize(os.Stdin, 1<<20)
	for {
		text, err := input.ReadBytes('\n')
		if len(text) != 0 && !hasOwnModel(text) {
			var next line
			if problem := json.Unmarshal(text, &next); problem != nil {
				fmt.Fprintln(os.Stderr, "this is no line of a history:", problem)
				os.Exit(2)
			}
			if next.Run == "" {
				history = append(history, next)
				continue
			}
			if run.Run != "" {
				total.judge(run, history)
			}
			run, history = next, nil
		}
		if err != nil {
			break
		}
	}
	if run.Run != "" {
		total.judge(run, history)
	}
	fmt.Printf("%d runs, %d keys: %d are not linearizable, %d undecided by one of the two; "+
		"on %d they disagree\n", total.runs, total.keys, total.refuted, total.undecided, total.disagreed)
	if total.disagreed != 0 || total.keys == 0 {
		os.Exit(1)
	}
}
