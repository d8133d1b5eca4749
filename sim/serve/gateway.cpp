#include "sim/serve/gateway.hpp"

#include <cctype>
#include <utility>

#include "model/algo.hpp"
#include "protocols/client/client.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/promises.hpp"
#include "sim/serve/real_env.hpp"
#include "sim/serve/resp.hpp"

namespace rejoin::serve {

namespace {

constexpr std::size_t kConnectionsMax = 1000;

std::vector<NodeAddress> addresses_of(const Plan& plan) {
  std::vector<NodeAddress> out;
  for (std::uint32_t n = 1; n <= plan.nodes.size(); ++n) out.push_back({NodeId(n), Address(n)});
  return out;
}

std::string reply_to(const Operation& operation, RespVersion version) {
  switch (operation.result) {
    case ResultKind::ok:
      return "+OK\r\n";
    case ResultKind::value:
      return bulk_reply(operation.value);
    case ResultKind::not_found:
      return nil_reply(version);
    case ResultKind::unavailable:
      return error_reply("TRYAGAIN too few replicas answered, or they are not repaired yet");
    case ResultKind::none:
      break;
  }
  return error_reply("TIMEOUT there was no answer in time; a write may still take effect");
}

// Short enough for an error message.
std::string as_keyword(const std::string& word) {
  std::string out = word.substr(0, 40);
  for (char& c : out) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return out;
}

std::string why_rejected(const std::vector<std::string>& words) {
  const std::string name = as_keyword(words[0]);
  if (name == "SET" && words.size() > 3)
    return "ERR SET takes no options, such as '" + as_keyword(words[3]) + "'";
  if (name == "EXEC" || name == "DISCARD") return "ERR " + name + " without MULTI";
  for (const char* const known : {"GET", "SET", "DEL", "LOCALGET", "PING", "ECHO"}) {
    if (name == known) return "ERR wrong number of arguments for '" + name + "' command";
  }
  return "ERR unknown command '" + name +
         "'. There are GET key, SET key value, DEL key..., LOCALGET key, PING, ECHO, HELLO, INFO "
         "and QUIT";
}

}  // namespace

class Gateway::Session final : private Observer {
 public:
  Session(Gateway& gateway, std::uint32_t slot, ConnectionPtr connection)
      : gateway_(gateway),
        slot_(slot),
        id_(client_of(gateway.node_, slot, gateway.plan_.nodes.size())),
        connection_(std::move(connection)),
        env_(gateway.loop_, gateway.peers_, client_address(id_)),
        client_(env_, *this, id_, gateway.plan_.client, addresses_of(gateway.plan_)) {
    if (replication_of(gateway.plan_.options).has_leader) client_.expect_leaders();
    env_.run(client_);
  }

  // It may destroy the session.
  void next_request() {
    constexpr std::size_t kRepliesBytesMax = 64U << 20U;
    if (connection_->unsent_bytes() > kRepliesBytesMax) {
      connection_->close();
      return end({});
    }
    auto words = take_request(connection_->input());
    if (!words) return end(error_reply("ERR Protocol error: " + words.error()));
    if (words->empty())
      return connection_->read([this](bool has_more) { has_more ? next_request() : end({}); });
    words_ = *std::move(words);
    execute();
  }

 private:
  void execute() {
    const std::string name = as_keyword(words_[0]);
    const std::size_t arguments = words_.size() - 1;
    const auto answer = [this](const Operation& done) { reply(reply_to(done, version_)); };
    if (name == "QUIT") return end("+OK\r\n");
    if (name == "MULTI" || is_in_multi_) return reject_transaction(name);
    if (name == "HELLO") return hello();
    if (name == "ECHO" && arguments == 1) return reply(bulk_reply(words_[1]));
    if (name == "PING" && arguments <= 1)
      return reply(arguments == 0 ? "+PONG\r\n" : bulk_reply(words_[1]));
    if (name == "INFO") return reply(bulk_reply(gateway_.info_()));
    if (name == "SET" && arguments == 2) return submit(OperationKind::write, words_[1], answer);
    if (name == "GET" && arguments == 1) return submit(OperationKind::read, words_[1], answer);
    if (name == "LOCALGET" && arguments == 1)
      return submit(OperationKind::read, words_[1], answer, true);
    if (name == "DEL" && arguments >= 1) return remove_keys(0);
    reply(error_reply(why_rejected(words_)));
  }

