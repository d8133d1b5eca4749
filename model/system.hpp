// A system of your own: derive Replica, register a SystemSpec, and `cluster: { system: NAME }` in a
// scenario runs it, searches it, shrinks its failures, compares and draws it. All that a replica
// may ask of its machine is here.
//
// Invariants:
// 1. A Replica is one life of a process. A restart makes another one, on the same files.
// 2. Nothing blocks, and nothing calls back from inside a call: what was asked for comes later.
// 3. Clocks, timers and random numbers come from the Machine alone: then a seed is a run. Some runs
//    tell each replica's events to a second one, which has to ask for the same.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "model/bytes.hpp"
#include "model/capabilities.hpp"
#include "model/diagnosis.hpp"
#include "model/env.hpp"
#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/options.hpp"
#include "model/params.hpp"
#include "model/records/program_facts.hpp"
#include "model/registry.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// What a client asks for. A retry is the same `id` with another `attempt`. Plain data: a replica
// may pass it on, and whoever gets it may answer.
struct SystemRequest {
  RequestId id;
  std::uint32_t attempt = 0;
  OperationKind kind{};
  Key key;
  Value value;          // of a write: given to no other write of the run
  bool direct = false;  // a read of this replica's own copy, whatever it holds
  // SystemAnswer::redirect of the answer that sent the client here. Empty: none did.
  std::string redirect{};
  // Only for a driver, which runs on the client's machine.
  NodeId target{};
  bool is_pinned = false;        // the scenario names the target; else it is only a suggestion
  std::string level{};           // empty: the scenario names none
  bool asks_for_owners = false;  // in place of the value; only programs get this
};

struct SystemAnswer {
  // unavailable: refused. Nothing has changed, and nothing will. none: ask `instead`.
  ResultKind result{};
  Value value{};  // of a read that found something; of a transaction, its outputs
  NodeId instead{};
  std::string redirect{};        // with `instead`: text that the client passes on, such as a URL
  bool is_not_owner = false;     // With `unavailable`: the node does not own the key.
  std::string why{};             // the reason for a refusal, for people
  bool is_unusable = false;      // The node responded, but our client could not use that.
  std::vector<NodeId> owners{};  // see SystemRequest::asks_for_owners
};

// A host that nodes can send to, beside one another: see SystemSpec::make_services.
inline constexpr NodeId kServices{1'000'001};

// The registered system that runs unmodified programs.
inline constexpr std::string_view kProgramSystem = "program";

// What the machine of a client is called where it runs a driver.
[[nodiscard]] inline NodeId client_machine(ClientId client) {
  return NodeId(client_address(client).value);
}
[[nodiscard]] inline bool is_client_machine(NodeId machine) {
  return is_client(Address(machine.value));
}
// node-3 has 10.0.0.3, and the machine of client-3 has 10.2.0.3.
[[nodiscard]] inline std::uint32_t ip_bits_of(NodeId machine) {
  return is_client_machine(machine) ? 0x0a02'0000U + (machine.value - kFirstClientAddress)
                                    : 0x0a00'0000U | machine.value;
}
[[nodiscard]] std::string ip_address_of(NodeId machine);

// Violation::code and Signature::what of a mistake in the scenario: see logged::InputSuspected.
inline constexpr std::string_view kInputError = "input-error";
// The code of the verdict, and the beginning of its text, if the cluster could not be set up.
inline constexpr std::string_view kSetupFailed = "setup-failed";
inline constexpr std::string_view kSetupError = "setup error: ";
// The beginning of the reason of a node that halts, and need not recover.
inline constexpr std::string_view kRejectsDamage = "its files were damaged, and ";

class Machine {
 public:
  Machine() = default;
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;
  virtual ~Machine() = default;

  [[nodiscard]] virtual NodeId node() const = 0;
  // All of the cluster, this one too, in order.
  [[nodiscard]] virtual const std::vector<NodeId>& nodes() const = 0;

