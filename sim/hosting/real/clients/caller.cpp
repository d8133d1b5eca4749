#include "sim/hosting/real/clients/caller.hpp"

#include <netinet/in.h>

#include <memory>
#include <optional>
#include <sstream>
#include <utility>

#include "model/excerpt.hpp"
#include "model/input_error.hpp"
#include "sim/history/json.hpp"
#include "sim/hosting/attach/cluster_state.hpp"
#include "sim/hosting/real/clients/function_forms.hpp"
#include "sim/hosting/real/clients/sharding_forms.hpp"
#include "sim/invariants/codes.hpp"
#include "sim/linux/network/tcp/tcp.hpp"

namespace rejoin::sim::real {

namespace {

// The client follows no more than this in one try (protocols/client/client.cpp).
constexpr unsigned kRedirectsBetweenNodesMax = 3;
constexpr unsigned kRedirectsWithinNodeMax = 10;

// The client's end of a connection. It reads everything at once, and closes when the server does.
class ClientEnd final : public TcpOwner {
 public:
  ClientEnd(Tcp& tcp, ControlBlock& block, Exchange exchange, std::function<bool()> is_running,
            std::function<void(const Reply&)> done)
      : tcp_(tcp),
        block_(block),
        exchange_(std::move(exchange)),
        is_running_(std::move(is_running)),
        done_(std::move(done)) {}

  void on_events(std::uint32_t /*events*/) override {
    std::optional<Reply> reply;
    const auto receive = [&](std::string_view data, StreamState state) {
      if (done_ && !reply) reply = exchange_.receive(data, state);
    };
    while (block_.unread() != 0) {
      const std::string_view data = block_.readable();
      receive(data, StreamState::open);
      block_.consume(data.size());
    }
    if (block_.is_read_shut()) {
      // A crash closes connections too, and must not complete a reply that has no length.
      const bool is_complete = block_.has_received_fin() && is_running_();
      receive({}, is_complete ? StreamState::closed : StreamState::reset);
      block_.owner = nullptr;
      block_.close();
    }
    const auto done = reply ? std::exchange(done_, {}) : nullptr;
    tcp_.commit(block_);
    if (reply) done(*reply);
  }

 private:
  Tcp& tcp_;
  ControlBlock& block_;  // which owns this
  const Exchange exchange_;
  const std::function<bool()> is_running_;
  std::function<void(const Reply&)> done_;
};

// The content of SystemRequest::redirect.
struct Referral {
  unsigned count = 0;  // of the redirects between nodes in this try
  Route route{};

