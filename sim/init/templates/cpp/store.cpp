// A small replicated store: scenario.yaml runs this class on every node.
//
// The lowest-numbered live node is the primary. It serves all clients and replicates their writes
// to the others. This design has a deliberate bug: `build/store fuzz scenario.yaml` finds it.
//
// rejoin's model/system.hpp documents the events that a node receives and the calls it can make.
#include <map>
#include <optional>
#include <sstream>

#include "model/system.hpp"

namespace {

using namespace rejoin;

constexpr Duration kBeat = 200ms;  // heartbeat interval
constexpr Duration kSilence = 1s;  // a node is considered down after this much silence

constexpr std::uint64_t kBeatTimer = 1;
constexpr std::uint64_t kReadAll = 0;  // token of the initial read; writes use 1, 2, ...

// One incarnation of a node. After a crash, the next one starts from the data on disk.
class Store final : public Replica {
 public:
  explicit Store(Machine& machine) : machine_(machine) {}

  void start() override { machine_.read("data", kReadAll); }

  void on_io(std::uint64_t token, IoStatus status, ByteView data) override {
    if (status == IoStatus::failed) return machine_.halt("the disk failed");
    if (token == kReadAll) return load(std::string(data.begin(), data.end()));
    const Write write = writing_.extract(token).mapped();
    machine_.show_stored(write.key, write.value);
    if (write.request) machine_.answer(*write.request, {.result = ResultKind::ok});
  }

  void on_timer(std::uint64_t /*timer*/) override { beat(); }

  void on_message(NodeId from, std::string_view kind, std::string_view body) override {
    if (!ready_) return;
    if (kind == "copy") {
      const std::size_t space = body.find(' ');
      return write({.key = Key(body.substr(0, space)), .value = Value(body.substr(space + 1))});
    }
    const bool is_back = !is_alive(from);
    heard_[from] = machine_.now();
    if (!is_back || !is_primary()) return;
    for (const auto& [key, value] : data_) machine_.send(from, "copy", key + " " + value);
  }

  void on_request(const SystemRequest& request) override {
    if (!ready_) return;
    if (!is_primary() && !request.direct) return machine_.answer(request, {.instead = primary()});
    if (request.kind == OperationKind::write) {
      send_all("copy", request.key + " " + request.value);
      return write({.key = request.key, .value = request.value, .request = request});
    }
    const auto found = data_.find(request.key);
    if (found == data_.end()) return machine_.answer(request, {.result = ResultKind::not_found});
    machine_.answer(request, {.result = ResultKind::value, .value = found->second});
  }

 private:
  struct Write {  // a write that is not yet on disk
    Key key;
    Value value;
    std::optional<SystemRequest> request{};  // set if a client is waiting
  };

  [[nodiscard]] bool is_alive(NodeId node) const {
    const auto heard = heard_.find(node);
    return node == machine_.node() ||
           (heard != heard_.end() && machine_.now() - heard->second < kSilence);
  }
  [[nodiscard]] NodeId primary() const {
    for (const NodeId node : machine_.nodes()) {
      if (is_alive(node)) return node;
    }
    return machine_.node();
  }
  [[nodiscard]] bool is_primary() const { return primary() == machine_.node(); }

  void send_all(std::string_view kind, const std::string& body) {
    for (const NodeId node : machine_.nodes()) {
      if (node != machine_.node()) machine_.send(node, kind, body);
    }
  }

  void beat() {
    send_all("beat", "");
    machine_.show_leading(is_primary());  // also shown in reports
    machine_.arm(kBeatTimer, kBeat);
  }

  void load(const std::string& lines) {
    std::istringstream in(lines);
    for (std::string key, value; std::getline(in, key, ' ') && std::getline(in, value);) {
      data_[key] = value;
    }
    for (const auto& [key, value] : data_) machine_.show_stored(key, value);  // for the checkers
    ready_ = true;
    beat();
  }

  void write(Write write) {
    data_[write.key] = write.value;
    std::string lines;
    for (const auto& [key, value] : data_) lines += key + " " + value + "\n";
    writing_[++writes_] = std::move(write);
    machine_.replace("data", as_bytes(lines), writes_);
  }

  Machine& machine_;
  bool ready_ = false;  // true once the data is loaded from disk
  std::map<Key, Value> data_;
  std::map<NodeId, MonotonicTime> heard_;  // time of each node's last heartbeat
  std::map<std::uint64_t, Write> writing_;
  std::uint64_t writes_ = 0;
};

[[maybe_unused]] const bool registered = Systems::add(
    {.name = "store",
     .help = "the lowest node that is alive answers clients, and copies what they write",
     .make = &make_replica<Store>});

}  // namespace
