#include "sim/servers/clients/connections.hpp"

#include <netinet/in.h>
#include <array>

#include <algorithm>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/input_error.hpp"
#include "model/text/amounts.hpp"
#include "sim/servers/clients/client_files.hpp"
#include "sim/servers/host/date_hint.hpp"
#include "sim/servers/host/start_date.hpp"

namespace rejoin::sim::real {

// The client's end of a connection. It reads everything at once.
class Connections::End final : public TcpOwner {
 public:
  End(Connections& all, ControlBlock& block, const Destination& to, bool is_grpc)
      : all_(all),
        block_(block),
        client_(to.client),
        tls_(to.uses_tls ? all.start_tls(is_grpc) : nullptr),
        grpc_(is_grpc ? std::make_unique<wire::GrpcConnection>(kReplyBytesMax) : nullptr),
        is_kept_(to.is_shared) {}

  // Null if the connection has ended.
  static End* of(const std::weak_ptr<ControlBlock>& block) {
    const auto alive = block.lock();
    return alive && alive->owner != nullptr ? static_cast<End*>(alive->client.get()) : nullptr;
  }

  [[nodiscard]] bool is_plain() const { return !tls_ && !grpc_; }
  [[nodiscard]] bool keeps_for_reuse() const override { return is_kept_; }
  [[nodiscard]] bool is_idle() const { return !done_ && is_kept_; }
  [[nodiscard]] bool is_done() const { return !done_ && !is_kept_; }
  [[nodiscard]] bool is_lasting() const { return is_lasting_; }
  [[nodiscard]] bool is_to(const Endpoint& at) const { return block_.remote == at; }
  [[nodiscard]] bool can_take(const Destination& to, bool is_grpc) const {
    if (!is_idle() || to.uses_tls != (tls_ != nullptr) || is_grpc != (grpc_ != nullptr) ||
        !block_.can_write() || block_.is_read_shut())
      return false;
    if (!is_plain()) return true;
    // A server may tell its clients by their addresses. It may also go on working after its reply,
    // or reply before it has read the whole request.
    return to.client == client_ && attention() != Attention::none && block_.unsent() == 0 &&
           all_.network_.tcp().other_end(block_)->unread() == 0;
  }

  void begin(Exchange exchange, Duration patience, Done done) {
    is_reused_ = was_idle_ = !first_bytes_.empty();
    reply_ = {.patience = patience};
    exchange_ = std::move(exchange);
    done_ = std::move(done);
    if (is_reused_ && is_plain() && !reuse().has_answered_twice) {
      after(Reuse::kTrial, [](End& end) {
        if (end.done_ && end.was_idle_ && !end.reuse().has_answered_twice) end.end_requests();
      });
    }
    if (auto* const stream = std::get_if<StreamExchange>(&exchange_)) {
      all_.commons_.request_bytes += stream->request.size();
      awaits_close_ = stream->asks_to_close && !tls_;
      write(std::exchange(stream->request, {}));
    } else {
      all_.commons_.request_bytes += std::get<GrpcExchange>(exchange_).call.message.size();
      grpc_->call(std::get<GrpcExchange>(exchange_).call);
      write(grpc_->take_output());
    }
    commit();
  }

  // Closes it now, or after the reply.
  void retire() {
    if (!std::exchange(is_kept_, false) || done_) return;
    close();
    commit();
  }

  // Call it once, when a plain connection has opened.
  void plan_expiry() {
    after(Reuse::kBrief, [](End& end) {
      Connections& all = end.all_;
      // The server may have room for only a few connections.
      if (end.first_bytes_.empty()) {
        all.close_idle([&end](const End& each) { return each.is_to(end.block_.remote); });
      }
      if (!end.is_kept_) return;
      if (!end.reuse().allows_lasting() ||
          all.find(&End::is_lasting).size() >= Reuse::kLastingCountMax)
        return end.retire();
      end.is_lasting_ = true;
      end.after(Reuse::kLasting - Reuse::kBrief, &End::retire);
    });
  }