  [[nodiscard]] std::string encode() const {
    return std::to_string(count) + ' ' + route.host + ' ' + std::to_string(route.port) +
           (route.asking ? " 1 " : " 0 ") + route.target;
  }
  [[nodiscard]] static Referral decode(const std::string& text) {
    Referral out;
    std::istringstream(text) >> out.count >> out.route.host >> out.route.port >> out.route.asking >>
        out.route.target;
    return out;
  }
};

}  // namespace

void Caller::ask(const RequestForm& form, const SystemRequest& request) {
  const auto begin = [&form, request](const Route& route) {
    return form.begin(intent_of(request.kind), request, route);
  };
  start(form.port(), begin, request);
}

void Caller::ask(const std::vector<Invocation>& invocations, const SystemRequest& request) {
  const auto begin = [invocations](const Route& route) {
    return FunctionForms::begin(invocations, route);
  };
  start(invocations.front().form->port(), begin, request);
}

void Caller::ask_for_owners(const RequestForm& form, const std::string& pointer,
                            const SystemRequest& request) {
  const Invocation invocation{.function = "owners",
                              .form = &form,
                              .values = placeholders_of(request),
                              .intent = Intent::read,
                              .rule = {.pointer = ""},
                              .has_texts = true};
  send({.begin = [&form, invocation](const Route& to) { return form.invoke({invocation}, to); },
        .request = request,
        .route = {.host = to_name(machine_.node()), .port = form.port()},
        .done =
            [this, request, pointer](const Reply& reply) {
              if (reply.redirect) return refuse(request, reply.why);
              if (reply.outputs.empty()) return conclude(request, reply);
              const auto owners = owners_in(history::to_json(reply.outputs.front()), pointer,
                                            machine_.nodes(), network_.lan().other_names());
              if (!owners) throw InputError(owners.error());
              machine_.answer(request, {.result = ResultKind::value, .owners = *owners});
            }});
}

void Caller::start(std::uint16_t port, Begin begin, const SystemRequest& request) {
  send({.begin = std::move(begin),
        .request = request,
        .route = request.redirect.empty() ? Route{.host = to_name(machine_.node()), .port = port}
                                          : Referral::decode(request.redirect).route,
        .done = [this, request](const Reply& reply) {
          reply.redirect ? redirect(request, reply) : conclude(request, reply);
        }});
}

void Caller::refuse(const SystemRequest& request, const std::string& why) {
  conclude(request, Reply::of(ResultKind::unavailable, why));
}

void Caller::probe(const RequestForm& form, Intent intent, const Probed& done) {
  SystemRequest request;
  request.id = {ClientId(1), 0};
  send({.begin = [&form, intent,
                  request](const Route& to) { return form.begin(intent, request, to); },
        .request = request,
        .route = {.host = to_name(machine_.node()), .port = form.port()},
        .done =
            [done](const Reply& reply) {
              const SystemAnswer answer = reply.answer.value_or(SystemAnswer{});
              const bool has_succeeded =
                  answer.result == ResultKind::ok || answer.result == ResultKind::value;
              done(has_succeeded, has_succeeded ? answer.value : reply.why);
            }});
}

void Caller::send(const Call& call) {
  const bool is_ipv6 = call.route.host.find(':') != std::string::npos;
  const auto on_reply = [this, call](Reply reply) {
    for (std::string* const text : {&reply.why, &reply.body, &reply.mismatch.says})
      *text = mask_(*text);
    if (!reply.redirect || node_at(*reply.redirect) != machine_.node()) {
      return call.done(reply);
    }
    if (call.redirects == kRedirectsWithinNodeMax) {
      return call.done(Reply::of(ResultKind::unavailable, "too many redirects: " + reply.why));
    }
    Call next = call;
    next.route = *reply.redirect;
    ++next.redirects;
    send(next);
  };
  Tcp& tcp = network_.tcp();
  const std::optional<Endpoint> entrance = tcp.entrance(call.route.port, is_ipv6);
  if (!entrance) {
    return call.done(Reply::of(ResultKind::unavailable,
                               "nobody listens on port " + std::to_string(call.route.port)));
  }
  const Endpoint& at = *entrance;
  Exchange exchange = call.begin(call.route);
  const std::string bytes = std::move(exchange.request);
  const auto block = std::make_shared<ControlBlock>(tcp, at.host.is_v4() ? AF_INET : AF_INET6);
  block->settings.no_delay = block->settings.is_urgent_inline = block->settings.acks_at_once = true;
  block->binding.local.host = at.host.is_loopback() ? at.host : host_of(call.request.id.client);
  block->remote = at;
  block->client =
      std::make_unique<ClientEnd>(tcp, *block, std::move(exchange), is_running_, on_reply);
  // The handshake is over when connect returns, unless the listener has dropped the SYN.
  if (tcp.connect(*block) != 0 || !block->can_write()) {
    block->abort(0);
    tcp.commit(*block);
    return call.done(Reply::of(ResultKind::unavailable,
                               "the backlog of port " + std::to_string(at.port) + " is full"));
  }
  block->owner = block->client.get();
  block->write(bytes, 0);
  tcp.commit(*block);
}

void Caller::redirect(const SystemRequest& request, const Reply& reply) {
  const Referral next{.count = Referral::decode(request.redirect).count + 1,
                      .route = *reply.redirect};
  const NodeId node = node_at(next.route);
  if (node.is_none()) {
    const std::string why =
        "redirected to " + excerpt(next.route.host) + ", which is not a node of the cluster";
    return conclude(request, Reply::of(ResultKind::unavailable, why).rejected());
  }
  if (request.direct) return refuse(request, "a direct read was redirected to " + to_name(node));
  if (next.count > kRedirectsBetweenNodesMax) {
    return refuse(request, "too many redirects: " + reply.why);
  }
  machine_.answer(request,
                  {.result = ResultKind::none, .instead = node, .redirect = next.encode()});
}

void Caller::conclude(const SystemRequest& request, const Reply& reply) {
  if (!is_running_() && !reply.answer) return;
  if (reply.is_rejected) {
    machine_.log_line({"rejoin: rejected the response to " + to_name(request.id) + ": " + reply.why,
                       logged::ReplyRejected{request.id, request.kind, reply.why}});
  }
  if (!reply.answer) return note("the outcome of a write is unknown: ", request, reply);
  const ResultKind result = reply.answer->result;
  has_found_value_ = has_found_value_ || result == ResultKind::value;
  // Replies for missing keys are alike, so a few suffice to show one for a key that exists.
  constexpr std::size_t kMismatchesMax = 10;
  if (!reply.mismatch.says.empty() && !has_found_value_ && mismatches_.size() < kMismatchesMax &&
      mismatches_.insert(reply.mismatch.says).second) {
    machine_.log_line({"rejoin: possible input error: " + reply.mismatch.says, reply.mismatch});
  }
  if (request.id.n >= Inspections::kFirstNumber) {
    SystemAnswer answer = *reply.answer;
    answer.why = reply.why;
    answer.is_unusable = reply.is_rejected;
    return machine_.answer(request, answer);
  }
  if (result == ResultKind::unavailable) {
    if (is_running_() && !reply.is_rejected) note("a client was refused: ", request, reply);
    // With `retries`, an earlier try of the same write may have taken effect.
    const bool is_retry = request.attempt > Referral::decode(request.redirect).count + 1;
    if (is_retry && request.kind != OperationKind::read) return;
  }
  machine_.answer(request, *reply.answer);
}

NodeId Caller::node_at(const Route& route) const {
  const Lan& lan = network_.lan();
  const NodeId self = machine_.node();
  std::vector<IpAddress> addresses = lan.addresses_of(route.host);
  if (const auto address = parse_ip_address(route.host)) addresses = {*address};
  if (addresses.empty()) return {};
  if (addresses.front().is_loopback() && lan.host(self).shares_localhost) {
    const NodeId other = lan.owner_of(IPPROTO_TCP, {addresses.front(), route.port}, self);
    return other.is_none() ? self : other;
  }
  const NodeId node = network_.node_at(addresses.front());
  return is_client_machine(node) ? NodeId{} : node;
}

void Caller::note(const std::string& opening, const SystemRequest& request, const Reply& reply) {
  constexpr std::size_t kNotesMax = 10;  // for each kind of operation
  std::set<std::string>& notes = notes_[request.kind];
  if (notes.size() == kNotesMax || !notes.insert(opening + reply.why).second) return;
  machine_.log_line({"rejoin: " + opening + reply.why,
                     logged::RequestFailed{request.kind, reply.why, reply.body}});
}

}  // namespace rejoin::sim::real
