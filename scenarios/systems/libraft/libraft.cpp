// canonical/raft, the Raft library below dqlite, as it is installed, behind rejoin_system.h: a
// store of keys and values whose changes and reads go through its log.
//
// Invariants:
// 1. The library takes a term and a vote for durable when set_term and set_vote return, and files
//    here complete later. Until they have, nothing leaves the node and nothing reaches it, as if
//    its process stood still in fsync.
// 2. Its callbacks come after the call that asked for them, and those of the log in order.
// 3. A crash says nothing to the library: its memory is that of the node, and goes with it.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <deque>
#include <functional>
#include <limits>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/systems/libraft/log.hpp"
#include "scenarios/systems/libraft/memory.hpp"
#include "scenarios/systems/libraft/messages.hpp"
#include "scenarios/systems/libraft/store.hpp"
#include "sim/hosting/rejoin_system.h"

namespace rejoin::systems::libraft {

static std::string_view view_of(rejoin_text text) {
  return text.size == 0 ? std::string_view() : std::string_view(text.data, text.size);
}
static rejoin_text text_of(std::string_view text) {
  return {.data = text.data(), .size = text.size()};
}

namespace {

// ---- A node --------------------------------------------------------------------------------

class Node {
 public:
  explicit Node(rejoin_machine& machine) : machine_(machine) {
    arena_.use();
    io_.version = 1;
    io_.impl = this;
    io_.init = [](raft_io*, raft_id, const char*) { return 0; };
    io_.load = [](raft_io* io, raft_term* term, raft_id* vote, raft_snapshot** snapshot,
                  raft_index* first, raft_entry** entries, std::size_t* count) {
      return of(io).load(*term, *vote, *snapshot, *first, *entries, *count);
    };
    io_.start = [](raft_io* io, unsigned every, raft_io_tick_cb tick, raft_io_recv_cb recv) {
      return of(io).begin(every, tick, recv);
    };
    io_.bootstrap = [](raft_io* io, const raft_configuration* first) {
      return of(io).bootstrap(*first);
    };
    io_.set_term = [](raft_io* io, raft_term term) { return of(io).promise(term, 0); };
    io_.set_vote = [](raft_io* io, raft_id vote) { return of(io).promise(of(io).term_, vote); };
    io_.send = [](raft_io* io, raft_io_send* request, const raft_message* message,
                  raft_io_send_cb done) { return of(io).send(request, *message, done); };
    io_.append = [](raft_io* io, raft_io_append* request, const raft_entry* entries, unsigned count,
                    raft_io_append_cb done) {
      return of(io).append(request, entries, count, done);
    };
    io_.truncate = [](raft_io* io, raft_index from) {
      of(io).write({.data = of(io).log_.truncate(from)});
      return 0;
    };
    io_.snapshot_put = [](raft_io* io, unsigned trailing, raft_io_snapshot_put* request,
                          const raft_snapshot* snapshot, raft_io_snapshot_put_cb done) {
      of(io).write({.data = of(io).log_.compact(*snapshot, trailing),
                    .is_whole = true,
                    .done = [request, done] { done(request, 0); }});
      return 0;
    };
    io_.snapshot_get = [](raft_io* io, raft_io_snapshot_get* request,
                          raft_io_snapshot_get_cb done) {
      of(io).later_.emplace_back([request, done, snapshot = snapshot_of(of(io).log_.snapshot())] {
        done(request, snapshot, 0);
      });
      return 0;
    };
    io_.time = [](raft_io* io) { return of(io).time(); };
    io_.random = [](raft_io* io, int from, int below) {
      rejoin_machine& its = of(io).machine_;
      const auto size = static_cast<std::uint64_t>(below - from);
      return from + static_cast<int>(its.random(&its, "libraft") % size);
    };

    fsm_.version = 1;
    fsm_.data = this;
    fsm_.apply = [](raft_fsm* fsm, const raft_buffer* command, void** result) {
      *result = nullptr;  // the answer to whoever asked stays in found_
      return static_cast<Node*>(fsm->data)->apply(view_of(*command));
    };
    fsm_.snapshot = [](raft_fsm* fsm, raft_buffer** buffers, unsigned* count) {
      *buffers = allocate<raft_buffer>();
      **buffers = buffer_of(static_cast<Node*>(fsm->data)->store_.text());
      *count = 1;
      return 0;
    };
    fsm_.restore = [](raft_fsm* fsm, raft_buffer* bytes) {
      static_cast<Node*>(fsm->data)->restore(Store::of(view_of(*bytes)));
      raft_free(bytes->base);
      return 0;
    };
  }

