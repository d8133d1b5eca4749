#include "sim/hosting/attach/own_replica.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/hash.hpp"
#include "model/message.hpp"
#include "model/outside.hpp"
#include "model/printable.hpp"
#include "model/random.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "model/value_name.hpp"
#include "protocols/client/messages.hpp"
#include "sim/hosting/inspect/stall_watch.hpp"
#include "sim/kernel/resident.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace {

// Of one process, without virtual time passing: then it never ends.
constexpr std::uint64_t kAtOnceMax = 10'000;

// Tables of the kernel have this for nothing.
constexpr std::uint64_t kNoTimer = ~std::uint64_t{0};

struct SystemMessage {
  static constexpr MessageKind kind = kOwnMessage;
  NodeId from;
  std::string name;
  std::string body;
  REJOIN_FIELDS(from, name, body)
};
std::string describe_body(std::string_view body) {
  for (const SystemSpec& spec : Systems::all()) {
    std::string text = spec.describe_message == nullptr ? "" : spec.describe_message(body);
    if (!text.empty()) return text;
  }
  return printable(body);
}

[[maybe_unused]] const bool registered_message =
    register_message({.kind = SystemMessage::kind,
                      .name = "SystemMessage",
                      .purpose = Purpose::foreground,
                      .describe = [](ByteView body) -> std::optional<std::string> {
                        const auto message = decode<SystemMessage>(body);
                        if (!message) return std::nullopt;
                        return ' ' + describe_body(message->body);
                      },
                      .name_of =
                          [](ByteView body) {
                            const auto message = decode<SystemMessage>(body);
                            return message ? message->name : std::string("SystemMessage");
                          }});

// ---- What a replica asked for, as text -----------------------------------------------------

// Of a long one the beginning, and a hash, so that two are alike only if they are the same.
std::string text_of(std::string_view text) {
  constexpr std::size_t kLongest = 200;
  if (text.size() <= kLongest) return '"' + std::string(text) + '"';
  return '"' + std::string(text.substr(0, kLongest)) + "...\" (hash " +
         std::to_string(hash64(text)) + ")";
}
std::string text_of(ByteView bytes) {
  return text_of(std::string_view(reinterpret_cast<const char*>(bytes.data()), bytes.size()));
}
std::string text_of(std::uint64_t number) {
  return std::to_string(number);
}
std::string text_of(NodeId node) {
  return to_name(node);
}
std::string text_of(const SystemAnswer& answer) {
  if (answer.result == ResultKind::none) return "ask " + to_name(answer.instead);
  return std::string(to_name(answer.result)) +
         (answer.value.empty() ? "" : " " + text_of(answer.value));
}

// `send(node-2, "vote", "7")`
template <class... T>
std::string call_text(std::string_view name, const T&... arguments) {
  std::string out(name);
  out += '(';
  ((out += (out.back() == '(' ? "" : ", ") + text_of(arguments)), ...);
  return out + ')';
}

using Calls = std::vector<std::string>;

// ---- The process ---------------------------------------------------------------------------

// To check determinism, a second OwnReplica, the shadow, gets the same events. Its calls are
// recorded for comparison, and have no effect.
class OwnReplica final : public OwnProcess, public SimulatedMachine {
 public:
  OwnReplica(Env& env, Observer& observer, OwnReplicaOptions options, bool is_shadow = false)
      : env_(env), observer_(observer), options_(std::move(options)), is_shadow_(is_shadow) {
    for (const NodeAddress& each : options_.nodes) nodes_.push_back(each.node);
    const SystemSpec* const spec = spec_of(options_.system);
    CHECK_THAT(spec != nullptr);
    // The operating system of a program has to know all machines.
    if (const std::vector<NodeId>& peers = options_.system.peers;
        !peers.empty() && !spec->is_program) {
      algo::erase_if(nodes_, [&](NodeId node) {
        return node != options_.self && algo::count(peers, node) == 0;
      });
    }
    is_outside_ = spec->is_outside;
    refusal_ = spec->is_program ? rejoin::Refusal::wanted : rejoin::Refusal::silent;
    const Outside outside(is_outside_ ? options_.dispatching : nullptr);
    const bool is_node = options_.self != kServices;
    inspect_packet_ = spec->inspect_packet;
    has_services_ = spec->make_services != nullptr;
    const auto make = is_node ? spec->make : spec->make_services;
    CHECK_THAT(make != nullptr);
    replica_ = make(*this, options_.system);
    if (options_.is_checked && !is_shadow) {
      shadow_ = std::make_unique<OwnReplica>(env, observer, options_, true);
    }
  }

