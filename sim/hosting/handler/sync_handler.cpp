// `sync: { handler: "python3 sync.py" }`: a mechanism whose exchanges are a program in any
// language. Its manual is sim/manual/reference/sync-handler.md.
#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <utility>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "model/tree_map.hpp"
#include "protocols/sync/anti_entropy.hpp"
#include "sim/hosting/handler/strategy_process.hpp"
#include "sim/hosting/json_text.hpp"
#include "sim/hosting/params.hpp"

namespace rejoin::sim::hosting::sync_handler {

namespace {

constexpr std::string_view kName = "handler";

// Records travel in the store's own encoding, so they cost what they cost any other mechanism.
struct Content {
  std::string name;
  std::string body;
  std::vector<Record> records;
  REJOIN_FIELDS(name, body, records)
};
struct HandlerQuery {
  static constexpr MessageKind kind{Channel::sync, 250};
  ExchangeHead head;
  Content content;
  REJOIN_FIELDS(head, content)
};
struct HandlerReply {
  static constexpr MessageKind kind{Channel::sync, 251};
  ExchangeHead head;
  SourceState state{};
  Content content;
  REJOIN_FIELDS(head, state, content)
};
struct HandlerMessage {
  static constexpr MessageKind kind{Channel::sync, 252};
  Content content;
  REJOIN_FIELDS(content)
};

// Traces show the name that the handler gave. Only a source's refusal has none.
template <class Message>
bool register_as(std::string_view name) {
  return register_message({Message::kind, name, Purpose::repair, &describe_body<Message>,
                           [](ByteView body) {
                             const auto message = decode<Message>(body);
                             return message && !message->content.name.empty()
                                        ? message->content.name
                                        : std::string("HandlerReply");
                           },
                           &visit_fields_in<Message>});
}

std::string record_json(const Record& record) {
  const Version& version = record.version;
  return fmt::format(R"({{"key":{},"value":{},"deleted":{},"version":[{},{},{}],"hash":"{}"}})",
                     json_text(record.key), json_text(record.value), is_deleted(record),
                     json_milliseconds(version.timestamp.time_since_epoch().count()),
                     version.logical, version.writer.value,
                     to_hex(reconcile::fingerprint_of(record).hash));
}

std::string records_member(const std::vector<Record>& records) {
  return R"(,"records":[)" + join(records, ",", record_json) + "]";
}

std::string content_members(NodeId from, const Content& content) {
  return fmt::format(R"(,"from":{},"kind":{},"body":{}{})", from.value, json_text(content.name),
                     content.body, records_member(content.records));
}

std::string nodes_json(const std::vector<NodeId>& nodes) {
  return "[" + join(nodes, ",", [](NodeId node) { return std::to_string(node.value); }) + "]";
}

class Strategy final : public AntiEntropy, private StrategyHost {
 public:
  Strategy(SyncManager& manager, const Params& params)
      : AntiEntropy(manager, kName, params),
        process_(manager, *this, ProgramOptions::from(params)) {
    for (const auto& [name, value] : settings_in(params))
      append_item(settings_, json_text(name) + ":" + json_scalar(value), ",");
  }

  void start() override {
    AntiEntropy::start();
    tell("start", fmt::format(R"(,"node":{},"partitions":{},"settings":{{{}}})",
                              manager().self().value, manager().partition_count(), settings_));
  }
  void on_return(const std::vector<Owned>& owned) override {
    AntiEntropy::on_return(owned);
    const auto describe_one = [this](const Owned& each) {
      return fmt::format(R"({{"partition":{},"replicas":{}}})", each.partition.value,
                         nodes_json(manager().replicas_of(each.partition)));
    };
    tell("rejoin", R"(,"owned":[)" + join(owned, ",", describe_one) + "]");
  }
  void on_partition_change(const PartitionNeeded& change) override {
    AntiEntropy::on_partition_change(change);
    tell("partition", fmt::format(R"(,"partition":{},"sources":{})", change.partition.value,
                                  nodes_json(change.sources)));
  }
  void on_timer(std::uint64_t number) override {
    if (number == kPassTimer) return AntiEntropy::on_timer(number);
    tell("timer", R"(,"name":)" + name_of(number));
  }
  void on_io(const IoDone& io) override {
    tell("io", io_members(name_of(io.token.value), io.status, io.data));
  }
  bool on_message(Address from, MessageKind kind, ByteView body) override {
    return dispatch<&Strategy::on_query, &Strategy::on_reply, &Strategy::on_letter>(*this, from,
                                                                                    kind, body);
  }
  std::unique_ptr<Exchange> make_exchange(const Transfer& how) override {
    return std::make_unique<Asker>(*this, how.is_upkeep);
  }