  // Clients send a whole transaction before they read the answer to MULTI.
  void reject_transaction(const std::string& name) {
    is_in_multi_ = name != "EXEC" && name != "DISCARD";
    if (name == "DISCARD") return reply("+OK\r\n");
    reply(error_reply(
        is_in_multi_ ? "ERR there are no transactions; commands are rejected until EXEC or DISCARD"
                     : "EXECABORT there are no transactions; nothing was applied"));
  }

  void hello() {
    if (words_.size() > 2)
      return reply(
          error_reply("ERR HELLO takes no options, such as '" + as_keyword(words_[2]) + "'"));
    if (words_.size() == 2) {
      if (words_[1] != "2" && words_[1] != "3")
        return reply(error_reply("NOPROTO the protocol versions are 2 and 3"));
      version_ = words_[1] == "2" ? RespVersion::two : RespVersion::three;
    }
    reply(hello_reply(version_));
  }

  // The store's deletes are blind, so a read tells whether the key existed.
  void remove_keys(std::size_t existed) {
    if (words_.size() == 1) return reply(":" + std::to_string(existed) + "\r\n");
    submit(OperationKind::read, words_.back(), [this, existed](const Operation& read) {
      const std::size_t count = existed + (read.result == ResultKind::value ? 1 : 0);
      submit(OperationKind::remove, read.key, [this, count](const Operation& removal) {
        words_.pop_back();
        removal.result == ResultKind::ok ? remove_keys(count) : reply(reply_to(removal, version_));
      });
    });
  }

  void submit(OperationKind kind, const Key& key, std::function<void(const Operation&)> then,
              bool is_direct = false) {
    if (key.empty()) return reply(error_reply("ERR a key cannot be empty"));
    // JSON could not carry other keys to the handler and back.
    const auto is_ascii = [](char c) { return static_cast<unsigned char>(c) < 0x80; };
    if (has_mechanism(gateway_.plan_.options.sync, &MechanismSpec::is_outside) &&
        !algo::all_of(key, is_ascii))
      return reply(error_reply("ERR with a sync handler, a key must be ASCII"));
    const ClientOptions& options = gateway_.plan_.client;
    then_ = std::move(then);
    env_.dispatch([&] {
      client_.submit({.id = {id_, gateway_.last_request_ += 2},
                      .kind = kind,
                      .key = key,
                      .value = kind == OperationKind::write ? words_[2] : "",
                      .level = changes_key(kind) ? options.write : options.read,
                      .direct = is_direct,
                      .via = gateway_.node_,
                      .label = {}});
    });
  }

  void on_fact(const FactSource& /*source*/, const Fact& fact) override {
    const auto finish = [this](const Operation& operation) {
      gateway_.loop_.post([then = std::exchange(then_, nullptr), operation] { then(operation); });
    };
    if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact))
      finish(returned->operation);
    if (const auto* const abandoned = std::get_if<fact::OperationAbandoned>(&fact))
      finish(abandoned->operation);
  }

  void reply(const std::string& bytes) {
    connection_->write(bytes);
    gateway_.loop_.post([this] { next_request(); });
  }

  void end(const std::string& last_reply) {
    connection_->write(last_reply);
    gateway_.sessions_[slot_].reset();
  }

  Gateway& gateway_;
  std::uint32_t slot_;
  ClientId id_;
  ConnectionPtr connection_;
  RealEnv env_;
  Client client_;
  std::vector<std::string> words_;  // of the open request
  std::function<void(const Operation&)> then_;
  RespVersion version_ = RespVersion::two;
  bool is_in_multi_ = false;
};

Gateway::Gateway(Loop& loop, Peers& peers, const Plan& plan, NodeId node, std::uint64_t generation,
                 std::function<std::string()> info)
    : loop_(loop),
      peers_(peers),
      plan_(plan),
      node_(node),
      last_request_(generation << 30U),
      info_(std::move(info)),
      sessions_(kConnectionsMax) {}

Gateway::~Gateway() = default;

void Gateway::adopt(const ConnectionPtr& connection) {
  const auto free = algo::find(sessions_, nullptr);
  if (free == sessions_.end())
    return connection->write(error_reply("ERR max number of clients reached"));
  *free = std::make_unique<Session>(*this, static_cast<std::uint32_t>(free - sessions_.begin()),
                                    connection);
  (*free)->next_request();
}

}  // namespace rejoin::serve
