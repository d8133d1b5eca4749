// The history of one run, for checkers of histories elsewhere: EDN as Jepsen writes it, for Knossos
// and Elle, and a JSON object a line for Porcupine and others.
//
// Invariants:
// 1. Operations of one instant are concurrent unless one client did them: a record has times, not
//    the order of events at one time. So nobody is told of an order that was not there.
// 2. What was never answered may have happened at any time, or never: it is :info in EDN, and has
//    `return: null` in JSON. Only reads are refused, so that :fail is true: nothing has changed.
// 3. A checker is given no operation that its model does not know, and none that promises nothing:
//    what EdnTerms leaves out is counted in a comment at the end.
//
// The operations of a workload with a model are in every format, as Jepsen's test of that model
// writes them. Changes of settings are left out.
#pragma once

#include <cstdint>
#include <string>

#include "model/preload.hpp"
#include "model/run_record.hpp"
#include "model/tree_map.hpp"
#include "sim/history/datum.hpp"

namespace rejoin::reports {

enum class EdnTerms : std::uint8_t {
  // Registers, for Knossos: :read and :write. Knossos takes a nil that was read for an answer that
  // nobody knows, and would pass a read that misses what it should find. So a key that is not there
  // holds :absent: a read that finds nothing returns it, a delete writes it, and the model begins
  // with it: (knossos.model/register :absent).
  registers,
  // Registers, for elle.rw-register: :txn of one [:r key value] or [:w key value]. There nil is
  // what each key begins with. No two writes may be of one value, so that Elle cannot be told of
  // deletes: keys that have some are left out.
  transactions,
  // Everything, each under its own name: also :delete, :direct-read of one node, :increment of a
  // counter (a number), :add and :discard of an element of a set.
  all
};

// By model: the parameters with which the run checked it. See sim/history/formats/export.hpp.
using CheckerParams = TreeMap<std::string, sim::history::Datum>;

// Checkers assume that every key starts out absent. So the history gets a write by client 0, before
// time 0, for each preloaded key that it uses.
[[nodiscard]] RunRecord with_preloaded_writes(RunRecord record, const Preload& preload);

// A map a line: {:index 0, :time 12000000, :process 0, :type :invoke, :f :write,
// :value ["key-1" "v"]}. Times are ns. [key value] is a tuple of jepsen.independent, written as
// Jepsen stores it: a reader of EDN has to make it one again. nil is what is not known: what a read
// will find. Several siblings are a set. A process does one operation at a time and nothing after
// :info: then its client goes on as another process, further by the number of clients, as Jepsen's
// do.
[[nodiscard]] std::string history_edn(const RunRecord& record, EdnTerms terms = EdnTerms::registers,
                                      CheckerParams params = {});

// {"index":0,"id":"client-1/1","client":1,"session":0,"key":"key-1","op":"write","input":"v",
// "output":null,"result":"ok","observed":[],"level":"quorum","node":"node-1","call":12000000,
// "return":15000000}: ordered by call, of `record.history` and its index there. `output` is what a
// read found, a list of a set or of several siblings, `observed` the writes that it saw, several
// when siblings.
[[nodiscard]] std::string history_jsonl(const RunRecord& record, CheckerParams params = {});

}  // namespace rejoin::reports
