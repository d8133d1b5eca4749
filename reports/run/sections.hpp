// The parts that the full text report of a run and its summary are made of.
#pragma once

#include <utility>

#include "model/run_record.hpp"
#include "model/tree_map.hpp"
#include "reports/run/report.hpp"
#include "reports/terminal/screen.hpp"

namespace rejoin::reports {

// `FAIL`, and its colour.
[[nodiscard]] Cell verdict_cell(Verdict verdict);
// `PASS t0-t5, seed 1: ...`. The remark goes before the colon.
[[nodiscard]] Cell verdict_line(const RunRecord& record, std::string_view remark = "");
[[nodiscard]] Cell verdict_line(const std::vector<RunRecord>& trials, std::string_view remark = "");
[[nodiscard]] std::string digest_line(const std::vector<RunRecord>& trials);

void put_timeline(Page& page, const RunRecord& record);
using ShownCauses = std::vector<const FailureCause*>;
// The steps around the failure that fit into `rows` lines. The table of a run that did not pass has
// its halts, its symptom, and the events and nodes that the causes name, even if they do not fit.
[[nodiscard]] std::string timeline_excerpt(const RunRecord& record, const TextOptions& options,
                                           const ShownCauses& causes, std::size_t rows);

void put_reads(Page& page, const RunRecord& record);
[[nodiscard]] bool is_wrong(const ReadRecord& read);
// The first wrong read, or the end. One at a node that does not own its key is the last resort.
[[nodiscard]] std::vector<ReadRecord>::const_iterator first_wrong_read(const RunRecord& record);
// `At 58.866s (T5) node-3, read directly, answered NOT FOUND for key-125.`
[[nodiscard]] std::string read_sentence(const ReadRecord& read);

// By (expected, invariant), so unexpected violations come first.
using ViolationGroups = TreeMap<std::pair<bool, std::string>, std::vector<const Violation*>>;
[[nodiscard]] ViolationGroups by_invariant(const std::vector<Violation>& violations);
// The first violation of a group, with its invariant.
[[nodiscard]] std::string cause_sentence(const std::vector<const Violation*>& violations);

// `rejoin run FILE --seed 3 --set a=b`, which repeats the run; `sync_flag` replaces --sync.
[[nodiscard]] std::string command_of(const RunRecord& record, const TextOptions& options,
                                     const std::string& sync_flag);
// The command that repeats one of several trials.
[[nodiscard]] std::string trial_command(const RunRecord& trial, const TextOptions& options);

// Commands to try next, the most useful first. Never empty.
[[nodiscard]] std::vector<NextCommand> suggestions(const RunRecord& record,
                                                   const TextOptions& options);

}  // namespace rejoin::reports
