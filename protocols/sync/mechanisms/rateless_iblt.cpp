// Anti-entropy by rateless invertible Bloom lookup tables (protocols/reconcile/sketch.hpp).
#include "model/algo.hpp"
#include "protocols/sync/anti_entropy.hpp"
#include "protocols/sync/transfer/compare_messages.hpp"

namespace rejoin::sync::rateless_iblt {

namespace {

using reconcile::SymbolOptions;

using sync_detail::SymbolQuery;
using sync_detail::SymbolReply;

constexpr std::string_view kName = "rateless-iblt";

REGISTER_MESSAGE(SymbolQuery, Purpose::repair);
REGISTER_MESSAGE(SymbolReply, Purpose::repair);

class Asker final : public Exchange {
 public:
  Asker(SyncManager& manager, const SymbolOptions& options)
      : manager_(manager), options_(options) {}

  void start(const ExchangeSession& session) override {
    core_ =
        std::make_unique<reconcile::SymbolExchange>(manager_.items(session.partition()), options_);
    resend(session);
  }
  void resend(const ExchangeSession& session) override {
    session.send_round<SymbolQuery>(std::vector{core_->request()});
  }

  bool on_reply(const ExchangeSession& session, const SymbolReply& reply) {
    const auto state = core_->on_answer(manager_.items(session.partition()), reply.answer);
    if (!state) return state.error() == reconcile::Refusal::not_asked;
    session.note_progress();
    using State = reconcile::SymbolExchange::State;
    if (*state == State::open) resend(session);
    if (*state == State::done) session.finish(core_->result());
    if (*state == State::failed) session.fall_back(Means::lists);
    return true;
  }

 private:
  SyncManager& manager_;
  SymbolOptions options_;
  std::unique_ptr<reconcile::SymbolExchange> core_;
};

// A source keeps one for each peer and partition. A peer does not report that it has finished, so a
// snapshot is dropped once it has been idle for as long as a peer retries.
struct Snapshot {
  Address peer;
  PartitionId partition;
  std::uint64_t repair = 0;
  MonotonicTime expires{};
  reconcile::SymbolEncoder encoder;
};
constexpr std::size_t kSnapshotsMax = 256;
constexpr std::uint64_t kSnapshotTimer = AntiEntropy::kPassTimer + 1;

class Symbols final : public AntiEntropy {
 public:
  using AntiEntropy::AntiEntropy;

  std::unique_ptr<Exchange> make_exchange(const Transfer& how) override {
    return std::make_unique<Asker>(manager(), how.symbols);
  }
  bool on_message(Address from, MessageKind kind, ByteView body) override {
    return dispatch<&Symbols::on_query, &Symbols::on_reply>(*this, from, kind, body);
  }
  void on_timer(std::uint64_t number) override {
    if (number != kSnapshotTimer) return AntiEntropy::on_timer(number);
    algo::erase_if(snapshots_,
                   [this](const Snapshot& each) { return each.expires <= manager().now(); });
    if (!snapshots_.empty()) manager().arm(*this, kSnapshotTimer, snapshots_.front().expires);
  }

 private:
  bool on_query(Address from, const SymbolQuery& query) {
    if (!reconcile::well_formed(query.request)) return false;
    const auto fill = [&](SymbolReply& reply) {
      reply.answer = encoder_for(from, query.head).answer(query.request);
      return true;
    };
    return manager().serve<SymbolReply>(from, query.head, fill, ReplyWhen::at_once);
  }
  bool on_reply(Address from, SymbolReply reply) {
    return manager().deliver<Asker>(from, std::move(reply));
  }

  // The first request of a repair takes a snapshot.
  reconcile::SymbolEncoder& encoder_for(Address from, const ExchangeHead& head) {
    const SyncOptions& options = manager().options();
    const MonotonicTime expires = manager().now() + options.fetch_timeout * options.fetch_attempts;
    if (snapshots_.empty()) manager().arm(*this, kSnapshotTimer, expires);
    const auto at = algo::find_if(snapshots_, [&](const Snapshot& each) {
      return each.peer == from && each.partition == head.partition;
    });
    if (at != snapshots_.end() && at->repair == head.repair) {
      std::rotate(at, at + 1, snapshots_.end());
    } else {
      if (at != snapshots_.end()) snapshots_.erase(at);
      if (snapshots_.size() == kSnapshotsMax) snapshots_.erase(snapshots_.begin());
      snapshots_.push_back({from,
                            head.partition,
                            head.repair,
                            {},
                            reconcile::SymbolEncoder(manager().items(head.partition))});
    }
    snapshots_.back().expires = expires;
    return snapshots_.back().encoder;
  }

  std::vector<Snapshot> snapshots_;  // the least recently used first
};

std::string refuses(const NodeOptions& options, const Params& params) {
  const std::int64_t batch = params.get<std::int64_t>("batch");
  if (batch < 1 || batch > SymbolOptions::kBatchMax) {
    return "batch must be from 1 to " + std::to_string(SymbolOptions::kBatchMax);
  }
  return pace_refusal(options, params);
}

std::unique_ptr<Mechanism> make(SyncManager& manager, const Params& params) {
  AntiEntropy::Options options = anti_entropy_options(kName, params);
  options.transfer.means = Means::symbols;
  options.transfer.symbols = {
      .batch = static_cast<std::uint32_t>(params.get<std::int64_t>("batch")),
      .growth = params.get<Share>("growth")};
  return std::make_unique<Symbols>(manager, std::move(options));
}

std::vector<ParamSpec> params() {
  std::vector<ParamSpec> out = anti_entropy_params("10m");
  out.push_back(param_spec("batch", ParamType::integer, "16",
                           "minimum number of coded symbols in a round trip, 1 to 16384")
                    .as(ParamSpec::Role::node_limit));
  out.push_back(param_spec("growth", ParamType::share, "50%",
                           "a request asks for this share of the symbols received so far, if that "
                           "is more than `batch`; more growth saves rounds and wastes symbols"));
  return out;
}

[[maybe_unused]] const bool registered = Mechanisms::add({
    .name = kName,
    .help = "Fetches coded symbols from a replica until they decode to the keys that differ",
    .details =
        "A rateless invertible Bloom lookup table (Yang, Gilad and Alizadeh 2024). It needs 1.35 "
        "to 1.75 coded symbols for each difference, whatever the size of the partition. A record "
        "that both replicas have in different versions is two differences. A symbol takes about "
        "30 bytes plus the longest key in it. Each side encodes a snapshot, so concurrent writes "
        "do not disturb decoding. If the source loses its snapshot three times, or the symbols do "
        "not decode, the replicas compare lists as `digest-list` does. Each comparison reads the "
        "whole partition, which takes no simulated time.",
    .params = params(),
    .promises = comparison_promises(),
    .conditions = comparison_conditions(false),
    .repairs = &compares_on_return,
    .refuses = &refuses,
    .make = &make,
    .exclusive = false,
    .messages = {SymbolQuery::kind, SymbolReply::kind},
    .provides = Means::symbols,
    .example = "versions: hlc\n"
               "sync:\n"
               "  - rateless-iblt: { period: 1m, batch: 32 }",
});

}  // namespace

}  // namespace rejoin::sync::rateless_iblt