  // ---- Process ----
  void start() override {
    // It shows what it has read back, and nothing counts that it had shown before.
    if (!is_client_machine(options_.self)) publish(fact::StoreRecovered{});
    tell([] { return std::string("its start"); }, [](Replica& replica) { replica.start(); });
  }
  void on_message(Address from, ByteView bytes) override {
    const std::optional<Frame> frame = decode_frame(bytes);
    if (!frame || !take(from, *frame)) publish(fact::MessageRejected{describe_frame(bytes)});
  }
  void on_timer(TimerId timer) override {
    if (timer == Inspections::kSignal && is_inspected()) {
      for (const SystemRequest& each : std::exchange(cluster().inspections.waiting[node()], {}))
        ask(each);
      return;
    }
    tell([timer] { return "timer " + std::to_string(timer.value); },
         [timer](Replica& replica) { replica.on_timer(timer.value); });
  }
  void on_io(const IoDone& done) override {
    tell([&done] { return "the end of file operation " + std::to_string(done.token.value); },
         [&done](Replica& replica) { replica.on_io(done.token.value, done.status, done.data); });
  }

  void ask(const SystemRequest& request) override {
    if (StallWatch* const watch = stall_watch()) watch->on_request(node(), request);
    tell([&request] { return "request " + to_name(request.id); },
         [&request](Replica& replica) { replica.on_request(request); });
  }

  void on_refused(Address by, MessageKind /*kind*/) override {
    const auto at = algo::find(options_.nodes, by, &NodeAddress::address);
    if (at == options_.nodes.end()) return;
    tell([] { return std::string("a refusal"); },
         [node = at->node](Replica& replica) { replica.on_refused(node); });
  }
  void on_killed() override {
    const Outside outside(is_outside_ ? options_.dispatching : nullptr);
    has_ended_ = true;
    replica_->on_killed();
    has_ended_ = false;  // a resident goes on
    leads_ = false;
  }

