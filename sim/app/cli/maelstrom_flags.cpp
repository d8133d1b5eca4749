#include "sim/app/cli/maelstrom_flags.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/distribution.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/run/timeline/workload.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::app {

namespace maelstrom_options {
namespace {

using rejoin::to_text;  // which that of a RunStep would hide

// Stands for no latency. If messages took no time at all, virtual time would stand still while two
// nodes exchange them.
constexpr Duration kLeastLatency = 100us;
constexpr std::int64_t kMillion = 1'000'000;
constexpr std::uint64_t kNodesMax = 1'000;
constexpr std::int64_t kClientsMax = 1'000;

Words workloads() {
  constexpr std::string_view kFolder = "maelstrom/";
  Words out;
  for (const sim::BuiltinFile& file : sim::builtin_files()) {
    if (!file.name.starts_with(kFolder)) continue;
    const std::string name(file.name.substr(kFolder.size(), file.name.find('.') - kFolder.size()));
    if (name != "base" && name != "common" && !name.starts_with("keyed-")) out.push_back(name);
  }
  return out;
}

std::string file_of(const std::string& workload) {
  return "builtin:maelstrom/" + workload + ".yaml";
}

Flags test_flags() {
  return {{"--node-count", "N",
           "Run N nodes. With any of these flags, the others have Maelstrom's defaults", "5"},
          {"--time-limit", "SECONDS", "Send requests for this long", "60"},
          {"--rate", "N", "Send about N requests per second, or none for 0", "5"},
          {"--concurrency", "N", "Use N clients; 2n is two per node", "1n"},
          {"--latency", "MS", "The mean delay between servers", "0"},
          Flag{"--latency-dist", "NAME",
               "The shape of that delay: constant, uniform or exponential", "constant"}
              .with_choices({"constant", "uniform", "exponential"}),
          Flag{"--nemesis", "partition", "Partition the nodes (default: no faults)"}.with_choices(
              {"partition"}),
          {"--nemesis-interval", "SECONDS", "The mean time between partitions and heals", "10"},
          Flag{"--topology", "NAME", "For broadcast: grid, line, total, tree, or tree2 to tree4",
               "grid"}
              .with_choices({"grid", "line", "total", "tree", "tree2", "tree3", "tree4"}),
          {"--availability", "SHARE", "The requests that must succeed: total, or 0 to 1"},
          {"--consistency-models", "NAME,...", "Check transactions against these",
           "strict-serializable"},
          {"--key-count", "N", "Use N keys at a time"},
          {"--max-txn-length", "N", "The most operations in a transaction", "4"},
          {"--max-writes-per-key", "N", "The most writes of one key", "16"}};
}

// Turns the flags into overrides of a built-in scenario.
class Translator {
 public:
  Translator(Args& args, std::string workload, std::uint64_t node_count)
      : args_(args), workload_(std::move(workload)), node_count_(node_count) {}

  std::vector<sim::Override> translate() {
    const auto nodes = static_cast<std::int64_t>(node_count_);
    const std::int64_t clients = read_concurrency(nodes);
    const Duration lasts = read_seconds("--time-limit");
    set("cluster.nodes", std::to_string(nodes));
    set("cluster.clients", std::to_string(clients));
    set("timeline.load.workload",
        "{ for: " + to_text(lasts) + ", clients: " + std::to_string(clients) + ", sticky: true }");
    read_rate(clients, lasts);
    read_latency(clients);
    read_nemesis(nodes, lasts);
    read_availability();
    if (applies("--topology", workload_ == "broadcast")) {
      set("cluster.system.topology", args_.choice("--topology"));
    }
    read_model_flags();
    if (is_idle()) replace_load(lasts);
    return std::move(out_);
  }

 private:
  void set(std::string path, std::string value) {
    out_.push_back({.path = std::move(path), .value = std::move(value)});
  }

  // Whether the flag was given, and may be.
  bool applies(const std::string& flag, bool is_allowed) {
    if (!is_allowed) args_.forbid({flag}, "does not apply to the workload " + workload_);
    return is_allowed && args_.has(flag);
  }

