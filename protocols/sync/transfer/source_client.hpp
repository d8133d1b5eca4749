// The asking side: sessions with the sources of a partition. A session probes a source, copies all
// of its records, or compares first: then it fetches what differs, and gives what the source lacks.
//
// Invariants:
// 1. One session at a time with a source of a repair; its outcome is told to the listener once,
//    unless it was cancelled.
// 2. An answer that is not the awaited one (other repair, source, round or step) changes nothing;
//    one that no correct source would give is rejected.
// 3. probe() and transfer() never call the listener back from inside the call, but for on_round().
// 4. A comparison is `answered` (or `incomplete`, as the source says) when every record that
//    differed was fetched and told to the listener (`pull`), and everything that this node then
//    held durably and the source did not is durable at the source (`push`).
// 5. A source that makes no progress for fetch_timeout is asked again, fetch_attempts times,
//    unless it has been removed from the cluster.
// 6. The sources of a repair compare at the same time, but send records in turn, and leave out
//    those that the repair has. A source that times out loses its turn.
//
// Not here: which sources to ask, in which order, and what to do with the records.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "model/tree_map.hpp"
#include "protocols/sync/context.hpp"
#include "protocols/sync/sync_manager.hpp"
#include "protocols/sync/transfer/compare_messages.hpp"
#include "protocols/sync/transfer/received.hpp"

namespace rejoin::sync_detail {

enum class Outcome : std::uint8_t {
  answered,    // and, for a copy, all of it
  incomplete,  // likewise, but the source has lost of what it once acknowledged
  unrepaired,  // refused: the source waits for a repair itself
  unable,      // refused for another reason
  silent,      // no answer after fetch_attempts; for a probe, in one
};

// What is asked for; the same for every source of one repair.
struct Question {
  std::uint64_t repair = 0;
  PartitionId partition;
  bool accept_unrepaired = false;
  std::uint64_t number = 0;  // which repair of the partition in this process
  std::uint32_t round = 0;   // how often the sources were asked before
  bool has_other_sources = false;
  bool has_most = false;  // the store probably has most records, so even a copy leaves those out
  bool is_race =
      false;  // sources send their first chunks at once, and the order of arrival matters
};

class SourceListener {
 public:
  SourceListener() = default;
  SourceListener(const SourceListener&) = delete;
  SourceListener& operator=(const SourceListener&) = delete;
  virtual ~SourceListener() = default;
  // A question, or several side by side, were sent to a source of the repair.
  virtual void on_round(std::uint64_t repair) = 0;
  // `freshness` counts only when `outcome` is answered or incomplete.
  virtual void on_probed(std::uint64_t repair, const Freshness& freshness, Outcome outcome) = 0;
  virtual void on_records(std::uint64_t repair, std::vector<Record> records) = 0;
  virtual void on_copied(std::uint64_t repair, NodeId source, Outcome outcome) = 0;
};

class SourceClient {
 public:
  SourceClient(SyncContext& context, SourceListener& listener)
      : context_(context), listener_(listener) {}

  void set_fetch_function(SyncManager::FetchFunction fetch) { fetch_ = std::move(fetch); }

  using Providers = std::function<std::unique_ptr<Exchange>(const Transfer&)>;
  void set_providers(Providers providers) { providers_ = std::move(providers); }

  // How fresh is the source? Asked once.
  void probe(const Question& question, NodeId source);
  // A copy goes by the application's fetch function when there is one.
  void transfer(const Question& question, NodeId source, const Transfer& how);
  // Forgets every session of the repair.
  void cancel(std::uint64_t repair);

  [[nodiscard]] bool on_freshness(Address from, const FreshnessReply& reply);
  [[nodiscard]] bool on_chunk(Address from, FetchReply reply);
  // See SyncManager::deliver.
  [[nodiscard]] bool deliver(const std::type_info& type, Address from, const CompareHead& head,
                             SourceState state,
                             const std::function<bool(Exchange&, const ExchangeSession&)>& take);
  [[nodiscard]] bool on_pulled(Address from, const PullReply& reply);
  [[nodiscard]] bool on_pushed(Address from, const PushReply& reply);
  void on_timer(TimerId timer);

  // `questions`: how many outcomes the listener is waiting for.
  void audit(const ArmedTimers& timers, std::size_t questions) const;

 private:
  friend class rejoin::ExchangeSession;

