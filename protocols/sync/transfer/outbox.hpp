// Answers to other SyncManagers. They go by stream, once the store is durable up to what they show.
#pragma once

#include <utility>

#include "protocols/log/durable_queue.hpp"
#include "protocols/sync/context.hpp"

namespace rejoin::sync_detail {

class Outbox {
 public:
  static constexpr std::size_t kAnswersMax = 1024;

  explicit Outbox(SyncContext& context) : context_(context) {}

  // Its owner should take on nothing more.
  [[nodiscard]] bool full() const { return waiting_.size() >= kAnswersMax; }

  // At once if `seq` is durable, else as hold() does. `identity` and `attempt` are the tag's.
  template <class M>
  void send(std::uint64_t seq, Address to, const M& message, std::uint64_t identity,
            std::uint32_t attempt = 0) {
    if (seq > context_.store.durable_sequence()) return hold(seq, to, message, identity, attempt);
    context_.env.send_message(to, Transport::stream, message, Purpose::repair, identity, attempt);
  }
  // Leaves in on_durable(), behind all that wait.
  template <class M>
  void hold(std::uint64_t seq, Address to, const M& message, std::uint64_t identity,
            std::uint32_t attempt = 0) {
    const Tag tag{M::kind, Purpose::repair, identity, attempt};
    waiting_.push(seq, {to, encode_message(message), tag});
  }

  void send_frame(std::uint64_t seq, Address to, Bytes frame, const Tag& tag) {
    if (seq > context_.store.durable_sequence())
      return waiting_.push(seq, {to, std::move(frame), tag});
    context_.env.send(to, Transport::stream, frame, tag);
  }

  void on_durable() {
    waiting_.release(context_.store.durable_sequence(), [this](Answer& answer) {
      context_.env.send(answer.to, Transport::stream, answer.frame, answer.tag);
    });
  }

 private:
  struct Answer {
    Address to;
    Bytes frame;
    Tag tag;
  };

  SyncContext& context_;
  wal::DurableQueue<Answer> waiting_;
};

}  // namespace rejoin::sync_detail
