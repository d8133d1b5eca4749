// Writes random histories of registers, has `rejoin check` and Porcupine judge each key, and compares
// the two: main.go REJOIN KEYS. There are few values, so that they are written again and again, and
// compare-and-set, operations that are refused and operations that nobody ever answers. Exit status 1
// when the two disagree on any key.
package main

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

// Of a register: 0 is nothing.
type call struct {
	op       string
	old, new int
}

type operation struct {
	client   int
	call     call
	found    int
	result   string // ok, fail or info
	from, to int    // positions of its events
}

type event struct {
	operation *operation
	ends      bool
}

var register = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		do := input.(call)
		switch {
		case do.op == "read":
			return state == output, state
		case do.op == "write":
			return true, do.new
		case state == do.old:
			return true, do.new
		default: // of a cas that nobody answered nobody knows that it took effect
			return output == nil, state
		}
	},
}

// Clients of a register that mostly is one: what they do takes effect when it ends, or earlier.
func history(dice *rand.Rand) []event {
	clients := 2 + dice.Intn(4)
	size := 4 + dice.Intn(40)
	wrong := []int{0, 0, 30, 100}[dice.Intn(4)] // in a thousand
	open := map[int]*operation{}
	effective := map[int]bool{}
	state, next := 0, clients
	who := dice.Perm(clients)
	var events []event
	for begun := 0; begun < size || len(open) != 0; {
		slot := dice.Intn(clients)
		current := open[slot]
		switch {
		case current == nil:
			if begun == size {
				continue
			}
			begun++
			do := call{op: "read"}
			if kind := dice.Intn(10); kind < 3 {
				do = call{op: "write", new: 1 + dice.Intn(3)}
			} else if kind < 6 {
				do = call{op: "cas", old: 1 + dice.Intn(3), new: 1 + dice.Intn(3)}
			}
			open[slot] = &operation{client: who[slot], call: do, result: "ok"}
			effective[slot] = false
			events = append(events, event{operation: open[slot]})
		case !effective[slot]:
			effective[slot] = true
			current.found = state
			if current.call.op == "read" && dice.Intn(1000) < wrong {
				current.found = dice.Intn(4)
			}
			if current.call.op == "cas" && state != current.call.old && dice.Intn(1000) >= wrong {
				current.result = "fail"
			} else if current.call.op != "read" && dice.Intn(1000) >= wrong {
				state = current.call.new
			}
			if dice.Intn(12) == 0 {
				current.result = "info"
			}
		default:
			events = append(events, event{operation: current, ends: true})
			delete(open, slot)
			if current.result == "info" { // Jepsen's clients go on as another process
				who[slot] = next
				next++
			}
		}
	}
	for at, each := range events {
		if each.ends {
			each.operation.to = at
		} else {
			each.operation.from = at
		}
	}
	return events
}

func judge(events []event) porcupine.CheckResult {
	var all []porcupine.Operation
	for _, each := range events {
		do := each.operation
		if each.ends || do.result == "fail" || (do.result == "info" && do.call.op == "read") {
			continue
		}
		asked := porcupine.Operation{ClientId: do.client, Input: do.call, Call: int64(do.from),
			Output: do.found, Return: int64(do.to)}
		if do.result == "info" {
			asked.Output = nil
			asked.Return = math.MaxInt64
		}
		all = append(all, asked)
	}
	return porcupine.CheckOperationsTimeout(register, all, 20*time.Second)
}

func edn(value int) string {
	if value == 0 {
		return "nil"
	}
	return strconv.Itoa(value)
}

// As jepsen.independent writes them: [key value].
func ednLine(key, index, process int, each event) string {
	do := each.operation
	value := "nil"
	if do.call.op == "write" {
		value = edn(do.call.new)
	} else if do.call.op == "cas" {
		value = fmt.Sprintf("[%d %d]", do.call.old, do.call.new)
	} else if each.ends && do.result == "ok" {
		value = edn(do.found)
	}
	kind := "invoke"
	if each.ends {
		kind = do.result
	}
	return fmt.Sprintf("{:index %d, :time %d, :type :%s, :process %d, :f :%s, :value [%d %s]}\n",
		index, 1000*index, kind, process, do.call.op, key, value)
}

func jsonLine(key, index, process int, do *operation) string {
	line := map[string]any{"client": process, "key": key, "op": do.call.op,
		"call": 1000 * (index + do.from), "return": 1000 * (index + do.to)}
	switch do.call.op {
	case "write":
		line["input"] = do.call.new
	case "cas":
		line["input"] = []int{do.call.old, do.call.new}
	default:
		line["output"] = do.found
		if do.found == 0 {
			line["output"] = nil
		}
	}
	if do.result == "fail" {
		line["result"] = "fail"
	} else if do.result == "info" {
		line["return"] = nil
	}
	text, _ := json.Marshal(line)
	return string(text) + "\n"
}

// The keys that `rejoin check` refutes.
func refuted(rejoin, file, text string) map[string]bool {
	if problem := os.WriteFile(file, []byte(text), 0o644); problem != nil {
		fmt.Fprintln(os.Stderr, problem)
		os.Exit(2)
	}
	out, problem := exec.Command(rejoin, "check", file, "--format", "json").Output()
	var found struct {
		Violations []struct{ Key, Says string }
		Keys       int
	}
	if json.Unmarshal(out, &found) != nil || found.Keys == 0 {
		fmt.Fprintln(os.Stderr, "rejoin check has no verdict:", problem)
		os.Exit(2)
	}
	keys := map[string]bool{}
	for _, each := range found.Violations {
		if !strings.HasPrefix(each.Says, "whether") {
			keys[each.Key] = true
		}
	}
	return keys
}

func main() {
	keys, _ := strconv.Atoi(os.Args[2])
	folder, _ := os.MkdirTemp("", "rejoin-check")
	dice := rand.New(rand.NewSource(20121106))
	var ednText, jsonText strings.Builder
	verdicts := make([]porcupine.CheckResult, keys)
	index, process := 0, 0
	for key := range verdicts {
		events := history(dice)
		verdicts[key] = judge(events)
		most := 0
		for at, each := range events {
			ednText.WriteString(ednLine(key, index+at, process+each.operation.client, each))
			if !each.ends {
				jsonText.WriteString(jsonLine(key, index, process+each.operation.client, each.operation))
			}
			most = max(most, each.operation.client)
		}
		index += len(events)
		process += most + 1
	}
	sums := map[porcupine.CheckResult]int{}
	disagreed := 0
	for name, text := range map[string]string{"history.edn": ednText.String(), "history.jsonl": jsonText.String()} {
		found := refuted(os.Args[1], filepath.Join(folder, name), text)
		for key, verdict := range verdicts {
			sums[verdict]++
			if verdict != porcupine.Unknown && found[strconv.Itoa(key)] != (verdict == porcupine.Illegal) {
				disagreed++
				fmt.Printf("%s: key %d: Porcupine says %s\n", name, key, verdict)
			}
		}
	}
	os.RemoveAll(folder)
	fmt.Printf("%d keys in two formats: %d are linearizable, %d are not, %d undecided; on %d they disagree\n",
		keys, sums[porcupine.Ok], sums[porcupine.Illegal], sums[porcupine.Unknown], disagreed)
	if disagreed != 0 || sums[porcupine.Ok] == 0 || sums[porcupine.Illegal] == 0 {
		os.Exit(1)
	}
}