  std::int64_t read_millionths(const std::string& flag, const std::string& unit) {
    const std::string word = args_.text(flag);
    // parse_millionths alone stops at 1000.
    const std::size_t point = std::min(word.find('.'), word.size());
    const auto whole = parse_integer(word.substr(0, point));
    const auto fraction = parse_millionths("0" + word.substr(point));
    const std::int64_t value =
        whole && fraction && *whole <= kMillion ? *whole * kMillion + *fraction : 0;
    if (value >= kMillion / 1'000 && value <= kMillion * kMillion) return value;
    args_.reject(flag, word, "is not valid",
                 "a number of " + unit + " from 0.001 to 1000000, without a unit");
    return kMillion;
  }

  Duration read_seconds(const std::string& flag) {
    return std::chrono::microseconds(read_millionths(flag, "seconds"));
  }

  std::int64_t read_concurrency(std::int64_t nodes) {
    std::string word = args_.text("--concurrency");
    const bool is_per_node = word.ends_with('n');
    if (is_per_node) word.pop_back();
    const std::int64_t count = std::min(parse_integer(word).value_or(0), kClientsMax + 1);
    const std::int64_t clients = is_per_node ? count * nodes : count;
    if (clients >= 1 && clients <= kClientsMax) return clients;
    args_.reject(
        "--concurrency", args_.text("--concurrency"), "is not valid",
        "1 to " + std::to_string(kClientsMax) + " clients, such as 10, or 2n for two per node");
    return 1;
  }

  [[nodiscard]] bool is_idle() const { return parse_millionths(args_.text("--rate")) == 0; }

  // With `--rate 0`, the nodes run for the time limit without any client.
  void replace_load(Duration lasts) {
    args_.forbid({"--availability", "--consistency-models", "--key-count", "--max-txn-length",
                  "--max-writes-per-key"},
                 "needs a --rate above 0");
    algo::erase_if(out_,
                   [](const sim::Override& each) { return each.path.starts_with("timeline."); });
    set("timeline", std::string(sim::kUnset));
    set("timeline", "[{ label: load, at: " + to_text(lasts) + " }]");
  }

  // Jepsen gives a request only to an idle client, so a slow node gets no backlog. A closed loop
  // does the same.
  void read_rate(std::int64_t clients, Duration lasts) {
    if (is_idle()) return;
    const std::int64_t rate = read_millionths("--rate", "requests per second");
    const Duration period = Duration(1s) * clients * kMillion / rate;
    const Duration mean = std::max(period - 2 * kLeastLatency, period / 2);
    const auto operations_max = static_cast<std::int64_t>(sim::kOperationsMax);
    const Duration least = std::max(mean / 10, lasts / (operations_max / clients) + 1ns);
    if (least > mean) {
      return args_.fail("--rate and --time-limit ask for too many operations",
                        "a run has at most " + std::to_string(operations_max));
    }
    set("timeline.load.workload.think", to_text(least) + ".." + to_text(2 * mean - least));
  }

  void read_latency(std::int64_t clients) {
    const Duration mean =
        std::chrono::milliseconds(args_.number<std::int64_t>("--latency", 0, kMillion));
    const std::string shape = args_.choice("--latency-dist");
    const std::string least = to_text(kLeastLatency);
    if (mean == 0ns) {
      if (shape != "constant") args_.forbid({"--latency-dist"}, "needs a --latency above 0");
      return set("network.latency", least);
    }
    set("network.latency", shape == "constant"  ? to_text(mean)
                           : shape == "uniform" ? least + ".." + to_text(2 * mean)
                                                : "{ exponential: " + to_text(mean) + " }");
    // net.clj: clients have no latency, because it would hide anomalies.
    std::string links;
    for (std::int64_t client = 1; client <= clients; ++client) {
      for (const std::string end : {"from", "to"}) {
        append_item(links, "{ " + end + ": client-" + std::to_string(client) +
                               ", latency: " + least + " }");
      }
    }
    set("network.links", "[" + links + "]");
    if (workload_ != "lin-kv") return;
    const std::string timeout = to_text(std::max<Duration>(10 * mean, 1s));  // lin_kv.clj
    set("client", "{ timeout: " + timeout + ", try-timeout: " + timeout + " }");
  }

  // Jepsen starts and stops partitions in turn, after a uniform delay with the interval as its
  // mean.
  void read_nemesis(std::int64_t nodes, Duration lasts) {
    set("nemesis", "none");
    if (args_.choice("--nemesis").empty()) {
      return args_.forbid({"--nemesis-interval"}, "needs --nemesis partition");
    }
    if (nodes < 2) return args_.fail("--nemesis partition needs at least 2 nodes");
    const Duration longest = std::max<Duration>(2 * read_seconds("--nemesis-interval"), 200ms);
    // As in Jepsen, the last partition ends with the time limit.
    const std::string lasting =
        ", for: 200ms.." + to_text(std::max<Duration>(std::min(longest, lasts), 200ms));
    // Jepsen's first partition begins at once, so that even a short test has one.
    const Duration gap = std::max<Duration>(std::min(longest, lasts / 2), 1ms);
    std::string faults = "partition: { every: 1ms.." + to_text(gap) + lasting +
                         ", groups: { pick: [[[random], [others]], [[minority], [others]]] } }";
    if (nodes >= 4) faults += ", ring: { every: 1ms.." + to_text(4 * longest) + lasting + " }";
    set("nemesis", "{ from: 1s, mode: outages, swarm: false, faults: { " + faults + " } }");
  }

  void read_availability() {
    if (!args_.has("--availability")) return;
    const std::string word = args_.text("--availability");
    const std::int64_t share = word == "total" ? kMillion : parse_millionths(word).value_or(-1);
    if (share < 0 || share > kMillion) {
      return args_.reject("--availability", word, "is not valid",
                          "total, or a fraction from 0 to 1, such as 0.99");
    }
    set("check.operations-succeed.availability",
        to_text(ParamValue(Share{.ppm = static_cast<std::uint32_t>(share)})));
  }

  void read_model_flags() {
    const bool has_transactions = workload_.starts_with("txn-");
    const std::string model =
        "timeline.load.workload.model." + workload_.substr(has_transactions ? 4 : 0) + ".";
    for (const std::string name : {"key-count", "max-txn-length", "max-writes-per-key"}) {
      const bool is_of_kafka = workload_ == "kafka" && name != "max-txn-length";
      if (!applies("--" + name, has_transactions || is_of_kafka)) continue;
      set(model + name, std::to_string(args_.number("--" + name, 1, kMillion)));
    }
    if (!applies("--consistency-models", has_transactions)) return;
    const std::string names = args_.text("--consistency-models");
    set(model + "consistency-models", "'" + replaced(names, "'", "''") + "'");
  }

  Args& args_;
  const std::string workload_;
  const std::uint64_t node_count_;
  std::vector<sim::Override> out_;
};

// `enumerate` has a --nodes of its own.
bool names_nodes(const Args& args) {
  return find_flag(args.flags(), "--nodes")->group == FlagGroup::maelstrom && args.has("--nodes");
}

// Returns the number of nodes.
std::uint64_t read_nodes(Args& args, Selection& selection) {
  if (!names_nodes(args)) return args.number("--node-count", 1, kNodesMax);
  const Words names = args.list("--nodes");
  const std::size_t first = !names.empty() && names.front() == "n0" ? 0 : 1;
  bool is_valid = !names.empty() && names.size() <= kNodesMax;
  for (std::size_t i = 0; i < names.size(); ++i)
    is_valid &= trimmed(names[i], " ") == "n" + std::to_string(first + i);
  if (!is_valid) {
    args.reject("--nodes", args.text("--nodes"), "is not valid",
                "consecutive names from n0 or n1, as in n1,n2,n3; or use --node-count");
    return 1;
  }
  if (args.has("--node-count") && args.number("--node-count", 1, kNodesMax) != names.size())
    args.fail("--node-count differs from the number of --nodes", "give only one of these flags");
  if (first == 1)
    selection.overrides.push_back({.path = "cluster.system.first-node", .value = "1"});
  return names.size();
}

void read_test_flags(Args& args, const std::string& first, Selection& selection) {
  const Words names = workloads();
  const std::string file = sim::file_meant(selection.files.front());
  const auto workload =
      algo::find_if(names, [&](const std::string& name) { return file == file_of(name); });
  if (workload == names.end() || selection.files.size() != 1) {
    return args.fail(
        first + " applies only to a built-in Maelstrom workload, not to " + selection.files.back(),
        "use --workload instead of the file, or change the file with --set");
  }
  const std::uint64_t nodes = read_nodes(args, selection);
  // One flag is always repeated, because --bin is repeated as --maelstrom.
  selection.maelstrom_flags = " --node-count " + std::to_string(nodes);
  for (const Flag& flag : test_flags()) {
    args.forbid_empty({flag.name});
    if (!args.has(flag.name) || flag.name == "--node-count") continue;
    selection.maelstrom_flags += " " + flag.name + " " + shell_word(args.text(flag.name));
  }
  selection.maelstrom_overrides = Translator(args, *workload, nodes).translate();
  selection.maelstrom_overrides.push_back(
      {.path = "about",
       .value = "'As in Maelstrom, with" + replaced(selection.maelstrom_flags, "'", "''") + ".'"});
}

}  // namespace
}  // namespace maelstrom_options

Flags maelstrom_flags() {
  const Words workloads = maelstrom_options::workloads();
  return in_group(
      FlagGroup::maelstrom,
      Flags{Flag{"--maelstrom", "PROGRAM",
                 "Run a Maelstrom node, such as ./node or \"python3 node.py\"; needs no FILE"}
                .with_alias("--bin")
                .completed_by(complete_files),
            Flag{"--workload", "WORKLOAD", "The Maelstrom workload: " + join_words(workloads, "or"),
                 "lin-kv"}
                .with_short("-w")
                .with_choices(workloads)} +
          maelstrom_options::test_flags() +
          Flags{{"--nodes", "NAME,...", "Run nodes with these names, such as n1,n2,n3"}});
}

Flags maelstrom_log_flags() {
  return in_group(FlagGroup::maelstrom,
                  {{"--log-stderr", "", "Print the lines that nodes write to standard error"},
                   {"--log-net-send", "", "Print each message when it is sent"},
                   {"--log-net-recv", "", "Print each message when it is received"}});
}

std::optional<TracePrinter::Log> read_maelstrom_log(Args& args) {
  const Words flags = names_of(maelstrom_log_flags());
  if (args.first_given(flags).empty()) return std::nullopt;
  if (args.has("--trace"))
    args.forbid(flags, "cannot be combined with --trace, which prints every event");
  return TracePrinter::Log{.output = args.has("--log-stderr"),
                           .sent = args.has("--log-net-send"),
                           .received = args.has("--log-net-recv")};
}

// A file that is given as well runs with this node instead of the built-in workload.
void read_maelstrom(Args& args, Selection& selection) {
  Words test_flags = names_of(maelstrom_options::test_flags());
  if (maelstrom_options::names_nodes(args)) test_flags.emplace_back("--nodes");
  const std::string node = args.text("--maelstrom");
  if (node.empty()) {
    const std::string hint = "--maelstrom ./node --workload " + args.text("--workload");
    return args.forbid(args.has("--workload") ? Words{"--workload"} : test_flags,
                       "needs --maelstrom", hint);
  }
  const std::string workload = args.choice("--workload");
  if (selection.files.empty()) {
    selection.files = {maelstrom_options::file_of(workload)};
  } else {
    args.forbid({"--workload"}, "selects a scenario, and so does " + selection.files.front(),
                "give a node its arguments in quotes: --bin \"./node ARGUMENT\"; with a file, "
                "leave out --workload");
  }
  selection.overrides.insert(selection.overrides.begin(),
                             {.path = std::string(kNodePath), .value = node});
  std::string first = args.first_given(test_flags);
  if (first.empty() && args.first_given({"--maelstrom"}) == "--bin") first = "--bin";
  if (!first.empty()) maelstrom_options::read_test_flags(args, first, selection);
}

}  // namespace rejoin::app
