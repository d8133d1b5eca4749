// `system: { library: ./libmine.so }`: a replica behind the C interface of rejoin_system.h, in this
// process.
#include <dlfcn.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "model/check.hpp"
#include "model/input_error.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/history/json.hpp"
#include "sim/hosting/handler/program.hpp"
#include "sim/hosting/library/c_data.hpp"
#include "sim/hosting/params.hpp"
#include "sim/hosting/rejoin_system.h"
#include "sim/hosting/transactions.hpp"
#include "sim/os/file.hpp"

namespace rejoin::sim::hosting::library {

namespace {

constexpr const char* kOnTransaction = "rejoin_on_transaction";

rejoin_text text_of(std::string_view text) {
  return {.data = text.data(), .size = text.size()};
}
std::string_view view_of(rejoin_text text) {
  return text.data == nullptr ? std::string_view() : std::string_view(text.data, text.size);
}

// A name that the library has left out is told of, and is no crash of ours.
std::string_view name_of(rejoin_machine* calls, const char* call, const char* name);

// The C interface of a Machine: `calls` is first, so that its address is that of the whole.
struct CMachine {
  rejoin_machine calls{};
  Machine* machine = nullptr;
  std::vector<std::uint32_t> nodes{};
  TreeMap<std::string, std::string> settings{};
  TreeMap<NodeId, std::string> roles{};
  bool has_transactions = false;
};
CMachine& whole(rejoin_machine* calls) {
  return *reinterpret_cast<CMachine*>(calls);
}
Machine& of(rejoin_machine* calls) {
  return *whole(calls).machine;
}

std::string_view name_of(rejoin_machine* calls, const char* call, const char* name) {
  if (name != nullptr) return name;
  of(calls).fail_coded({"invalid-call",
                        "it called `" + std::string(call) + "` with a null pointer for a name",
                        {{"call", std::string(call)}}});
  return {};
}

// Only these three fields need to be set.
SystemRequest request_of(const rejoin_request& request) {
  SystemRequest out;
  out.id = {.client = ClientId(request.client), .n = request.number};
  out.attempt = request.attempt;
  return out;
}

void answer_outputs(rejoin_machine* calls, const rejoin_request* request,
                    const rejoin_datum* outputs, std::size_t count) {
  if (request == nullptr)
    return of(calls).fail_coded({"invalid-call",
                                 "it called `answer_outputs` without a request",
                                 {{"call", "answer_outputs"}}});
  const auto list =
      from_c({.type = REJOIN_LIST, .integer = 0, .text = {}, .items = outputs, .count = count});
  if (!list)
    return of(calls).fail_coded({"invalid-call",
                                 "it called `answer_outputs` with " + list.error(),
                                 {{"call", "answer_outputs"}}});
  of(calls).answer(request_of(*request),
                   {.result = ResultKind::ok, .value = history::to_json(*list)});
}

void answer(rejoin_machine* calls, const rejoin_request* request, int result, rejoin_text value,
            std::uint32_t node) {
  if (request == nullptr)
    return of(calls).fail_coded(
        {"invalid-call", "it called `answer` without a request", {{"call", "answer"}}});
  const SystemRequest asked = request_of(*request);
  switch (result) {
    case REJOIN_OK:
      // Other libraries may pass any value here, even an uninitialized one.
      if (!whole(calls).has_transactions) value = {};
      return of(calls).answer(asked, {.result = ResultKind::ok, .value = Value(view_of(value))});
    case REJOIN_VALUE:
      return of(calls).answer(asked, {.result = ResultKind::value, .value = Value(view_of(value))});
    case REJOIN_NOT_FOUND:
      return of(calls).answer(asked, {.result = ResultKind::not_found});
    case REJOIN_REFUSED:
      return of(calls).answer(asked, {.result = ResultKind::unavailable});
    case REJOIN_NOT_OWNER:
      return of(calls).answer(asked, {.result = ResultKind::unavailable, .is_not_owner = true});
    case REJOIN_ASK:
      return of(calls).answer(asked, {.instead = NodeId(node)});
    default:
      of(calls).fail_coded({"invalid-call", "it answered a request with " + std::to_string(result) +
                                                ", which is no result of rejoin_system.h"});
  }
}

void fill(CMachine& out, Machine& machine) {
  out.machine = &machine;
  for (const NodeId node : machine.nodes()) out.nodes.push_back(node.value);
  rejoin_machine& calls = out.calls;
  calls.version = REJOIN_SYSTEM_VERSION;
  calls.node = machine.node().value;
  calls.nodes = out.nodes.data();
  calls.node_count = out.nodes.size();
  calls.now = [](rejoin_machine* self) { return of(self).now().time_since_epoch().count(); };
  calls.wall_now = [](rejoin_machine* self) {
    return of(self).wall_now().time_since_epoch().count();
  };
  calls.random = [](rejoin_machine* self, const char* purpose) {
    return of(self).random(name_of(self, "random", purpose));
  };
  calls.setting = [](rejoin_machine* self, const char* name, const char* otherwise) {
    const auto& settings = whole(self).settings;
    const auto at = settings.find(name_of(self, "setting", name));
    return at == settings.end() ? otherwise : at->second.c_str();
  };
  calls.role = [](rejoin_machine* self, std::uint32_t node) {
    const auto& roles = whole(self).roles;
    const auto at = roles.find(NodeId(node));
    return at == roles.end() ? "" : at->second.c_str();
  };
  calls.send = [](rejoin_machine* self, std::uint32_t to, const char* kind, rejoin_text body) {
    of(self).send(NodeId(to), name_of(self, "send", kind), std::string(view_of(body)));
  };
  calls.answer = &answer;
  calls.answer_outputs = &answer_outputs;
  calls.arm = [](rejoin_machine* self, std::uint64_t timer, std::int64_t after) {
    of(self).arm(timer, Duration(after));
  };
  calls.disarm = [](rejoin_machine* self, std::uint64_t timer) { of(self).disarm(timer); };
  calls.append = [](rejoin_machine* self, const char* file, rejoin_text data) {
    of(self).append(name_of(self, "append", file), as_bytes(view_of(data)));
  };
  calls.sync = [](rejoin_machine* self, const char* file, std::uint64_t token) {
    of(self).sync(name_of(self, "sync", file), token);
  };
  calls.read = [](rejoin_machine* self, const char* file, std::uint64_t token) {
    of(self).read(name_of(self, "read", file), token);
  };
  calls.replace = [](rejoin_machine* self, const char* file, rejoin_text data,
                     std::uint64_t token) {
    of(self).replace(name_of(self, "replace", file), as_bytes(view_of(data)), token);
  };
  calls.halt = [](rejoin_machine* self, const char* reason) {
    of(self).halt(name_of(self, "halt", reason));
  };
  calls.fail = [](rejoin_machine* self, const char* what) {
    of(self).fail(name_of(self, "fail", what));
  };
  calls.claim = [](rejoin_machine* self, const char* what, rejoin_text value) {
    of(self).claim(name_of(self, "claim", what), view_of(value));
  };
  calls.show_leading = [](rejoin_machine* self, int leads) { of(self).show_leading(leads != 0); };
  calls.show_stored = [](rejoin_machine* self, rejoin_text key, rejoin_text value) {
    of(self).show_stored(Key(view_of(key)), Value(view_of(value)));
  };
  calls.show_removed = [](rejoin_machine* self, rejoin_text key) {
    of(self).show_removed(Key(view_of(key)));
  };
  calls.log = [](rejoin_machine* self, const char* text) {
    of(self).log(name_of(self, "log", text));
  };
}

std::string path_of(const SystemOptions& options) {
  return (std::filesystem::path(options.params.get<std::string>("folder")) /
          options.params.get<std::string>("file"))
      .lexically_normal()
      .string();
}

std::string no_function(const std::string& path) {
  return path + " exports no function `rejoin_system` (rejoin_system.h)";
}

std::string no_transactions(const std::string& path, std::string_view model) {
  return path + " cannot serve the model " + std::string(model) + ": it exports no function `" +
         kOnTransaction + "` (rejoin_system.h)";
}

// The error is a sentence.
struct Loaded {
  const rejoin_replica_functions* functions = nullptr;
  decltype(&rejoin_on_transaction) on_transaction = nullptr;
  std::string wrong;
};
Loaded load(const SystemOptions& options) {
  const std::string path = path_of(options);
  // It stays: what it keeps in globals is part of the program, as of any that is linked.
  void* const library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) return {.wrong = std::string("it cannot be loaded: ") + ::dlerror()};
  void* const symbol = ::dlsym(library, "rejoin_system");
  if (symbol == nullptr) return {.wrong = no_function(path)};
  const auto* const functions = reinterpret_cast<const rejoin_replica_functions* (*)()>(symbol)();
  if (functions == nullptr || functions->version != REJOIN_SYSTEM_VERSION) {
    const std::string found = functions == nullptr ? "none" : std::to_string(functions->version);
    return {.wrong = path + " is for version " + found +
                     " of rejoin_system.h, and this is version " +
                     std::to_string(REJOIN_SYSTEM_VERSION) + ": build it again"};
  }
  const bool is_whole = functions->make != nullptr && functions->end != nullptr &&
                        functions->start != nullptr && functions->on_message != nullptr &&
                        functions->on_request != nullptr && functions->on_timer != nullptr &&
                        functions->on_io != nullptr;
  if (!is_whole) return {.wrong = path + " leaves out a function of rejoin_replica_functions"};
  return {.functions = functions,
          .on_transaction =
              reinterpret_cast<decltype(&rejoin_on_transaction)>(::dlsym(library, kOnTransaction)),
          .wrong = {}};
}

// ---- Last words ------------------------------------------------------------------------------

// Of a library that crashes nobody else can say what it was doing.
struct Telling {
  std::uint32_t node = 0;
  const char* of = "nothing";
};
Telling telling;

void say(const char* text) {
  (void)!::write(STDERR_FILENO, text, std::strlen(text));
}

void on_crash(int signal) {
  std::array<char, 12> digits{};
  std::to_chars(digits.data(), digits.data() + digits.size() - 1, telling.node);
  say("it crashed when node-");
  say(digits.data());
  say(" was told of ");
  say(telling.of);
  say("\n");
  std::signal(signal, SIG_DFL);
  (void)std::raise(signal);
}

// Unless somebody else listens: a sanitizer, a debugger's runtime.
void listen_for_crashes() {
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL}) {
    struct ::sigaction there {};
    const bool is_free = ::sigaction(signal, nullptr, &there) == 0 && there.sa_handler == SIG_DFL;
    if (is_free) std::signal(signal, on_crash);
  }
}

