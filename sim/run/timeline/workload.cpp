#include "sim/run/timeline/workload.hpp"

#include <algorithm>

#include "model/tree_map.hpp"

namespace rejoin::sim {

namespace {

Consistency level_of(const action::Operate& operate, const ClientOptions& options,
                     bool takes_levels) {
  if (operate.level && takes_levels) return *operate.level;
  return operate.kind == OperationKind::read ? options.read : options.write;
}

void pad_value(Value& name, std::uint64_t bytes, const Preload& preload) {
  if (!preload.empty()) {
    name = sized_value(name, bytes == 0 ? preload.value_bytes : bytes);
  } else if (bytes > name.size()) {
    name.resize(static_cast<std::size_t>(bytes), '.');
  }
}

}  // namespace

TreeMap<ClientId, std::vector<OperationRequest>> Workload::begin(const Step& step,
                                                                 const action::Operate& operate,
                                                                 const Preload& preload) {
  TreeMap<ClientId, std::vector<OperationRequest>> out;
  std::size_t i = 0;
  const auto add = [&](const Key& key, const Value& value) {
    const ClientId turn(static_cast<std::uint32_t>(i++ % operate.clients) + 1);
    const ClientId client = operate.client.is_none() ? turn : operate.client;
    const RequestId id = next_id(client, operate.kind);
    // Every value written is unique, so that a value that is read names its write.
    const bool named = operate.kind == OperationKind::write || operate.kind == OperationKind::add;
    Value otherwise = named                                      ? to_name(id)
                      : operate.kind == OperationKind::increment ? "1"
                                                                 : Value{};
    if (operate.kind == OperationKind::write) pad_value(otherwise, operate.value_bytes, preload);
    std::vector<OperationRequest>& its = out[client];
    its.reserve(operate.keys.size() / operate.clients + 1);
    its.push_back({.id = id,
                   .kind = operate.kind,
                   .key = key,
                   .value = value.empty() ? std::move(otherwise) : Value(value),
                   .level = level_of(operate, options_, takes_levels_),
                   .direct = operate.direct,
                   .via = operate.via,
                   .pause = operate.every,
                   .label = step.label});
  };
  if (operate.kind == OperationKind::configure) {
    for (const auto& [name, value] : operate.settings) add(name, value);
  } else {
    for (const Key& key : operate.keys) add(key, operate.value);
  }
  return out;
}

std::optional<OperationRequest> Workload::begin(const Load& load, const action::Workload& workload,
                                                ClientId client, std::uint64_t number,
                                                const std::vector<NodeId>& absent) {
  std::optional<Key> key;
  if (!workload.model.empty() && !workload.keys.empty()) key = load.request(client, number).key;
  std::optional<OperationRequest> drawn =
      workload.model.empty()
          ? load.request(client, number)
          : models_.request(load.label(), workload, load.turn(client, number), absent, key);
  if (!drawn) return drawn;
  OperationRequest& out = *drawn;
  if (workload.sticky && out.via.is_none()) out.via = sticky_node(client, absent);
  out.id = next_id(client, out.kind);
  const bool reads = out.kind == OperationKind::read;
  out.level = reads ? workload.read_level.value_or(options_.read)
                    : workload.write_level.value_or(options_.write);
  if (!takes_levels_) out.level = kUnstatedConsistency;
  // Padded to its size behind its name, which stays unique, for no name has a point in it.
  if (out.kind == OperationKind::write) {
    const std::string name = to_name(out.id);
    if (workload.preloaded.count != 0) {
      out.value = sized_value(name, value_size(out.value));
    } else {
      out.value.replace(0, std::min(name.size(), out.value.size()), name);
    }
  }
  return drawn;
}

// A generator also uses up the values of an operation that is left out.
void Workload::skip(const Load& load, const action::Workload& workload, ClientId client,
                    std::uint64_t number, const std::vector<NodeId>& absent) {
  if (workload.model.empty()) return (void)next_id(client, load.request(client, number).kind);
  (void)begin(load, workload, client, number, absent);
}

// A client keeps its node when others join, because session guarantees may hold only there.
NodeId Workload::sticky_node(ClientId client, const std::vector<NodeId>& absent) {
  NodeId& node = sticky_nodes_[client];
  if (!node.is_none()) return node;
  std::vector<NodeId> joined = nodes_;
  for (const NodeId each : absent) std::erase(joined, each);
  if (joined.empty()) joined = nodes_;
  return node = joined[(client.value - 1) % joined.size()];
}

// A client that reads first has an id for the read, too.
RequestId Workload::next_id(ClientId client, OperationKind kind) {
  std::uint64_t& last = last_n_[client];
  last += options_.read_first && changes_key(kind) ? 2 : 1;
  return {.client = client, .n = last};
}

}  // namespace rejoin::sim
