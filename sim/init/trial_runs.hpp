// Short runs of a program, by which `init` learns how it is asked and whether a request works.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/run_record.hpp"
#include "model/tree_map.hpp"
#include "sim/init/deployments/deployments.hpp"
#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::app {

// Keys of the store with their texts, in YAML's flow style for maps and lists. An empty text leaves
// the key out.
using SystemKeys = TreeMap<std::string, std::string>;

struct TrialRun {
  RunRecord record{};
  std::string error{};                                // why it could not be run
  TreeMap<NodeId, std::vector<std::string>> lines{};  // that each node printed, without colours
  TreeSet<std::string> others{};                      // the nodes to which node-1 sent something
  std::string ended{};                                // how the first program ended, if one did
  NodeId ended_node{};
  bool has_exited = false;      // and was not killed by a signal
  bool has_ended_well = false;  // with status 0
  std::string refusal{};        // the client's last note on a request that did not succeed
  std::vector<std::pair<MonotonicTime, std::vector<NodeId>>> targets{};  // of each fault
  bool have_nodes_talked = false;

  [[nodiscard]] bool has(std::string_view label, ResultKind result) const;
  // Null if the run has none with that code.
  [[nodiscard]] const Diagnosis* diagnosis(std::string_view code) const;
  // Why requests have not succeeded, as a clause.
  [[nodiscard]] std::string failure() const;
};

class TrialRuns {
 public:
  // `flag` has described the cluster. The error is text for standard error.
  [[nodiscard]] static tl::expected<TrialRuns, std::string> of(
      const std::string& flag, const ImportedCluster& imported,
      const std::vector<sim::Override>& overrides);

  [[nodiscard]] const std::string& flag() const { return flag_; }
  // The cluster, and all that --set says.
  [[nodiscard]] const sim::Tree& file() const { return file_; }
  // Its `nodes` are those of the store, which clients use. They come first. While images are
  // missing, it says nothing else.
  [[nodiscard]] const ClusterOptions& cluster() const { return cluster_; }
  // A sentence for each. Nothing can be run then.
  [[nodiscard]] const TreeSet<std::string>& missing_images() const { return missing_images_; }
  // `node-2`, or `node-2 (sentinel)` if the deployment has a name for it.
  [[nodiscard]] std::string title_of(NodeId node) const;
  // Sets a key of `cluster.system`, which all roles inherit. An empty text removes it.
  void set_shared(std::string_view key, const std::string& text);
  // Sends the requests for `port` to `own` on that node.
  void set_port(NodeId node, std::uint16_t port, std::uint16_t own);
  // Sets `cluster.replication`, as --set would have.
  void set_copies(std::uint32_t copies);
  // A key of the store as the deployment or --set gives it, or an empty text.
  [[nodiscard]] std::string given(std::string_view key) const;

  [[nodiscard]] bool has_client_program() const;

  // Of the requests, the run has only `keys`, and only the settings that they use. `rest` is the
  // YAML after `timeline:`.
  [[nodiscard]] TrialRun run(const SystemKeys& keys, const std::string& rest) const;
  // The same, once the program has had time to start.
  [[nodiscard]] TrialRun ask(const SystemKeys& keys, const std::string& rest) const;

  // Waiting for a system's start may take only a little more processor time than the first run.
  // Guessing its requests has a budget of its own, from this call on.
  void start_guessing();
  // Says whether `seconds` more fit in.
  [[nodiscard]] bool has_time_for(double seconds) const;
  [[nodiscard]] double last_seconds() const { return last_seconds_; }  // of the latest run

  Duration started = 5s;
  std::function<void()> on_run = [] {};  // It is called before each run.

 private:
  std::string flag_;
  std::vector<std::string> titles_;
  TreeSet<std::string> missing_images_;
  mutable std::optional<double> deadline_seconds_;
  mutable double last_seconds_ = 0;
  sim::Tree file_;
  ClusterOptions cluster_;
};

// In the value of `cluster`: the first role, or else `system`.
[[nodiscard]] sim::Tree& store_in(sim::Tree& cluster);

// The keys of the store that `init` looks for or tries, in the order of the file.
[[nodiscard]] const std::vector<std::string>& request_keys();

}  // namespace rejoin::app
