#include "tests/e2e/parsers/readers.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/message.hpp"
#include "model/tree_map.hpp"
#include "model/utf8.hpp"
#include "protocols/membership/cluster_state.hpp"
#include "protocols/membership/identity.hpp"
#include "protocols/raft/log.hpp"
#include "protocols/store/log_format.hpp"
#include "sim/history/formats/models.hpp"
#include "sim/run/run.hpp"
#include "sim/run/verify/canonical.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/support/scenario_files.hpp"
#include "tests/support/seed_schedule.hpp"

namespace rejoin::fuzzing {

namespace {

namespace fs = std::filesystem;

Bytes bytes_of(std::string_view text) {
  const ByteView view = as_bytes(text);
  return {view.begin(), view.end()};
}

// ---- Scenario files --------------------------------------------------------------------------

const sim::Vocabulary& words() {
  static const sim::Vocabulary all = sim::linked_vocabulary();
  return all;
}

// What was read can be written, and reads back as the same; a complaint says where.
void read_scenario_file(ByteView bytes) {
  const std::string text(bytes.begin(), bytes.end());
  // Other files are the file system's.
  if (text.find("extends") != std::string::npos) return;
  const auto scenario = sim::read_scenario("fuzz.yaml", text, words());
  if (!scenario) {
    CHECK_THAT(!scenario.error().empty());
    for (const sim::Diagnostic& each : scenario.error()) {
      CHECK_THAT(!each.message.empty() && !sim::to_text(each).empty());
    }
    return;
  }
  const auto again = sim::read_scenario("fuzz.yaml", scenario->resolved(), words());
  CHECK_THAT(again.has_value());
  CHECK_THAT(again->resolved() == scenario->resolved());
  const auto schedule = scenario->materialise(1);
  if (!schedule) return;
  const std::string written = sim::to_yaml(*schedule);
  const auto read = sim::read_scenario("fuzz.yaml", written, words());
  CHECK_THAT(read.has_value());
  const auto same = read->materialise(schedule->seed);
  CHECK_THAT(same.has_value() && sim::to_yaml(*same) == written);
}

std::vector<Bytes> scenario_corpus() {
  std::vector<std::string> files;
  for (const auto& entry : fs::recursive_directory_iterator(REJOIN_SOURCE_DIR "/scenarios")) {
    if (test::is_scenario(entry.path())) files.push_back(entry.path().string());
  }
  std::sort(files.begin(), files.end());
  std::vector<Bytes> out;
  for (const std::string& file : files) {
    const auto scenario = sim::load_scenario(file, words());
    CHECK_THAT(scenario.has_value());
    // Merged: what it extends is not to be found.
    out.push_back(bytes_of(scenario->resolved()));
  }
  return out;
}

// ---- Canonical schedules -----------------------------------------------------------------------

void read_schedule(ByteView bytes) {
  const auto schedule = sim::decode_schedule(bytes);
  if (!schedule) {
    CHECK_THAT(!schedule.error().empty());
    return;
  }
  CHECK_THAT(std::ranges::equal(sim::encode_schedule(*schedule), bytes));
  (void)sim::check_schedule(*schedule);
}

std::vector<Bytes> schedule_corpus() {
  std::vector<Bytes> out;
  for (const char* sync : {"none", "rejoin-sync", "hook-copy"}) {
    out.push_back(sim::encode_schedule(test::seed_schedule(sync)));
  }
  for (const char* file : {"nemesis/t0-t5-bounded.yaml", "topology/wan.yaml"}) {
    const auto scenario =
        sim::load_scenario(std::string(REJOIN_SOURCE_DIR "/scenarios/") + file, words());
    CHECK_THAT(scenario.has_value());
    const auto schedule = scenario->materialise(1);
    CHECK_THAT(schedule.has_value());
    out.push_back(sim::encode_schedule(*schedule));
  }
  return out;
}

// ---- Messages -----------------------------------------------------------------------------------

// A frame, or (so that checksums keep nothing out) a kind and a body.
void read_message(ByteView bytes) {
  if (const auto frame = decode_frame(bytes)) {
    CHECK_THAT(!describe_frame(bytes).empty());
    for (WireFormat format = kFirstFormat; format <= kNewestFormat; ++format) {
      const Bytes other = reframe(bytes, format, kNewestFormat);
      const auto again = decode_frame(other);
      CHECK_THAT(again && again->kind == frame->kind &&
                 std::ranges::equal(again->body, frame->body));
    }
  }
  if (bytes.empty()) return;
  const std::vector<MessageSpec>& specs = message_specs();
  const MessageSpec& spec = specs[bytes.front() % specs.size()];
  (void)spec.describe(bytes.subspan(1));
  (void)decode_state(bytes);
}

class Frames final : public sim::TraceSink {
 public:
  TreeMap<MessageKind, Bytes> all;
  void on_event(const sim::TraceEvent&) override {}
  void on_fact(MonotonicTime, std::uint64_t, const FactSource&, const Fact&) override {}
  void on_send(MonotonicTime, std::uint64_t, Address, Address, ByteView frame,
               const Tag& tag) override {
    all.try_emplace(tag.kind, frame.begin(), frame.end());
  }
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&,
               sim::DropReason) override {}
};

std::vector<Bytes> message_corpus() {
  Frames sink;
  (void)sim::run(test::seed_schedule("rejoin-sync"), {.trace = &sink});
  std::vector<Bytes> out;
  for (const auto& [kind, frame] : sink.all) {
    out.push_back(frame);
    const auto& specs = message_specs();
    const auto at =
        algo::find_if(specs, [&](const MessageSpec& spec) { return spec.kind == kind; });
    const auto decoded = decode_frame(frame);
    CHECK_THAT(at != specs.end() && decoded.has_value());
    Bytes body{static_cast<std::uint8_t>(at - specs.begin())};
    body.insert(body.end(), decoded->body.begin(), decoded->body.end());
    out.push_back(std::move(body));
  }
  return out;
}

// ---- Files of nodes -----------------------------------------------------------------------------

void read_storage(ByteView bytes) {
  const store::LogContent log = store::read_log(bytes);
  CHECK_THAT(!log.damage || log.damage->offset <= bytes.size());
  store::EntryReader snapshot(wal::FileKind::snapshot, bytes);
  while (snapshot.next()) {}
  CHECK_THAT(snapshot.good_bytes() <= bytes.size());
  const raft::RecoveredLog votes = raft::recover_log(bytes);
  CHECK_THAT(!votes.damage || votes.damage->offset <= bytes.size());
  if (const auto found = raft::decode_snapshot(bytes)) {
    CHECK_THAT(raft::decode_snapshot(raft::encode_snapshot(*found)).has_value());
  }
  if (const auto identity = decode_identity(bytes)) {
    CHECK_THAT(decode_identity(encode_identity(*identity)) == identity);
  }
}

std::vector<Bytes> storage_corpus() {
  store::LogEntry put;
  put.seq = 8;
  put.kind = store::EntryKind::put;
  put.partition = PartitionId(1);
  put.record.key = "key";
  put.record.value = "value";
  const raft::Snapshot snapshot{
      .index = LogIndex(3), .term = Term(2), .configuration = {}, .state = bytes_of("state")};
  std::vector<raft::Record> records = {
      raft::record::HardState{},
      raft::record::SnapshotMark{.group = kClusterGroup, .index = LogIndex(3), .term = Term(2)},
      raft::record::Truncate{.group = kClusterGroup, .from = LogIndex(4)}};
  return {store::encode_log(7, {put}, 9), raft::encode_log(records),
          raft::encode_snapshot(snapshot),
          identity_files(NodeId(1), Incarnation(1), ClusterId(1))[0].content};
}

// ---- JSON and histories -------------------------------------------------------------------------

namespace history = sim::history;

std::string_view text_of(ByteView bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

void read_json(ByteView bytes) {
  const auto value = history::parse_json(text_of(bytes));
  if (!value) {
    CHECK_THAT(value.error().at <= bytes.size() && !value.error().what.empty());
    return;
  }
  CHECK_THAT(!history::to_brief(*value).empty());
  // Writing replaces invalid UTF-8, which may make two keys equal.
  if (as_utf8(text_of(bytes), "").size() != bytes.size()) return;
  const auto again = history::parse_json(history::to_json(*value));
  CHECK_THAT(again && *again == *value);
}

std::vector<Bytes> json_corpus() {
  return {bytes_of(R"({"a":[1,-2.5e+3,true,null],"b":{"c":"\u00e9\ud83d\ude00\n"}})"),
          bytes_of(R"([["append",1,5],["read",99999999999999999999,null]])")};
}

// With the inferred model, and with every model that accepts the history.
void read_history(ByteView bytes) {
  std::vector<const history::Workload*> models = {nullptr};
  for (const history::Workload& each : history::Workloads::all()) models.push_back(&each);
  for (const history::Workload* const model : models) {
    auto imported = history::formats::read_history(
        text_of(bytes), {.model = model, .nil_is_unknown = bytes.size() % 8 == 0});
    if (!imported) {
      CHECK_THAT(imported.error().at <= bytes.size() && !imported.error().what.empty());
      return;
    }
    // A small budget keeps each search short.
    const auto plan = history::formats::plan_checks(
        *std::move(imported), {.model = model, .settings = {{"memory", "1MiB"}}});
    if (!plan) {
      CHECK_THAT(!plan.error().what.empty());
      continue;
    }
    for (const history::formats::PlannedCheck& each : plan->checks) {
      for (const Violation& found : check(*each.model, each.history, each.params).violations) {
        CHECK_THAT(!found.says.empty() && !found.code.empty());
      }
    }
  }
}

std::vector<Bytes> history_corpus() {
  // Each operation is a function, the value of its invocation, and that of its completion.
  const std::vector<std::vector<std::string>> workloads = {
      {"write", "[0 1]", "[0 1]", "cas", "[0 [1 2]]", "[0 [1 2]]", "read", "[0 nil]", "[0 1]"},
      {"put", "\"a\"", "\"a\"", "append", "\"b\"", "\"b\"", "get", "nil", "\"ba\""},
      {"add", "1", "1", "add", "-2", "-2", "read", "nil", "3"},
      {"broadcast", "1", "1", "discard", "2", "2", "read", "nil", "#{2 3}"},
      {"generate", "nil", "[1 :a]", "generate", "nil", "[1 :a]"},
      {"enqueue", "1", "1", "dequeue", "nil", "2", "drain", "nil", "[1 1]"},
      {"read", "nil", "{0 5, 1 5}", "transfer", "{:from 0, :to 1, :amount 2}", "nil", "read", "nil",
       "{0 3, 1 8}"},
      {"txn", "[[:append 1 1] [:r 2 nil]]", "[[:append 1 1] [:r 2 [1]]]", "txn",
       "[[:append 2 1] [:r 1 nil]]", "[[:append 2 1] [:r 1 [1]]]"},
      {"txn", "[[:w 1 1] [:r 2 nil]]", "[[:w 1 1] [:r 2 nil]]", "txn", "[[:w 2 1] [:r 1 nil]]",
       "[[:w 2 1] [:r 1 nil]]"},
      {"assign", "[9]", "[9]", "send", "[[:send 9 1]]", "[[:send 9 [0 1]]]", "poll", "[[:poll]]",
       "[[:poll {9 [[1 1] [0 2]]}]]"},
      {"echo", "\"a\"", "{:echo \"\\u0061\"}"}};
  std::vector<Bytes> out;
  for (const std::vector<std::string>& words : workloads) {
    std::string edn;
    std::string log;
    for (const bool invokes : {true, false}) {
      for (std::size_t i = 0; i < words.size(); i += 3) {
        const std::string type = invokes ? ":invoke" : ":ok";
        const std::string& value = words[i + (invokes ? 1 : 2)];
        edn += "{:process " + std::to_string(i) + " :type " + type + " :f :" + words[i] +
               " :value " + value + "}\n";
        log += std::to_string(i) + '\t' + type + "\t:" + words[i] + '\t' + value + '\n';
      }
    }
    out.push_back(bytes_of(edn));
    out.push_back(bytes_of(log));
  }
  out.push_back(bytes_of(R"([#jepsen.history.Op{:index 0 :time 1 :process 0 :type :invoke :f :read
 :key "k" :final? true :rejoin/model :set :rejoin/params {"reads" "all"}} ; a comment
 #_ 1 {:index 1 :time 2 :process 0 :type :info :f :read :error ^:a (##Inf \c 1N)}])"));
  out.push_back(
      bytes_of("INFO jepsen.util - 0 :invoke :read nil\nINFO other\n"
               "INFO jepsen.util - 0 :fail :read :timed-out\n"));
  out.push_back(bytes_of(R"([{"process":0,"type":"invoke","f":"txn","value":[["r",1,null]]},
{"process":0,"type":"ok","f":"txn","value":[["r",1,[2]]]},{"process":"nemesis","type":"info"}])"));
  out.push_back(bytes_of(R"({"client":"a","key":"x","op":"cas","input":[1,2],"call":0.5,"return":2}
{"client":2,"key":"y","op":"increment","input":"3","call":1e0,"return":null,"session":1}
{"client":2,"key":"x","op":"read","output":1,"call":3,"return":4,"level":"one","result":"value"})"));
  out.push_back(bytes_of(R"({"client":1,"op":"txn","input":[["append",1,5],["read",1,null]],
"output":[null,[5]],"call":0,"return":5,"final":true})"));
  return out;
}

}  // namespace

const std::vector<Reader>& readers() {
  static const std::vector<Reader> all = {
      {"scenario", read_scenario_file, scenario_corpus},
      {"schedule", read_schedule, schedule_corpus},
      {"message", read_message, message_corpus},
      {"storage", read_storage, storage_corpus},
      {"json", read_json, json_corpus},
      {"history", read_history, history_corpus},
  };
  return all;
}

}  // namespace rejoin::fuzzing