class Library final : public Replica {
 public:
  Library(Machine& machine, const SystemOptions& options)
      : path_(path_of(options)), loaded_(load(options)) {
    fill(machine_, machine);
    machine_.has_transactions = loaded_.on_transaction != nullptr;
    machine_.settings.insert(options.settings.begin(), options.settings.end());
    machine_.roles[machine.node()] = options.role;
    for (const auto& [role, nodes] : options.roles) {
      for (const NodeId node : nodes) machine_.roles[node] = role;
    }
    if (loaded_.functions == nullptr) return;
    listen_for_crashes();
    note("its start");
    self_ = loaded_.functions->make(&machine_.calls);
  }
  ~Library() override {
    if (loaded_.functions != nullptr) loaded_.functions->end(self_);
  }
  Library(const Library&) = delete;
  Library& operator=(const Library&) = delete;

  void start() override {
    if (loaded_.functions == nullptr)
      return machine_.machine->fail_coded({"not-started", loaded_.wrong});
    note("its start");
    loaded_.functions->start(self_);
  }
  void on_message(NodeId from, std::string_view kind, std::string_view body) override {
    note("a message");
    loaded_.functions->on_message(self_, from.value, std::string(kind).c_str(), text_of(body));
  }
  void on_request(const SystemRequest& request) override {
    rejoin_request asked{.client = request.id.client.value,
                         .attempt = request.attempt,
                         .number = request.id.n,
                         .operation = static_cast<int>(request.kind),
                         .direct = request.direct ? 1 : 0,
                         .key = text_of(request.key),
                         .value = text_of(request.value)};
    note("a request");
    if (request.kind != OperationKind::transaction) {
      return loaded_.functions->on_request(self_, &asked);
    }
    const std::string model = model_of(request);
    // model_problem has seen the name in the file, but the function may be hidden.
    if (loaded_.on_transaction == nullptr) throw InputError(no_transactions(path_, model));
    asked.key = text_of(model);
    const CMicroOps micro_ops(micro_ops_of(request));
    loaded_.on_transaction(self_, &asked, micro_ops.all().data(), micro_ops.all().size());
  }
  void on_timer(std::uint64_t timer) override {
    note("a timer");
    loaded_.functions->on_timer(self_, timer);
  }
  void on_io(std::uint64_t token, IoStatus status, ByteView data) override {
    note("the end of a file operation");
    loaded_.functions->on_io(
        self_, token, static_cast<int>(status),
        {.data = reinterpret_cast<const char*>(data.data()), .size = data.size()});
  }

