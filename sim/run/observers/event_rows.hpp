// The messages and facts of RunEvents, recorded as they happen. A long run has millions of them, of
// which a page shows a few thousand, so a row is cheap to make and its text is decoded later.
//
// Invariants:
// 1. There are never more than twice EventRecorder::kMessagesMax messages, or twice kFactsMax
// facts.
//    The size of a row does not grow with the size of values.
// 2. A message that arrives is recognized on its link by its bytes, and one that is lost by its
//    tag. Of several that are alike, the one that was sent first is taken.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/flat_map.hpp"
#include "model/run_events.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

class EventRows {
 public:
  // Starts `events` afresh, with the hosts and the fates.
  EventRows(const RunView& run, RunEvents& events);

  // Indices of RunEvents::hosts and RunEvents::keys. An empty key is RunEvents::kNone.
  [[nodiscard]] std::uint32_t host_of(Address address);
  [[nodiscard]] std::uint32_t index_of_key(std::string_view key);

  void on_send(MonotonicTime at, std::uint64_t event, Address from, Address to, ByteView frame,
               const Tag& tag);
  void on_delivery(const TraceEvent& event);
  void on_drop(Address from, Address to, const Tag& tag, DropReason reason);
  void on_mishap(MonotonicTime at, Address from, Address to, const Tag& tag, Mishap mishap);
  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source, const Fact& fact);
  // Rows near this time stay. With `opens_window`, a run that omits its history records again.
  void mark(MonotonicTime at, bool opens_window);
  // Once, at the end of the run.
  void finish();

  // Whether every message since then was seen.
  [[nodiscard]] bool is_complete_since(MonotonicTime since) const;
  // Whether a node has sent the host a message since then that may have carried the key.
  [[nodiscard]] bool may_have_carried(std::uint32_t host, const Key& key,
                                      MonotonicTime since) const;

 private:
  // Gives each text the index that it has in a list.
  class Interner {
   public:
    explicit Interner(std::vector<std::string>& list) : list_(list) {}
    std::uint32_t of(std::string_view text);

   private:
    std::vector<std::string>& list_;
    FlatMap<std::uint32_t> by_hash_;
  };
  struct Kind {
    const MessageSpec* spec = nullptr;
    std::uint32_t name = RunEvents::kNone;  // of RunEvents::kinds, unless each message has its own
  };
  struct UnderWay {
    std::uint64_t serial = 0;
    std::uint64_t frame = 0;  // hash of its bytes
    std::uint64_t identity = 0;
    std::uint32_t attempt = 0;
    MessageKind kind;
    bool corrupted = false;
  };
  using Link = std::deque<UnderWay>;

  [[nodiscard]] std::uint32_t host_of(const FactSource& source);
  [[nodiscard]] Link* find_link(Address from, Address to);
  [[nodiscard]] RunEvents::Message* find_row(std::uint64_t serial);
  [[nodiscard]] UnderWay* find_tagged(Address from, Address to, const Tag& tag);
  [[nodiscard]] Kind kind_of(MessageKind kind);
  void note_fields(ByteView frame, const Tag& tag, RunEvents::Message& message,
                   bool is_between_nodes);
  [[nodiscard]] bool take_row();
  void thin_above(std::size_t messages, std::size_t facts);

  RunEvents& events_;
  const Kernel& kernel_;
  const World& world_;
  const bool is_preloaded_;
  std::uint64_t rows_left_;
  Interner kind_names_;
  Interner keys_;
  FlatMap<Kind> kinds_;
  std::vector<std::uint32_t> fact_kinds_;  // by Fact::index: of RunEvents::fact_kinds
  FlatMap<std::uint32_t> hosts_;           // by address
  std::deque<Link> links_;
  FlatMap<Link*> link_of_;  // by the addresses of the sender and the receiver
  FlatMap<std::uint32_t, RequestId> key_of_request_;
  // The last time that a node sent data to a host: by the hash of the host and a key, and by the
  // host for messages that do not show all that they carry.
  FlatMap<MonotonicTime> carried_;
  FlatMap<MonotonicTime> carried_unseen_;
  std::vector<MonotonicTime> marks_;
  std::uint64_t sent_ = 0;
  std::optional<MonotonicTime> last_skipped_;  // message
  Writer writer_;                              // scratch
};

}  // namespace rejoin::sim