  void start() { machine_.read(&machine_, "term", kTerm); }

  void on_io(std::uint64_t token, int status, std::string_view data) {
    if (status == REJOIN_FAILED) return machine_.halt(&machine_, "a file failed");
    if (token == kTerm && !has_read_term_) {
      has_read_term_ = true;
      Reader in(data);
      term_ = in.number();
      vote_ = in.number();
      return machine_.read(&machine_, "log", kLog);
    }
    if (token == kTerm) return on_promised();
    if (!has_started_) {
      has_started_ = true;
      return handle([this, file = std::string(data)] { begin_with(file); });
    }
    handle([this] {
      const std::function<void()> done = std::move(writes_.front().done);
      writes_.pop_front();
      if (!writes_.empty()) write_next();
      if (done) done();
    });
  }
  void on_timer() {
    handle([this] {
      machine_.arm(&machine_, kTick, tick_every_);
      tick_(&io_);
    });
  }
  void on_message(std::uint32_t from, std::string_view kind, std::string_view body) {
    if (!has_started_) return;
    handle([this, from, kind = std::string(kind), body = std::string(body)] {
      receive(from, kind, body);
    });
  }
  void on_request(const rejoin_request& request) {
    const Command command{.client = request.client,
                          .number = request.number,
                          .operation = request.operation,
                          .key = std::string(view_of(request.key)),
                          .value = std::string(view_of(request.value))};
    if (!has_started_) return;
    handle([this, command, attempt = request.attempt, direct = request.direct] {
      if (direct == 0) return propose(command, attempt);
      find(command.key);
      answer(command.client, command.number, attempt, result_, found_);
    });
  }

 private:
  enum Token : std::uint64_t { kTerm, kLog };
  enum Timer : std::uint64_t { kTick };
  struct Write {
    std::string data;
    bool is_whole = false;  // in place of the file
    std::function<void()> done{};
  };
  // In memory of the library: what a crash leaves of it goes with the arena.
  struct Proposal {
    struct raft_apply apply;  // first, so that its address is that of the whole
    Node* node;
    std::uint32_t client;
    std::uint32_t attempt;
    std::uint64_t number;
  };

  static Node& of(raft_io* io) { return *static_cast<Node*>(io->impl); }

  // ---- One event after the other: see the first two invariants ----
  void handle(std::function<void()> event) {
    if (is_promising_) return events_.push_back(std::move(event));
    arena_.use();
    event();
    call_back();
    look();
    call_back();
    if (std::exchange(has_promised_, false)) {
      is_promising_ = true;
      const std::string promise = Writer().number("term", term_).number("vote", vote_).take();
      return machine_.replace(&machine_, "term", text_of(promise), kTerm);
    }
    let_out();
  }
  void call_back() {
    while (!later_.empty()) {
      const std::function<void()> callback = std::move(later_.front());
      later_.pop_front();
      callback();
    }
  }
  void on_promised() {
    is_promising_ = false;
    let_out();
    while (!is_promising_ && !events_.empty()) {
      const std::function<void()> event = std::move(events_.front());
      events_.pop_front();
      handle(event);
    }
  }
  void let_out() {
    for (const std::function<void()>& effect : std::exchange(effects_, {})) effect();
  }
  int promise(raft_term term, raft_id vote) {
    term_ = term;
    vote_ = vote;
    has_promised_ = true;
    return 0;
  }