 private:
  class Asker final : public Exchange {
   public:
    Asker(Strategy& owner, bool is_pass)
        : owner_(owner), ticket_(++owner.tickets_), is_pass_(is_pass) {}
    ~Asker() override { owner_.sessions_.erase(ticket_); }

    void start(const ExchangeSession& session) override {
      owner_.sessions_.emplace(ticket_, session);
      owner_.tell("repair", members_of(session) + fmt::format(R"(,"from":{},"periodic":{})",
                                                              session.source().value, is_pass_));
    }
    void resend(const ExchangeSession& /*session*/) override {
      owner_.warn("repair-unanswered",
                  "a repair timed out because the sync handler answered with none of `ask`, `done` "
                  "and `give-up`");
    }
    bool on_reply(const ExchangeSession& session, const HandlerReply& reply) {
      owner_.tell("reply", members_of(session) + content_members(session.source(), reply.content),
                  {.records = &reply.content.records, .ticket = ticket_});
      return true;
    }

   private:
    [[nodiscard]] std::string members_of(const ExchangeSession& session) const {
      return fmt::format(R"(,"ticket":{},"partition":{})", ticket_, session.partition().value);
    }

    Strategy& owner_;
    std::uint64_t ticket_;
    bool is_pass_;
  };

  // The parts of the current event that actions may refer to.
  struct Event {
    const std::vector<Record>* records = nullptr;
    std::uint64_t ticket = 0;
    HandlerReply* reply = nullptr;  // until it is filled in
  };

  void tell(const std::string& type, const std::string& members) { tell(type, members, Event()); }
  void tell(const std::string& type, const std::string& members, Event event) {
    event_ = event;
    process_.tell(type, members);
    while (!found_.empty()) process_.tell("records", std::exchange(found_, {}));
    if (event_.reply != nullptr)
      process_.fail({"invalid-call", "it answered a `query` without a `reply`"});
  }

  bool on_query(Address from, const HandlerQuery& query) {
    return manager().serve<HandlerReply>(from, query.head, [&](HandlerReply& out) {
      out.content.body = "null";
      tell("query",
           fmt::format(R"(,"partition":{})", query.head.partition.value) +
               content_members(manager().member_at(from), query.content),
           {.reply = &out});
      return true;
    });
  }
  bool on_reply(Address from, HandlerReply message) {
    return manager().deliver<Asker>(from, std::move(message));
  }
  bool on_letter(Address from, const HandlerMessage& message) {
    if (const NodeId sender = manager().member_at(from); !sender.is_none())
      tell("message", content_members(sender, message.content),
           {.records = &message.content.records});
    return true;
  }

