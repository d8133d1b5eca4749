// A sync strategy: a node that returns copies each of its partitions from a replica, page by page.
//
// It has a deliberate bug: `build/sync fuzz scenario.yaml` finds it.
#include "protocols/sync/anti_entropy.hpp"

namespace rejoin::my_sync {

constexpr std::size_t kPage = 100;  // records in one reply

struct Fetch {
  static constexpr MessageKind kind{Channel::sync, kFirstOwnMessage};
  ExchangeHead head{};
  Key after{};
  REJOIN_FIELDS(head, after)
};
struct Page {
  static constexpr MessageKind kind{Channel::sync, kFirstOwnMessage + 1};
  ExchangeHead head;
  SourceState state{};
  std::vector<Record> records;
  REJOIN_FIELDS(head, state, records)
};
REGISTER_MESSAGE(Fetch, Purpose::repair);
REGISTER_MESSAGE(Page, Purpose::repair);

// This node needs a partition from a source.
class Copy final : public Exchange {
 public:
  void start(const ExchangeSession& session) override { session.ask(Fetch{}); }

  static bool on_reply(const ExchangeSession& session, const Page& page) {
    if (!session.merge(page.records)) return false;
    if (page.records.size() < kPage) {
      session.finish();
    } else {
      session.ask(Fetch{.after = page.records.back().key});
    }
    return true;
  }
};

class MySync final : public AntiEntropy {
 public:
  MySync(SyncManager& manager, const Params& params) : AntiEntropy(manager, "my-sync", params) {}

  std::unique_ptr<Exchange> make_exchange(const Transfer& /*transfer*/) override {
    return std::make_unique<Copy>();
  }
  bool on_message(Address from, MessageKind kind, ByteView body) override {
    return dispatch<&MySync::on_fetch, &MySync::on_page>(*this, from, kind, body);
  }

 private:
  // This node is the source.
  bool on_fetch(Address from, const Fetch& fetch) {
    return manager().serve<Page>(from, fetch.head, [&](Page& page) {
      manager().scan(fetch.head.partition, fetch.after, [&page](const Record& record) {
        if (!is_deleted(record)) page.records.push_back(record);
        return page.records.size() < kPage;
      });
      return true;
    });
  }
  bool on_page(Address from, const Page& page) { return manager().deliver<Copy>(from, page); }
};

std::vector<ParamSpec> params() {
  std::vector<ParamSpec> out = anti_entropy_params("0s");
  ParamSpec& direction = *std::ranges::find(out, "direction", &ParamSpec::name);
  direction.choices = {direction.fallback = "pull"};  // a copy gives nothing to its source
  return out;
}

[[maybe_unused]] const bool registered = Mechanisms::add({
    .name = "my-sync",
    .help = "Copies each partition from a replica",
    .details = "It sends every record, however few differ.",
    .params = params(),
    .promises = comparison_promises(),
    .conditions = comparison_conditions(false),
    .repairs = &compares_on_return,
    .refuses = &pace_refusal,
    .make = &make_mechanism<MySync>,
    .messages = {Fetch::kind, Page::kind},
});

}  // namespace rejoin::my_sync