  [[nodiscard]] virtual MonotonicTime now() const = 0;
  [[nodiscard]] virtual WallTime wall_now() const = 0;  // may be wrong, and jump
  // 64 random bits. The n-th that this life draws for a purpose is the same in every replay,
  // whatever it draws for others.
  [[nodiscard]] virtual std::uint64_t random(std::string_view purpose) = 0;

  // In order to each node, or lost. `kind` is what traces and diagrams call the message.
  virtual void send(NodeId to, std::string_view kind, std::string body) = 0;
  // Alone: it may be lost, doubled, or overtaken.
  virtual void send_datagram(NodeId to, std::string_view kind, std::string body) = 0;
  // Replica::on_timer(timer), once. Arming one that is armed moves it.
  virtual void arm(std::uint64_t timer, Duration after) = 0;
  virtual void disarm(std::uint64_t timer) = 0;

  // Files of this machine; on_io(token) tells the end. Appended bytes survive a crash once a later
  // sync has ended well. One that failed is never tried again: halt().
  virtual void append(std::string_view file, ByteView data) = 0;
  virtual void sync(std::string_view file, std::uint64_t token) = 0;
  // Whether so many bytes more could be synced now: a full disk says no.
  [[nodiscard]] virtual bool has_room(std::string_view file, std::uint64_t bytes) const = 0;
  virtual void read(std::string_view file, std::uint64_t token) = 0;  // the whole file
  virtual void replace(std::string_view file, ByteView data, std::uint64_t token) = 0;  // atomic

  virtual void answer(const SystemRequest& request, const SystemAnswer& answer) = 0;
  // Stops this process, as if it had been killed. People read the reason.
  virtual void halt(std::string_view reason) = 0;
  // The same, for what may never be: the run has failed.
  virtual void fail(std::string_view what) = 0;

  // ---- Optional: what judges, tables and traces see ----
  // Whoever claims something of `what` claims the same: the leader of a term, the entry at an
  // index.
  virtual void claim(std::string_view what, std::string_view value) = 0;
  virtual void show_leading(bool leads) = 0;
  // What this node holds of the key, once it is on disk for good; after a start, what it has read
  // back.
  virtual void show_stored(const Key& key, const Value& value) = 0;
  virtual void show_removed(const Key& key) = 0;
  // A line that begins with `rejoin: warning: ` is a warning in the report, too.
  virtual void log(std::string_view text) = 0;
  // From now on the same events may lead to something else. People read why.
  virtual void doubt(std::string_view why) = 0;

  // ---- For code that hosts a program: like log and fail, with data beside the text ----
  virtual void log_line(const fact::Logged& line) { log(line.text); }
  virtual void log_warning(const DeclaredDiagnosis& warning) { log(warning.says); }
  virtual void fail_with(const fact::ProgramFailed& failure) { fail(failure.how); }
  void fail_coded(const Diagnosis& failure) { fail_with(program_failure(failure)); }
};

class Replica {
 public:
  Replica() = default;
  Replica(const Replica&) = delete;
  Replica& operator=(const Replica&) = delete;
  virtual ~Replica() = default;

  virtual void start() = 0;
  virtual void on_message(NodeId from, std::string_view kind, std::string_view body) = 0;
  virtual void on_request(const SystemRequest& request) = 0;
  virtual void on_timer(std::uint64_t timer) = 0;
  // `data`: what a read found.
  virtual void on_io(std::uint64_t token, IoStatus status, ByteView data) = 0;

  // ---- Of systems that are whole programs (SystemSpec::is_program) ----
  // No process runs at `by`, where something was sent.
  virtual void on_refused(NodeId /*by*/) {}
  // The process has been killed, and its machine has not: the last that its operating system does
  // for it. Not called when the machine has lost power.
  virtual void on_killed() {}
};

// The transport's part in a message of a system with its own network stack.
struct PacketInfo {
  std::size_t data_offset = 0;  // The body has a program's bytes from here on.
  std::string request{};        // the name of the request that those bytes begin, if they do
  bool is_segment = false;      // The rest describes this segment of a TCP connection.
  std::uint16_t from_port = 0;
  std::uint16_t to_port = 0;
  std::uint64_t sequence = 0;
  bool opens = false;
  bool closes = false;
  bool resets = false;
};