  // ---- StrategyHost ----
  std::string ask(std::uint64_t ticket, const Letter& letter) override {
    if (const auto at = sessions_.find(ticket); at != sessions_.end())
      at->second.ask(HandlerQuery{{}, content_of(letter)});
    return ticket_problem(ticket);
  }
  std::string reply(const Letter& letter) override {
    if (event_.reply == nullptr) return "only a `query` takes a reply, and only one";
    std::string wrong = keys_problem(letter.keys, event_.reply->head.partition);
    if (wrong.empty()) std::exchange(event_.reply, nullptr)->content = content_of(letter);
    return wrong;
  }
  std::string merge(const std::vector<Key>* keys) override {
    if (event_.records == nullptr) return "only a `reply` or a `message` has records to merge";
    std::vector<Record> chosen = *event_.records;
    if (keys != nullptr) {
      TreeSet<Key> left(keys->begin(), keys->end());
      algo::erase_if(chosen, [&left](const Record& record) { return left.erase(record.key) == 0; });
      if (!left.empty()) return "the event has no record of `" + *left.begin() + "`";
    }
    if (event_.ticket == 0) {
      for (const Record& record : chosen) manager().merge(record);
      return {};
    }
    const auto at = sessions_.find(event_.ticket);
    if (at == sessions_.end()) return "`merge` must come before `done` or `give-up`";
    return at->second.merge(std::move(chosen)) ? "" : "the records are malformed";
  }
  std::string done(std::uint64_t ticket, Remainder remainder) override {
    const auto ended = sessions_.extract(ticket);
    if (!ended) return ticket_problem(ticket);
    for (const auto* keys : {&remainder.pull, &remainder.push}) {
      if (std::string wrong = keys_problem(*keys, ended.mapped().partition()); !wrong.empty())
        return wrong;
    }
    if (!remainder.push.empty() && !transfer().push)
      warn("push-not-allowed",
           "the sync handler names keys to push, which needs sync.handler.direction: both");
    ended.mapped().finish({std::move(remainder.pull), std::move(remainder.push), {}});
    return {};
  }
  std::string give_up(std::uint64_t ticket) override {
    if (const auto ended = sessions_.extract(ticket)) ended.mapped().give_up();
    return ticket_problem(ticket);
  }
  std::string scan(PartitionId partition, const Key& after, std::uint64_t limit) override {
    if (std::string wrong = partition_problem(partition); !wrong.empty()) return wrong;
    std::vector<Record> records;
    manager().scan(partition, after, [&](const Record& record) {
      if (records.size() < limit) records.push_back(record);
      return records.size() < limit;
    });
    return show(records);
  }
  std::string get(const std::vector<Key>& keys) override { return show(records_of(keys)); }
  std::string compare(PartitionId partition, NodeId peer) override {
    if (std::string wrong = partition_problem(partition); !wrong.empty()) return wrong;
    if (peer == manager().self()) return "a node cannot compare with itself";
    if (algo::count(manager().replicas_of(partition), peer) == 0)
      warn("peer-not-replica", "the sync handler compares with a node that is no replica");
    Transfer how = transfer();
    how.is_upkeep = true;
    // Requests under one name are combined, and those under kName count as periodic passes.
    manager().repair({.partition = partition,
                      .sources = {peer},
                      .rule = SourceRule::first,
                      .transfer = how,
                      .claims = false,
                      .mechanism = std::string(kName) + " with " + to_name(peer)});
    return {};
  }
  void send(NodeId to, const Letter& letter) override {
    if (!manager().send(to, HandlerMessage{content_of(letter)}))
      warn("message-dropped", "`" + letter.kind + "` of the sync handler is dropped: " +
                                  to_name(to) + " is no member, or too many messages wait");
  }
  void arm(std::uint64_t timer, Duration after) override {
    manager().arm(*this, number_of(timer), manager().now() + after);
  }
  void disarm(std::uint64_t timer) override { manager().disarm(*this, number_of(timer)); }
  void append(std::string_view file, ByteView data) override {
    manager().append(*this, file, data);
  }
  void sync(std::string_view file, std::uint64_t token) override {
    manager().sync(*this, file, number_of(token));
  }
  void read(std::string_view file, std::uint64_t token) override {
    manager().read(*this, file, number_of(token));
  }
  void replace(std::string_view file, ByteView data, std::uint64_t token) override {
    manager().replace(*this, file, data, number_of(token));
  }
  void log(std::string_view text) override {
    manager().bus().publish(fact::Logged{std::string(text)});
    if (const auto warning = warning_in(text)) manager().bus().publish(*warning);
  }
  void warn(const DiagnosisCode& code, std::string says) {
    for (const Fact& each : warning_facts({code, std::move(says)})) manager().bus().publish(each);
  }
  void halt(std::string_view reason) override { process_.halt(reason); }

  // A ticket may have expired without the handler knowing, so only an invented one is wrong.
  [[nodiscard]] std::string ticket_problem(std::uint64_t ticket) const {
    return ticket == 0 || ticket > tickets_ ? "no `repair` had that ticket" : "";
  }
  [[nodiscard]] std::string partition_problem(PartitionId partition) const {
    const std::uint32_t count = manager().partition_count();
    return partition.value < count ? "" : fmt::format("the partitions are 0 to {}", count - 1);
  }
  [[nodiscard]] std::string keys_problem(const std::vector<Key>& keys,
                                         PartitionId partition) const {
    for (const Key& key : keys) {
      if (partition_of(key, manager().partition_count()) != partition)
        return fmt::format("`{}` is not in partition {}", key, partition.value);
    }
    return {};
  }
  [[nodiscard]] std::vector<Record> records_of(const std::vector<Key>& keys) const {
    std::vector<Record> out;
    for (const Key& key : keys) {
      if (std::optional<Record> record = manager().get(key)) out.push_back(*std::move(record));
    }
    return out;
  }
  [[nodiscard]] Content content_of(const Letter& letter) const {
    return {letter.kind, letter.body, records_of(letter.keys)};
  }
  std::string show(const std::vector<Record>& records) {
    return std::exchange(found_, records_member(records)).empty()
               ? ""
               : "an answer can have only one `scan` or `get`";
  }

