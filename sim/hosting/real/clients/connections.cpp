#include "sim/hosting/real/clients/connections.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "model/input_error.hpp"
#include "sim/hosting/real/clients/client_files.hpp"
#include "sim/hosting/real/date_hint.hpp"
#include "sim/hosting/real/start_date.hpp"

namespace rejoin::sim::real {

// The client's end of a connection. It reads everything at once.
class Connections::End final : public TcpOwner {
 public:
  End(Connections& all, ControlBlock& block, std::unique_ptr<wire::TlsSession> tls, bool is_grpc)
      : all_(all),
        block_(block),
        tls_(std::move(tls)),
        grpc_(is_grpc ? std::make_unique<wire::GrpcConnection>(kReplyBytesMax) : nullptr) {}

  // Null if the connection has ended.
  static End* of(const std::weak_ptr<ControlBlock>& block) {
    const auto alive = block.lock();
    return alive ? dynamic_cast<End*>(alive->owner) : nullptr;
  }

  [[nodiscard]] bool is_unserved(const Endpoint& at) const {
    return block_.remote == at && first_bytes_.empty();
  }
  [[nodiscard]] bool can_take(const Endpoint& at, bool uses_tls, bool is_grpc) const {
    return !done_ && block_.remote == at && uses_tls == (tls_ != nullptr) &&
           is_grpc == (grpc_ != nullptr) && block_.can_write() && !block_.is_read_shut();
  }

  void begin(Exchange exchange, Done done) {
    was_idle_ = !first_bytes_.empty();
    exchange_ = std::move(exchange);
    done_ = std::move(done);
    if (auto* const stream = std::get_if<StreamExchange>(&exchange_)) {
      write(std::exchange(stream->request, {}));
    } else {
      grpc_->call(std::get<GrpcExchange>(exchange_).call);
      write(grpc_->take_output());
    }
    all_.network_.tcp().commit(block_);
  }

  void on_events(std::uint32_t /*events*/) override {
    constexpr std::size_t kFirstBytesMax = 64;
    while (block_.unread() != 0) {
      const std::string_view data = block_.readable();
      first_bytes_ += data.substr(0, kFirstBytesMax - first_bytes_.size());
      tls_ ? receive(tls_->receive(data)) : receive(data);
      block_.consume(data.size());
    }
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
    // A server with one thread accepts the next connection only once this one has ended.
    if ((tls_ || grpc_) && (response_ || !done_)) {
      const bool is_reusable =
          grpc_ ? grpc_->can_call() : is_in_step_ && (!response_ || response_->keeps_connection);
      is_over = is_over || !is_reusable || (response_ && all_.has_unserved(block_.remote));
    }
    if (is_over) close();
    std::optional<Response> response = std::exchange(response_, {});
    const Done done = response ? std::exchange(done_, {}) : nullptr;
    if (response) response->first_bytes = first_bytes_;
    all_.network_.tcp().commit(block_);
    if (response) done(*std::move(response));
  }

 private:
  [[nodiscard]] bool is_waiting() const { return done_ && !response_; }

  void write(const std::string& plain) {
    if (tls_ && !plain.empty()) tls_->write(plain);
    const std::string encrypted = tls_ ? tls_->take_output() : "";
    const std::string& bytes = tls_ ? encrypted : plain;
    if (!bytes.empty() && block_.can_write()) block_.write(bytes, 0);
  }

  void receive(std::string_view plain) {
    if (plain.empty()) return;
    if (grpc_) return conclude(grpc_->receive(plain));
    was_idle_ = false;
    is_in_step_ = is_in_step_ && is_waiting();
    if (is_waiting())
      response_ = std::get<StreamExchange>(exchange_).receive(plain, StreamState::open);
  }

  void conclude(const std::optional<wire::GrpcResult>& result) {
    if (!result || !is_waiting()) return;
    response_ = std::get<GrpcExchange>(exchange_).conclude(*result);
    response_->was_idle =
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
    if (response_ && !response_->is_complete) response_->was_idle = was_idle_;
  }

  void close() {
    if (tls_ && tls_->state() == wire::TlsSession::State::open) tls_->close();
    write({});
    block_.owner = nullptr;
    block_.close();
  }

  Connections& all_;
  ControlBlock& block_;  // which owns this
  const std::unique_ptr<wire::TlsSession> tls_;
  const std::unique_ptr<wire::GrpcConnection> grpc_;
  Exchange exchange_;
  Done done_;  // empty while it is idle
  std::optional<Response> response_;
  std::string first_bytes_;
  bool was_idle_ = false;
  bool is_in_step_ = true;  // The server has sent nothing that nobody asked for.
};

bool Connections::has_unserved(const Endpoint& at) const {
  return std::ranges::any_of(reusable_, [&at](const auto& block) {
    const End* const end = End::of(block);
    return end != nullptr && end->is_unserved(at);
  });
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
  std::erase_if(reusable_, [](const auto& block) { return End::of(block) == nullptr; });
  for (const std::weak_ptr<ControlBlock>& block : reusable_) {
    if (End& end = *End::of(block); end.can_take(*at, to.uses_tls, is_grpc))
      return end.begin(std::move(exchange), std::move(done));
  }
  const auto block = std::make_shared<ControlBlock>(tcp, at->host.is_v4() ? AF_INET : AF_INET6);
  block->settings.no_delay = block->settings.is_urgent_inline = block->settings.acks_at_once = true;
  block->binding.local.host = at->host.is_loopback() ? at->host : host_of(to.client);
  block->remote = *at;
  auto owned =
      std::make_unique<End>(*this, *block, to.uses_tls ? start_tls(is_grpc) : nullptr, is_grpc);
  End& end = *owned;
  block->client = std::move(owned);
  // The handshake is over when connect returns, unless the listener has dropped the SYN.
  if (tcp.connect(*block) != 0 || !block->can_write()) {
    block->abort(0);
    tcp.commit(*block);
    return done(Response::unsent("the backlog of port " + std::to_string(at->port) + " is full"));
  }
  block->owner = &end;
  if (to.uses_tls || is_grpc) reusable_.push_back(block);
  end.begin(std::move(exchange), std::move(done));
}

}  // namespace rejoin::sim::real