  // ---- Machine ----
  [[nodiscard]] Hardware& hardware() override { return dynamic_cast<Hardware&>(env_); }
  [[nodiscard]] ClusterSlot& cluster() override { return *options_.cluster; }
  [[nodiscard]] NodeId node() const override { return options_.self; }
  [[nodiscard]] const std::vector<NodeId>& nodes() const override { return nodes_; }
  [[nodiscard]] MonotonicTime now() const override { return env_.now(); }
  [[nodiscard]] WallTime wall_now() const override { return env_.wall_now(); }
  [[nodiscard]] std::uint64_t random(std::string_view purpose) override {
    // The n-th draw of a life for a purpose does not depend on the draws for others.
    return env_.random(purpose, options_.life, ++drawn_[std::string(purpose)]);
  }
  void send(NodeId to, std::string_view kind, std::string body) override {
    if (note("send", to, kind, body)) send_by(Transport::stream, to, kind, std::move(body));
  }
  void send_datagram(NodeId to, std::string_view kind, std::string body) override {
    if (note("send_datagram", to, kind, body))
      send_by(Transport::datagram, to, kind, std::move(body));
  }
  void arm(std::uint64_t timer, Duration after) override {
    if (!note("arm", timer, static_cast<std::uint64_t>(after.count()))) return;
    if (timer == kNoTimer)
      return fail_coded(
          {"invalid-call", "it armed timer 2^64 - 1, the one number that no timer has"});
    env_.arm(TimerId(timer), env_.now() + std::max(after, Duration{}));
  }
  void disarm(std::uint64_t timer) override {
    if (!note("disarm", timer)) return;
    if (timer != kNoTimer) env_.disarm(TimerId(timer));
  }
  void append(std::string_view file, ByteView data) override {
    if (note("append", file, data)) env_.append(file, data);
  }
  void sync(std::string_view file, std::uint64_t token) override {
    if (note("sync", file, token)) env_.sync(file, IoToken(token));
  }
  [[nodiscard]] bool has_room(std::string_view file, std::uint64_t bytes) const override {
    return env_.has_room(file, bytes);
  }
  void read(std::string_view file, std::uint64_t token) override {
    if (note("read", file, token)) env_.read(file, IoToken(token));
  }
  void replace(std::string_view file, ByteView data, std::uint64_t token) override {
    if (note("replace", file, data, token)) env_.replace(file, data, IoToken(token));
  }
  void answer(const SystemRequest& request, const SystemAnswer& answer) override {
    if (!note("answer", std::string_view(to_name(request.id)), answer)) return;
    if (answer.result == ResultKind::none && address_of(answer.instead).is_none()) {
      return fail_coded(
          {"unknown-redirect",
           "it told " + to_name(request.id.client) + " to ask node " +
               std::to_string(answer.instead.value) + ", and there is none",
           {{"client", to_name(request.id.client)}, {"to", std::to_string(answer.instead.value)}}});
    }
    if (StallWatch* const watch = stall_watch()) watch->on_answer(node(), request.id, answer);
    if (request.id.n >= Inspections::kFirstNumber) {
      if (is_inspected()) cluster().inspections.on_answer(request.id.n, answer);
      return;
    }
    if (!answer.redirect.empty()) {
      (*options_.redirects)[{request.id, request.attempt + 1, answer.instead}] = answer.redirect;
    }
    ClientReply reply = reply_to(request, answer, options_.self);
    reply.leader = address_of(answer.instead);
    if (!options_.answer) return send_reply(env_, reply);
    reply.served_by = request.direct ? request.target : NodeId();
    options_.answer(reply);
  }
  void halt(std::string_view reason) override { halt_with(HaltCode::unspecified, reason); }
  void halt_with(HaltCode code, std::string_view reason) override {
    if (!note("halt", reason)) return;
    has_ended_ = true;
    env_.halt_with(code, reason);
  }
  void fail(std::string_view what) override { fail_coded({.says = std::string(what)}); }
  void fail_with(const fact::ProgramFailed& failure) override {
    if (!note("fail", std::string_view(failure.how))) return;
    if (std::exchange(has_ended_, true)) return;
    fact::ProgramFailed shortened = failure;
    shortened.how = with_excerpts(failure.how);
    if (StallWatch* const watch = stall_watch()) watch->on_ending(node(), stall_failure(shortened));
    publish(std::move(shortened));
    // The run ends instead, because a client has to stay.
    if (!is_client_machine(options_.self)) env_.halt(failure.how);
  }

  void claim(std::string_view what, std::string_view value) override {
    if (note("claim", what, value)) publish(fact::Claimed{std::string(what), std::string(value)});
  }
  void show_leading(bool leads) override {
    if (!note("show_leading", std::uint64_t{leads})) return;
    if (std::exchange(leads_, leads) != leads) publish(fact::LeadingShown{leads});
  }
  void show_stored(const Key& key, const Value& value) override {
    if (note("show_stored", std::string_view(key), std::string_view(value)))
      show(key, value, false);
  }
  void show_removed(const Key& key) override {
    if (note("show_removed", std::string_view(key))) show(key, {}, true);
  }
  void log(std::string_view text) override { log_masked({std::string(text)}); }
  void log_masked(const fact::Logged& line) override {
    if (!note("log", std::string_view(line.text))) return;
    publish(line);
    if (const auto warning = warning_in(line.text)) publish(*warning);
  }
  void log_line(const fact::Logged& line) override {
    if (note("log", std::string_view(line.text))) publish(line);
  }
  void log_warning(const DeclaredDiagnosis& warning) override {
    if (!note("log", std::string_view(warning.says))) return;
    for (const Fact& each : warning_facts(warning)) publish(each);
  }
  void show_assertion(const fact::Asserted& assertion) override { publish(assertion); }
  void doubt(std::string_view why) override {
    if (note("doubt", why)) publish(fact::ReplayMayDiffer{std::string(why)});
  }