  // What others may see of the library's state.
  void look() {
    const int state = raft_state(&raft_);
    if (state == RAFT_UNAVAILABLE) {
      effects_.emplace_back([this] {
        machine_.fail(
            &machine_,
            "the library gave up, as it does when a leader contradicts what it committed");
      });
    }
    const bool leads = state == RAFT_LEADER;
    if (leads && std::exchange(led_, term_) != term_) {
      claim("the leader of term " + std::to_string(term_), "node-" + std::to_string(machine_.node));
      if (is_mended("old-terms")) {
        raft_barrier(&raft_, allocate<struct raft_barrier>(),
                     [](struct raft_barrier* barrier, int) { raft_free(barrier); });
      }
    }
    if (std::exchange(leads_, leads) != leads) {
      effects_.emplace_back([this, leads] { machine_.show_leading(&machine_, leads ? 1 : 0); });
    }
  }
  void claim(const std::string& what, const std::string& value) {
    effects_.emplace_back(
        [this, what, value] { machine_.claim(&machine_, what.c_str(), text_of(value)); });
  }

  // ---- Its start ----
  unsigned setting(const char* name, unsigned otherwise) {
    const char* const given = machine_.setting(&machine_, name, nullptr);
    return given == nullptr ? otherwise : static_cast<unsigned>(std::strtoul(given, nullptr, 10));
  }
  // Whether `mends` names a mistake of the library: then the host makes up for it, so that a search
  // finds the next. sim/manual/results/servers.md describes them.
  bool is_mended(std::string_view mistake) {
    return std::string_view(machine_.setting(&machine_, "mends", "")).find(mistake) !=
           std::string_view::npos;
  }
  void begin_with(const std::string& file) {
    const std::string address = std::to_string(machine_.node);
    if (!log_.read(file)) write({.data = log_.file(), .is_whole = true});
    raft_init(&raft_, &io_, &fsm_, machine_.node, address.c_str());
    raft_set_election_timeout(&raft_, setting("election-timeout-ms", 1000));
    raft_set_heartbeat_timeout(&raft_, setting("heartbeat-ms", 100));
    raft_set_snapshot_threshold(&raft_, setting("snapshot-threshold", 1024));
    raft_set_snapshot_trailing(&raft_, setting("snapshot-trailing", 128));
    raft_set_install_snapshot_timeout(&raft_, setting("install-snapshot-ms", 30000));
    raft_set_pre_vote(&raft_, setting("pre-vote", 0) != 0);
    if (setting("trace", 0) != 0) {
      tracer_ = {.impl = this,
                 .enabled = true,
                 .emit = [](raft_tracer* tracer, const char*, int, const char* message) {
                   rejoin_machine& its = static_cast<Node*>(tracer->impl)->machine_;
                   its.log(&its, message);
                 }};
      raft_.tracer = &tracer_;
    }
    if (log_.snapshot().empty() && log_.entries().empty()) {
      raft_configuration all;
      raft_configuration_init(&all);
      for (std::size_t i = 0; i < machine_.node_count; ++i) {
        const std::string its_address = std::to_string(machine_.nodes[i]);
        raft_configuration_add(&all, machine_.nodes[i], its_address.c_str(), RAFT_VOTER);
      }
      raft_bootstrap(&raft_, &all);
      raft_configuration_close(&all);
    }
    raft_start(&raft_);
  }
  int bootstrap(const raft_configuration& first) {
    raft_buffer bytes;
    raft_configuration_encode(&first, &bytes);
    const Entry entry{.term = 1, .type = RAFT_CHANGE, .data = std::string(view_of(bytes))};
    raft_free(bytes.base);
    write({.data = log_.append(entry)});
    // A crash may have come between the two files: then there is a term already, and a vote.
    return promise(term_ == 0 ? 1 : term_, vote_);
  }
  int load(raft_term& term, raft_id& vote, raft_snapshot*& snapshot, raft_index& first,
           raft_entry*& entries, std::size_t& count) {
    term = term_;
    vote = vote_;
    snapshot = log_.snapshot().empty() ? nullptr : snapshot_of(log_.snapshot());
    first = log_.first();
    entries = entries_of(log_.entries());
    count = log_.entries().size();
    return 0;
  }
  int begin(unsigned every, raft_io_tick_cb tick, raft_io_recv_cb recv) {
    tick_every_ = std::int64_t{1'000'000} * every;
    tick_ = tick;
    receive_ = recv;
    effects_.emplace_back([this] { machine_.arm(&machine_, kTick, tick_every_); });
    return 0;
  }
  // In milliseconds. To the library 0 is never, and no machine has just been switched on.
  raft_time time() {
    constexpr std::int64_t kDay = 86'400'000;
    const std::int64_t now = machine_.now(&machine_) / 1'000'000 + kDay;
    return static_cast<raft_time>(now);
  }