  struct SessionKey {
    std::uint64_t repair = 0;
    NodeId source;
    friend auto operator<=>(const SessionKey&, const SessionKey&) = default;
  };
  enum class Phase : std::uint8_t { probing, copying, comparing, pulling, pushing };
  struct Session {
    Question question;
    NodeId source;
    Address address;
    Phase phase{};
    TimerId timer;
    bool paused = false;  // the timer is for asking, not for an answer
    std::uint32_t attempt = 0;
    std::uint32_t step = 0;             // chunks that were copied, pulled and pushed
    Outcome whole = Outcome::answered;  // incomplete once an answer was

    std::uint64_t permits = 0;  // asked of the throttle; only the last one counts
    bool has_had_turn = false;
    bool is_waiting = false;                // for its turn or for the throttle, without a timer
    std::vector<std::uint64_t> known;       // of the open request
    std::optional<std::size_t> keys_max{};  // in one pull, after the first

    // Of a copy.
    Key after;
    std::uint64_t call = 0;  // which call of the application's function may still answer

    // Of a comparison.
    Transfer how;
    std::shared_ptr<Exchange> exchange;  // shared, because it may end the session while it runs
    std::uint64_t exchange_number = 0;
    std::uint32_t asked = 0;                               // calls of ExchangeSession::ask
    std::function<void(std::uint32_t step)> open_request;  // the last of them, until its reply
    std::function<void()> on_success;
    std::vector<Key> wanted;   // of the source, ascending
    std::size_t pulled = 0;    // of these
    TreeSet<Key> offered;      // to the source
    std::vector<Record> sent;  // of these, by the open request

    void drop_exchange() {
      exchange = nullptr;
      open_request = nullptr;
      exchange_number = asked = 0;
      is_waiting = false;
      ++permits;
    }
  };

  // What the sessions of one repair share.
  struct Turns {
    NodeId sender;  // may be none
    std::vector<NodeId> waiting;
    bool has_begun = false;
    bool has_read_store = false;
    Received received;
  };

  // ---- Turns and the throttle (source_turns.cpp) ----
  // Sends the session's next request that moves records, as soon as it may.
  void request_records(Session& session);
  void send_when_allowed(Session& session);
  void send_request(Session& session);
  void end_turn(Session& session);
  void take_records(const Session& session, std::vector<Record> records);
  void count_store_as_received(const Session& session);

  Session& open(const Question& question, NodeId source, Phase phase);
  // Null unless there is such a session, in that phase: else an answer is late.
  [[nodiscard]] Session* find(const SessionKey& key, Phase phase);
  [[nodiscard]] CompareHead head_of(const Session& session, std::uint32_t step) const;
  [[nodiscard]] bool locate(Session& session) const;
  void pause(Session& session, MonotonicTime until);
  void await(Session& session);
  void progress(Session& session);
  void fail_attempt(Session& session);
  // Notes what the source says of itself. False: it refuses, and the session is gone.
  [[nodiscard]] bool goes_on(Session& session, SourceState state);
  void close(Session& session, Outcome outcome);
  void forget(Session& session);

  // ---- Probes and copies ----
  template <class Request>
  void ask(Session& session);
  void call_application(Session& session);
  [[nodiscard]] bool well_formed_chunk(const FetchReply& reply) const;

  // ---- Comparisons (source_compare.cpp) ----
  [[nodiscard]] Session* awaiting(Address from, const CompareHead& head, Phase phase);
  template <class Ask>
  void send(Session& session, const Ask& message);
  void send_open(Session& session);
  void compared(Session& session, const reconcile::Differences& found);
  void pull(Session& session);
  void push(Session& session);
  [[nodiscard]] std::span<const Key> keys_asked(const Session& session) const;
  [[nodiscard]] bool well_formed_pull(const Session& session, const PullReply& reply) const;

  // ---- Exchanges (source_exchange.cpp) ----
  void begin_comparison(Session& session);
  [[nodiscard]] ExchangeSession handle_of(const Session& session);
  // Null once that exchange is over.
  [[nodiscard]] Session* exchanging(const CompareHead& head, std::uint64_t number);

  SyncContext& context_;
  SourceListener& listener_;
  SyncManager::FetchFunction fetch_;
  TreeMap<SessionKey, Session> sessions_;
  TreeMap<TimerId, SessionKey> by_timer_;
  TreeMap<std::uint64_t, Turns> turns_;  // by repair, until cancel()
  std::uint64_t questions_ = 0;          // probes and copies so far
  std::uint64_t comparisons_ = 0;
  std::uint64_t calls_ = 0;
  std::uint64_t exchanges_ = 0;
  Providers providers_;
};

}  // namespace rejoin::sync_detail