 private:
  // `what` says which event it is, for people.
  template <class What, class Event>
  void tell(const What& what, const Event& event) {
    if (has_ended_) return;
    const MonotonicTime now = env_.now();
    at_once_ = now == last_ ? at_once_ + 1 : 1;
    last_ = now;
    if (at_once_ > kAtOnceMax) {
      return fail_coded({"livelock", "it never lets time pass: " + std::to_string(kAtOnceMax) +
                                         " events of it at one instant, the last of them " +
                                         what()});
    }
    const Outside outside(is_outside_ ? options_.dispatching : nullptr);
    event(*replica_);
    if (!shadow_) return;
    event(*shadow_->replica_);
    compare(what(), std::exchange(calls_, {}), std::exchange(shadow_->calls_, {}));
  }

  void compare(const std::string& what, const Calls& first, const Calls& second) {
    if (has_ended_) return;
    const auto [a, b] = std::mismatch(first.begin(), first.end(), second.begin(), second.end());
    if (a == first.end() && b == second.end()) return;
    const auto text = [](auto at, auto end) { return at == end ? "nothing more" : *at; };
    fail_coded({"nondeterministic", "it does not always do the same: told twice of " + what +
                                        ", it asked for " + text(a, first.end()) + " and for " +
                                        text(b, second.end())});
  }

  // Records a call of the replica, and returns whether to carry it out.
  template <class... T>
  bool note(std::string_view name, const T&... arguments) {
    if (options_.is_checked) calls_.push_back(call_text(name, arguments...));
    return !is_shadow_;
  }

  void send_by(Transport transport, NodeId to, std::string_view kind, std::string body) {
    const Address address = address_of(to);
    if (address.is_none()) {
      return fail_coded({"unknown-destination",
                         "it sent `" + std::string(kind) + "` to node " + std::to_string(to.value) +
                             ", and there is none",
                         {{"message", std::string(kind)}, {"to", std::to_string(to.value)}}});
    }
    if (StallWatch* const watch = stall_watch(); watch != nullptr && is_data(body, true))
      watch->flow(node(), to).tried.add(watch->now());
    // The n-th of its name to that node is the same draw in another schedule.
    const std::uint64_t what = mix(hash64(kind), to.value);
    env_.send(address, transport,
              encode_message(SystemMessage{options_.self, std::string(kind), std::move(body)}),
              {.kind = SystemMessage::kind,
               .purpose = Purpose::foreground,
               .identity = mix(what, ++sent_[what]),
               .refusal = refusal_});
  }

  template <class F>
  void publish(F fact) {
    if (options_.self == kServices) return;  // what it does is nobody's state
    FactSource source{.node = options_.self, .client = {}, .incarnation = Incarnation{1}};
    if (is_client_machine(options_.self)) {
      source = {.node = {},
                .client = ClientId(options_.self.value - kFirstClientAddress),
                .incarnation = {}};
    }
    observer_.on_fact(source, Fact(std::move(fact)));
  }

  [[nodiscard]] StallWatch* stall_watch() const {
    return options_.cluster == nullptr ? nullptr : options_.cluster->stall;
  }

  // Whether the message has bytes of a program, which an acknowledgment of TCP has not.
  [[nodiscard]] bool is_data(std::string_view body, bool or_opens) const {
    const auto packet = inspect_packet_ == nullptr ? std::nullopt : inspect_packet_(body);
    return !packet || packet->data_offset < body.size() || (or_opens && packet->opens);
  }