  // ---- The file of the log ----
  int append(raft_io_append* request, const raft_entry* entries, unsigned count,
             raft_io_append_cb done) {
    std::string data;
    for (unsigned i = 0; i < count; ++i) data += log_.append(copy_of(entries[i]));
    write({.data = std::move(data), .done = [request, done] { done(request, 0); }});
    return 0;
  }
  void write(Write one) {
    effects_.emplace_back([this, one = std::move(one)] {
      writes_.push_back(one);
      if (writes_.size() == 1) write_next();
    });
  }
  void write_next() {
    const Write& next = writes_.front();
    if (next.is_whole) return machine_.replace(&machine_, "log", text_of(next.data), kLog);
    machine_.append(&machine_, "log", text_of(next.data));
    machine_.sync(&machine_, "log", kLog);
  }

  // ---- Messages ----
  int send(raft_io_send* request, raft_message message, raft_io_send_cb done);
  void receive(std::uint32_t from, std::string_view kind, std::string_view body);

  // ---- Clients, and the store ----
  void answer(std::uint32_t client, std::uint64_t number, std::uint32_t attempt, int result,
              const std::string& value = {}, std::uint32_t node = 0) {
    effects_.emplace_back([=, this] {
      const rejoin_request request{.client = client,
                                   .attempt = attempt,
                                   .number = number,
                                   .operation = 0,
                                   .direct = 0,
                                   .key = {},
                                   .value = {}};
      machine_.answer(&machine_, &request, result, text_of(value), node);
    });
  }
  void propose(const Command& command, std::uint32_t attempt) {
    auto* const proposal = allocate<Proposal>();
    proposal->node = this;
    proposal->client = command.client;
    proposal->attempt = attempt;
    proposal->number = command.number;
    const raft_buffer bytes = buffer_of(command.text());
    const int status = raft_apply(
        &raft_, &proposal->apply, &bytes, 1, [](struct raft_apply* apply, int outcome, void*) {
          auto* const its = reinterpret_cast<Proposal*>(apply);
          Node& node = *its->node;
          // Who lost the lead cannot know what becomes of it, and says nothing.
          if (outcome == 0) {
            node.answer(its->client, its->number, its->attempt, node.result_, node.found_);
          }
          raft_free(its);
        });
    if (status == 0) return;
    raft_free(bytes.base);
    raft_free(proposal);
    raft_id leader = 0;
    const char* address = nullptr;
    raft_leader(&raft_, &leader, &address);
    const bool is_known = leader != 0 && leader != machine_.node;
    answer(command.client, command.number, attempt, is_known ? REJOIN_ASK : REJOIN_REFUSED, {},
           static_cast<std::uint32_t>(leader));
  }
  int apply(std::string_view bytes) {
    const Command command = Command::of(bytes);
    const raft_index index = raft_last_applied(&raft_) + 1;
    // The number of commands so far tells who has left one out, or applied one twice.
    claim("the entry at index " + std::to_string(index),
          "command " + std::to_string(++store_.commands) + ", of " + command.words() +
              ", from term " + std::to_string(log_.term_of(index)));
    if (command.operation == REJOIN_READ) {
      find(command.key);
      return 0;
    }
    result_ = REJOIN_OK;
    found_.clear();
    // A change that comes again, or after a later one of its client, takes effect no more.
    std::uint64_t& last = store_.changed[command.client];
    if (command.number <= last) return 0;
    last = command.number;
    if (command.operation == REJOIN_DELETE) {
      store_.values.erase(command.key);
      show_removed(command.key);
    } else {
      store_.values[command.key] = command.value;
      show_stored(command.key, command.value);
    }
    return 0;
  }
  void find(const std::string& key) {
    const auto at = store_.values.find(key);
    result_ = at == store_.values.end() ? REJOIN_NOT_FOUND : REJOIN_VALUE;
    found_ = at == store_.values.end() ? "" : at->second;
  }
  void restore(Store store) {
    for (const auto& [key, value] : std::exchange(store_, std::move(store)).values) {
      if (store_.values.count(key) == 0) show_removed(key);
    }
    for (const auto& [key, value] : store_.values) show_stored(key, value);
  }
  void show_stored(const std::string& key, const std::string& value) {
    effects_.emplace_back(
        [=, this] { machine_.show_stored(&machine_, text_of(key), text_of(value)); });
  }
  void show_removed(const std::string& key) {
    effects_.emplace_back([=, this] { machine_.show_removed(&machine_, text_of(key)); });
  }