 private:
  void note(const char* what) { telling = {.node = machine_.calls.node, .of = what}; }

  CMachine machine_;
  const std::string path_;
  Loaded loaded_;
  void* self_ = nullptr;
};
static_assert(static_cast<int>(OperationKind::write) == REJOIN_WRITE &&
              static_cast<int>(OperationKind::remove) == REJOIN_DELETE &&
              static_cast<int>(OperationKind::read) == REJOIN_READ &&
              static_cast<int>(OperationKind::increment) == REJOIN_INCREMENT &&
              static_cast<int>(OperationKind::add) == REJOIN_ADD &&
              static_cast<int>(OperationKind::discard) == REJOIN_DISCARD &&
              static_cast<int>(OperationKind::transaction) == REJOIN_TRANSACTION);
static_assert(static_cast<int>(IoStatus::ok) == REJOIN_DONE &&
              static_cast<int>(IoStatus::not_found) == REJOIN_NO_FILE &&
              static_cast<int>(IoStatus::failed) == REJOIN_FAILED);

// As far as files tell: nothing of it runs before the first run does.
std::string problem(const SystemOptions& options) {
  std::string wrong = problem_of_folder(options.params.get<std::string>("folder"));
  if (!wrong.empty()) return wrong;
  std::error_code error;
  const std::string path = path_of(options);
  if (!std::filesystem::is_regular_file(path, error)) {
    return "there is no " + path + ": build it first";
  }
  const std::string bytes = os::read_or_empty(path);
  return bytes.find("rejoin_system") == std::string::npos ? no_function(path) : "";
}

// Like `problem`, it does not load the library.
std::string model_problem(const SystemOptions& options, std::string_view model,
                          const Params& /*params*/) {
  const std::string path = path_of(options);
  const bool has_name = os::read_or_empty(path).find(kOnTransaction) != std::string::npos;
  return has_name ? "" : no_transactions(path, model);
}

[[maybe_unused]] const bool registered = Systems::add(
    {.name = "library",
     .help = "your shared library, which implements the C interface in rejoin_system.h",
     .params = {param_spec("file", ParamType::text, "",
                           "path of the library, such as ./libmine.so"),
                param_spec("folder", ParamType::folder, ".",
                           "its directory, relative to the scenario file"),
                retries_param()},
     .operations = {OperationKind::remove, OperationKind::increment, OperationKind::add,
                    OperationKind::discard, OperationKind::transaction},
     .takes_settings = true,
     .problem = problem,
     .make = [](Machine& machine, const SystemOptions& options) -> std::unique_ptr<Replica> {
       return std::make_unique<Library>(machine, options);
     },
     .model_problem = model_problem,
     .shares_process = true},
    Rank::core);

}  // namespace

}  // namespace rejoin::sim::hosting::library