  void on_events(std::uint32_t /*events*/) override {
    constexpr std::size_t kFirstBytesMax = 64;
    if (block_.unread() != 0 && is_plain()) observe_server();
    while (block_.unread() != 0) {
      const std::string_view data = block_.readable();
      first_bytes_ += data.substr(0, kFirstBytesMax - first_bytes_.size());
      tls_ ? receive(tls_->receive(data)) : receive(data);
      block_.consume(data.size());
    }
    const bool is_framed = response_.has_value();
    using State = wire::TlsSession::State;
    const State tls = tls_ ? tls_->state() : State::open;
    bool is_over = block_.is_read_shut() || tls == State::closed || tls == State::failed;
    if (is_over) {
      // A crash closes connections too, and must not complete a reply that has no length.
      const bool is_orderly =
          tls == State::closed || (tls == State::open && block_.has_received_fin());
      end(is_orderly && all_.node_.has_programs() ? StreamState::closed : StreamState::reset);
    }
    write(grpc_ ? grpc_->take_output() : "");
    if (is_plain()) check_reuse(is_framed);
    if (response_ || !done_) is_over = is_over || is_cut_off_ || (!awaits_close_ && !is_reusable());
    if (is_over) close();
    std::optional<Response> response = std::exchange(response_, {});
    const Done done = response ? std::exchange(done_, {}) : nullptr;
    if (response) {
      response->first_bytes = first_bytes_;
      exchange_ = StreamExchange{};  // It holds the bytes of the reply.
    }
    commit();
    if (response) done(*std::move(response));
  }

 private:
  struct ReplySoFar {
    Duration patience{};
    std::size_t bytes = 0;
    Nanoseconds began = 0;
    unsigned late_parts = 0;
  };

  [[nodiscard]] bool is_waiting() const { return done_ && !response_; }
  [[nodiscard]] Reuse& reuse() const { return all_.ports_[block_.remote.port]; }
  void commit() { all_.network_.tcp().commit(block_); }

  [[nodiscard]] Attention attention() const {
    const ControlBlock* const other = all_.network_.tcp().other_end(block_);
    return other != nullptr && other->owner != nullptr ? other->owner->attention_to_input()
                                                       : Attention::none;
  }

  // Nothing happens if the connection has ended by then.
  void after(Duration delay, std::function<void(End&)> act) {
    all_.node_.after(delay, [block = block_.weak_from_this(), act = std::move(act)] {
      const Block alive = block.lock();
      if (End* const end = of(alive)) act(*end);
    });
  }

  void observe_server() {
    Reuse& server = reuse();
    server.has_event_loop = server.has_event_loop || attention() == Attention::event_loop;
    if (!server.has_event_loop || server.is_concurrent) return;
    const auto is_held = [this](const End& each) {
      return &each != this && each.is_to(block_.remote) && !each.first_bytes_.empty() &&
             each.attention() == Attention::event_loop;
    };
    server.is_concurrent = !all_.find(is_held).empty();
  }

  // A server that waits for another request, or for the end of the first, then closes.
  void end_requests() {
    reuse().has_failed = true;
    is_kept_ = false;
    is_half_closed_ = true;
    if (block_.can_write()) block_.shut_down_writing();
    commit();
  }

  // `is_framed`: the reply has ended by its own length, and not with the connection.
  void check_reuse(bool is_framed) {
    if (!is_shared_) return;
    Reuse& server = reuse();
    const bool is_last = block_.is_read_shut() || (response_ && !response_->keeps_connection);
    // A server that closes idle connections could do so just as a write arrives.
    if (!is_in_step_ || (is_last && (!done_ || !server.has_answered_twice)))
      server.has_failed = true;
    if (!done_) return;
    if (!response_) {
      if (!is_half_closed_ && std::get<StreamExchange>(exchange_).lacks_end())
        after(0ns, &End::end_requests);
      return;
    }
    // A server answers like this if it has taken the rest of one request for the next.
    constexpr std::array kMisreadStatuses = {400U, 405U, 501U, 505U};
    const bool has_failed =
        !response_->is_complete && response_->meaning == Meaning::unknown && !response_->redirect;
    const bool is_misread = algo::count(kMisreadStatuses, response_->number) != 0;
    // Our close may make a server give up, but cannot make up an answer. A second read would hide
    // a wrong one.
    const bool is_answer =
        response_->is_complete && (response_->meaning == Meaning::missing ||
                                   (is_framed && response_->meaning == Meaning::success));
    response_->is_doubtful = !is_cut_off_ && ((is_half_closed_ && !is_answer) ||
                                              (is_reused_ && (has_failed || is_misread)));
    if (is_reused_) (response_->is_doubtful ? server.has_failed : server.has_answered_twice) = true;
  }

  [[nodiscard]] bool is_reusable() const {
    if (!is_kept_) return false;
    if (grpc_ ? !grpc_->can_call() : !is_in_step_ || (response_ && !response_->keeps_connection))
      return false;
    if (!response_ || (is_plain() && reuse().allows_lasting())) return true;
    // A server with one thread accepts the next connection only once this one has ended.
    const auto is_unserved = [this](const End& each) {
      return each.is_to(block_.remote) && each.first_bytes_.empty();
    };
    return all_.find(is_unserved).empty();
  }

