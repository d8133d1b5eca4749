#include "sim/run/observers/event_rows.hpp"

#include <algorithm>
#include <variant>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/sized_value.hpp"
#include "model/text/value_excerpt.hpp"
#include "sim/run/base/descriptions.hpp"
#include "sim/run/observers/event_recorder.hpp"
#include "sim/system/long_run.hpp"

namespace rejoin::sim {

namespace event_rows {
namespace {

// Fates, in the order of the list.
enum Fate : std::uint32_t {
  kDelivered,
  kUnderWay,
  kCorrupted,
  kDuplicate,
  kFirstDropped,  // then as DropReason counts
};
constexpr std::size_t kRequestsMax = 1'000'000;
// A longer encoding is decoded at once, because its text is shorter.
constexpr std::size_t kEncodedBytesMax = 256;

bool is_routine(const Fact& fact) {
  if (const auto* health = std::get_if<fact::HealthChecked>(&fact)) return health->healthy;
  return is_any<fact::RecordWritten, fact::CommandApplied, fact::EntryAppended, fact::EntryApplied,
                fact::Committed, fact::OperationInvoked, fact::OperationReturned>(fact);
}

// Returns an empty key if the fact is not about one. The key of a transaction names its model.
std::string_view key_named_by(const Fact& fact) {
  return std::visit(
      [](const auto& each) -> std::string_view {
        if constexpr (requires { each.key; }) {
          return each.key;
        } else if constexpr (requires { each.operation.key; }) {
          if (each.operation.kind != OperationKind::transaction) return each.operation.key;
        }
        return {};
      },
      fact);
}

template <class T>
std::string description_of_encoded(ByteView encoded) {
  return fact_description(decode<T>(encoded).value());
}

// `Frequent` are facts whose descriptions show nothing but their encoded fields.
template <class... Frequent>
EventText text_of(const Fact& fact, Writer& writer) {
  EventText::Decoder decoder = nullptr;
  const auto encode = [&]<class T>(const T* each) {
    if (each == nullptr) return false;
    writer.clear();
    writer.put_fields(*each);
    decoder = &description_of_encoded<T>;
    return true;
  };
  if ((encode(std::get_if<Frequent>(&fact)) || ...) && writer.view().size() <= kEncodedBytesMax)
    return {writer.view(), decoder};
  return EventText(with_value_excerpts(fact_description(fact)));
}

std::string description_of_frame(ByteView frame) {
  return with_value_excerpts(message_description(frame));
}

EventText text_of(ByteView frame) {
  if (frame.size() <= kEncodedBytesMax) return {frame, &description_of_frame};
  return EventText(description_of_frame(frame));
}

std::uint64_t link_key(Address from, Address to) {
  return std::uint64_t{from.value} << 32U | to.value;
}

// Growing a large list copies its rows, whereas memory that is only reserved costs nothing.
template <class Row>
void make_room(std::vector<Row>& rows, std::size_t most) {
  constexpr std::size_t kFew = 4'096;
  if (rows.size() == kFew) rows.reserve(most);
}

// The lists are far larger than the caches, so each new row would wait for its memory.
template <class Row>
void prefetch_next(const std::vector<Row>& rows) {
  constexpr std::size_t kAhead = 8;
  if (rows.capacity() - rows.size() <= kAhead) return;
  const auto* const row = reinterpret_cast<const char*>(rows.data() + rows.size() + kAhead);
  for (std::size_t line = 0; line < sizeof(Row); line += 64) __builtin_prefetch(row + line, 1);
}

static_assert(kUnderWay == RunEvents::kFateUnderWay);

}  // namespace
}  // namespace event_rows

std::uint32_t EventRows::Interner::of(std::string_view text) {
  std::uint64_t hash = hash64(text);
  for (; const std::uint32_t* const known = by_hash_.find(hash); ++hash) {
    if (list_[*known] == text) return *known;
  }
  list_.emplace_back(text);
  return by_hash_[hash] = static_cast<std::uint32_t>(list_.size() - 1);
}

EventRows::EventRows(const RunView& run, RunEvents& events)
    : events_(events),
      kernel_(run.kernel),
      world_(run.world),
      is_preloaded_(!run.schedule.preload.empty()),
      rows_left_(omits_history(run.schedule) ? EventRecorder::kRowsAfterMark : UINT64_MAX),
      kind_names_(events.kinds),
      keys_(events.keys),
      fact_kinds_(std::variant_size_v<Fact>, RunEvents::kNone) {
  events_ = {};
  events_.fates = {"delivered", "under way at the end", "corrupted", "a second copy"};
  for (const DropReason reason :
       {DropReason::loss, DropReason::partition, DropReason::host_down, DropReason::too_large,
        DropReason::queue_full, DropReason::reset}) {
    events_.fates.emplace_back(to_name(reason));
  }
  const auto add = [this](Address address, std::string name) {
    hosts_[address.value] = static_cast<std::uint32_t>(events_.hosts.size());
    events_.hosts.push_back(std::move(name));
  };
  for (const auto& [id, node] : world_.nodes()) add(Address(id.value), to_name(id));
  events_.nodes = static_cast<std::uint32_t>(events_.hosts.size());
  events_.clients = run.schedule.cluster.clients;
  for (std::uint32_t c = 1; c <= events_.clients; ++c) {
    add(client_address(ClientId(c)), to_name(ClientId(c)));
  }
}

// A node that has moved is the same host; a twin is another one.
std::uint32_t EventRows::host_of(Address address) {
  if (const std::uint32_t* const known = hosts_.find(address.value)) return *known;
  std::string name = to_name(address);
  for (const auto& [id, node] : world_.nodes()) {
    if (kernel_.address_of(id) == address) return hosts_[address.value] = id.value - 1;
    if (algo::count(kernel_.twins_of(id), address) != 0) name = "twin of " + to_name(id);
  }
  hosts_[address.value] = static_cast<std::uint32_t>(events_.hosts.size());
  events_.hosts.push_back(std::move(name));
  return hosts_[address.value];
}

std::uint32_t EventRows::host_of(const FactSource& source) {
  if (source.twin) {
    const std::vector<Address> twins = kernel_.twins_of(source.node);
    if (!twins.empty()) return host_of(twins.front());
  }
  if (!source.node.is_none()) return source.node.value - 1;
  return source.client.is_none() ? RunEvents::kNone : host_of(client_address(source.client));
}

std::uint32_t EventRows::index_of_key(std::string_view key) {
  return key.empty() ? RunEvents::kNone : keys_.of(key);
}

// ---- Messages ------------------------------------------------------------------------------

EventRows::Link* EventRows::find_link(Address from, Address to) {
  Link* const* const link = link_of_.find(event_rows::link_key(from, to));
  return link == nullptr ? nullptr : *link;
}

RunEvents::Message* EventRows::find_row(std::uint64_t serial) {
  auto& all = events_.messages;
  // It is this far from the end, unless a later row has been removed.
  const auto first =
      all.end() - static_cast<std::ptrdiff_t>(std::min<std::uint64_t>(sent_ - serial, all.size()));
  if (first != all.end() && first->serial == serial) return &*first;
  const auto at =
      std::ranges::lower_bound(first, all.end(), serial, {}, &RunEvents::Message::serial);
  return at == all.end() || at->serial != serial ? nullptr : &*at;
}

EventRows::Kind EventRows::kind_of(MessageKind kind) {
  if (const Kind* const known = kinds_.find(kind.value)) return *known;
  Kind out{.spec = find_message_spec(kind)};
  if (out.spec == nullptr) {
    out.name = kind_names_.of("message-" + std::to_string(kind.value));
  } else if (out.spec->name_of == nullptr) {
    out.name = kind_names_.of(out.spec->name);
  }
  return kinds_[kind.value] = out;
}

// A message is about the key of the first request that it names, or else about its first key.
void EventRows::note_fields(ByteView frame, const Tag& tag, RunEvents::Message& message,
                            bool is_between_nodes) {
  const std::optional<Frame> decoded = decode_frame(frame);
  const Kind kind = kind_of(tag.kind);
  message.kind = kind.name;
  if (kind.name == RunEvents::kNone)
    message.kind = kind_names_.of(decoded ? kind.spec->name_of(decoded->body) : kind.spec->name);
  if (!decoded) return;
  const MessageSpec* const spec =
      decoded->kind == tag.kind ? kind.spec : find_message_spec(decoded->kind);
  if (spec == nullptr) return;
  // The visitors capture only two pointers, which a std::function holds without an allocation.
  struct {
    RunEvents::Message& row;
    bool moves_data;  // Data goes between nodes, to serve clients or to repair.
    Key first_key{};
  } seen{message, is_between_nodes && (message.purpose == Purpose::foreground ||
                                       message.purpose == Purpose::repair)};
  const auto on_unseen = [this, &seen] {
    if (seen.moves_data) carried_unseen_[seen.row.to] = seen.row.sent;
  };
  const auto on_key = [this, &seen](const Key& key) {
    if (seen.first_key.empty()) seen.first_key = key;
    if (!seen.moves_data) return;
    const std::uint64_t hash = mix(hash64(key), seen.row.to);
    if (MonotonicTime* const last = carried_.find(hash)) {
      *last = seen.row.sent;
    } else if (world_.history_of(key) != nullptr) {
      carried_[hash] = seen.row.sent;
    } else if (is_preloaded_) {  // A repair may carry millions of preloaded keys.
      carried_unseen_[seen.row.to] = seen.row.sent;
    }
  };
  const auto on_request = [&message](RequestId id) {
    if (!id.client.is_none() && (message.requests.empty() || message.requests.back() != id))
      message.requests.push_back(id);
  };
  spec->visit(decoded->body, {.key = on_key, .request = on_request, .opaque_bytes = on_unseen});
  const std::uint32_t* const known =
      message.requests.empty() ? nullptr : key_of_request_.find(message.requests[0]);
  message.key = known != nullptr ? *known : index_of_key(seen.first_key);
}

void EventRows::on_send(MonotonicTime at, std::uint64_t event, Address from, Address to,
                        ByteView frame, const Tag& tag) {
  if (!take_row()) {
    ++events_.hidden.messages;
    last_skipped_ = at;
    return;
  }
  constexpr std::size_t kRowsMax = 2 * EventRecorder::kMessagesMax;
  event_rows::make_room(events_.messages, kRowsMax);
  event_rows::prefetch_next(events_.messages);
  events_.messages.push_back({.sent = at,
                              .arrived = {},
                              .from = host_of(from),
                              .to = host_of(to),
                              .purpose = tag.purpose,
                              .bytes = static_cast<std::uint32_t>(full_size(frame)),
                              .fate = event_rows::kUnderWay,
                              .send_event = event,
                              .text = event_rows::text_of(frame),
                              .serial = sent_});
  note_fields(frame, tag, events_.messages.back(), !is_client(from) && !is_client(to));
  Link*& link = link_of_[event_rows::link_key(from, to)];
  if (link == nullptr) link = &links_.emplace_back();
  link->push_back({.serial = sent_++,
                   .frame = hash64(frame),
                   .identity = tag.identity,
                   .attempt = tag.attempt,
                   .kind = tag.kind});
  if (events_.messages.size() >= kRowsMax)
    thin_above(EventRecorder::kMessagesMax, 2 * EventRecorder::kFactsMax);
}

void EventRows::on_delivery(const TraceEvent& event) {
  Link* const link = find_link(event.from, event.host);
  if (link == nullptr || link->empty()) return;
  auto found = algo::find(*link, hash64(event.payload), &UnderWay::frame);
  if (found == link->end()) found = algo::find_if(*link, &UnderWay::corrupted);
  if (found == link->end()) return;
  if (RunEvents::Message* const message = find_row(found->serial)) {
    message->arrived = event.at;
    message->arrive_event = event.event;
    if (message->fate == event_rows::kUnderWay)
      message->fate = found->corrupted ? event_rows::kCorrupted : event_rows::kDelivered;
  }
  if (found == link->begin()) return link->pop_front();
  link->erase(found);
}

EventRows::UnderWay* EventRows::find_tagged(Address from, Address to, const Tag& tag) {
  Link* const link = find_link(from, to);
  if (link == nullptr) return nullptr;
  const auto found = algo::find_if(*link, [&tag](const UnderWay& each) {
    return each.kind == tag.kind && each.identity == tag.identity && each.attempt == tag.attempt;
  });
  return found == link->end() ? nullptr : &*found;
}

void EventRows::on_drop(Address from, Address to, const Tag& tag, DropReason reason) {
  const UnderWay* const lost = find_tagged(from, to, tag);
  if (lost == nullptr) return;
  const std::uint64_t serial = lost->serial;
  if (RunEvents::Message* const message = find_row(serial))
    message->fate = event_rows::kFirstDropped + static_cast<std::uint32_t>(reason);
  Link& link = *find_link(from, to);
  link.erase(algo::find(link, serial, &UnderWay::serial));
}

void EventRows::on_mishap(MonotonicTime at, Address from, Address to, const Tag& tag,
                          Mishap mishap) {
  UnderWay* const found = find_tagged(from, to, tag);
  if (found == nullptr) return;
  if (mishap == Mishap::corrupted) found->corrupted = true;
  if (mishap != Mishap::duplicated) return;
  const RunEvents::Message* const original = find_row(found->serial);
  if (original == nullptr) return;
  RunEvents::Message copy = *original;
  UnderWay second = *found;
  copy.serial = second.serial = sent_++;
  copy.fate = event_rows::kDuplicate;
  copy.sent = at;
  events_.messages.push_back(std::move(copy));
  find_link(from, to)->push_back(second);
}

bool EventRows::is_complete_since(MonotonicTime since) const {
  return sent_ != 0 && last_skipped_ < since;
}

bool EventRows::may_have_carried(std::uint32_t host, const Key& key, MonotonicTime since) const {
  const auto is_recent = [since](const MonotonicTime* at) { return at != nullptr && *at >= since; };
  return is_recent(carried_.find(mix(hash64(key), host))) || is_recent(carried_unseen_.find(host));
}

// ---- Facts ---------------------------------------------------------------------------------

void EventRows::on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
                        const Fact& fact) {
  const bool is_routine = event_rows::is_routine(fact);
  // The spans of replicas already show what these make durable.
  // Pages mark BecameLeader as a new leader of the cluster. A partition's has BecamePrimary.
  const auto* const won = std::get_if<fact::BecameLeader>(&fact);
  if ((won != nullptr && won->group != kClusterGroup) ||
      is_any<fact::SyncRequested, fact::SyncCompleted, fact::StoreDurable, fact::HintsDurable>(
          fact) ||
      ((is_routine || is_any<fact::HintStored, fact::HintEnded>(fact)) && !take_row())) {
    ++events_.hidden.facts;
    return;
  }
  const bool fault = is_any<fact::FaultInjected, fact::FaultEnded>(fact);
  if (fault) mark(at, true);
  const std::uint32_t key = index_of_key(event_rows::key_named_by(fact));
  const auto* const invoked = std::get_if<fact::OperationInvoked>(&fact);
  if (invoked != nullptr && key_of_request_.size() < event_rows::kRequestsMax)
    key_of_request_[invoked->operation.id] = key;
  std::uint32_t& kind = fact_kinds_[fact.index()];
  if (kind == RunEvents::kNone) {
    kind = static_cast<std::uint32_t>(events_.fact_kinds.size());
    events_.fact_kinds.emplace_back(name_of(fact));
  }
  const auto* const removal = std::get_if<fact::MemberRemoved>(&fact);
  constexpr std::size_t kRowsMax = 2 * EventRecorder::kFactsMax;
  event_rows::make_room(events_.facts, kRowsMax);
  event_rows::prefetch_next(events_.facts);
  events_.facts.push_back(
      {.at = at,
       .event = event,
       .host = fault ? RunEvents::kNone : host_of(source),
       .kind = kind,
       .text = event_rows::text_of<fact::RecordWritten, fact::OperationInvoked,
                                   fact::OperationReturned, fact::EntryAppended, fact::EntryApplied,
                                   fact::Committed, fact::CommandApplied, fact::HealthChecked,
                                   fact::HintStored, fact::HintEnded>(fact, writer_),
       .key = key,
       .routine = is_routine,
       .removed = removal != nullptr && removal->on_leader ? removal->node : NodeId()});
  if (events_.facts.size() >= kRowsMax)
    thin_above(2 * EventRecorder::kMessagesMax, EventRecorder::kFactsMax);
}

// ---- Limits --------------------------------------------------------------------------------

void EventRows::mark(MonotonicTime at, bool opens_window) {
  if (marks_.empty() || marks_.back() < at) marks_.push_back(at);
  if (opens_window) rows_left_ = std::max(rows_left_, EventRecorder::kRowsAfterMark);
}

bool EventRows::take_row() {
  if (rows_left_ == 0) return false;
  --rows_left_;
  return true;
}

void EventRows::thin_above(std::size_t messages, std::size_t facts) {
  std::vector<MonotonicTime> marks = marks_;
  // The next mark may be near the latest rows.
  marks.push_back(
      std::max(events_.messages.empty() ? MonotonicTime{} : events_.messages.back().sent,
               events_.facts.empty() ? MonotonicTime{} : events_.facts.back().at));
  std::ranges::inplace_merge(marks, marks.end() - 1);
  thin(events_, {.messages = messages, .facts = facts}, marks);
}

void EventRows::finish() {
  thin_above(EventRecorder::kMessagesMax, EventRecorder::kFactsMax);
}

}  // namespace rejoin::sim
