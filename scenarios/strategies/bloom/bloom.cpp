// Reconciliation by Bloom filters, as a plugin. bloom.py explains the algorithm.
#include "protocols/sync/anti_entropy.hpp"

namespace rejoin::bloom {

using Items = std::vector<reconcile::Item>;

struct Filter {
  std::uint32_t bits = 0;  // per record
  Bytes array;
  std::uint64_t checksum = 0;
  REJOIN_FIELDS(bits, array, checksum)

  static Filter of(const Items& items, std::uint32_t bits) {
    Filter out{bits, Bytes(items.size() * bits / 8 + 1)};
    for (const reconcile::Item& item : items) {
      for (const std::size_t at : out.positions(item)) out.array[at / 8] |= 1U << at % 8;
      out.checksum += item.fingerprint.hash.high;
    }
    return out;
  }
  [[nodiscard]] std::vector<std::size_t> positions(const reconcile::Item& item) const {
    std::vector<std::size_t> out;
    for (std::uint32_t probe = 0; probe <= bits * 7 / 10; ++probe)
      out.push_back(mix(item.fingerprint.hash.low, probe) % (array.size() * 8));
    return out;
  }
  // Removes the items that are not in the filter, and returns their keys.
  std::vector<Key> remove_others(Items& items) const {
    const auto is_set = [this](std::size_t at) { return (array[at / 8] >> at % 8 & 1U) != 0; };
    std::vector<Key> others;
    std::erase_if(items, [&](const reconcile::Item& item) {
      if (!array.empty() && std::ranges::all_of(positions(item), is_set)) return false;
      others.push_back(item.key);
      return true;
    });
    return others;
  }
};

struct BloomQuery {
  static constexpr MessageKind kind{Channel::sync, kFirstOwnMessage + 2};
  ExchangeHead head{};
  Filter filter;
  REJOIN_FIELDS(head, filter)
};
struct BloomReply {
  static constexpr MessageKind kind{Channel::sync, kFirstOwnMessage + 3};
  ExchangeHead head;
  SourceState state{};
  std::vector<Key> keys;  // that were not in the filter
  Filter shared;          // of the others
  REJOIN_FIELDS(head, state, keys, shared)
};
REGISTER_MESSAGE(BloomQuery, Purpose::repair);
REGISTER_MESSAGE(BloomReply, Purpose::repair);

class Asker final : public Exchange {
 public:
  explicit Asker(SyncManager& manager) : manager_(manager) {}

  void start(const ExchangeSession& session) override {
    snapshot_ = manager_.items(session.partition()).first({}, SIZE_MAX);
    session.ask(BloomQuery{.filter = Filter::of(snapshot_, bits_)});
  }
  bool on_reply(const ExchangeSession& session, const BloomReply& reply) {
    const std::vector<Key> only_here = reply.shared.remove_others(snapshot_);
    if (Filter::of(snapshot_, 0).checksum == reply.shared.checksum) {
      session.finish({.missing_here = reply.keys, .missing_there = only_here, .different = {}});
    } else {
      bits_ += 8;
      start(session);
    }
    return true;
  }

 private:
  SyncManager& manager_;
  Items snapshot_;
  std::uint32_t bits_ = 16;
};

class Bloom final : public AntiEntropy {
 public:
  Bloom(SyncManager& manager, const Params& params) : AntiEntropy(manager, "bloom", params) {}

  std::unique_ptr<Exchange> make_exchange(const Transfer& /*transfer*/) override {
    return std::make_unique<Asker>(manager());
  }
  bool on_message(Address from, MessageKind kind, ByteView body) override {
    return dispatch<&Bloom::on_query, &Bloom::on_reply>(*this, from, kind, body);
  }

 private:
  bool on_query(Address from, const BloomQuery& query) {
    return manager().serve<BloomReply>(from, query.head, [&](BloomReply& reply) {
      Items items = manager().items(query.head.partition).first({}, SIZE_MAX);
      reply.keys = query.filter.remove_others(items);
      reply.shared = Filter::of(items, query.filter.bits);
      return true;
    });
  }
  bool on_reply(Address from, const BloomReply& reply) {
    return manager().deliver<Asker>(from, reply);
  }
};

[[maybe_unused]] const bool registered = Mechanisms::add({
    .name = "bloom",
    .help = "Compares Bloom filters, and exchanges the records that differ",
    .details = "A comparison costs four bytes for each record.",
    .params = anti_entropy_params("10m"),
    .promises = comparison_promises(),
    .conditions = comparison_conditions(false),
    .repairs = &compares_on_return,
    .refuses = &pace_refusal,
    .make = &make_mechanism<Bloom>,
    .messages = {BloomQuery::kind, BloomReply::kind},
});

}  // namespace rejoin::bloom
