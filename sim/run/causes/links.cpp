#include "sim/run/causes/links.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "sim/run/causes/causal_log.hpp"

namespace rejoin::sim::why {

Links tree(CauseLink head, const Links& below, const Links& more) {
  Links out;
  out.push_back(std::move(head));
  append_below(out, below);
  append_below(out, more);
  return out;
}

void append(Links& links, const Links& more) {
  links.insert(links.end(), more.begin(), more.end());
}

void append_below(Links& links, const Links& more) {
  for (const CauseLink& each : more) ++links.emplace_back(each).depth;
}

bool has_kind(const Links& links, LinkKind kind) {
  return algo::count(links, kind, &CauseLink::kind) != 0;
}

bool reaches_fault(const Links& links) {
  return algo::any_of(links, [](const CauseLink& each) { return !each.steps.empty(); });
}

std::vector<Address> hosts_of(const std::vector<NodeId>& nodes) {
  std::vector<Address> out(nodes.size());
  std::ranges::transform(nodes, out.begin(), host_of);
  algo::stable_sort(out);
  return out;
}

CitedRequest cited(const Operation& operation) {
  return {operation.id, operation.kind, operation.key, operation.label, operation.invoked};
}

CauseLink opening(const Operation& write) {
  if (write.id.client.is_none()) return {.kind = how::Write::preloaded, .request = cited(write)};
  return {.kind = write.returned ? how::Write::acknowledged : how::Write::unacknowledged,
          .hosts = {client_address(write.id.client)},
          .at = write.invoked,
          .until = write.returned,
          .request = cited(write)};
}

CitedSetting replication_setting(const CausalLog& log, const std::string& name,
                                 std::vector<std::string> alternatives) {
  CitedSetting out{"replicate." + log.options().replication.name + "." + name, "",
                   std::move(alternatives)};
  for (const auto& [key, value] : log.replication_settings().all()) {
    if (same_name(key, name)) out.value = rejoin::to_text(value);
  }
  std::erase(out.alternatives, out.value);
  return out;
}

CitedSetting limit_setting(std::string path, const ParamValue& value) {
  const auto text_of = [](const ParamValue& each) {
    const std::string text = rejoin::to_text(each);
    // A size such as 2500KiB is also a whole number of kB, but its author would not recognize that.
    const auto* const size = std::get_if<Size>(&each);
    return size != nullptr && size->bytes % 102'400 == 0 && text.ends_with("kB")
               ? std::to_string(size->bytes / 1024) + "KiB"
               : text;
  };
  CitedSetting out{std::move(path), text_of(value)};
  for (const std::uint32_t factor : {10U, 1000U}) {
    ParamValue larger = value;
    if (auto* const size = std::get_if<Size>(&larger); size && size->bytes < UINT64_MAX / factor)
      size->bytes *= factor;
    if (auto* const time = std::get_if<Duration>(&larger); time && *time < kNoLimit / factor)
      *time *= factor;
    if (auto* const count = std::get_if<std::int64_t>(&larger);
        count && *count < INT32_MAX / factor)
      *count = std::max<std::int64_t>(*count, 1) * factor;
    if (larger != value) out.alternatives.push_back(text_of(larger));
  }
  return out;
}

CitedSetting mechanism_limit(const NodeOptions& options, const std::string& mechanism,
                             const std::string& name) {
  const auto& all = options.sync.mechanisms;
  const auto found = algo::find(all, mechanism, &SyncOptions::Mechanism::name);
  const std::string path = "sync." + mechanism + "." + name;
  if (found == all.end() || !found->params.has(name)) return {path};
  return limit_setting(path, found->params.all().at(name));
}

CitedSetting sync_setting(const NodeOptions& options) {
  const auto& all = options.sync.mechanisms;
  return {"sync", all.empty() ? "none" : join(all, "+", &SyncOptions::Mechanism::name)};
}

}  // namespace rejoin::sim::why