struct SystemSpec {
  std::string_view name;
  std::string_view help;            // one line
  std::vector<ParamSpec> params{};  // of `system: { NAME: { ... } }`; the first may be given alone
  // What clients may ask for, besides reads and writes.
  std::vector<OperationKind> operations{};
  // A request that comes again, with the same id, takes effect once. Then clients try again. A
  // parameter `retries` of type flag says it, too.
  bool recognises_retries = false;
  // `settings` beside the parameters: whatever the code wants, by name.
  bool takes_settings = false;
  // It asks other processes what to do: only hosts of programs do.
  bool is_outside = false;
  // Whole programs with connections: they hear when nobody listens, and are too heavy to be run
  // twice for a comparison.
  bool is_program = false;
  // What is wrong with the parameters on this machine: a sentence; empty: nothing. Starts nothing.
  std::string (*problem)(const SystemOptions& options) = nullptr;
  // What a scenario has to say before clients can ask for this; empty: nothing.
  std::string (*lacks)(const SystemOptions& options, OperationKind kind) = nullptr;
  std::unique_ptr<Replica> (*make)(Machine& machine, const SystemOptions& options) = nullptr;
  // What nodes build upon and a run gives them, such as a store or a lock: on a host of its own,
  // which never crashes. It hears from nodes and sends to them, and clients know nothing of it.
  std::unique_ptr<Replica> (*make_services)(Machine& machine,
                                            const SystemOptions& options) = nullptr;
  // Parameters that are legal and probably not meant: a sentence each.
  std::vector<std::string> (*doubts)(const SystemOptions& options) = nullptr;
  // Why it cannot serve the transactions of that model with these parameters: a sentence; empty:
  // it can. Called if `operations` has OperationKind::transaction.
  std::string (*model_problem)(const SystemOptions& options, std::string_view model,
                               const Params& params) = nullptr;
  // If settings are placeholders: all of its commands and files, in which they are used.
  std::string (*templates)(const SystemOptions& options) = nullptr;
  bool has_tcp = false;              // its nodes use the simulated Linux's network stack
  bool has_large_datagrams = false;  // the default MTU does not apply
  bool shares_process = false;       // a crash of its code takes the simulator along
  // For traces. Empty if the body is not one of its messages.
  std::string (*describe_message)(std::string_view body) = nullptr;
  // Null means the defaults. The parameters may be incomplete or invalid.
  Capabilities (*capabilities)(const SystemOptions& options) = nullptr;
  // For the search for values. None if the body is not one of its packets.
  std::optional<PacketInfo> (*inspect_packet)(std::string_view body) = nullptr;
  // Why its runs on this host may differ from those on another. Empty: no reason is known.
  const std::string& (*host_warning)() = nullptr;
  // The texts of the .proto files at these paths and of their imports, by path. Empty on an error.
  TreeMap<std::string, std::string> (*read_protos)(const std::vector<std::string>& paths) = nullptr;
};

using Systems = Registry<SystemSpec>;

// For SystemSpec::make, of a class that is made of a Machine, or of one and its Params.
template <class T>
std::unique_ptr<Replica> make_replica(Machine& machine, const SystemOptions& options) {
  if constexpr (std::is_constructible_v<T, Machine&, const Params&>) {
    return std::make_unique<T>(machine, options.params);
  } else {
    return std::make_unique<T>(machine);
  }
}

// Null: the built-in node.
[[nodiscard]] inline const SystemSpec* spec_of(const SystemOptions& options) {
  return options.name.empty() ? nullptr : Systems::find(options.name);
}

[[nodiscard]] inline bool has_trait(const SystemOptions& options, bool SystemSpec::*trait) {
  const SystemSpec* const spec = spec_of(options);
  return spec != nullptr && spec->*trait;
}

}  // namespace rejoin
