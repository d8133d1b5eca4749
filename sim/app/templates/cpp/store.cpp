// A small replicated store: scenario.yaml runs this class on every node.
//
// The lowest node that is alive is the primary. It answers all clients, and copies what they write
// to the others. There is a mistake in this: `build/store fuzz scenario.yaml` finds it.
//
// model/system.hpp of rejoin says what a node is told of, and what it may ask of its machine.
#include <map>
#include <optional>
#include <sstream>

#include "model/system.hpp"

namespace {

using namespace rejoin;

constexpr Duration kBeat = 200ms;  // from one sign of life to the next
constexpr Duration kSilence = 1s;  // a node that gave none for so long counts as dead

constexpr std::uint64_t kBeatTimer = 1;
constexpr std::uint64_t kReadAll = 0;  // token of the first file operation; writes count on

// One life of a node. After a crash the next one begins with what is on the disk.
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
  struct Write {  // on its way to the disk
    Key key;
    Value value;
    std::optional<SystemRequest> request{};  // of the client that waits for it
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
    machine_.show_leading(is_primary());  // for tables, too
    machine_.arm(kBeatTimer, kBeat);
  }

  void load(const std::string& lines) {
    std::istringstream in(lines);
    for (std::string key, value; std::getline(in, key, ' ') && std::getline(in, value);) {
      data_[key] = value;
    }
    for (const auto& [key, value] : data_) machine_.show_stored(key, value);  // for judges, tables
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
  bool ready_ = false;  // it has read its disk
  std::map<Key, Value> data_;
  std::map<NodeId, MonotonicTime> heard_;  // when each node last gave a sign of life
  std::map<std::uint64_t, Write> writing_;
  std::uint64_t writes_ = 0;
};

[[maybe_unused]] const bool registered = Systems::add(
    {.name = "store",
     .help = "the lowest node that is alive answers clients, and copies what they write",
     .make = &make_replica<Store>});

}  // namespace