  // Returns why a reply that is still incomplete after these bytes is given up, or nothing.
  [[nodiscard]] std::string exceeded_limit(std::size_t bytes) {
    // A reply that a pause has interrupted also ends late, but not in so many parts.
    constexpr unsigned kLatePartsMax = 64;
    const Nanoseconds now = all_.node_.now();
    if (reply_.bytes == 0) reply_.began = now;
    reply_.bytes += bytes;
    if (const std::size_t most = all_.reply_bytes_max(); reply_.bytes > most) {
      all_.commons_.has_overlong_reply = true;
      return "the reply does not end: it is longer than " + rounded_size(most);
    }
    if (reply_.patience == 0ns || Duration(now - reply_.began) <= reply_.patience ||
        ++reply_.late_parts <= kLatePartsMax)
      return {};
    return "the reply does not end: it has kept arriving for more than " +
           rejoin::to_text(reply_.patience);
  }

  void write(const std::string& plain) {
    if (tls_ && !plain.empty()) tls_->write(plain);
    const std::string encrypted = tls_ ? tls_->take_output() : "";
    const std::string& bytes = tls_ ? encrypted : plain;
    if (!bytes.empty() && block_.can_write()) block_.write(bytes, 0);
  }

  void receive(std::string_view plain) {
    if (plain.empty()) return;
    if (grpc_) {
      conclude(grpc_->receive(plain));
    } else {
      was_idle_ = false;
      is_in_step_ = is_in_step_ && is_waiting();
      if (is_waiting())
        response_ = std::get<StreamExchange>(exchange_).receive(plain, StreamState::open);
    }
    // An idle connection of HTTP/2 gets pings.
    if (response_ || (grpc_ && !done_)) return;
    if (std::string why = exceeded_limit(plain.size()); !why.empty()) {
      if (done_) response_ = Response::broken(std::move(why), true);
      is_cut_off_ = true;
    }
  }

  void conclude(const std::optional<wire::GrpcResult>& result) {
    if (!result || !is_waiting()) return;
    response_ = std::get<GrpcExchange>(exchange_).conclude(*result);
    response_->is_doubtful =
        was_idle_ && result->kind == wire::GrpcResult::Kind::unprocessed && !grpc_->can_call();
  }

  void end(StreamState state) {
    if (!is_waiting()) return;
    if (tls_ && (!tls_->may_have_delivered() || !tls_->failure().empty())) {
      const std::string& failure = tls_->failure();
      const std::string hint = date_hint_of_line(failure, all_.node_.options());
      const std::string why = failure.empty()
                                  ? "the connection ended during the TLS handshake"
                                  : "TLS failed: " + failure + (hint.empty() ? "" : "; " + hint);
      response_ = tls_->may_have_delivered() ? Response::broken(why, true) : Response::unsent(why);
      return;
    }
    if (grpc_) {
      conclude(grpc_->end());
    } else {
      response_ = std::get<StreamExchange>(exchange_).receive({}, state);
    }
    if (response_ && !response_->is_complete) response_->is_doubtful = was_idle_;
  }

  void close() {
    if (tls_ && tls_->state() == wire::TlsSession::State::open) tls_->close();
    write({});
    block_.owner = nullptr;
    block_.close();
  }