  // JsonNames gives 64 bits, and a mechanism's numbers have 40.
  std::uint64_t number_of(std::uint64_t token) {
    std::uint64_t number = (token >> 25U) + kPassTimer + 1;
    while (tokens_.try_emplace(number, token).first->second != token) ++number;
    return number;
  }
  [[nodiscard]] const std::string& name_of(std::uint64_t number) const {
    return process_.names().name_of(tokens_.at(number));
  }

  StrategyProcess process_;
  std::string settings_;                              // as members of a JSON object
  TreeMap<std::uint64_t, ExchangeSession> sessions_;  // by ticket
  std::uint64_t tickets_ = 0;
  TreeMap<std::uint64_t, std::uint64_t> tokens_;  // by number
  Event event_;
  std::string found_;  // the members of the `records` event that is due
};

std::vector<std::string> declared(const Params& params) {
  std::string text = params.get<std::string>("guarantees");
  std::ranges::replace(text, ',', ' ');
  std::istringstream words(text);
  std::vector<std::string> out;
  for (std::string word; words >> word;) out.push_back(word);
  return out;
}

template <std::size_t... kIndex>
std::vector<Condition> conditions(std::index_sequence<kIndex...> /*of the guarantees*/) {
  std::vector<Condition> out = {
      Condition{.name = "declared",
                .says = "`guarantees` lists it",
                .met =
                    [](const Terms& /*terms*/, const Params& params) {
                      return algo::any_of(declared(params), [](const std::string& name) {
                        return name == "all" || same_name(name, comparison_promises().at(kIndex));
                      });
                    },
                .promises = {comparison_promises().at(kIndex)}}...};
  std::ranges::move(comparison_conditions(false), std::back_inserter(out));
  return out;
}

std::string refuses(const NodeOptions& options, const Params& params) {
  const std::vector<std::string_view> known = comparison_promises();
  for (const std::string& name : declared(params)) {
    const auto is_it = [&name](std::string_view each) { return same_name(each, name); };
    if (name == "all" || name == "none" || algo::any_of(known, is_it)) continue;
    return fmt::format(
        "`{}` cannot be in guarantees, which takes all, none, or some of {}; other invariants go "
        "under `check`",
        name, fmt::join(known, ", "));
  }
  const ProgramOptions program = ProgramOptions::from(params);
  std::string wrong = problem_of_folder(program.folder);
  if (wrong.empty()) wrong = problem_of_command(program.command, program.folder);
  return wrong.empty() ? pace_refusal(options, params) : wrong;
}

std::vector<ParamSpec> declare_params() {
  std::vector<ParamSpec> out = {
      param_spec("command", ParamType::text, "", "shell command, such as python3 sync.py"),
      working_directory_param(),
      param_spec("patience", ParamType::duration, "10s", "timeout for each answer, in real time"),
      param_spec("guarantees", ParamType::text, "all",
                 "the guarantees that the program claims: all, none, or a list of them")};
  std::ranges::move(anti_entropy_params("0s"), std::back_inserter(out));
  algo::find(out, "direction", &ParamSpec::name)->fallback = "pull";
  return out;
}

[[maybe_unused]] const bool messages_registered = register_as<HandlerQuery>("HandlerQuery") &&
                                                  register_as<HandlerReply>("HandlerReply") &&
                                                  register_as<HandlerMessage>("HandlerMessage");

[[maybe_unused]] const bool registered = Mechanisms::add({
    .name = kName,
    .help = "Your own algorithm, in any language, which receives events as JSON lines",
    .details = "The built-in node decides when to repair a partition and from which replicas, and "
               "handles timeouts and durability. Your program finds out which records differ. It "
               "gets the free-form `settings` when it starts. `rejoin init --strategy DIR` writes "
               "one. It is not sandboxed, so run only scenarios that you trust.",
    .params = declare_params(),
    .promises = comparison_promises(),
    .conditions = conditions(std::make_index_sequence<4>()),
    .repairs = &compares_on_return,
    .refuses = &refuses,
    .make = &make_mechanism<Strategy>,
    .messages = {HandlerQuery::kind, HandlerReply::kind, HandlerMessage::kind},
    .is_outside = true,
    .example = "versions: hlc\n"
               "sync:\n"
               "  - handler: { command: python3 sync.py, period: 1m }",
});

}  // namespace

}  // namespace rejoin::sim::hosting::sync_handler