  [[nodiscard]] bool is_inspected() const {
    return options_.cluster != nullptr && options_.cluster->inspections.on_answer;
  }

  [[nodiscard]] Address address_of(NodeId node) const {
    if (node == kServices && has_services_) return Address(kServices.value);
    if (is_client_machine(node) && options_.has_client_machines) return Address(node.value);
    const auto at = algo::find(options_.nodes, node, &NodeAddress::node);
    return at == options_.nodes.end() ? Address{} : at->address;
  }

  void show(const Key& key, const Value& value, bool removed) {
    fact::RecordWritten written;
    written.key = key;
    written.origin = writer_of(value).value_or(RequestId{});
    written.deleted = written.erased = removed;
    written.stored = true;
    written.seq = ++shown_;
    publish(std::move(written));
    publish(fact::StoreDurable{.up_to = shown_});
  }

  bool take(Address from, const Frame& frame) {
    if (frame.kind == SystemMessage::kind) {
      const auto message = decode<SystemMessage>(frame.body);
      if (!message || (is_client(from) && !options_.has_client_machines)) return false;
      if (StallWatch* const watch = stall_watch();
          watch != nullptr && is_data(message->body, false))
        watch->flow(message->from, node()).received.add(watch->now());
      tell(
          [&message] {
            return "the message `" + message->name + "` from " + to_name(message->from);
          },
          [&message](Replica& replica) {
            replica.on_message(message->from, message->name, message->body);
          });
      return true;
    }
    if (std::optional<SystemRequest> request = request_in(frame)) {
      const Redirects& redirects = *options_.redirects;
      const auto redirect = redirects.find({request->id, request->attempt, options_.self});
      if (redirect != redirects.end()) request->redirect = redirect->second;
      ask(*request);
      return true;
    }
    // Nodes do not move here, and nobody has to know where they are.
    return frame.kind == LocateRequest::kind;
  }

  Env& env_;
  Observer& observer_;
  const OwnReplicaOptions options_;
  const bool is_shadow_;
  std::vector<NodeId> nodes_;
  TreeMap<std::string, std::uint64_t> drawn_;
  decltype(SystemSpec::inspect_packet) inspect_packet_ = nullptr;
  bool is_outside_ = false;
  bool has_services_ = false;
  rejoin::Refusal refusal_{};  // another one is in this namespace
  bool has_ended_ = false;
  TreeMap<std::uint64_t, std::uint64_t> sent_;
  std::uint64_t shown_ = 0;
  bool leads_ = false;
  MonotonicTime last_{};
  std::uint64_t at_once_ = 0;
  Calls calls_;  // of the event under way, when they are compared
  std::unique_ptr<Replica> replica_;
  std::unique_ptr<OwnReplica> shadow_;
};

}  // namespace

OpenedMessage open_message(ByteView frame) {
  OpenedMessage out;
  const std::optional<Frame> decoded = decode_frame(frame);
  if (decoded && decoded->kind == ClientRequest::kind) {
    if (auto request = decode<ClientRequest>(decoded->body)) out.data = std::move(request->value);
  }
  if (!decoded || decoded->kind != SystemMessage::kind) return out;
  std::optional<SystemMessage> message = decode<SystemMessage>(decoded->body);
  if (!message) return out;
  out.packet.request = std::move(message->name);
  for (const SystemSpec& spec : Systems::all()) {
    auto packet =
        spec.inspect_packet == nullptr ? std::nullopt : spec.inspect_packet(message->body);
    if (packet) out.packet = *std::move(packet);
  }
  out.data = std::move(message->body.erase(0, out.packet.data_offset));
  return out;
}

std::unique_ptr<OwnProcess> make_own_replica(Env& env, Observer& observer,
                                             OwnReplicaOptions options) {
  return std::make_unique<OwnReplica>(env, observer, std::move(options));
}

}  // namespace rejoin::sim