  Connections& all_;
  ControlBlock& block_;  // which owns this
  const ClientId client_;
  const std::unique_ptr<wire::TlsSession> tls_;
  const std::unique_ptr<wire::GrpcConnection> grpc_;
  Exchange exchange_;
  Done done_;  // empty while it is idle
  std::optional<Response> response_;
  std::string first_bytes_;
  ReplySoFar reply_;
  bool is_kept_;                     // It may serve another request.
  const bool is_shared_ = is_kept_;  // The server was not asked to close it.
  bool awaits_close_ = false;        // by the server
  bool is_lasting_ = false;
  bool is_reused_ = false;
  bool was_idle_ = false;   // It is reused, and has had no byte of this reply.
  bool is_in_step_ = true;  // The server has sent nothing that nobody asked for.
  bool is_half_closed_ = false;
  bool is_cut_off_ = false;  // The reply has exceeded a limit.
};

std::vector<Connections::Block> Connections::find(
    const std::function<bool(const End&)>& is_it) const {
  std::vector<Block> out;
  for (const std::weak_ptr<ControlBlock>& block : open_) {
    const End* const end = End::of(block);
    if (end != nullptr && is_it(*end)) out.push_back(block.lock());
  }
  return out;
}

void Connections::close_idle(const std::function<bool(const End&)>& is_chosen) {
  for (const Block& block : find(is_chosen)) {
    End* const end = End::of(block);
    if (end != nullptr && end->is_plain() && end->is_idle()) end->retire();
  }
}

void Connections::release() {
  ports_.clear();
  for (const Block& block : find(&End::is_plain)) {
    if (End* const end = End::of(block)) end->retire();
  }
}

// A reply can return all that was written, in an encoding that takes more room. Each endless reply
// costs the time to send this much, so the allowance for other content shrinks after the first.
std::size_t Connections::reply_bytes_max() const {
  const std::size_t other = commons_.has_overlong_reply ? 64U << 10U : 32U << 20U;
  return std::min(other + 4 * commons_.request_bytes, kReplyBytesMax);
}

bool Connections::shares(const RequestForm& form, const Route& route, RequestUse use) const {
  if (form.uses_tls() || form.protocol() == Protocol::grpc) return use != RequestUse::alone;
  const auto known = ports_.find(route.port);
  return (known == ports_.end() ? Reuse{} : known->second).allows(use);
}

std::unique_ptr<wire::TlsSession> Connections::start_tls(bool is_grpc) {
  const SystemOptions& options = node_.options();
  const NodeId self = node_.machine().node();
  if (!tls_) {
    const auto loaded = load_tls(options, self);
    if (!loaded)
      throw InputError(loaded.error());  // The files have changed since they were checked.
    tls_ = *loaded;
  }
  const Lan::Host& host = network_.lan().host(self);
  std::vector<std::string> names = host.names;
  names.insert(names.end(), {to_name(self), ip_address_of(self), "localhost", "127.0.0.1"});
  if (host.address) names.push_back(to_text(*host.address));
  if (const std::string& name = options.requests.tls->name; !name.empty())
    names = {node_.pattern_of(name)};
  // A fault of the node's clock does not affect its clients.
  const Duration date = Duration(kDefaultDay.time_since_epoch()) + date_shift(options);
  return std::make_unique<wire::TlsSession>(
      tls_, wire::TlsSession::Options{
                .names = std::move(names),
                .alpn = is_grpc ? "h2" : "",
                .unix_seconds = std::chrono::duration_cast<std::chrono::seconds>(date).count(),
                .seed = node_.machine().random("tls")});
}

void Connections::send(const Destination& to, Exchange exchange, Done done) {
  Tcp& tcp = network_.tcp();
  const bool is_ipv6 = to.route.host.find(':') != std::string::npos;
  const std::optional<Endpoint> at = tcp.entrance(to.route.port, is_ipv6);
  if (!at) return done(Response::unsent("nobody listens on port " + std::to_string(to.route.port)));
  const bool is_grpc = std::holds_alternative<GrpcExchange>(exchange);
  algo::erase_if(open_, [](const auto& block) {
    const End* const end = End::of(block);
    return end == nullptr || end->is_done();
  });
  const auto is_free = [&](const End& each) {
    return to.is_shared && each.is_to(*at) && each.can_take(to, is_grpc);
  };
  if (const std::vector<Block> free = find(is_free); !free.empty())
    return End::of(free.front())->begin(std::move(exchange), to.patience, std::move(done));
  // An event loop gets the chance to show that it serves several connections at a time.
  if (!ports_[at->port].has_event_loop)
    close_idle([&](const End& each) { return each.is_to(*at); });
  const bool has_idle =
      !find([&at](const End& each) { return each.is_to(*at) && each.is_idle(); }).empty();
  const auto block = std::make_shared<ControlBlock>(tcp, at->host.is_v4() ? AF_INET : AF_INET6);
  block->settings.no_delay = block->settings.is_urgent_inline = block->settings.acks_at_once = true;
  block->binding.local.host = at->host.is_loopback() ? at->host : host_of(to.client);
  block->remote = *at;
  auto owned = std::make_unique<End>(*this, *block, to, is_grpc);
  End& end = *owned;
  block->client = std::move(owned);
  // The handshake is over when connect returns, unless the listener has dropped the SYN.
  if (tcp.connect(*block) != 0 || !block->can_write()) {
    block->abort(0);
    tcp.commit(*block);
    return done(Response::unsent("the backlog of port " + std::to_string(at->port) + " is full"));
  }
  block->owner = &end;
  open_.push_back(block);
  if (end.is_plain() && (to.is_shared || has_idle)) end.plan_expiry();
  end.begin(std::move(exchange), to.patience, std::move(done));
}

}  // namespace rejoin::sim::real