  rejoin_machine& machine_;
  Arena arena_;
  raft raft_{};
  raft_io io_{};
  raft_fsm fsm_{};
  raft_tracer tracer_{};

  raft_term term_ = 0;
  raft_id vote_ = 0;
  Log log_;
  Store store_;
  int result_ = 0;     // of the command that was applied last
  std::string found_;  // by it

  bool has_read_term_ = false;
  bool has_started_ = false;
  bool has_promised_ = false;                   // a term or vote, in the event under way
  bool is_promising_ = false;                   // the file of both is being written
  std::deque<std::function<void()>> events_;    // that came meanwhile
  std::vector<std::function<void()>> effects_;  // of events, on what is outside
  std::deque<std::function<void()>> later_;     // callbacks to the library
  std::deque<Write> writes_;                    // of the log; the first is under way

  std::int64_t tick_every_ = 0;
  raft_io_tick_cb tick_ = nullptr;
  raft_io_recv_cb receive_ = nullptr;
  // Up to where the log is that of the leader, by the message under way.
  raft_index matching_ = std::numeric_limits<raft_index>::max();
  raft_term led_ = 0;
  bool leads_ = false;
};

int Node::send(raft_io_send* request, raft_message message, raft_io_send_cb done) {
  // Whether it arrives nobody is told, as with a socket that took it.
  if (done != nullptr) later_.emplace_back([request, done] { done(request, 0); });
  if (message.server_id == 0 && is_mended("no-leader")) return 0;
  if (message.type == RAFT_IO_APPEND_ENTRIES_RESULT && is_mended("last-index")) {
    auto& its = message.append_entries_result;
    if (its.rejected == 0) its.last_log_index = std::min(its.last_log_index, matching_);
  }
  Packer packer;
  pass(packer, message);
  effects_.emplace_back(
      [this, to = static_cast<std::uint32_t>(message.server_id), kind = kKinds[message.type],
       body = packer.out.take()] { machine_.send(&machine_, to, kind, text_of(body)); });
  return 0;
}

void Node::receive(std::uint32_t from, std::string_view kind, std::string_view body) {
  const std::string address = std::to_string(from);
  raft_message message{};
  message.server_id = from;
  message.server_address = address.c_str();
  while (kind != kKinds[message.type]) ++message.type;
  Unpacker unpacker{Reader(body)};
  pass(unpacker, message);
  if (message.type == RAFT_IO_APPEND_ENTRIES) {
    matching_ = message.append_entries.prev_log_index + message.append_entries.n_entries;
  }
  receive_(&io_, &message);
  matching_ = std::numeric_limits<raft_index>::max();
}

Node& node_of(void* self) {
  return *static_cast<Node*>(self);
}

}  // namespace

}  // namespace rejoin::systems::libraft

extern "C" const rejoin_replica_functions* rejoin_system() {
  using rejoin::systems::libraft::Node;
  using rejoin::systems::libraft::node_of;
  using rejoin::systems::libraft::view_of;
  static const rejoin_replica_functions functions = {
      .version = REJOIN_SYSTEM_VERSION,
      .make = [](rejoin_machine* machine) -> void* { return new Node(*machine); },
      .end = [](void* self) { delete &node_of(self); },
      .start = [](void* self) { node_of(self).start(); },
      .on_message = [](void* self, std::uint32_t from, const char* kind,
                       rejoin_text body) { node_of(self).on_message(from, kind, view_of(body)); },
      .on_request = [](void* self,
                       const rejoin_request* request) { node_of(self).on_request(*request); },
      .on_timer = [](void* self, std::uint64_t) { node_of(self).on_timer(); },
      .on_io = [](void* self, std::uint64_t token, int status,
                  rejoin_text data) { node_of(self).on_io(token, status, view_of(data)); }};
  return &functions;
}
