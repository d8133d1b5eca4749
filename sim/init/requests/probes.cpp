#include "sim/init/requests/probes.hpp"

#include <fmt/format.h>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "sim/scenario/read/print.hpp"

namespace rejoin::app {

std::string Probes::new_key() {
  // All have the same length, so none is a part of another.
  return fmt::format("key-{}", 1000 + ++keys_);
}

Probes::Id Probes::add(const std::string& request, const std::string& key) {
  const Id id = all_.size();
  const std::string name = fmt::format("probe-{}", id);
  // Like those of clients, it has a slash.
  const std::string value = fmt::format("client-{}/7", 1000 + id);
  all_.push_back({request_kind(request), key, {value}});
  for (std::uint32_t node = 1; node <= nodes_; ++node) {
    steps_ += request.empty()
                  ? fmt::format("  - {{ write: {{ key: {}, via: node-{} }} }}\n", key, node)
                  : fmt::format(
                        "  - {{ workload: {{ model: custom, keys: [{}], operations: 1, via: "
                        "node-{}, mix: {{ {}: {{ share: 100%, input: \"{}\" }} }} }} }}\n",
                        key, node, name, value);
  }
  if (request.empty()) return id;
  sim::Tree map = request_map(request);
  for (const char* const rule : {"output", "null-if", "false-if", "refused-if", "unknown-if"})
    map.erase(rule);
  // After an unknown outcome, the client would wait for its timeout.
  if (is_any_of(request_field(request, "request").substr(0, 3),
                {"GET", "PUT", "POS", "DEL", "s3 "}))
    map.set("refused-if", sim::make_scalar("400..599"));
  functions_.set(name, map);
  return id;
}

void Probes::pause(Duration time) {
  steps_ += "  - { after: " + to_text(time) + ", wait: true }\n";
}

TrialRun Probes::send(const SystemKeys& keys) {
  SystemKeys own = {{"functions", sim::print_flow(functions_)}};
  for (const char* const key : {"ready", "tls", "proto"}) {
    if (keys.contains(key)) own[key] = keys.at(key);
  }
  const sim::Capture<sim::ReplyLog> log({});
  TrialRun run = trials_.ask(own, steps_);
  constexpr std::string_view kPrefix = "functions.probe-";
  for (const RawReply& each : log.entries) {
    if (!each.name.starts_with(kPrefix)) continue;
    if (const auto id = parse_number<Id>(each.name.substr(kPrefix.size())))
      all_.at(*id).replies.push_back(each);
  }
  for (Probe& probe : all_) {
    for (const Operation& each : run.record.history) {
      if (probe.kind == RequestProtocol::none && each.kind == OperationKind::write &&
          each.key == probe.key)
        probe.values.push_back(each.value);
    }
  }
  return run;
}

const RawReply* Probes::success(Id id) const {
  const auto found = algo::find_if(
      replies(id), [&](const RawReply& each) { return is_success(each, all_.at(id).kind); });
  return found == replies(id).end() ? nullptr : &*found;
}

bool Probes::is_answered(Id id) const {
  return algo::any_of(replies(id), [](const auto& each) { return !each.status.empty(); });
}

ReadSample Probes::sample(Id read, Id write) const {
  return {all_.at(read).key, all_.at(write).values, replies(read)};
}

}  // namespace rejoin::app
