// Primary and backups: the lowest node that is heard from takes the writes and copies them to the
// others. With fewer `acks` than backups, the next primary may lack what a client was told is
// written.
#include <algorithm>
#include <functional>
#include <map>

#include "model/system.hpp"

namespace rejoin::systems::primary_backup {

namespace {

constexpr std::uint64_t kBeat = 1;  // timer
constexpr std::uint64_t kRead = 1;  // io; syncs count on from there
constexpr std::string_view kLog = "log";

// Takes the first of the words that a space or the end of a line stands behind.
std::string_view word(std::string_view& text) {
  const std::size_t end = std::min(text.find_first_of(" \n"), text.size());
  const std::string_view out = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  return out;
}

class PrimaryBackup final : public Replica {
 public:
  PrimaryBackup(Machine& machine, const Params& params)
      : machine_(machine), acks_(static_cast<std::size_t>(params.get<std::int64_t>("acks"))) {}

  void start() override { machine_.read(kLog, kRead); }

  void on_io(std::uint64_t token, IoStatus status, ByteView data) override {
    if (token != kRead) {
      if (status != IoStatus::ok) return machine_.halt("the log could not be synced");
      return on_synced(token);
    }
    std::string_view rest(reinterpret_cast<const char*>(data.data()), data.size());
    while (!rest.empty()) {
      const Key key(word(rest));
      data_[key] = word(rest);
    }
    for (const auto& [key, value] : data_) machine_.show_stored(key, value);
    ready_ = true;
    beat();
  }

  void on_timer(std::uint64_t /*timer*/) override { beat(); }

  void on_message(NodeId from, std::string_view kind, std::string_view body) override {
    if (!ready_) return;
    if (kind == "beat") {
      const bool returned = !is_alive(from);
      heard_[from] = machine_.now();
      if (returned && leads()) {
        for (const auto& [key, value] : data_)
          machine_.send(from, "copy", "0 " + key + " " + value);
      }
    } else if (kind == "copy") {
      const std::uint64_t number = std::stoull(std::string(word(body)));
      const Key key(word(body));
      const Value value(word(body));
      data_[key] = value;
      store(key, value,
            [this, from, number] { machine_.send(from, "copied", std::to_string(number)); });
    } else if (kind == "copied") {
      const auto at = open_.find(std::stoull(std::string(body)));
      if (at != open_.end()) acknowledge(at);
    }
  }

  void on_request(const SystemRequest& request) override {
    if (!ready_) return;
    if (!leads() && !request.direct) return machine_.answer(request, {.instead = primary()});
    if (request.kind == OperationKind::read) {
      const auto found = data_.find(request.key);
      if (found == data_.end()) return machine_.answer(request, {.result = ResultKind::not_found});
      return machine_.answer(request, {.result = ResultKind::value, .value = found->second});
    }
    const std::uint64_t number = ++last_;
    data_[request.key] = request.value;
    open_[number] = {.request = request, .waits = acks_ + 1};
    for (const NodeId node : machine_.nodes()) {
      if (node == machine_.node()) continue;
      machine_.send(node, "copy", std::to_string(number) + " " + request.key + " " + request.value);
    }
    store(request.key, request.value, [this, number] {
      const auto at = open_.find(number);
      if (at != open_.end()) acknowledge(at);
    });
  }

 private:
  struct Open {
    SystemRequest request;
    std::size_t waits = 0;
  };
  struct Stored {
    Key key;
    Value value;
    std::function<void()> then;
  };

  [[nodiscard]] bool is_alive(NodeId node) const {
    const auto at = heard_.find(node);
    return node == machine_.node() || (at != heard_.end() && machine_.now() - at->second < 1s);
  }
  [[nodiscard]] NodeId primary() const {
    for (const NodeId node : machine_.nodes()) {
      if (is_alive(node)) return node;
    }
    return machine_.node();
  }
  [[nodiscard]] bool leads() const { return primary() == machine_.node(); }

  void beat() {
    machine_.show_leading(leads());
    for (const NodeId node : machine_.nodes()) {
      if (node != machine_.node()) machine_.send(node, "beat", "");
    }
    machine_.arm(kBeat, 200ms);
  }

  void store(const Key& key, const Value& value, std::function<void()> then) {
    const std::string line = key + " " + value + "\n";
    machine_.append(kLog, as_bytes(line));
    machine_.sync(kLog, ++syncs_);
    stored_[syncs_] = {.key = key, .value = value, .then = std::move(then)};
  }
  void on_synced(std::uint64_t token) {
    const Stored done = std::move(stored_.at(token));
    stored_.erase(token);
    machine_.show_stored(done.key, done.value);
    done.then();
  }
  void acknowledge(std::map<std::uint64_t, Open>::iterator at) {
    if (--at->second.waits != 0) return;
    machine_.answer(at->second.request, {.result = ResultKind::ok});
    open_.erase(at);
  }

  Machine& machine_;
  const std::size_t acks_;
  bool ready_ = false;
  std::map<Key, Value> data_;
  std::map<NodeId, MonotonicTime> heard_;
  std::map<std::uint64_t, Open> open_;
  std::map<std::uint64_t, Stored> stored_;
  std::uint64_t last_ = 0;
  std::uint64_t syncs_ = kRead;
};

[[maybe_unused]] const bool registered = Systems::add(
    {.name = "primary-backup",
     .help = "the lowest live node accepts writes and copies them to the others",
     .params = {param_spec("acks", ParamType::integer, "1",
                           "number of backups that must have a write before it is acknowledged")},
     .make = &make_replica<PrimaryBackup>});

}  // namespace

}  // namespace rejoin::systems::primary_backup
